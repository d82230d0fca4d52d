package registry

import (
	"fmt"
	"strings"
	"testing"
)

func permsOf(rt *Route) string {
	parts := make([]string, 0, len(rt.Queues))
	for _, q := range rt.Queues {
		parts = append(parts, fmt.Sprint(q.Broker, ":", q.Perm))
	}
	return strings.Join(parts, " ")
}

func (b *fixture) perms(topic string) string {
	return permsOf(b.Snapshot().RouteOf(b.Snapshot().Topic(topic)))
}

func TestSuspensionOnlySteersProducers(t *testing.T) {
	b := newFixture(t, func(r *Rules) { r.SupportActingMaster, r.NotifyMinBrokerIDChanged = true, true })
	slave := broker{cluster: "c", name: "a", id: 1, addr: "@a1", acting: ActingOn}
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a0", acting: ActingOn, topics: "T A"}, "a0")
	b.mustRegister(slave, "a1")
	b.mustRegister(broker{cluster: "c", name: "b", addr: "@b0", topics: "T B"}, "b0")
	before := b.Snapshot()

	b.suspend("a", 1)
	b.want("with a suspended slave", b.perms("T"), "a:6 b:6")
	if rt := before.RouteOf(before.Topic("T")); rt.Registered() != rt {
		t.Error("without a suspension, the route is stored twice")
	}

	b.suspend("a", 0)
	s := b.Snapshot()
	b.want("with a suspended master", b.perms("T"), "a:4 b:6")
	b.want("addresses", b.routed("T"), "0=@a0 1=@a1, 0=@b0")
	b.want("with true ids", permsOf(s.RouteWithoutActing(s.Topic("T"))), "a:4 b:6")
	b.want("the registered route", permsOf(s.RegisteredRoute(s.Topic("T"))), "a:6 b:6")
	b.want("digest", s.TopicsDigest(), before.TopicsDigest())
	b.want("the master that the slave is told", b.mustRegister(slave, "a1").MasterAddr, "@a0")
	if s.Wiped("a") != nil || len(s.Image().Members[0].Overrides) > 0 {
		t.Error("the suspension looks like a wipe")
	}
	if s.RouteOf(s.Topic("T")).Revision != s.Revision {
		t.Error("the route has an old revision")
	}
	if !s.Writable(s.Topic("T")) || s.Writable(s.Topic("A")) || s.Readable(s.Topic("A")) {
		t.Error("T must be writable, and A neither writable nor readable")
	}
}

func TestLastWritableMasterIsSpared(t *testing.T) {
	other := broker{cluster: "c", name: "b", addr: "@b0", topics: "T B"}
	for name, x := range map[string]struct {
		addOther func(*fixture)
		want     string
	}{
		"only its slave": {func(*fixture) {}, "a:6"},
		"wiped": {func(b *fixture) {
			b.mustRegister(other, "b0")
			b.WipeWritePerm("b", Cause{})
		}, "a:6 b:4"},
		"suspended": {func(b *fixture) {
			b.mustRegister(other, "b0")
			b.suspend("b", 0)
		}, "a:6 b:6"},
		"without a master": {func(b *fixture) {
			b.mustRegister(other, "b0")
			b.mustRegister(broker{cluster: "c", name: "b", id: 1, addr: "@b1"}, "b1")
			b.Release(b.conn("b0"), Cause{})
		}, "a:6 b:6"},
		"without write queues": {func(b *fixture) {
			b.mustRegister(broker{cluster: "c", name: "b", addr: "@b0", topics: "T:0/0/6 B"}, "b0")
		}, "a:6 b:6"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newFixture(t)
			b.mustRegister(broker{cluster: "c", name: "a", addr: "@a0", topics: "T A"}, "a0")
			b.mustRegister(broker{cluster: "c", name: "a", id: 1, addr: "@a1"}, "a1")
			x.addOther(b)
			b.suspend("a", 0)
			b.want("T", b.perms("T"), x.want)
		})
	}
}

