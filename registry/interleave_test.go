package registry

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// brokerEvent is an event in the life of a broker; the test runs the events in every order.
type brokerEvent struct {
	name           string
	do             func(*fixture)
	updateExpected func(*expectedState)
}

// expectedState is the expected state of broker a: the address of its master, and the connection of each
// address ("-" if not registered).
type expectedState struct {
	masterAddr string
	conn       map[string]string
	// earlier maps an address to the connection of its registration, if that connection is still open and the last
	// heartbeat came over a different connection.
	earlier map[string]string
}

func (f *expectedState) remove(addr string) {
	f.conn[addr] = "-"
	delete(f.earlier, addr)
	if f.masterAddr == addr {
		f.masterAddr = ""
	}
}

func registers(addr, conn string) brokerEvent {
	return brokerEvent{
		addr + " registers over " + conn,
		func(b *fixture) {
			b.mustRegister(broker{cluster: "c1", name: "a", addr: addr, version: 1, topics: "T U"}, conn)
		},
		func(f *expectedState) {
			f.masterAddr, f.conn[addr] = addr, conn
			delete(f.earlier, addr)
		},
	}
}

func closes(conn string) brokerEvent {
	return brokerEvent{
		conn + " closes",
		func(b *fixture) { b.Release(b.conn(conn), Cause{Action: "close"}) },
		func(f *expectedState) {
			for addr, c := range f.conn {
				earlier := f.earlier[addr]
				switch {
				case c == conn && earlier == "":
					f.remove(addr)
				case c == conn:
					f.conn[addr] = earlier
					delete(f.earlier, addr)
				case earlier == conn:
					delete(f.earlier, addr)
				}
			}
		},
	}
}

func sendsHeartbeat(addr, conn string) brokerEvent {
	return brokerEvent{
		addr + " is heard of over " + conn,
		func(b *fixture) { b.Heartbeat("c1", addr, "a", b.conn(conn)) },
		func(f *expectedState) {
			was := f.conn[addr]
			if was == "-" || was == conn {
				return
			}
			switch f.earlier[addr] {
			case conn:
				delete(f.earlier, addr)
			case "":
				f.earlier[addr] = was
			}
			f.conn[addr] = conn
		},
	}
}

func unregisters(addr string) brokerEvent {
	return brokerEvent{
		addr + " unregisters",
		func(b *fixture) { b.Unregister("c1", "a", addr, 0, Cause{Action: "unregister"}) },
		func(f *expectedState) { f.remove(addr) },
	}
}

// fallsSilent lets all members expire: there is no heartbeat for longer than the timeout.
var fallsSilent = brokerEvent{
	"all fall silent",
	func(b *fixture) { b.advanceAndSweep(DefaultTimeout + sweepEvery) },
	func(f *expectedState) {
		for addr := range f.conn {
			f.remove(addr)
		}
	},
}

// permute calls f with every order of the events.
func permute(events []brokerEvent, f func([]brokerEvent)) {
	var rec func(int)
	rec = func(n int) {
		if n == len(events) {
			f(events)
			return
		}
		for i := n; i < len(events); i++ {
			events[n], events[i] = events[i], events[n]
			rec(n + 1)
			events[n], events[i] = events[i], events[n]
		}
	}
	rec(0)
}

// TestEveryOrderOfCleanUps runs events that end and renew registrations in every order: late
// events must remove only their own registration.
func TestEveryOrderOfCleanUps(t *testing.T) {
	if testing.Short() {
		t.Skip("it plays 15,120 orders")
	}
	for _, x := range []struct {
		name   string
		events []brokerEvent
	}{
		{"one broker over three connections", []brokerEvent{
			registers("@A", "k1"), registers("@A", "k2"), sendsHeartbeat("@A", "k3"),
			closes("k1"), closes("k2"), unregisters("@A"), fallsSilent,
		}},
		{"a broker and its successor", []brokerEvent{
			registers("@A", "k1"), registers("@B", "k2"), closes("k1"), closes("k2"),
			unregisters("@A"), sendsHeartbeat("@A", "k3"), closes("k3"),
		}},
		{"a successor on the same connection", []brokerEvent{
			registers("@A", "k1"), registers("@B", "k1"), closes("k1"), unregisters("@A"),
			sendsHeartbeat("@B", "k2"), fallsSilent, registers("@A", "k2"),
		}},
	} {
		t.Run(x.name, func(t *testing.T) {
			orders := 0
			permute(slices.Clone(x.events), func(order []brokerEvent) {
				orders++
				b := runEvents(t, newUncheckedFixture(t, Options{}), &expectedState{conn: map[string]string{"@A": "-"}}, order)
				if orders%9 == 0 { // only for some orders, because the check is slow
					checkInvariants(t, b.Registry)
				}
			})
			if orders != 5040 {
				t.Fatalf("ran %d orders of seven events, want 5040", orders)
			}
		})
	}
}

