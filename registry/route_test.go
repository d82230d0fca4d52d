package registry

import (
	"testing"
	"time"
)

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

// A server withholds routes for ten minutes at most, whatever waitSecondsForService says. The remaining time is
// reported in whole seconds.
func TestStartupWaitIsCapped(t *testing.T) {
	rules := Rules{NeedWaitForService: true, WaitForService: 1000 * time.Hour}
	if in := New(Options{Rules: &rules}).Snapshot().ReadyIn(); in <= 0 || in > 10*time.Minute || in%time.Second != 0 {
		t.Errorf("ready in %v, want whole seconds from 1s to 10m", in)
	}
}
