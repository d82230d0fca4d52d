package registry

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// makeKVChanges advances the registry by n revisions.
func (b *fixture) makeKVChanges(n int) {
	for i := range n {
		if _, _, err := b.PutKV("N", "step",
			fmt.Sprint(b.Snapshot().Revision, i), KVCondition{}, Cause{Action: "kv"}); err != nil {
			b.Fatal(err)
		}
	}
}

// TestSlowSubscriberIsClosed fills the buffer of one subscriber: it receives the buffered changes, then finds its
// channel closed and Lagged true. The others receive everything.
func TestSlowSubscriberIsClosed(t *testing.T) {
	b := newFixture(t)
	_, slow := b.Subscribe(2)
	_, quick := b.Subscribe(10)
	b.makeKVChanges(2)
	if slow.Lagged() {
		t.Error("lagged with a buffer that is just full")
	}
	b.makeKVChanges(3)
	if got := pendingChanges(slow); len(got) != 2 || got[1].Revision != 2 {
		t.Errorf("the slow subscriber got %d changes, want the first 2", len(got))
	}
	if _, open := <-slow.C; open || !slow.Lagged() {
		t.Errorf("still open: %v, lagged: %v, want closed and lagged", open, slow.Lagged())
	}
	if got := pendingChanges(quick); len(got) != 5 || quick.Lagged() {
		t.Errorf("the quick subscriber got %d changes, lagged: %v, want 5 and false", len(got), quick.Lagged())
	}
	slow.Close()
	quick.Close()
	quick.Close()
	if _, open := <-quick.C; open || quick.Lagged() {
		t.Error("closed by its owner, but open or lagged")
	}
	if n := b.Counts().Subscribers; n != 0 {
		t.Errorf("%d subscriptions are kept, want 0", n)
	}
	// Changes without subscribers are fine.
	b.makeKVChanges(1)
}

// TestHistoryIsBoundedInNumber makes more changes than the history keeps.
func TestHistoryIsBoundedInNumber(t *testing.T) {
	b := newFixture(t)
	b.makeKVChanges(maxHistoryChanges + 250)
	changes, compacted := b.History()
	if len(changes) != maxHistoryChanges || compacted != 250 || changes[0].Revision != 251 {
		t.Errorf("%d changes are kept from %d on, %d are gone, want %d, 251 and 250",
			len(changes), changes[0].Revision, compacted, maxHistoryChanges)
	}
	// Reports use space but do not change the revision.
	for range 10 {
		b.Report(Change{Server: []Op{OpStarted}})
	}
	if _, compacted := b.History(); compacted != 260 {
		t.Errorf("compacted = %d, want 260", compacted)
	}
}

// TestHistoryIsBoundedInSize makes few but large changes, with many parts or with long texts.
func TestHistoryIsBoundedInSize(t *testing.T) {
	if testing.Short() {
		t.Skip("it fills the history")
	}
	long := strings.Repeat("x", 1<<20)
	for _, x := range []struct {
		name string
		do   func(*fixture, int)
	}{
		{"values", func(b *fixture, i int) { _, _, _ = b.PutKV("N", "k", fmt.Sprint(i, long), KVCondition{}, Cause{}) }},
		{"topic names", func(b *fixture, i int) {
			b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: int64(i), topics: fmt.Sprint("T T", i, long)}, "")
			b.DeleteTopic(fmt.Sprint("T", i, long), "", Cause{})
		}},
		{"settings", func(b *fixture, i int) {
			b.SetRules(DefaultRules(), []ConfigChange{{Key: "k", Before: fmt.Sprint(i), After: long}}, Cause{})
		}},
		{"members", func(b *fixture, _ int) { b.Report(Change{Members: []MemberChange{{After: &MemberInfo{Zone: long}}}}) }},
		{"details", func(b *fixture, _ int) { b.Report(Change{Peers: []PeerChange{{Detail: long}}}) }},
	} {
		t.Run(x.name, func(t *testing.T) {
			b := newFixture(t)
			for i := range 40 {
				x.do(b, i)
			}
			changes, _ := b.History()
			if len(changes) == 0 || len(changes) > 20 {
				t.Errorf("of 40 or more changes of a megabyte %d are kept, want 1 to 20", len(changes))
			}
		})
	}
	// A single change above the limit is kept as the only one.
	b := newFixture(t)
	b.makeKVChanges(3)
	_, _, _ = b.PutKV("N", "k", strings.Repeat("x", maxHistoryBytes), KVCondition{}, Cause{})
	if changes, compacted := b.History(); len(changes) != 1 || compacted != 3 {
		t.Errorf("%d changes are kept, %d are gone, want 1 and 3", len(changes), compacted)
	}
	b.makeKVChanges(1)
	if changes, _ := b.History(); len(changes) != 1 {
		t.Errorf("%d changes are kept, want 1", len(changes))
	}
}

// TestChangeSaysWhenAndWhy checks the fields that every change has.
func TestChangeSaysWhenAndWhy(t *testing.T) {
	b := newFixture(t)
	b.clock.advance(time.Hour)
	cause := Cause{Face: "rest", Action: "putMember", Actor: "me", RequestID: "7"}
	_, sub := b.Subscribe(1)
	if _, _, err := b.PutKV("N", "k", "v", KVCondition{}, cause); err != nil {
		t.Fatal(err)
	}
	c := <-sub.C
	if c.Cause != cause || !c.Time.Equal(b.clock.now()) || !c.Step || c.Revision != 1 {
		t.Errorf("the change is %+v, want revision 1 at the current time with the cause %+v", c, cause)
	}
	if s := b.Snapshot(); !s.At.Equal(c.Time) {
		t.Errorf("Snapshot.At = %v, want %v", s.At, c.Time)
	}
	b.Report(Change{Revision: 99, Step: true, Server: []Op{OpStarted}})
	if c := <-sub.C; c.Revision != 1 || c.Step {
		t.Errorf("a report has revision %d, step %v, want 1 and false", c.Revision, c.Step)
	}
	sub.Close()
	if got := FormatRevision(b.Epoch(), 12); got != b.Epoch()+".12" || len(b.Epoch()) != 8 ||
		New(Options{}).Epoch() == b.Epoch() {
		t.Errorf("a revision is written %q, want a random epoch of 8 characters and .12", got)
	}
}
