package registry

import (
	"sync"
	"testing"
)

func TestDerivedCachesUpToItsBound(t *testing.T) {
	var m Memo
	for key := range 2 * maxDerivedEntries {
		Derived(&m, key, func() string { return "cached" })
	}
	for key := range 2 * maxDerivedEntries {
		got := Derived(&m, key, func() string { return "rebuilt" })
		if (got == "cached") != (key < maxDerivedEntries) {
			t.Errorf("key %d is %s, want exactly the first %d keys cached", key, got, maxDerivedEntries)
		}
	}
}

func TestDerivedSeparatesKeyTypes(t *testing.T) {
	type otherKey int
	var m Memo
	Derived(&m, 0, func() int { return 7 })
	if got := Derived(&m, otherKey(0), func() string { return "other" }); got != "other" {
		t.Errorf("Derived = %q, want other", got)
	}
}

func TestDerivedConcurrently(t *testing.T) {
	var m Memo
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for i := range 1000 {
				key := i % (2 * maxDerivedEntries)
				if got := Derived(&m, key, func() int { return -key }); got != -key {
					t.Errorf("key %d has %d, want %d", key, got, -key)
				}
			}
		})
	}
	wg.Wait()
	size := 0
	for key := range 2 * maxDerivedEntries {
		if isCached := Derived(&m, key, func() int { return 1 }) == -key; isCached {
			size++
		}
	}
	if size != maxDerivedEntries {
		t.Errorf("%d values are cached, want %d", size, maxDerivedEntries)
	}
}

func TestEncodedFormIsBuiltOnce(t *testing.T) {
	var m Memo
	for _, text := range []string{"first", "second"} {
		got := m.Encoded(0, func() []byte {
			if text != "first" {
				t.Error("build was called again, want the cached bytes")
			}
			return []byte(text)
		})
		if string(got) != "first" {
			t.Errorf("Encoded = %s, want first", got)
		}
	}
}

// TestMemosKeepWhatWasBuiltFirst checks that a memo keeps the first value.
func TestMemosKeepWhatWasBuiltFirst(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U"}, "")
	s := b.Snapshot()
	rt, err := s.Route([]byte("T"))
	if err != nil {
		t.Fatal(err)
	}
	for what, m := range map[string]*Memo{"groups": s.GroupsMemo(), "route": &rt.Memo} {
		if m.Peek(1) != nil {
			t.Errorf("%s: the slot is filled before the first build, want nil", what)
		}
		first := string(m.Encoded(1, func() []byte {
			// Simulate another goroutine that fills the slot first.
			m.Encoded(1, func() []byte { return []byte("quick") })
			return []byte("slow")
		}))
		again := string(m.Encoded(1, func() []byte { return []byte("again") }))
		other := string(m.Encoded(2, func() []byte { return []byte("other") }))
		if first != "quick" || again != "quick" || string(m.Peek(1)) != "quick" || other != "other" || m.Peek(0) != nil {
			t.Errorf("%s: built %q, %q and %q, want quick, quick and other", what, first, again, other)
		}
	}
	sharesNames := func(x, y *Snapshot) bool { return &x.TopicNames()[0] == &y.TopicNames()[0] }
	// Values are removed together with their source, and not before.
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 2, topics: "T U"}, "")
	now := b.Snapshot()
	if !sharesNames(now, s) || now.GroupsMemo() != s.GroupsMemo() || &now.RouteOf(now.Topic("T")).Memo != &rt.Memo {
		t.Error("a registration without changes dropped a cache, want names, groups and routes kept")
	}
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 3, topics: "T U V"}, "")
	if now := b.Snapshot(); sharesNames(now, s) || now.GroupsMemo() != s.GroupsMemo() {
		t.Error("after a new topic, want the names rebuilt and the groups kept")
	}
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@s", id: 1, topics: "T U"}, "")
	if now := b.Snapshot(); now.GroupsMemo() == s.GroupsMemo() || &now.RouteOf(now.Topic("T")).Memo == &rt.Memo {
		t.Error("after a new member, want groups and routes rebuilt")
	}
	s = b.Snapshot()
	b.makeKVChanges(1)
	if now := b.Snapshot(); !sharesNames(now, s) || now.digest != s.digest {
		t.Error("after a KV change, want the names and the digest of the topics kept")
	}
}
