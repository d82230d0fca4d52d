package registry

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// TestRepeatIsRecognised registers a master and its slave, changes something, and checks
// whether their next registrations with the same bytes are recognised as repeats.
func TestRepeatIsRecognised(t *testing.T) {
	for _, x := range []struct {
		name          string
		master, slave bool // recognised afterwards
		do            func(*fixture)
	}{
		{"nothing", true, true, func(*fixture) {}},
		{"they are heard of", true, true, func(b *fixture) {
			b.Heartbeat("c1", "@m", "a", b.conn("m"))
			b.Probe("c1", "@s", "a", nil, b.conn("s"))
		}},
		{"another broker comes with the same topics", true, true, func(b *fixture) {
			b.mustRegister(broker{cluster: "c1", name: "z", addr: "@z", topics: "T U X"}, "")
		}},
		{"another broker's write permission is wiped", true, true, func(b *fixture) { b.WipeWritePerm("other", Cause{}) }},
		{"another broker's topic is deleted", true, true, func(b *fixture) { b.DeleteTopicOf("T", "other", Cause{}) }},
		{"another broker's topic is declared", true, true, func(b *fixture) { b.declare("T", "other") }},
		{"a key is set", true, true, func(b *fixture) { b.makeKVChanges(1) }},
		{"an order configuration is set", true, true, func(b *fixture) {
			if _, _, err := b.PutKV(OrderNamespace, "T", "a:4", KVCondition{}, Cause{}); err != nil {
				t.Fatal(err)
			}
		}},
		{"a registration is refused", true, true, func(b *fixture) {
			if _, err := b.tryRegister(broker{cluster: "c1", name: "a", addr: "@x", id: 7, topics: "T"}, ""); err == nil {
				t.Fatal("the registration was accepted, want a refusal")
			}
		}},
		{"they are swept in time", true, true, func(b *fixture) { b.advanceAndSweep(DefaultTimeout) }},
		{"its write permission is wiped", false, true, func(b *fixture) { b.WipeWritePerm("a", Cause{}) }},
		{"wiped and restored", false, true, func(b *fixture) {
			b.WipeWritePerm("a", Cause{})
			b.RestoreWritePerm("a", Cause{})
		}},
		{"forced", false, true, func(b *fixture) {
			b.WipeWritePerm("a", Cause{})
			b.ForceWritePerm("a", Cause{})
		}},
		{"its topic is deleted", false, true, func(b *fixture) { b.DeleteTopic("T", "", Cause{}) }},
		{"its topic is declared", false, true, func(b *fixture) { b.declare("T", "a") }},
		{"a topic is declared for it", false, true, func(b *fixture) { b.declare("N", "a") }},
		{"its mapping is said by another member", false, false, func(b *fixture) {
			b.mustRegister(broker{cluster: "c1", name: "other", addr: "@o", topics: "T U", version: 2, change: func(r *Registration) {
				r.Mappings = []*Mapping{{Topic: "U", Broker: "a", TotalQueues: 1}}
			}}, "")
			b.mustRegister(slave, "s2") // so that the slave is not recognised either
			b.mustRegister(broker{cluster: "c1", name: "a", addr: "@s", id: 2, topics: "T U", acting: ActingOff}, "s")
		}},
		{"a member joins", false, false, func(b *fixture) {
			b.mustRegister(broker{cluster: "c1", name: "a", addr: "@n", id: 2, topics: "T U"}, "")
		}},
		{"a member leaves", false, false, func(b *fixture) { b.Unregister("c1", "a", "@t", 3, Cause{}) }},
		{"a member changes the group's zone", false, false, func(b *fixture) {
			b.mustRegister(broker{cluster: "c1", name: "a", addr: "@t", id: 3, topics: "T U", change: func(r *Registration) {
				r.Zone, r.HasZone = "z", true
			}}, "")
		}},
		{"the rules change", false, false, func(b *fixture) {
			r := DefaultRules()
			r.DeleteTopicWithBrokerRegistration = true
			b.SetRules(r, nil, Cause{})
		}},
		{"its place is taken", false, false, func(b *fixture) {
			b.mustRegister(broker{cluster: "c1", name: "a", addr: "@n", topics: "T U"}, "")
		}},
		{"its place is taken and given back", false, false, func(b *fixture) {
			b.mustRegister(broker{cluster: "c1", name: "a", addr: "@n", topics: "T U"}, "")
			b.mustRegister(broker{cluster: "c1", name: "a", addr: "@n", topics: "T U", id: 5}, "")
		}},
		{"the master registers something else", false, true, func(b *fixture) {
			b.mustRegister(broker{cluster: "c1", name: "a", addr: "@m", version: 2, topics: "T:4/4/6 U"}, "m")
		}},
		{"they leave", false, false, func(b *fixture) {
			b.Release(b.conn("m"), Cause{})
			b.Release(b.conn("s"), Cause{})
		}},
		{"they expire", false, false, func(b *fixture) { b.advanceAndSweep(DefaultTimeout + sweepEvery) }},
	} {
		t.Run(strings.ReplaceAll(x.name, " ", "-"), func(t *testing.T) {
			b := newFixture(t)
			b.mustRegister(broker{cluster: "c1", name: "other", addr: "@o", topics: "T U"}, "")
			b.mustRegister(broker{cluster: "c1", name: "a", addr: "@t", id: 3, topics: "T U"}, "")
			b.mustRegister(master, "m")
			b.mustRegister(slave, "s")
			// The slave has changed the group since the master registered, so both register once more.
			b.mustRegister(master, "m")
			b.mustRegister(slave, "s")
			x.do(b)
			b.recognise("master", master, "m", x.master)
			b.recognise("slave", slave, "s", x.slave)
		})
	}
}

