package registry

import (
	"sync"
	"testing"
)

func TestDerivedCachesUpToItsBound(t *testing.T) {
	var m Memo
	for key := range 2 * maxDerived {
		Derived(&m, key, func() string { return "cached" })
	}
	for key := range 2 * maxDerived {
		got := Derived(&m, key, func() string { return "rebuilt" })
		if (got == "cached") != (key < maxDerived) {
			t.Errorf("key %d is %s, want exactly the first %d keys cached", key, got, maxDerived)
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
				key := i % (2 * maxDerived)
				if got := Derived(&m, key, func() int { return -key }); got != -key {
					t.Errorf("key %d has %d, want %d", key, got, -key)
				}
			}
		})
	}
	wg.Wait()
	size := 0
	for d := m.derived.Load(); d != nil; d = d.next {
		size++
	}
	if size != maxDerived {
		t.Errorf("%d values are cached, want %d", size, maxDerived)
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
