package registry

import (
	"strings"
	"testing"
	"time"
)

// waysToUnconfirm return a registry in which all members of b are unconfirmed.
var waysToUnconfirm = map[string]func(b *fixture) *fixture{
	"saved": func(b *fixture) *fixture {
		rules := b.Snapshot().Rules()
		return b.restarted().restarted(func(r *Rules) { *r = rules })
	},
	"kept by probes": func(b *fixture) *fixture {
		b.KeepDisconnected(make(chan struct{}, 1))
		for l := range b.Snapshot().liveMembers.all() {
			b.SetProbeResults([]ProbeResult{{Of: l, State: ProbeResponding}}, Cause{})
		}
		for _, c := range b.conns {
			b.Release(c, Cause{})
		}
		return b
	},
	"unbound": func(b *fixture) *fixture {
		for _, c := range b.conns {
			b.Unbind(c)
		}
		return b
	},
}

// whenUnconfirmed runs a test for each way in which the brokers can become unconfirmed.
func whenUnconfirmed(t *testing.T, setUp, test func(*fixture)) {
	for name, unconfirm := range waysToUnconfirm {
		t.Run(name, func(t *testing.T) {
			before := newFixture(t, func(r *Rules) { r.NotifyMinBrokerIDChanged = true })
			setUp(before)
			b := unconfirm(before)
			test(b)
			checkInvariants(t, b.Registry)
		})
	}
}

func (b *fixture) topicNames() string { return strings.Join(b.Snapshot().TopicNames(), " ") }

func TestUnconfirmedTopicsLeaveAfterAFullRound(t *testing.T) {
	a := broker{cluster: "c", name: "a", addr: "@a", topics: "SELF_TEST_TOPIC T U V Gone"}
	other := broker{cluster: "c", name: "b", addr: "@b", topics: "T Gone"}
	whenUnconfirmed(t, func(b *fixture) {
		b.mustRegister(a, "a")
		b.mustRegister(other, "b")
		b.WipeWritePerm("a", Cause{})
	}, func(b *fixture) {
		a, other := a, other
		other.topics = "T U"
		registerInParts := func() {
			for _, a.topics = range []string{"SELF_TEST_TOPIC T", "U V"} {
				b.mustRegister(a, "a2")
				b.want("V", b.perms("V"), "a:4")
			}
			b.mustRegister(other, "b2")
		}
		for range registrationRound / defaultRegisterPeriod {
			registerInParts()
			b.want("within the round", b.topicNames(), "Gone SELF_TEST_TOPIC T U V")
			b.advanceAndSweep(defaultRegisterPeriod)
		}
		registerInParts()
		b.want("after the round", b.topicNames(), "SELF_TEST_TOPIC T U V")

		a.topics = "T U"
		for range 10 {
			b.advanceAndSweep(defaultRegisterPeriod)
			b.mustRegister(a, "a2")
			b.mustRegister(other, "b2")
		}
		b.want("confirmed topics, which Java keeps too", b.topicNames(), "SELF_TEST_TOPIC T U V")
	})
}

// registerForARound repeats a registration until the unconfirmed topics that it omits have been removed.
func (b *fixture) registerForARound(x broker, conn string) {
	for range registrationRound/defaultRegisterPeriod + 1 {
		b.mustRegister(x, conn)
		b.advanceAndSweep(defaultRegisterPeriod)
	}
}

func TestTopicThatIsDeclaredAmongUnconfirmedOnesStays(t *testing.T) {
	whenUnconfirmed(t, func(b *fixture) { b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: "T U Gone"}, "a") }, func(b *fixture) {
		b.declare("Declared", "a")
		b.registerForARound(broker{cluster: "c", name: "a", addr: "@a", topics: "T U"}, "a2")
		b.want("topics", b.topicNames(), "Declared T U")
	})
}

func TestTopicsStayConfirmedWithTheirMaster(t *testing.T) {
	master, slave := broker{
		cluster: "c", name: "a", addr: "@a", topics: "T U",
	}, broker{cluster: "c", name: "a", id: 1, addr: "@s"}
	for name, do := range map[string]func(*fixture){
		"a slave loses its connection": func(b *fixture) {
			b.mustRegister(slave, "s")
			b.Unbind(b.conn("s"))
		},
		"a replaced master loses its connection": func(b *fixture) { b.Unbind(b.conn("replaced")) },
		"a slave is restored": func(b *fixture) {
			b.Restore(&Image{Members: []ImageMember{{MemberInfo: slave.info()}}}, byRestart)
		},
	} {
		b := newFixture(t)
		b.mustRegister(broker{cluster: "c", name: "a", addr: "@replaced", topics: "T U Kept"}, "replaced")
		b.mustRegister(master, "a")
		do(b)
		b.registerForARound(master, "a")
		b.want(name, b.topicNames(), "Kept T U")
	}
}

func TestBrokerWithUnconfirmedTopicsIsAskedToRegister(t *testing.T) {
	a := broker{cluster: "c", name: "a", addr: "@a", topics: "T U Gone"}
	whenUnconfirmed(t, func(b *fixture) { b.mustRegister(a, "a") }, func(b *fixture) {
		a := a
		a.topics = "T U"
		var rounds time.Duration
		for ; rounds < 10; rounds++ {
			if _, _, changed := b.Probe("c", "@a", "a", new(DataVersion), b.conn("a2")); !changed {
				break
			}
			b.mustRegister(a, "a2")
			b.advanceAndSweep(defaultRegisterPeriod)
		}
		if want := registrationRound/defaultRegisterPeriod + 1; rounds != want || b.topicNames() != "T U" {
			b.Errorf("after %d registrations, want %d, the topics are %q", rounds, want, b.topicNames())
		}
	})
}