// A mapping for another broker takes effect once that broker has the topic, so a registration with such a mapping is
// always compared in full.
func TestMappingForAnotherBrokerIsNotRecognised(t *testing.T) {
	b := newFixture(t)
	early := broker{cluster: "c1", name: "a", addr: "@a", topics: "T V", change: func(r *Registration) {
		r.Print, r.Mappings = Fingerprint{Lo: 1}, []*Mapping{{Topic: "U", Broker: "other", TotalQueues: 1}}
	}}
	b.mustRegister(early, "k")
	b.mustRegister(broker{cluster: "c1", name: "other", addr: "@o", topics: "T U"}, "")
	b.recognise("broker", early, "k", false)
	b.mustRegister(master, "m")
	b.mustRegister(broker{cluster: "c1", name: "other", addr: "@o", topics: "T U", change: func(r *Registration) {
		r.Mappings = []*Mapping{{Topic: "U", Broker: "a", TotalQueues: 2}}
	}}, "")
	b.recognise("owner of the topic", master, "m", false)
}

func TestOwnMappingIsRecognised(t *testing.T) {
	b := newFixture(t)
	a := broker{cluster: "c1", name: "a", addr: "@a", topics: "T V", change: func(r *Registration) {
		r.Print, r.Mappings = Fingerprint{Lo: 1}, []*Mapping{{Topic: "T", Broker: "a", TotalQueues: 1}}
	}}
	b.mustRegister(a, "k")
	b.recognise("broker", a, "k", true)
}

func TestReplacedMemberOfAGroupThatLeftIsNotRecognised(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(master, "m")
	b.mustRegister(broker{cluster: "c1", name: "a", addr: "@n"}, "n")
	b.Release(b.conn("n"), Cause{})
	b.recognise("master", master, "m", false)
}

var (
	master = broker{cluster: "c1", name: "a", addr: "@m", version: 1, topics: "T U V", change: func(r *Registration) {
		r.Print, r.HAAddr = Fingerprint{Hi: 1, Lo: 2, Len: 3}, "@ha"
	}}
	slave = broker{cluster: "c1", name: "a", addr: "@s", id: 1, version: 1, topics: "T U V", acting: ActingOff, change: func(r *Registration) {
		r.Print = Fingerprint{Hi: 4, Lo: 5, Len: 6}
	}}
)

