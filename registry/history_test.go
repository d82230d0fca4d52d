package registry

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
)

func TestTailFollowsTheRegistry(t *testing.T) {
	b := newFixture(t)
	first, second := b.Tail(), b.Tail()
	if first.Last != 0 || first.Changed != second.Changed {
		t.Errorf("the tails of an empty registry are %+v and %+v, want Last 0 and the same channel", first, second)
	}
	a := broker{cluster: "c", name: "a", addr: "@A"}
	b.mustRegister(a, "k")
	select {
	case <-first.Changed:
	default:
		t.Error("readers are not told of a change")
	}
	a.version++
	b.mustRegister(a, "k")
	if tail := b.Tail(); tail.Last != 1 || tail.Snapshot != b.Snapshot() {
		t.Errorf("after an invisible change, the tail is %+v, want Last 1 and the current snapshot", tail)
	}

	// A writer stores the snapshot before it adds the change.
	current, ahead := b.Snapshot(), *b.Snapshot()
	ahead.Revision++
	b.snap.Store(&ahead)
	defer b.snap.Store(current)
	if got := b.Tail().Snapshot.Revision; got != current.Revision {
		t.Errorf("the tail has revision %d without its change, want %d", got, current.Revision)
	}
}

func TestOnlyStepsAreCompacted(t *testing.T) {
	r := New(Options{})
	for range maxHistoryChanges + 1 {
		r.history.add(&Change{Revision: 1})
	}
	if changes, compacted := r.History(); len(changes) != maxHistoryChanges || compacted != 0 {
		t.Errorf("%d changes, compacted up to %d, want %d and 0", len(changes), compacted, maxHistoryChanges)
	}
}

func TestFollowReportsLostChangesAndGoesOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(Options{})
		report := func() { r.Report(Change{Peers: []PeerChange{{Peer: "p"}}}) }
		_, sub := r.Subscribe(1)
		report()
		report()
		ctx, cancel := context.WithCancel(t.Context())
		var lost []bool
		done := make(chan struct{})
		go func() {
			defer close(done)
			sub.Follow(ctx, func(c *Change) { lost = append(lost, c == nil) })
		}()
		synctest.Wait()
		report()
		cancel()
		<-done
		if got := fmt.Sprint(lost); got != "[false true false]" {
			t.Errorf("lost: %s, want [false true false]", got)
		}
	})
}

func TestChangeHasThePlacementsOfItsBrokers(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@A"}, "k")
	b.Release(b.conn("k"), Cause{})
	changes, _ := b.History()
	for i, want := range []Placement{{After: "c"}, {Before: "c"}} {
		if got, known := changes[i].Placement("a"); !known || got != want {
			t.Errorf("change %d: %+v, want %+v", i, got, want)
		}
	}
	if _, known := changes[0].Placement("b"); known {
		t.Error("another broker has a placement")
	}
}

func TestCountsOfMovesAndRemovals(t *testing.T) {
	b := newFixture(t)
	a := broker{cluster: "c", name: "a", addr: "@A", topics: "T U"}
	a.change = func(reg *Registration) { reg.Mappings = []*Mapping{{Topic: "T", Broker: "a"}} }
	b.mustRegister(a, "k1")
	if got := b.Counts().Topics[OpCreated]; got != 2 {
		t.Errorf("%d topics were created, want 2", got)
	}
	if got := b.Counts().Topics[OpChanged]; got != 0 {
		t.Errorf("%d mappings count as changed topics, want 0", got)
	}
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@A", acting: ActingOff}, "k1") // changes, but stays
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@B"}, "k2")                    // takes the id
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@C", id: 1}, "k3")
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@C"}, "k3") // switches to the other member's id
	b.mustRegister(broker{cluster: "c", name: "b", addr: "@C"}, "k3") // moves to another broker name
	if _, err := b.Unregister("c", "b", "@C", 0, Cause{}); err != nil {
		t.Fatal(err)
	}
	b.mustRegister(broker{cluster: "c", name: "d", addr: "@D"}, "k4")
	b.Release(b.conn("k4"), Cause{})
	counts := b.Counts()
	b.want("moves", fmt.Sprint(counts.Moves), "2")
	b.want("removals", fmt.Sprint(counts.Removals), "map[{remoting disconnected}:1 {remoting moved}:2 {remoting unregistered}:1]")
	if (&MemberChange{Op: OpRejected, Code: codeInOtherCluster}).Conflict() {
		t.Error("a refusal counts as a conflict")
	}
}

func TestEqualChangesOfTopicsAreReportedTogether(t *testing.T) {
	b := newFixture(t)
	var topics strings.Builder
	for i := range 100 {
		fmt.Fprintf(&topics, "T%d:%d/1/6 ", i, i%2)
	}
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@A", topics: topics.String()}, "k")
	if got := len(b.lastChange().Topics); got != 2 {
		t.Errorf("topics of two kinds make %d entries, want 2", got)
	}
}
