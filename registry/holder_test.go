package registry

import "testing"

// When a tool sends requests for a broker over its own connection and closes it, the broker
// must stay. When a broker sent only heartbeats over its new connection, closing the old one
// must not remove it.
func TestHeartbeatOverAnotherConnection(t *testing.T) {
	ask := map[string]func(b *fixture, conn string){
		"a heartbeat": func(b *fixture, conn string) { b.Heartbeat("c1", "@A", "a", b.conn(conn)) },
		"a question":  func(b *fixture, conn string) { b.Probe("c1", "@A", "a", nil, b.conn(conn)) },
	}
	for name, heard := range ask {
		for _, order := range [][2]string{{"asked", "own"}, {"own", "asked"}} {
			t.Run(name+" and "+order[0]+" closes first", func(t *testing.T) {
				b := newUncheckedFixture(t, Options{})
				b.mustRegister(broker{cluster: "c1", name: "a", addr: "@A", version: 1, topics: "T U"}, "own")
				heard(b, "asked")
				b.want("the last connection's members", infoNames(b.Held(b.conn("asked"))), "a @A")
				b.want("the earlier one's", infoNames(b.Held(b.conn("own"))), "")
				if n := b.Release(b.conn(order[0]), Cause{Action: "close"}); n != 0 || b.addrs("a") != "0=@A" {
					t.Errorf("closing the first connection removed %d members and left %q, want 0 and 0=@A", n, b.addrs("a"))
				}
				if n := b.Release(b.conn(order[1]), Cause{Action: "close"}); n != 1 || b.addrs("a") != "" {
					t.Errorf("closing the last connection removed %d members and left %q, want 1 and no group", n, b.addrs("a"))
				}
			})
		}
	}
}

func TestHeartbeatOverItsOwnConnectionEndsOtherClaims(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c1", name: "a", addr: "@A"}, "own")
	for _, conn := range []string{"asked", "own"} {
		b.Heartbeat("c1", "@A", "a", b.conn(conn))
	}
	if n := b.Release(b.conn("own"), Cause{}); n != 1 {
		t.Errorf("closing the broker's connection removed %d members, want 1", n)
	}
}

// After a registration, only the connection of that registration counts.
func TestRegistrationEndsEarlierClaims(t *testing.T) {
	b := newUncheckedFixture(t, Options{})
	me := broker{cluster: "c1", name: "a", addr: "@A", version: 1, topics: "T U"}
	b.mustRegister(me, "own")
	b.Heartbeat("c1", "@A", "a", b.conn("asked"))
	b.mustRegister(me, "new")
	for _, old := range []string{"own", "asked"} {
		if n := b.Release(b.conn(old), Cause{Action: "close"}); n != 0 {
			t.Errorf("closing %s removed %d members, want 0", old, n)
		}
	}
	if n := b.Release(b.conn("new"), Cause{Action: "close"}); n != 1 {
		t.Errorf("closing the new connection removed %d members, want 1", n)
	}
}
