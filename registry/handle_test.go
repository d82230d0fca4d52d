package registry

import (
	"testing"
	"time"
)

// Tests of operations with outdated handles.

// TestUnchangedListCostsAComparison counts the allocations of a repeated registration with
// many topics.
func TestUnchangedListCostsAComparison(t *testing.T) {
	b := newFixture(t)
	x := broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: topicRange(0, 2000)}
	b.mustRegister(x, "")
	reg := Registration{MemberInfo: x.info()}
	allocs := func() float64 {
		return testing.AllocsPerRun(10, func() {
			reg.Topics = Topics{}
			for i := range b.Snapshot().Live("c", "@a").topics {
				l := b.Snapshot().Live("c", "@a").topics[i]
				reg.Topics.Add(l.Name, l.Config)
			}
			if res, err := b.Register(reg, nil, Cause{}); err != nil || res.Changed {
				t.Errorf("Register = %+v, %v, want no change", res, err)
			}
		})
	}
	if n := allocs(); n > 40 {
		t.Errorf("an unchanged list of 2,000 topics makes %v allocations, want at most 40", n)
	}
	b.WipeWritePerm("a", Cause{})
	b.mustRegister(x, "")
	if n := allocs(); n > 40 {
		t.Errorf("an unchanged list of 2,000 wiped topics makes %v allocations, want at most 40", n)
	}
}

// TestEndedLeaseIsNotRenewed sends a heartbeat for a member that has just left, with a lease
// that was looked up before.
func TestEndedLeaseIsNotRenewed(t *testing.T) {
	b := newFixture(t)
	x := broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U"}
	for what, end := range map[string]func(){
		"it unregistered":       func() { b.Unregister("c", "a", "@a", 0, Cause{}) },
		"its connection closed": func() { b.Release(b.conn("k"), Cause{}) },
		"it expired":            func() { b.advanceAndSweep(DefaultTimeout + sweepEvery) },
	} {
		b.mustRegister(x, "k")
		l := b.Snapshot().Live("c", "@a")
		seen := b.clock.now()
		end()
		if b.renew(l, "a", b.conn("k2")) || b.rebind(l, b.conn("k2"), false) {
			t.Errorf("%s: the ended lease was renewed or bound, want both to fail", what)
		}
		if !l.LastSeen().Equal(seen) || !l.ExpiresAt().Equal(seen.Add(DefaultTimeout)) {
			t.Errorf("%s; it was last seen at %v, want %v", what, l.LastSeen(), seen)
		}
		// A later registration with the same address is another member.
		b.mustRegister(x, "")
		b.clock.advance(time.Second)
		if b.renew(l, "a", nil) || b.rebind(l, b.conn("k2"), false) {
			t.Errorf("%s: the ended lease was renewed or bound after a new registration, want both to fail", what)
		}
		b.Unregister("c", "a", "@a", 0, Cause{})
	}
}

// TestClockThatStepsBackRenewsNothingAway sends a heartbeat with an earlier time.
func TestClockThatStepsBackRenewsNothingAway(t *testing.T) {
	b := newFixture(t)
	b.advanceAndSweep(time.Minute)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U"}, "")
	seen := b.clock.now()
	b.clock.advance(-30 * time.Second)
	if !b.Heartbeat("c", "@a", "a", nil) || !b.Snapshot().Live("c", "@a").LastSeen().Equal(seen) {
		t.Errorf("last seen at %v, want %v", b.Snapshot().Live("c", "@a").LastSeen(), seen)
	}
	if s := b.Sweep(sweepEvery, Cause{}); len(s.Expired) > 0 || s.Paused > 0 {
		t.Errorf("Sweep = %+v, want no expiry and no pause", s)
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
			// Another goroutine is faster.
			m.Encoded(1, func() []byte { return []byte("quick") })
			return []byte("slow")
		}))
		again := string(m.Encoded(1, func() []byte { return []byte("again") }))
		other := string(m.Encoded(2, func() []byte { return []byte("other") }))
		if first != "quick" || again != "quick" || string(m.Peek(1)) != "quick" || other != "other" || m.Peek(0) != nil {
			t.Errorf("%s: built %q, %q and %q, want quick, quick and other", what, first, again, other)
		}
	}
	// Values are removed together with their source, and not before.
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 2, topics: "T U"}, "")
	now := b.Snapshot()
	if now.names != s.names || now.GroupsMemo() != s.GroupsMemo() || &now.RouteOf(now.Topic("T")).Memo != &rt.Memo {
		t.Error("a change of neither names, groups nor queues forgets them")
	}
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 3, topics: "T U V"}, "")
	if now := b.Snapshot(); now.names == s.names || now.GroupsMemo() != s.GroupsMemo() {
		t.Error("a new topic does not forget the names, or forgets the groups")
	}
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@s", id: 1, topics: "T U"}, "")
	if now := b.Snapshot(); now.GroupsMemo() == s.GroupsMemo() || &now.RouteOf(now.Topic("T")).Memo == &rt.Memo {
		t.Error("a new member does not forget groups and routes")
	}
	s = b.Snapshot()
	b.makeKVChanges(1)
	if now := b.Snapshot(); now.names != s.names || now.digest != s.digest {
		t.Error("a key forgets the names or the digest of the topics")
	}
}

