package registry

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func deleteUnlistedTopics(r *Rules) { r.DeleteTopicWithBrokerRegistration = true }

func TestUnlisted(t *testing.T) {
	b := newFixture(t)
	want := func(when, topics string) {
		t.Helper()
		s, got := b.Snapshot(), ""
		for _, name := range s.TopicNames() {
			if s.Unlisted(s.Topic(name), "a", b.clock.now()) {
				got += name + " "
			}
		}
		b.want("unlisted "+when, strings.TrimSpace(got), topics)
	}
	x := broker{cluster: "c", name: "a", addr: "@A", version: 1, topics: "Kept Left"}
	b.mustRegister(x, "k1")
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@S", id: 1, version: 1, topics: "Kept Left"}, "k2")
	b.declare("Declared", "a")
	x.topics = "Kept"
	b.mustRegister(x, "k1")
	want("at once", "")
	b.clock.advance(registrationRound)
	b.mustRegister(x, "k1")
	want("after a round", "Declared")
	b.clock.advance(registrationRound)
	b.mustRegister(x, "k1")
	want("after two rounds", "Declared Left")
	x.topics = "Kept Left"
	b.mustRegister(x, "k1")
	want("when it is listed again", "Declared")
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@S2", id: 2, topics: "Kept Left"}, "k3")
	want("with a new slave", "Declared")
	b.Release(b.conn("k1"), Cause{})
	b.clock.advance(registrationRound)
	want("without anybody whose list counts", "")
}

// A broker registers its topics in several ways, and creates ten more. Each way is a sequence of registrations, sent
// ten seconds apart.
func TestPartsOfAListTakeNothingAway(t *testing.T) {
	whole := topicRange(0, 16)
	for name, next := range map[string]func(step int) string{
		"a new topic alone, then all": func(step int) string {
			if n := 16 + min(step/3, 10); step%3 == 0 && n < 26 {
				return fmt.Sprint("T", n)
			}
			return topicRange(0, 16+min(step/3+1, 10))
		},
		"only new topics, and all of them every minute": func(step int) string {
			if step%6 == 0 {
				return topicRange(0, 16+step)
			}
			return fmt.Sprint("T", 16+step)
		},
		"in parts": func(step int) string { return topicRange(4*(step%4), 4*(step%4)+4) },
	} {
		t.Run(strings.ReplaceAll(name, " ", "-"), func(t *testing.T) {
			b := newFixture(t, deleteUnlistedTopics)
			x := broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: whole}
			b.mustRegister(x, "")
			for step := range 60 {
				b.clock.advance(10 * time.Second)
				x.version++
				x.topics = next(step)
				before := b.Snapshot().BrokerTopicCount("a")
				b.mustRegister(x, "")
				s := b.Snapshot()
				if n := s.BrokerTopicCount("a"); n < before {
					t.Fatalf("step %d removed %d topics, want 0", step, before-n)
				}
				for topic := range s.Topics() {
					if s.Unlisted(topic, "a", b.clock.now()) {
						t.Fatalf("step %d: %s is called unlisted", step, topic.Name)
					}
				}
			}
		})
	}
}

// A topic that was deleted on its broker is removed within two rounds, although the broker repeats the same
// registration.
func TestDeletedTopicLeavesBehindRepeats(t *testing.T) {
	for _, x := range []struct {
		name   string
		before func(*fixture)
	}{
		{"just registered", func(*fixture) {}},
		{"registered long ago", func(b *fixture) { b.clock.advance(time.Hour) }},
		{"declared by somebody else", func(b *fixture) {
			b.mustRegister(brokerAfterDeletion, "")
			b.DeleteTopic("Gone", "", Cause{})
			b.clock.advance(time.Hour)
			b.declare("Gone", "a")
		}},
		{"registered by the master before", func(b *fixture) {
			b.mustRegister(broker{cluster: "c", name: "a", addr: "@b", version: 9, topics: "T U Gone"}, "")
			b.clock.advance(time.Hour)
		}},
	} {
		t.Run(strings.ReplaceAll(x.name, " ", "-"), func(t *testing.T) {
			b := newFixture(t, deleteUnlistedTopics)
			b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U Gone"}, "")
			x.before(b)
			began := b.clock.now()
			for b.Snapshot().Topic("Gone") != nil {
				if b.clock.now().Sub(began) > 2*registrationRound+time.Minute {
					t.Fatal("the deleted topic is still there, want it removed within two rounds")
				}
				reg := Registration{}
				brokerAfterDeletion.change(&reg)
				if _, ok := b.Reaffirm("c", "@a", reg.Print, nil); !ok {
					b.mustRegister(brokerAfterDeletion, "")
				}
				b.clock.advance(30 * time.Second)
			}
			if took := b.clock.now().Sub(began); took < registrationRound {
				t.Errorf("the topic was removed after %v, want at least %v", took, registrationRound)
			}
			b.mustRegister(brokerAfterDeletion, "")
			reg := Registration{}
			brokerAfterDeletion.change(&reg)
			if _, ok := b.Reaffirm("c", "@a", reg.Print, nil); !ok {
				t.Error("the next repeat is not recognized")
			}
		})
	}
}

