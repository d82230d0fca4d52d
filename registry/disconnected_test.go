package registry

import (
	"net/netip"
	"testing"
	"time"
)

// probedBroker registers the broker a from a host, and applies the given probe results.
func (b *fixture) probedBroker(conn string, states ...ProbeState) *Live {
	fromHost := func(reg *Registration) { reg.From = netip.MustParseAddr("127.0.0.1") }
	l := b.mustRegister(broker{cluster: "c", name: "a", addr: "@A", change: fromHost}, conn).Live
	for _, state := range states {
		b.SetProbeResults([]ProbeResult{{Of: l, State: state}}, Cause{})
	}
	return l
}

func TestWhoDependsOnProbes(t *testing.T) {
	b := newFixture(t)
	wantDisconnected := func(when string, want bool) {
		t.Helper()
		if got := b.Snapshot().Member("a", 0).Disconnected(); got != want {
			t.Errorf("%s: Disconnected = %v, want %v", when, got, want)
		}
	}
	loseConnectionAfter := func(states ...ProbeState) {
		b.probedBroker("k", states...)
		b.Unbind(b.conn("k"))
	}
	loseConnectionAfter()
	wantDisconnected("never responded", false)
	b = b.restarted()
	wantDisconnected("restored", true)
	b.probedBroker("", ProbeResponding)
	wantDisconnected("confirmed", false)
	loseConnectionAfter(ProbeResponding)
	wantDisconnected("responding", true)
	b.Heartbeat("c", "@A", "a", b.conn("k"))
	wantDisconnected("connected by a heartbeat", false)
	loseConnectionAfter(ProbeSuspended)
	wantDisconnected("suspended", true)
	loseConnectionAfter()
	wantDisconnected("responded before its latest registration", true)
	loseConnectionAfter(ProbeUnreachable)
	wantDisconnected("unreachable", false)

	withoutHost := b.mustRegister(broker{cluster: "c", name: "a", addr: "@A"}, "k").Live
	b.SetProbeResults([]ProbeResult{{Of: withoutHost, State: ProbeResponding}}, Cause{})
	b.Unbind(b.conn("k"))
	wantDisconnected("without a host", false)
}

func TestFailedProbeRemovesOnlyTheDisconnectedRegistration(t *testing.T) {
	b, closed := newFixture(t), Cause{Action: "closed"}
	b.KeepDisconnected(make(chan struct{}, 1))
	earlier := b.probedBroker("k1")
	b.Release(b.conn("k1"), closed)
	b.want("without a response", b.addrs("a"), "")
	b.RemoveDisconnected(earlier, Cause{})
	b.SetProbeResults([]ProbeResult{{Of: earlier, State: ProbeResponding}}, Cause{})

	l := b.probedBroker("k2", ProbeResponding)
	b.RemoveDisconnected(l, Cause{})
	b.want("with a connection", b.addrs("a"), "0=@A")
	b.Release(b.conn("k2"), closed)
	b.RemoveDisconnected(earlier, Cause{})
	b.want("after the probe of an earlier registration", b.addrs("a"), "0=@A")
	b.RemoveDisconnected(l, Cause{})
	b.want("after its own probe", b.addrs("a"), "")
	b.want("the cause", b.lastChange().Cause.Action, closed.Action)
}

func TestWhoOutlastsItsConnection(t *testing.T) {
	again := func(b *fixture) { b.probedBroker("k") }
	for name, x := range map[string]struct {
		states []ProbeState
		then   func(*fixture)
		stays  bool
	}{
		"responding":                     {states: []ProbeState{ProbeResponding}, then: again, stays: true},
		"registered after a suspension":  {states: []ProbeState{ProbeResponding, ProbeSuspended}, then: again, stays: true},
		"registered twice, never probed": {then: again},
		"probes have been switched off": {
			states: []ProbeState{ProbeResponding}, then: func(b *fixture) { b.KeepDisconnected(nil) },
		},
		"registered from another host": {
			states: []ProbeState{ProbeResponding},
			then:   func(b *fixture) { b.mustRegister(broker{cluster: "c", name: "a", addr: "@A"}, "k") },
		},
		"another address has taken its id": {
			states: []ProbeState{ProbeResponding},
			then:   func(b *fixture) { b.mustRegister(broker{cluster: "c", name: "a", addr: "@B"}, "k2") },
		},
	} {
		b := newFixture(t)
		b.KeepDisconnected(make(chan struct{}, 1))
		b.probedBroker("k", x.states...)
		x.then(b)
		b.Release(b.conn("k"), Cause{})
		if stays := b.Snapshot().Live("c", "@A") != nil; stays != x.stays {
			t.Errorf("%s: the member stays = %v, want %v", name, stays, x.stays)
		}
	}
}

func TestFailedProbeRemovesARestoredMemberThatOnlySentHeartbeats(t *testing.T) {
	old := newFixture(t)
	old.probedBroker("k")
	b := old.restarted()
	b.Heartbeat("c", "@A", "a", b.conn("k"))
	b.Unbind(b.conn("k"))
	b.RemoveDisconnected(b.Snapshot().Member("a", 0), Cause{Action: "probe"})
	b.want("the members", b.addrs("a"), "")
	b.want("the cause", b.lastChange().Cause.Action, "probe")
}

func TestKeepExpiredKeepsOnlyConfirmedMembersWithAPlace(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@Replaced"}, "k1")
	kept := b.mustRegister(broker{cluster: "c", name: "a", addr: "@A"}, "k2").Live
	b.mustRegister(broker{cluster: "c", name: "b", addr: "@B"}, "k3")
	b.Unbind(b.conn("k3"))
	b.KeepExpired(true)
	if kept.Suspect(b.clock.now()) {
		t.Error("the member is suspect before it has expired")
	}
	b.advanceAndSweep(DefaultTimeout + time.Minute)
	b.want("the members", b.addrs("a")+b.addrs("b"), "0=@A")
	if b.Snapshot().Live("c", "@Replaced") != nil {
		t.Error("the replaced registration is kept")
	}
}

func TestWhichChangesAreOfProbes(t *testing.T) {
	for op, want := range map[Op]bool{OpSuspended: true, OpResumed: true, OpUnreachable: true, OpReachable: true, OpChanged: false} {
		if got := (&MemberChange{Op: op}).OfProbe(); got != want {
			t.Errorf("OfProbe of %v = %v, want %v", op, got, want)
		}
	}
}

func TestFailedProbeRemovesNobodyUntilTheBacklogOfAPauseIsRead(t *testing.T) {
	for name, tc := range map[string]struct {
		pause time.Duration
		want  string
	}{
		"a short delay": {pause: pauseThreshold, want: ""},
		"a pause":       {pause: 30 * time.Second, want: "0=@A"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newFixture(t)
			b.KeepDisconnected(make(chan struct{}, 1))
			l := b.probedBroker("k", ProbeResponding)
			b.Release(b.conn("k"), Cause{})
			b.Running(0)
			b.clock.advance(tc.pause)

			// The prober runs before anything else has noticed the pause.
			b.RemoveDisconnected(l, Cause{})
			b.want("after the first probe", b.addrs("a"), tc.want)
			b.advanceAndSweep(backlogReadTime)
			b.RemoveDisconnected(l, Cause{})
			b.want("after the backlog", b.addrs("a"), "")
		})
	}
}
