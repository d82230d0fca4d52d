package peers

import (
	"strings"
	"testing"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// FuzzPeerRoute merges a peer's broker list and route with the local ones. Whatever the peer sends, the local master
// must stay in the route, and each broker set must appear once, with its queues and an address.
func FuzzPeerRoute(f *testing.F) {
	const (
		a       = `{"brokerName":"a","brokerAddrs":{0:"a:0",1:"a:1"},"zoneName":"z"}`
		b       = `{"brokerName":"b","brokerAddrs":{0:"b:2"},"enableActingMaster":true}`
		c       = `{"brokerName":"c","brokerAddrs":{0:"c:0"}}`
		brokers = `{"brokerAddrTable":{"a":` + a + `,"b":{"brokerAddrs":{2:"b:2"}},"c":` + c + `}}`
		route   = `{"brokerDatas":[` + c + `,` + b + `,` + a + `],"filterServerTable":{"c:0":["f"]},"orderTopicConf":"a:1",` +
			`"queueDatas":[{"brokerName":"a","perm":6},{"brokerName":"b","perm":4},{"brokerName":"c"}],` +
			`"topicQueueMappingByBroker":{"b":{"currIdMap":{0:1}},"c":{}}}`
	)
	f.Add([]byte(brokers), []byte(route), false)
	f.Add([]byte(brokers), []byte(route), true)
	f.Add([]byte(brokers), []byte(strings.Replace(route, c, c+","+c, 1)), false)

	f.Fuzz(func(t *testing.T, brokers, route []byte, keepSlaveIDs bool) {
		info, err := wire.DecodeClusterInfo(brokers)
		if err != nil {
			return
		}
		src := &routeSource{inventory: inventoryOf("peer", &nsclient.BrokerList{ClusterInfo: info}, alwaysRealBroker)}
		pending := lookup{key: routeKey{topic: "T"}, brokerSets: src.brokerSets}
		resp, err := pending.decode(&wire.Command{Body: route}, nil)
		if err != nil {
			return
		}

		reg := registry.New(registry.Options{})
		mustRegister(t, reg, registry.MemberInfo{Name: "a", Addr: "a:0"}, topicWith("T", registry.PermReadWrite))
		s := reg.Snapshot()
		src.chooseServers(s, memberSetOf(s))
		merged, err := resp.mergeWithLocal(Query{Topic: "T", KeepSlaveIDs: keepSlaveIDs}, src, s)
		if merged == nil && err == nil {
			return // the local route is served
		}

		if !hasBrokerSet(merged, "a") || !hasWritableMaster(merged) {
			t.Fatalf("the route is %+v, %v, want the local master in it", merged, err)
		}
		for i, set := range merged.Brokers {
			isInOrder := i == 0 || merged.Brokers[i-1].Name < set.Name
			if !isInOrder || len(set.Addrs) == 0 || merged.Queues[i].Broker != set.Name {
				t.Fatalf("the route is %+v, want %q once, with its queues and an address", merged, set.Name)
			}
		}
	})
}