func TestSingleTopicConfirmsNobody(t *testing.T) {
	a := broker{cluster: "c", name: "a", addr: "@a", topics: "T U"}
	whenUnconfirmed(t, func(b *fixture) { b.mustRegister(a, "a") }, func(b *fixture) {
		if l := b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: "New"}, "a2").Live; !l.Unconfirmed() {
			b.Errorf("a single topic has confirmed the broker")
		}
		b.want("topics", b.topicNames(), "New T U")
		if b.mustRegister(a, "a2").Live.Unconfirmed() {
			b.Errorf("its list has not confirmed the broker")
		}
	})
}

func TestRepeatThatOverlapsTheEndOfTheOldConnectionConfirms(t *testing.T) {
	first, second := new(numberedConn), new(numberedConn)
	var meanwhile func()
	b := &fixture{TB: t, Registry: New(Options{Now: func() time.Time {
		if do := meanwhile; do != nil {
			meanwhile = nil
			do()
		}
		return clockStart
	}})}
	b.registerOver(first, DataVersion{})
	meanwhile = func() { b.Unbind(first) }
	b.registerOver(second, DataVersion{})
	if b.Snapshot().Member("a", 0).Unconfirmed() {
		t.Error("the broker has registered over its new connection, and is unconfirmed")
	}
}

func TestMasterEndsTheSavedTopicsOfItsSlave(t *testing.T) {
	old := newFixture(t)
	a, slave := broker{
		cluster: "c", name: "a", addr: "@a", topics: "T U Gone",
	}, broker{cluster: "c", name: "a", id: 1, addr: "@s"}
	old.mustRegister(a, "a")
	old.mustRegister(slave, "s")
	old.Release(old.conn("a"), Cause{})
	b := old.restarted()
	a.topics = "T U"
	for range registrationRound/defaultRegisterPeriod + 1 {
		b.mustRegister(slave, "s")
		b.mustRegister(a, "a")
		b.advanceAndSweep(defaultRegisterPeriod)
	}
	b.want("topics", b.topicNames(), "T U")
}

func TestSlaveIsNotGivenAnUnconfirmedMaster(t *testing.T) {
	master, slave := broker{
		cluster: "c", name: "a", addr: "@a", topics: "T U",
	}, broker{cluster: "c", name: "a", id: 1, addr: "@s"}
	whenUnconfirmed(t, func(b *fixture) { b.mustRegister(master, "a") }, func(b *fixture) {
		b.want("the slave's master", b.mustRegister(slave, "s").MasterAddr, "")
		b.want("the route", b.routed("T"), "0=@a 1=@s")
		b.mustRegister(master, "a2")
		b.want("the slave's master once that has registered", b.mustRegister(slave, "s").MasterAddr, "@a")
	})
}

func TestUnconfirmedMemberKeepsNobodyOut(t *testing.T) {
	whenUnconfirmed(t, func(b *fixture) {
		b.mustRegister(broker{
			cluster: "c", name: "a", addr: "@old", topics: "T U", change: func(r *Registration) { r.Version.State = 5 },
		}, "a")
	}, func(b *fixture) {
		b.mustRegister(broker{cluster: "c", name: "a", addr: "@new", topics: "T U"}, "new")
		b.want("a", b.addrs("a"), "0=@new")
	})
}

// notices returns the notices so far, each as the smallest member and the recipients.
func (b *fixture) notices() string {
	var all []string
	changes, _ := b.History()
	for _, c := range changes {
		for _, n := range c.MinIDs {
			all = append(all, n.MinAddr+" to "+strings.Join(n.NoticeToAddr, " "))
		}
	}
	return strings.Join(all, ", ")
}

func TestNoticesIgnoreUnconfirmedMembers(t *testing.T) {
	member := func(id int64, addr string) broker {
		return broker{cluster: "c", name: "a", id: id, addr: addr, acting: ActingOn, topics: "T U"}
	}
	setUp := func(b *fixture) {
		b.mustRegister(member(0, "@0"), "0")
		b.mustRegister(member(1, "@1"), "1")
		b.mustRegister(member(2, "@2"), "2")
	}
	t.Run("the master leaves", func(t *testing.T) {
		whenUnconfirmed(t, setUp, func(b *fixture) {
			b.mustRegister(member(2, "@2"), "2 again")
			want := "@2 to @2"
			if b.Snapshot().Member("a", 0).Restored() {
				want = ""
			}
			if _, err := b.Unregister("c", "a", "@0", 0, Cause{}); err != nil {
				b.Fatal(err)
			}
			b.want("notices", b.notices(), want)
		})
	})
	t.Run("the first confirmed member leaves, then the last", func(t *testing.T) {
		whenUnconfirmed(t, setUp, func(b *fixture) {
			b.mustRegister(member(1, "@1"), "1 again")
			b.mustRegister(member(2, "@2"), "2 again")
			b.Unregister("c", "a", "@1", 1, Cause{})
			b.Unregister("c", "a", "@2", 2, Cause{})
			b.want("notices", b.notices(), "@2 to @2")
		})
	})
	t.Run("the master registers a single topic", func(t *testing.T) {
		whenUnconfirmed(t, setUp, func(b *fixture) {
			b.mustRegister(member(2, "@2"), "2 again")
			single := member(0, "@0")
			single.topics = "New"
			b.mustRegister(single, "0 again")
			b.want("notices", b.notices(), "")
		})
	})
	t.Run("the master registers", func(t *testing.T) {
		whenUnconfirmed(t, setUp, func(b *fixture) {
			b.mustRegister(member(2, "@2"), "2 again")
			b.mustRegister(member(0, "@0"), "0 again")
			b.want("notices", b.notices(), "@0 to @2")
		})
	})
}
