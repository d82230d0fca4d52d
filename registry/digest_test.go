package registry

import (
	"strings"
	"testing"
	"time"
)

// Servers with the same topics have the same digest, whatever happened before. The digest changes with any topic data
// that clients can see.
func TestTopicsDigest(t *testing.T) {
	mapped := func(r *Registration) {
		r.Mappings = []*Mapping{{Topic: "T", Said: "T", Broker: "a", TotalQueues: 4, CurrIDs: []QueueID{{0, 1}}}}
	}
	a, z := broker{
		cluster: "c", name: "a", addr: "@a", topics: "T:4/4/6 U", change: mapped,
	}, broker{cluster: "c", name: "z", addr: "@z", topics: "T V"}
	x, y := newFixture(t), newFixture(t)
	x.mustRegister(a, "")
	x.mustRegister(z, "")
	y.mustRegister(broker{cluster: "c", name: "gone", addr: "@gone", topics: "T W"}, "k")
	y.mustRegister(z, "")
	y.Release(y.conn("k"), Cause{})
	y.mustRegister(a, "")
	same := x.Snapshot().TopicsDigest()
	if other := y.Snapshot().TopicsDigest(); other != same || len(same) != 16 {
		t.Errorf("digests of the same topics = %s and %s, want the same 16 digits", same, other)
	}
	for what, change := range map[string]func(b *fixture){
		"a wipe":  func(b *fixture) { b.WipeWritePerm("z", Cause{}) },
		"a topic": func(b *fixture) { b.DeleteTopic("U", "", Cause{}) },
		"a mapping": func(b *fixture) {
			a := a
			a.change = func(r *Registration) { mapped(r); r.Mappings[0].Epoch++ }
			b.mustRegister(a, "")
		},
	} {
		b := newFixture(t)
		b.mustRegister(a, "")
		b.mustRegister(z, "")
		before := b.Snapshot()
		if before.TopicsDigest() != same {
			t.Errorf("digest before %s = %s, want %s", what, before.TopicsDigest(), same)
		}
		change(b)
		if b.Snapshot().TopicsDigest() == same || before.TopicsDigest() != same {
			t.Errorf("%s does not change the digest, or changes the old one", what)
		}
	}
}

// Nodes of different releases compare their digests during an upgrade. The digest hashes the names of types and fields
// too, so after a change of QueueData or Mapping, write the released text by hand. Never change this value.
func TestTopicsDigestIsTheReleasedOne(t *testing.T) {
	f := newFixture(t)
	f.mustRegister(broker{cluster: "c", name: "z", addr: "@z", topics: "T:8/2/4 V:1/1/7"}, "")
	f.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: "T:4/4/6 U:4/4/6", change: func(r *Registration) {
		r.Mappings = []*Mapping{{Topic: "T", Said: "T", Broker: "a", TotalQueues: 4, Epoch: 7, CurrIDs: []QueueID{{Physical: 1}}}}
	}}, "")
	const released = "cb3fb1d8482504b0"
	if got := f.Snapshot().TopicsDigest(); got != released {
		t.Errorf("the digest is %s, but was %s in release 0.10.0", got, released)
	}
}

// A digest of many topics is expensive, and anybody can request a new digest after each change, so only one is
// computed at a time.
func TestOneDigestAtATime(t *testing.T) {
	b := newFixture(t)
	b.digestMu.Lock()
	done := make(chan string)
	go func() { done <- b.Snapshot().TopicsDigest() }()
	select {
	case <-done:
		t.Fatal("two digests are computed at once, want the second to wait")
	case <-time.After(50 * time.Millisecond):
	}
	b.digestMu.Unlock()
	<-done
}

func TestDigestReadsASharedLayoutOnce(t *testing.T) {
	b := newUncheckedFixture(t, Options{})
	allocsWith := func(names ...string) float64 {
		for _, name := range names {
			b.mustRegister(broker{cluster: "c", name: name, addr: "@" + name, topics: topicRange(0, 200)}, "")
		}
		s := *b.Snapshot()
		return testing.AllocsPerRun(1, func() {
			s.digest = new(topicsDigest)
			s.TopicsDigest()
		})
	}
	if one, many := allocsWith("a"), allocsWith(strings.Fields(topicRange(0, 30))...); many > 2*one {
		t.Errorf("%v allocations with one broker, %v with many, want at most twice as many", one, many)
	}
}
