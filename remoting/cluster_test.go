package remoting_test

import (
	"testing"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// Tools send requests to every broker in these lists, which services over REST may not answer.
func TestListsForToolsOmitServices(t *testing.T) {
	b := startPipes(t)
	for _, m := range []registry.MemberInfo{
		{Cluster: "c1", Name: "a", Addr: "a0:1"},
		{Cluster: "c1", Name: "a", Addr: "a1:1", ID: 1, Source: registry.FromREST, Service: true},
		{Cluster: "c0", Name: "s", Addr: "s0:1", Source: registry.FromREST, Service: true},
		{Cluster: "c2", Name: "z", Addr: "z0:1", Source: registry.FromREST},
	} {
		m.Timeout = time.Minute
		topics := registry.Topics{}
		topics.Add("T", registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6}})
		topics.Add("U", registry.TopicConfig{})
		if _, err := b.reg.Register(registry.Registration{MemberInfo: m, Topics: topics}, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	}
	c := b.client(wire.JSONHeader)
	for code, want := range map[wire.RequestCode]string{
		wire.GetBrokerClusterInfo: `{"brokerAddrTable":{"a":{"brokerAddrs":{0:"a0:1"},"brokerName":"a","cluster":"c1","enableActingMaster":false},` +
			`"z":{"brokerAddrs":{0:"z0:1"},"brokerName":"z","cluster":"c2","enableActingMaster":false}},"clusterAddrTable":{"c1":["a"],"c2":["z"]}}`,
		wire.GetSystemTopicListFromNS: `{"brokerAddr":"a0:1","topicList":["c1","c2","a","z"]}`,
	} {
		if got := string(succeed(t, c, code, nil, nil).Body); got != want {
			t.Errorf("%v: %s, want %s", code, got, want)
		}
	}
	if rt, err := b.reg.Snapshot().Route([]byte("T")); err != nil || len(rt.Brokers) != 3 {
		t.Errorf("the route is %+v, %v, want 3 broker sets", rt, err)
	}
}
