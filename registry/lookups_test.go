package registry

import (
	"fmt"
	"slices"
	"testing"
)

func TestOnlyTheMasterListsTopics(t *testing.T) {
	b := newFixture(t)
	master := b.mustRegister(broker{cluster: "c", name: "a", addr: "@A", topics: "T U"}, "k1").Live
	slave := b.mustRegister(broker{cluster: "c", name: "a", addr: "@B", id: 1, topics: "T U"}, "k2").Live
	b.want("the topics", fmt.Sprint(slices.Sorted(master.ListedTopics()), slices.Sorted(slave.ListedTopics())), "[T U] []")
	for range master.ListedTopics() {
		break // the iterator would panic if it went on
	}
	for range b.Snapshot().BrokerTopics("a") {
		break
	}
	if b.Snapshot().Lists("unknown", "T") {
		t.Error("an unknown broker lists the topic")
	}
	if _, has := b.Snapshot().Topic("T").Queue("unknown"); has {
		t.Error("an unknown broker has the topic")
	}
	withoutTopics := func(reg *Registration) { reg.Topics = nil }
	if b.mustRegister(broker{cluster: "c", name: "a", addr: "@A", id: 2, change: withoutTopics}, "k1").Live.Lists("T") {
		t.Error("the master has become a slave, and lists the topic")
	}
}

func TestWhichBrokersAreReadOnly(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "read-only", addr: "@1", topics: "T:4/4/4 U:4/4/4"}, "")
	b.mustRegister(broker{cluster: "c", name: "writable", addr: "@2", topics: "T:4/4/4 U"}, "")
	b.mustRegister(broker{cluster: "c", name: "no master", addr: "@3", id: 1, acting: ActingOn, topics: "T:4/4/4 U:4/4/4"}, "")
	b.mustRegister(broker{cluster: "c", name: "no topics", addr: "@4"}, "")
	for _, name := range []string{"read-only", "writable", "no master", "no topics", "unknown"} {
		if got := b.Snapshot().IsReadOnly(name); got != (name == "read-only") {
			t.Errorf("IsReadOnly(%q) = %v, want %v", name, got, !got)
		}
	}
}

func TestBrokerWithoutAMasterLeavesATopicWritableOnOthers(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@A", id: 1, acting: ActingOff, topics: "T U"}, "")
	b.mustRegister(broker{cluster: "c", name: "b", addr: "@B", topics: "T U"}, "")
	if s := b.Snapshot(); !s.Writable(s.Topic("T")) {
		t.Error("the topic is not writable")
	}
}

func TestOrderConfigurationIgnoresANegativeCount(t *testing.T) {
	b := newFixture(t, func(r *Rules) { r.OrderMessageEnable = true })
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@A", topics: "T U"}, "k")
	if _, _, err := b.PutKV(OrderNamespace, "T", "a:2;b:-1", KVCondition{}, Cause{}); err != nil {
		t.Fatal(err)
	}
	if s := b.Snapshot(); !s.Writable(s.Topic("T")) {
		t.Error("the topic is not writable")
	}
}

func TestConsumersWaitForASuspendedMaster(t *testing.T) {
	if (&Group{Members: []Member{{Addr: "@A", Suspended: true}, {ID: 1, Addr: "@B"}}}).ServesConsumers() {
		t.Error("ServesConsumers = true, want false")
	}
}

func TestGroupsDifferInZoneAndService(t *testing.T) {
	g := &Group{Members: []Member{{}}}
	for _, other := range []*Group{{HasZone: true, Members: g.Members}, {Members: []Member{{Service: true}}}} {
		if g.equal(other) {
			t.Errorf("%+v equals %+v, want a difference", other, g)
		}
	}
}

func TestToolsGetNoServices(t *testing.T) {
	b := newFixture(t)
	asService := func(reg *Registration) { reg.Source, reg.Service = FromREST, true }
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@A"}, "k")
	b.mustRegister(broker{cluster: "c", name: "b", addr: "@B", change: asService}, "")
	if got := b.Snapshot().GroupsForTools(); len(got) != 1 || got[0] != b.Snapshot().Group("a") {
		t.Errorf("the groups are %+v, want only a", got)
	}
}

func TestResultSaysWhetherTopicsCount(t *testing.T) {
	b := newFixture(t)
	print := Fingerprint{Len: 1}
	withPrint := func(reg *Registration) { reg.Print = print }
	for _, x := range []struct {
		broker
		ignored bool
		same    int
	}{
		{broker: broker{addr: "@A", topics: "T U"}, same: 2},
		{broker: broker{addr: "@B", id: 1, topics: "T U"}, ignored: true},
		{broker: broker{addr: "@C", id: 2}},
	} {
		x.cluster, x.name, x.change = "c", "a", withPrint
		b.mustRegister(x.broker, x.addr)
		compared := b.mustRegister(x.broker, x.addr)
		repeated, isRepeat := b.Reaffirm("c", x.addr, print, b.conn(x.addr))
		for _, res := range []Registered{compared, repeated} {
			if !isRepeat || res.TopicsIgnored != x.ignored || res.SameTopics != x.same {
				t.Errorf("%s: %+v, want a repeat with TopicsIgnored %v and SameTopics %d", x.addr, res, x.ignored, x.same)
			}
		}
	}
}

func TestImageOfABrokerWithoutTopics(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@A"}, "k")
	b.want("the restored members", b.restarted().addrs("a"), "0=@A")
}
