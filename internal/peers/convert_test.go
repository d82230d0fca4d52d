package peers

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// Java sends brokers and queues in the order of its hash tables, and may keep queues without a broker.
func TestRouteOfAJavaPeer(t *testing.T) {
	t.Parallel()
	from, err := wire.DecodeRoute([]byte(`{"brokerDatas":[
		{"brokerName":"b","cluster":"c","brokerAddrs":{0:"b:2"},"enableActingMaster":true},
		{"brokerName":"a","cluster":"c","brokerAddrs":{0:"a:1"},"zoneName":"z"}],
		"queueDatas":[{"brokerName":"gone","perm":6},{"brokerName":"a","perm":6,"readQueueNums":2},{"brokerName":"b","perm":4}],
		"filterServerTable":{"a:1":["f:1"]},"orderTopicConf":"a:2",
		"topicQueueMappingByBroker":{"a":{"topic":"T","totalQueues":3,"epoch":7}}}`))
	if err != nil {
		t.Fatal(err)
	}
	groups := []*registry.Group{{Name: "b", Members: []registry.Member{{ID: 2, Addr: "b:2"}}}}
	want := &registry.Route{
		Brokers: []registry.RouteBroker{
			{Name: "a", Cluster: "c", Zone: "z", HasZone: true, Addrs: []registry.Member{{Addr: "a:1", Cluster: "c", Filters: []string{"f:1"}}}},
			{Name: "b", Cluster: "c", Acting: true, ActingID: 2, Addrs: []registry.Member{{Addr: "b:2", Cluster: "c"}}},
		},
		Queues: []registry.QueueData{
			{Broker: "a", QueueSpec: registry.QueueSpec{Perm: 6, ReadQueues: 2}},
			{Broker: "b", QueueSpec: registry.QueueSpec{Perm: 4}},
		},
		OrderConf: "a:2", HasOrder: true,
		Mappings: []*registry.Mapping{{Topic: "T", Said: "T", Broker: "a", TotalQueues: 3, Epoch: 7, Scope: "__global__", HasScope: true}},
	}
	if d := cmp.Diff(want, routeOf("T", from, groups), cmpopts.IgnoreUnexported(registry.Route{}, registry.Memo{})); d != "" {
		t.Errorf("route (-want +got):\n%s", d)
	}
	if got := routeOf("T", &wire.Route{}, nil); got != nil {
		t.Errorf("a route without brokers: %+v, want nil", got)
	}
}

func TestBrokersWithoutAddressesOrQueuesAreLeftOut(t *testing.T) {
	t.Parallel()
	empty, noQueues := wire.BrokerData{Name: "a"}, wire.BrokerData{Name: "b", Addrs: []wire.BrokerAddr{{Addr: "b:1"}}}
	if got := brokerSetsOf(&wire.ClusterInfo{Brokers: []wire.BrokerData{empty}}); len(got) > 0 {
		t.Errorf("the groups are %+v, want none", got)
	}
	if got := routeOf("T", &wire.Route{Brokers: []wire.BrokerData{empty, noQueues}, Queues: []wire.QueueData{{Broker: "a"}}}, nil); got != nil {
		t.Errorf("the route is %+v, want nil", got)
	}
}

func TestActingID(t *testing.T) {
	t.Parallel()
	groups := []*registry.Group{{Name: "a", Members: []registry.Member{{ID: 1, Addr: "a:1"}, {ID: 2, Addr: "a:2"}}}}
	master := []wire.BrokerAddr{{Addr: "a:2"}}
	for name, x := range map[string]struct {
		broker wire.BrokerData
		want   int64
	}{
		"a slave acts":      {broker: wire.BrokerData{Name: "a", EnableActingMaster: true, Addrs: master}, want: 2},
		"none may act":      {broker: wire.BrokerData{Name: "a", Addrs: master}},
		"no master":         {broker: wire.BrokerData{Name: "a", EnableActingMaster: true, Addrs: []wire.BrokerAddr{{ID: 2, Addr: "a:2"}}}},
		"an unknown broker": {broker: wire.BrokerData{Name: "b", EnableActingMaster: true, Addrs: master}},
	} {
		if got := actingMasterID(&x.broker, groups); got != x.want {
			t.Errorf("%s: %d, want %d", name, got, x.want)
		}
	}
}