var brokerAfterDeletion = broker{
	cluster: "c", name: "a", addr: "@a", version: 2, topics: "T U", change: func(r *Registration) {
		r.Print = Fingerprint{Hi: 1, Len: 1}
	},
}

// A broker with forceRegister=false registers only if it is told that its version has changed.
func TestWholeListIsAskedForAfterAPart(t *testing.T) {
	b := newFixture(t)
	changed := func(version int64) bool {
		_, _, changed := b.Probe("c", "@a", "a", &DataVersion{Counter: version}, nil)
		return changed
	}
	x := broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U"}
	for _, step := range []struct {
		topics    string
		isPartial bool
	}{{"T U", false}, {"N", true}, {"T U N", false}, {"T", true}, {"N U", true}, {"T U N", false}} {
		x.topics = step.topics
		b.mustRegister(x, "")
		if changed(x.version) != step.isPartial {
			t.Errorf("after %s, the whole list is asked for: %v, want %v", x.topics, !step.isPartial, step.isPartial)
		}
		if x.version++; !changed(x.version) {
			t.Error("another version is called unchanged")
		}
	}
}

// Brokers up to 5.3.3 that split their list send a new version with each part.
func TestNewVersionAloneIsNoChange(t *testing.T) {
	b := newFixture(t)
	x := broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U"}
	b.mustRegister(x, "")
	b.WipeWritePerm("a", Cause{})
	before := b.Snapshot()
	for _, part := range []string{"T U", "T", "U", "T U"} {
		x.version++
		x.topics = part
		if res := b.mustRegister(x, ""); res.Changed {
			t.Errorf("%s: %+v, want no change", part, res)
		}
	}
	s := b.Snapshot()
	if s.Revision != before.Revision || s.Wiped("a") == nil || s.Member("a", 0).Version.Counter != x.version {
		t.Errorf("revision %d after %d, version %+v, want the same revision, a wipe and the counter %d",
			s.Revision, before.Revision, s.Member("a", 0).Version, x.version)
	}
	x.topics = "T:4/4/6 U"
	b.mustRegister(x, "")
	b.want("what the broker has changed", b.queue("T", "a"), "4/4/6/0")
	b.want("what it has not", b.queue("U", "a"), "8/8/4/0")
}

// A pause of the process does not count toward a round, because no registrations are read during the pause.
func TestPauseIsNoRound(t *testing.T) {
	b := newFixture(t, deleteUnlistedTopics)
	x := broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U"}
	b.mustRegister(x, "")
	b.clock.advance(registrationRound)
	x.topics = "N"
	b.mustRegister(x, "")
	b.Running(time.Second)
	b.clock.advance(time.Hour)
	b.Running(time.Second)
	x.topics = "M"
	before := b.Snapshot().BrokerTopicCount("a")
	b.mustRegister(x, "")
	if n := b.Snapshot().BrokerTopicCount("a"); n < before {
		t.Errorf("%d topics were removed, want 0", before-n)
	}
}

func TestTopicLeavesAListWhoseOrderChanges(t *testing.T) {
	b := newFixture(t, func(r *Rules) { r.DeleteTopicWithBrokerRegistration = true })
	a := broker{cluster: "c", name: "a", addr: "@a", topics: "T U Gone"}
	for i := range 2*registrationRound/defaultRegisterPeriod + 1 {
		b.mustRegister(a, "k")
		b.advanceAndSweep(defaultRegisterPeriod)
		a.topics = []string{"U T", "T U"}[i%2]
	}
	b.want("topics", b.topicNames(), "T U")
}

func TestWhoIsAskedToRegisterForATopicThatItDoesNotList(t *testing.T) {
	for _, deletes := range []bool{false, true} {
		b := newFixture(t, func(r *Rules) { r.DeleteTopicWithBrokerRegistration = deletes })
		b.mustRegister(master, "m")
		b.declare("Declared", "a")
		for _, x := range []broker{master, slave} {
			b.mustRegister(x, x.addr)
			_, _, asked := b.Probe(x.cluster, x.addr, x.name, &DataVersion{Counter: x.version}, nil)
			if asked != (deletes && x.id == 0) {
				t.Errorf("id %d, topics are deleted: %v; asked to register = %v, want %v", x.id, deletes, asked, !asked)
			}
		}
	}
}