func TestOrderedTopicsAreNotSteered(t *testing.T) {
	b := newFixture(t, func(r *Rules) { r.OrderMessageEnable = false })
	if _, _, err := b.PutKV(OrderNamespace, "Configured", "a:4;b:4", KVCondition{}, Cause{}); err != nil {
		t.Fatal(err)
	}
	const topics = "Ordered Fifo Static Configured Plain Plus"
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: topics, change: func(r *Registration) {
		r.Topics[0].Config.Order = true
		r.Topics[1].Config.Attributes = FormatAttributes(map[string]string{"message.type": "FIFO", "queue.type": "SimpleCQ"})
		r.Topics[5].Config.Attributes = "+message.type=FIFO"
		r.Mappings = []*Mapping{{Topic: "Static", Broker: "a", TotalQueues: 4}}
	}}, "a")
	b.mustRegister(broker{cluster: "c", name: "b", addr: "@b", topics: topics}, "b")
	b.suspend("a", 0)
	b.want("Plain", b.perms("Plain"), "a:4 b:6")
	for _, topic := range []string{"Ordered", "Fifo", "Static", "Configured", "Plus"} {
		b.want(topic, b.perms(topic), "a:6 b:6")
	}
	b.want("Plain, which has the same queues", b.perms("Plain"), "a:4 b:6")
}

func TestOnlyWhatIsKnownToBeSafeIsSteered(t *testing.T) {
	const steered, asRegistered = "a:4 b:6", "a:6 b:6"
	for _, x := range []struct{ topic, messageType, want string }{
		{topic: "Orders", want: steered},
		{topic: "Orders", messageType: "NORMAL", want: steered},
		{topic: "Orders", messageType: "DELAY", want: steered},
		{topic: "Orders", messageType: "TRANSACTION", want: steered},
		{topic: "Orders", messageType: "UNSPECIFIED", want: steered},
		{topic: "Orders", messageType: "FIFO", want: asRegistered},
		{topic: "Orders", messageType: "LITE", want: asRegistered},
		{topic: "Orders", messageType: "MIXED", want: asRegistered},
		{topic: "Orders", messageType: "NOT_INVENTED_YET", want: asRegistered},
		{topic: "TBW102", want: asRegistered},
		{topic: "c_REPLY_TOPIC", want: asRegistered},
		{topic: "%RETRY%billing", want: asRegistered},
		{topic: "rmq_sys_REVIVE_LOG_c", want: asRegistered},
		{topic: "c", want: asRegistered}, // the system topic named after the cluster
	} {
		b := newFixture(t)
		b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: x.topic + " A"}, "a")
		b.mustRegister(broker{cluster: "c", name: "b", addr: "@b", topics: x.topic + " B", change: func(r *Registration) {
			if x.messageType != "" {
				r.Topics[0].Config.Attributes = FormatAttributes(map[string]string{"message.type": x.messageType, "a": "b"})
			}
		}}, "b")
		b.suspend("a", 0)
		b.want(x.topic+" "+x.messageType, b.perms(x.topic), x.want)
	}
}

func TestZoneKeepsItsLastWritableMaster(t *testing.T) {
	b := newFixture(t)
	for name, zone := range map[string]string{"a": "east", "b": "east", "c": "west"} {
		inZone := func(r *Registration) { r.Zone, r.HasZone = zone, true }
		b.mustRegister(broker{cluster: "c", name: name, addr: "@" + name, topics: "T U", change: inZone}, name)
	}
	b.suspend("a", 0)
	b.suspend("c", 0)
	rt := b.Snapshot().RouteOf(b.Snapshot().Topic("T"))
	for _, rt := range []*Route{rt, rt.WithAddrs(func(b RouteBroker) []Member { return b.Addrs })} {
		b.want("east", permsOf(rt.ForZone("east")), "a:4 b:6")
		b.want("west", permsOf(rt.ForZone("west")), "c:6")
	}
}