func (b *fixture) declare(topic, broker string) {
	if _, err := b.DeclareTopic(topic, []QueueData{{broker, QueueSpec{ReadQueues: 2, WriteQueues: 2, Perm: 6}}}, Cause{}); err != nil {
		b.Fatal(err)
	}
}

// recognise checks whether x is recognised as a repeat. If it is, a full Register call must change nothing and return
// the same response.
func (b *fixture) recognise(what string, x broker, conn string, want bool) {
	reg := Registration{}
	x.change(&reg)
	before := b.Snapshot()
	b.clock.advance(time.Second)
	got, ok := b.Reaffirm(x.cluster, x.addr, reg.Print, b.conn(conn))
	if ok != want {
		b.Errorf("the %s is recognised: %v, want %v", what, ok, want)
	}
	if b.Snapshot() != before {
		b.Errorf("the repeat of the %s replaced the snapshot, want no change", what)
	}
	if !ok {
		return
	}
	if seen := b.Snapshot().Live(x.cluster, x.addr).LastSeen(); !seen.Equal(b.clock.now()) {
		b.Errorf("the %s was last seen at %v, want %v", what, seen, b.clock.now())
	}
	full := b.mustRegister(x, conn)
	if full.Changed {
		b.Errorf("the %s is recognised, but its registration changes something", what)
	}
	if d := cmp.Diff(full, got, cmpopts.IgnoreFields(Registered{}, "Live"), cmpopts.IgnoreFields(OrderConfig{}, "Memo")); d != "" {
		b.Errorf("the %s is answered differently (-registered +recognised):\n%s", what, d)
	}
	if got, ok := b.Reaffirm(x.cluster, x.addr, reg.Print, b.conn(conn)); !ok || got.Live != full.Live {
		b.Errorf("the %s is not recognised after its registration", what)
	}
}

// TestOnlyTheSameRepeatIsRecognised tries other bytes, other connections, and no bytes.
func TestOnlyTheSameRepeatIsRecognised(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(master, "m")
	b.mustRegister(broker{cluster: "c1", name: "n", addr: "@n", topics: "T U"}, "n") // without a fingerprint
	print := Fingerprint{Hi: 1, Lo: 2, Len: 3}
	for _, x := range []struct {
		what, cluster, addr string
		print               Fingerprint
		want                bool
	}{
		{"the same", "c1", "@m", print, true},
		{"other bytes", "c1", "@m", Fingerprint{Hi: 1, Lo: 3, Len: 3}, false},
		{"another length", "c1", "@m", Fingerprint{Hi: 1, Lo: 2, Len: 4}, false},
		{"no bytes", "c1", "@m", Fingerprint{}, false},
		{"no bytes of one that had none", "c1", "@n", Fingerprint{}, false},
		{"another cluster", "c2", "@m", print, false},
		{"another address", "c1", "@n", print, false},
		{"nobody", "c1", "@x", print, false},
	} {
		if _, ok := b.Reaffirm(x.cluster, x.addr, x.print, b.conn("m")); ok != x.want {
			t.Errorf("%s: recognised: %v, want %v", x.what, ok, x.want)
		}
	}
	// The bytes of the last registration count, not those of the one before.
	b.mustRegister(broker{cluster: "c1", name: "a", addr: "@m", version: 1, topics: "T U V"}, "m")
	if _, ok := b.Reaffirm("c1", "@m", print, b.conn("m")); ok {
		t.Error("an older registration is recognised")
	}
}

