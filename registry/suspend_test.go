package registry

import (
	"net/netip"
	"strings"
	"testing"
)

// suspend has a member respond and then fall silent.
func (b *bed) suspend(name string, id int64) {
	l := b.Snapshot().Member(name, id)
	b.SetProbeResults([]ProbeResult{{Of: l, State: ProbeResponding}, {Of: l, State: ProbeSuspended, Reason: ProbeNoResponse}}, Cause{})
}

func routedMembers(rt *Route) string {
	parts := make([]string, 0, len(rt.Brokers))
	for _, b := range rt.Brokers {
		parts = append(parts, membersText(b.Addrs))
	}
	return strings.Join(parts, ", ")
}

func (b *bed) routed(topic string) string {
	return routedMembers(b.Snapshot().RouteOf(b.Snapshot().Topic(topic)))
}

func TestRepeatedRegistrationEndsASuspension(t *testing.T) {
	b := newBed(t)
	same := Fingerprint{Len: 1}
	a := broker{cluster: "c", name: "a", addr: "@a", topics: "T U", change: func(r *Registration) { r.Print = same }}
	b.must(a, "a")
	b.suspend("a", 0)
	if b.Heartbeat("c", "@a", "a", b.conn("a")); !b.Snapshot().Member("a", 0).Suspended() {
		t.Error("a heartbeat ends the suspension")
	}
	if _, ok := b.Reaffirm("c", "@a", same, b.conn("a")); ok {
		t.Fatal("the registration counts as one without effect")
	}
	_, sub := b.Subscribe(10)
	l := b.must(a, "a").Live
	b.SetProbeResults([]ProbeResult{{Of: l, State: ProbeSuspended}}, Cause{})
	if changes := collect(sub); len(changes) != 1 || changes[0].Members[0].Op != OpResumed {
		t.Errorf("the changes are %+v", changes)
	}
	b.SetProbeResults([]ProbeResult{{Of: l, State: ProbeResponding}}, Cause{})
	if _, ok := b.Reaffirm("c", "@a", same, b.conn("a")); !ok {
		t.Error("the next registration is not recognized")
	}
}

func TestResultsOfAnEarlierRegistrationAreIgnored(t *testing.T) {
	b := newBed(t)
	a := broker{cluster: "c", name: "a", addr: "@a", topics: "T U"}
	left := b.must(a, "a").Live
	b.Release(b.conn("a"), Cause{})
	moved := b.must(a, "a").Live
	a.change = func(r *Registration) { r.From = netip.IPv6Loopback() }
	b.must(a, "a")
	b.SetProbeResults([]ProbeResult{{Of: left, State: ProbeResponding}, {Of: moved, State: ProbeResponding}}, Cause{})
	b.want("state", b.Snapshot().Member("a", 0).Probe.State.String(), "pending")
}

func TestSuspensionIsNotRestored(t *testing.T) {
	b, next := newBed(t), newBed(t)
	b.must(broker{cluster: "c", name: "a", addr: "@a", topics: "T U"}, "a")
	b.must(broker{cluster: "c", name: "b", addr: "@b", topics: "T U"}, "b")
	b.suspend("a", 0)
	img := b.Snapshot().Image()
	if img.Members[0].Probe != (ProbeStatus{}) {
		t.Errorf("the image has %+v", img.Members[0].Probe)
	}
	if err := next.Restore(img, Cause{}); err != nil {
		t.Fatal(err)
	}
	b.want("T", next.perms("T"), "a:6 b:6")
}
