package registry

import (
	"fmt"
	"slices"
	"testing"
)

func TestOnlyTheMasterListsTopics(t *testing.T) {
	b := newBed(t)
	master := b.must(broker{cluster: "c", name: "a", addr: "@A", topics: "T U"}, "k1").Live
	slave := b.must(broker{cluster: "c", name: "a", addr: "@B", id: 1, topics: "T U"}, "k2").Live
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
}

func TestOrderConfigurationIgnoresANegativeCount(t *testing.T) {
	b := newBed(t, func(r *Rules) { r.OrderMessageEnable = true })
	b.must(broker{cluster: "c", name: "a", addr: "@A", topics: "T U"}, "k")
	if _, _, err := b.PutKV(OrderNamespace, "T", "a:2;b:-1", KVCondition{}, Cause{}); err != nil {
		t.Fatal(err)
	}
	if s := b.Snapshot(); !s.Writable(s.Topic("T")) {
		t.Error("the topic is not writable")
	}
}

func TestConsumersWaitForASuspendedMaster(t *testing.T) {
	if (&Group{Members: []Member{{Addr: "@A", Suspended: true}, {ID: 1, Addr: "@B"}}}).ServesConsumers() {
		t.Error("the slave serves them")
	}
}

func TestGroupsDifferInZoneAndService(t *testing.T) {
	g := &Group{Members: []Member{{}}}
	for _, other := range []*Group{{HasZone: true, Members: g.Members}, {Members: []Member{{Service: true}}}} {
		if g.equal(other) {
			t.Errorf("%+v makes no difference", other)
		}
	}
}

func TestToolsGetNoServices(t *testing.T) {
	b := newBed(t)
	asService := func(reg *Registration) { reg.Source, reg.Service = FromREST, true }
	b.must(broker{cluster: "c", name: "a", addr: "@A"}, "k")
	b.must(broker{cluster: "c", name: "b", addr: "@B", change: asService}, "")
	if got := b.Snapshot().GroupsForTools(); len(got) != 1 || got[0] != b.Snapshot().Group("a") {
		t.Errorf("the groups are %+v", got)
	}
}

func TestResultSaysWhetherTopicsCount(t *testing.T) {
	b := newBed(t)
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
		b.must(x.broker, x.addr)
		compared := b.must(x.broker, x.addr)
		repeated, isRepeat := b.Reaffirm("c", x.addr, print, b.conn(x.addr))
		for _, res := range []Registered{compared, repeated} {
			if !isRepeat || res.TopicsIgnored != x.ignored || res.SameTopics != x.same {
				t.Errorf("%s: %+v", x.addr, res)
			}
		}
	}
}

func TestImageOfABrokerWithoutTopics(t *testing.T) {
	b := newBed(t)
	b.must(broker{cluster: "c", name: "a", addr: "@A"}, "k")
	b.want("the restored members", b.restarted().addrs("a"), "0=@A")
}