// TestRecognisedRepeatMovesToItsConnection repeats a registration over a new connection: the
// broker moves to it, and closing the old one removes nothing.
func TestRecognisedRepeatMovesToItsConnection(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(master, "m")
	for i, conn := range []string{"m2", "m3", "m2"} {
		if _, ok := b.Reaffirm("c1", "@m", Fingerprint{Hi: 1, Lo: 2, Len: 3}, b.conn(conn)); !ok {
			t.Fatalf("repeat %d is not recognised", i)
		}
		if b.Holds(b.conn("m")) {
			t.Errorf("after repeat %d, the first connection holds it", i)
		}
	}
	for _, conn := range []string{"m", "m3"} {
		if n := b.Release(b.conn(conn), Cause{}); n != 0 {
			t.Errorf("%d members were removed with %s, want 0", n, conn)
		}
	}
	if n := b.Release(b.conn("m2"), Cause{}); n != 1 {
		t.Errorf("%d members were removed with the latest connection, want 1", n)
	}
	if _, ok := b.Reaffirm("c1", "@m", Fingerprint{Hi: 1, Lo: 2, Len: 3}, b.conn("m2")); ok {
		t.Error("a broker that has left is recognised")
	}
}

// TestRecognisedRepeatHearsOfOthers checks that the response to a repeat has the current data of the other members.
func TestRecognisedRepeatHearsOfOthers(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(master, "m")
	b.mustRegister(slave, "s")
	ask := func() Registered {
		t.Helper()
		res, ok := b.Reaffirm("c1", "@s", Fingerprint{Hi: 4, Lo: 5, Len: 6}, b.conn("s"))
		if !ok {
			t.Fatal("the slave is not recognised")
		}
		return res
	}
	if res := ask(); res.MasterAddr != "@m" || res.MasterHAAddr != "@ha" || res.Order != nil {
		t.Errorf("the slave gets %+v, want the master @m, @ha and no order configuration", res)
	}
	if _, _, err := b.PutKV(OrderNamespace, "T", "a:4", KVCondition{}, Cause{}); err != nil {
		t.Fatal(err)
	}
	moved := master
	moved.change = func(r *Registration) { r.HAAddr = "@ha2" }
	b.mustRegister(moved, "m")
	if res := ask(); res.MasterHAAddr != "@ha2" || res.Order.Topics["T"] != "a:4" {
		t.Errorf("the slave gets %+v, want @ha2 and the order configuration a:4", res)
	}
}

// TestHotPathsDoNotAllocate counts the allocations of the most frequent requests.
func TestHotPathsDoNotAllocate(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(master, "m")
	topic, missing := []byte("T"), []byte("no such topic, and with a name longer than others")
	holder, client := b.conn("m"), b.conn("client")
	v := DataVersion{Counter: 1}
	b.Snapshot().Route(topic)
	for _, x := range []struct {
		what string
		do   func() bool
	}{
		{"a route", func() bool { rt, err := b.Snapshot().Route(topic); return err == nil && len(rt.Queues) == 1 }},
		{"a missing route", func() bool { _, err := b.Snapshot().Route(missing); return err != nil }},
		{"a route with true ids", func() bool { s := b.Snapshot(); return s.RouteWithoutActing(s.Topic("T")) != nil }},
		{"the end of a client's connection", func() bool { return b.Release(client, Cause{}) == 0 }},
		{"a heartbeat", func() bool { return b.Heartbeat("c1", "@m", "a", holder) }},
		{"a heartbeat of nobody", func() bool { return !b.Heartbeat("c1", "@x", "a", holder) }},
		{"a probe", func() bool { _, known, changed := b.Probe("c1", "@m", "a", &v, holder); return known && !changed }},
		{"a repeat", func() bool { _, ok := b.Reaffirm("c1", "@m", Fingerprint{Hi: 1, Lo: 2, Len: 3}, holder); return ok }},
		{"another's repeat", func() bool { _, ok := b.Reaffirm("c1", "@m", Fingerprint{Hi: 9, Len: 3}, holder); return !ok }},
	} {
		ok := true
		if n := testing.AllocsPerRun(100, func() { ok = ok && x.do() }); n != 0 || !ok {
			t.Errorf("%s makes %v allocations and succeeds: %v, want 0 and true", x.what, n, ok)
		}
	}
}