// runEvents runs the events and checks the state after each.
func runEvents(t *testing.T, b *fixture, f *expectedState, order []brokerEvent) *fixture {
	f.conn["@B"], f.earlier = "-", map[string]string{}
	for i, d := range order {
		d.do(b)
		d.updateExpected(f)
		want := ""
		if f.masterAddr != "" {
			want = "0=" + f.masterAddr
		}
		_, err := b.Snapshot().Route([]byte("T"))
		if got := b.addrs("a"); got != want {
			t.Fatalf("%s: the group is %q, want %q", describeEvents(order, i), got, want)
		}
		if found := err == nil; found != (want != "") {
			t.Fatalf("%s: a route is found: %v, want %v (%v)", describeEvents(order, i), found, want != "", err)
		}
		for addr, c := range f.conn {
			if got := connOf(b.Snapshot().Live("c1", addr)); got != c {
				t.Fatalf("%s: %s lives by %q, want %q", describeEvents(order, i), addr, got, c)
			}
		}
	}
	return b
}

func connOf(l *Live) string {
	if l == nil {
		return "-"
	}
	if held := l.lease.loadHolders(); len(held) > 0 {
		return held[len(held)-1].(*conn).name
	}
	return ""
}

func describeEvents(order []brokerEvent, last int) string {
	out := make([]string, last+1)
	for i, d := range order[:last+1] {
		out[i] = d.name
	}
	return strings.Join(out, ", then ")
}

// TestExpiryAndHeartbeatAtOnce races a sweep with a heartbeat when the lease has just expired: either the member
// stays, or the heartbeat reports the member as unknown.
func TestExpiryAndHeartbeatAtOnce(t *testing.T) {
	for i := range 300 {
		b := newUncheckedFixture(t, Options{})
		b.mustRegister(broker{cluster: "c1", name: "a", addr: "@A", version: 1, topics: "T U"}, "k1")
		for range 24 {
			b.clock.advance(sweepEvery)
			b.Sweep(sweepEvery, Cause{})
		}
		b.clock.advance(time.Millisecond)
		// Look the member up before its lease is renewed, as Heartbeat does.
		known := make(chan bool)
		conn := b.conn([]string{"k1", "k2"}[i%2])
		go func() { known <- b.Heartbeat("c1", "@A", "a", conn) }()
		s := b.Sweep(sweepEvery, Cause{Action: "expire"})
		if there := b.addrs("a") != ""; <-known != there || there == (len(s.Expired) == 1) {
			t.Fatalf("round %d: expired %v, group %q, want either the heartbeat or the expiry to win", i, s.Expired, b.addrs("a"))
		}
		checkInvariants(t, b.Registry)
	}
}

// TestRegistrationOverridesDecidedExpiry registers a member whose lease has expired before a
// sweep has removed it: it stays the same member.
func TestRegistrationOverridesDecidedExpiry(t *testing.T) {
	b := newFixture(t)
	a := broker{cluster: "c1", name: "a", addr: "@A", version: 1, topics: "T U"}
	b.mustRegister(a, "k1")
	b.advanceAndSweep(DefaultTimeout)
	b.clock.advance(time.Second)
	before := b.Snapshot()
	if res := b.mustRegister(a, "k2"); res.Created || res.Changed {
		t.Errorf("Created = %v, Changed = %v, want neither", res.Created, res.Changed)
	}
	b.clock.advance(4 * time.Second)
	if s := b.Sweep(sweepEvery, Cause{}); len(s.Expired) > 0 {
		t.Errorf("%v expired, want none", s.Expired)
	}
	b.Release(b.conn("k1"), Cause{})
	if b.Snapshot().Revision != before.Revision {
		t.Errorf("revision %d, want %d", b.Snapshot().Revision, before.Revision)
	}
	b.want("group", b.addrs("a"), "0=@A")
}

// TestManyLeaveTogether removes half of the brokers, one by one: the topics of the others
// stay, and the cost depends only on the removed broker.
func TestManyLeaveTogether(t *testing.T) {
	b := newFixture(t)
	const brokers, topics = 40, 200
	list := make([]string, topics)
	for i := range list {
		list[i] = fmt.Sprintf("T%d", i)
	}
	for i := range brokers {
		b.mustRegister(broker{
			cluster: "c1", name: fmt.Sprintf("b%02d", i), addr: fmt.Sprintf("@%d", i), version: 1,
			topics: strings.Join(list, " ") + fmt.Sprintf(" own%d", i),
		}, fmt.Sprintf("k%d", i))
	}
	before := b.Snapshot()
	for i := 0; i < brokers; i += 2 {
		b.Release(b.conn(fmt.Sprintf("k%d", i)), Cause{Action: "close"})
	}
	s := b.Snapshot()
	if s.Revision != before.Revision+brokers/2 || s.TopicCount() != topics+brokers/2 {
		t.Errorf("revision %d, %d topics, want %d and %d",
			s.Revision, s.TopicCount(), before.Revision+brokers/2, topics+brokers/2)
	}
	for topic := range s.Topics() {
		if n := len(topic.Queues()); n != brokers/2 && n != 1 {
			t.Errorf("topic %s is on %d brokers, want 1 or %d", topic.Name, n, brokers/2)
		}
	}
	if before.TopicCount() != topics+brokers {
		t.Errorf("the old snapshot has %d topics, want %d", before.TopicCount(), topics+brokers)
	}
}
