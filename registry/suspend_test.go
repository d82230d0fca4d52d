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

func TestRoutesLeaveOutSuspendedMembers(t *testing.T) {
	b := newBed(t, func(r *Rules) { r.SupportActingMaster, r.NotifyMinBrokerIDChanged = true, true })
	slave := broker{cluster: "c", name: "a", id: 1, addr: "@a1", acting: ActingOn}
	b.must(broker{cluster: "c", name: "a", addr: "@a0", acting: ActingOn, topics: "T A:4/4/4 " + syncTopicPrefix + "a"}, "a0")
	b.must(slave, "a1")
	b.must(broker{cluster: "c", name: "b", addr: "@b0", topics: "T B"}, "b0")
	before := b.Snapshot()

	b.suspend("a", 0)
	b.want("T", b.routed("T"), "1=@a1, 0=@b0")
	b.want("a read-only topic, whose slave does not act", b.routed("A"), "1=@a1")
	b.want("the topic of the members", b.routed(syncTopicPrefix+"a"), "0=@a0 1=@a1")
	b.want("the master that the slave is told", b.must(slave, "a1").MasterAddr, "@a0")

	b.suspend("a", 1)
	b.want("T", b.routed("T"), "0=@b0")
	b.want("a topic without other brokers", b.routed("A"), "0=@a0 1=@a1")
	s := b.Snapshot()
	if !s.Writable(s.Topic("T")) || s.Readable(s.Topic("A")) {
		t.Error("T must be writable, and A unreadable")
	}
	b.want("digest", s.TopicsDigest(), before.TopicsDigest())
	b.want("the registered route", routedMembers(s.RegisteredRoute(s.Topic("T"))), "0=@a0 1=@a1, 0=@b0")
	if s.RouteOf(s.Topic("T")).Revision != s.Revision {
		t.Error("the route has an old revision")
	}

	b.suspend("b", 0)
	b.want("T", b.routed("T"), "0=@a0 1=@a1, 0=@b0")
	if s = b.Snapshot(); s.Writable(s.Topic("T")) {
		t.Error("T is writable without a broker that responds")
	}
}

func TestNoSlaveActsForASuspendedActingMaster(t *testing.T) {
	b := newBed(t, func(r *Rules) { r.SupportActingMaster = true })
	b.must(broker{cluster: "c", name: "a", id: 1, addr: "@a1", acting: ActingOn, topics: "T U"}, "a1")
	b.must(broker{cluster: "c", name: "a", id: 2, addr: "@a2", acting: ActingOn}, "a2")
	b.want("T", b.routed("T"), "0=@a1 2=@a2")
	b.suspend("a", 1)
	b.want("T", b.routed("T"), "2=@a2")
}

func TestZoneKeepsItsBrokersIfAllAreSuspended(t *testing.T) {
	b := newBed(t)
	for name, zone := range map[string]string{"a": "east", "b": "east", "c": "west"} {
		b.must(broker{cluster: "c", name: name, addr: "@" + name, topics: "T U", change: func(r *Registration) { r.Zone, r.HasZone = zone, true }}, name)
	}
	b.suspend("a", 0)
	b.suspend("c", 0)
	rt := b.Snapshot().RouteOf(b.Snapshot().Topic("T"))
	for _, rt := range []*Route{rt, rt.WithAddrs(func(b RouteBroker) []Member { return b.Addrs })} {
		b.want("east", routedMembers(rt.ForZone("east")), "0=@b")
		b.want("west", routedMembers(rt.ForZone("west")), "0=@c")
	}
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
	b.want("T", next.routed("T"), "0=@a, 0=@b")
}