// TestRouteRevision checks that the revision of a route depends only on its groups, its order
// configuration and the rules.
func TestRouteRevision(t *testing.T) {
	b := newFixture(t, func(r *Rules) { r.OrderMessageEnable = true })
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U"}, "")
	put := func(key string) {
		if _, _, err := b.PutKV(OrderNamespace, key, b.Epoch()+key, KVCondition{}, Cause{}); err != nil {
			t.Fatal(err)
		}
	}
	for i, x := range []struct {
		what  string
		do    func()
		moves bool
	}{
		{"another group", func() { b.mustRegister(broker{cluster: "c", name: "z", addr: "@z", topics: "X Y"}, "") }, false},
		{"its group", func() { b.mustRegister(broker{cluster: "c", name: "a", addr: "@s", id: 1, topics: "T U"}, "") }, true},
		{"a version", func() {
			b.mustRegister(broker{cluster: "c", name: "a", addr: "@s", id: 1, version: 2, topics: "T U"}, "")
		}, false},
		{"another's order", func() { put("U") }, false},
		{"its order", func() { put("T") }, true},
		{"the end of its order", func() {
			if _, err := b.DeleteKV(OrderNamespace, "T", KVCondition{}, Cause{}); err != nil {
				t.Fatal(err)
			}
		}, true},
		{"a key", func() { b.makeKVChanges(1) }, false},
		{"the end of a key", func() {
			b.PutKV("N", "T", "value", KVCondition{}, Cause{})
			b.DeleteKV("N", "T", KVCondition{}, Cause{})
			b.mustRegister(broker{cluster: "c", name: "y", addr: "@y"}, "") // so that the route is built again
		}, false},
		{"a setting that is no rule", func() { b.SetRules(b.Snapshot().Rules(), []ConfigChange{{Key: "k"}}, Cause{}) }, false},
		{"the rules", func() {
			r := b.Snapshot().Rules()
			r.EnableTopicList = false
			b.SetRules(r, nil, Cause{})
		}, true},
	} {
		before := b.Snapshot().RouteOf(b.Snapshot().Topic("T")).Revision
		x.do()
		s := b.Snapshot()
		now := s.RouteOf(s.Topic("T")).Revision
		if moved := now != before; moved != x.moves || moved && now != s.Revision {
			t.Errorf("step %d, %s: route revision went from %d to %d, want a change to %d: %v",
				i, x.what, before, now, s.Revision, x.moves)
		}
	}
	if in := b.Snapshot().ReadyIn(); in != 0 || !b.Started().Equal(clockStart) {
		t.Errorf("ready in %v, started at %v, want 0 and %v", in, b.Started(), clockStart)
	}
}

// A server withholds routes for ten minutes at most, whatever the file of a Java name server says. What is
// left is told in whole seconds.
func TestReadyAtLast(t *testing.T) {
	rules := Rules{NeedWaitForService: true, WaitForService: 1000 * time.Hour}
	if in := New(Options{Rules: &rules}).Snapshot().ReadyIn(); in <= 0 || in > 10*time.Minute || in%time.Second != 0 {
		t.Errorf("ready in %v, want whole seconds from 1s to 10m", in)
	}
}
