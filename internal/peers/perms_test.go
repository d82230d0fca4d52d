package peers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"testing"
	"testing/synctest"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func topicWith(name string, perm int32) (topics registry.Topics) {
	topics.Add(name, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: perm}})
	return topics
}

func TestWhichTopicShowsAWipe(t *testing.T) {
	reg := registry.New(registry.Options{})
	writable := func(name string) registry.Topics { return topicWith(name, registry.PermReadWrite) }
	var many []registry.Topics
	for i := range 100 {
		many = append(many, writable(fmt.Sprint("T", i)))
	}
	mustRegister(t, reg, registry.MemberInfo{Name: "broker", Addr: "a:1"}, append(many, writable(selfTestTopic))...)
	mustRegister(t, reg, registry.MemberInfo{Name: "service", Addr: "b:1"}, writable("T0"))
	mustRegister(t, reg, registry.MemberInfo{Name: "read-only", Addr: "c:1"}, topicWith("T0", registry.PermRead))
	mustRegister(t, reg, registry.MemberInfo{Name: "headless", Addr: "d:1"}, writable("T0"))
	mustRegister(t, reg, registry.MemberInfo{Name: "headless", ID: 1, Addr: "d:2"})
	if _, err := reg.Remove("headless", 0, registry.Claim{Force: true}, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	if got := chooseSampleTopics(reg.Snapshot()).topicByBroker; !maps.Equal(got, map[string]string{"broker": selfTestTopic, "service": "T0"}) {
		t.Errorf("the topics are %v, want SELF_TEST_TOPIC for broker and T0 for service", got)
	}
}

func TestWritePermsOfAPeer(t *testing.T) {
	master, slave := []wire.BrokerAddr{{}}, []wire.BrokerAddr{{ID: 1}}
	node := &nsclient.BrokerList{ClusterInfo: &wire.ClusterInfo{Brokers: []wire.BrokerData{
		{Name: "a", Addrs: master},
		{Name: "b", Addrs: master},
		{Name: "c", Addrs: master},
		{Name: "headless", Addrs: slave},
		{Name: "only-there", Addrs: master},
	}}}
	wanted := topicSample{localTopicsDigest: "other", topicByBroker: map[string]string{"a": "First", "b": "T", "c": "T", "headless": "T"}}
	const route = `{"queueDatas":[{"brokerName":"b","perm":6},{"brokerName":"c","perm":4},{"brokerName":"headless","perm":4}]}`
	for first, want := range map[wire.ResponseCode]writePerms{wire.TopicNotExist: {"b": true, "c": false}, wire.SystemBusy: nil} {
		synctest.Test(t, func(t *testing.T) {
			client, peer := connectToScriptedPeer(t)
			result := make(chan writePerms, 1)
			go func() {
				perms, _ := session{Client: client, brokerList: node}.lookUpWritePerms(t.Context(), wanted)
				result <- perms
			}()
			peer.respond(first, "")
			if want != nil {
				peer.respond(wire.Success, route)
			}
			if got := <-result; !maps.Equal(got, want) || len(peer.requests) > 0 {
				t.Errorf("after code %d: %v, and %d more requests, want %v and 0", first, got, len(peer.requests), want)
			}
		})
	}
}

func TestNoPeerIsAskedAboutWipesWithoutATopic(t *testing.T) {
	reg := registryFrom(t, "a")
	dial := func(context.Context, string, string) (net.Conn, error) {
		t.Error("the peer was dialled, want no connection")
		return nil, errors.ErrUnsupported
	}
	New(Options{Registry: reg, Addrs: []string{"b:1"}, Client: nsclient.Options{Dial: dial}}).wipeComparer.findPartialWipes(t.Context(), reg.Snapshot())
}

func TestOnlyChangedWipesRepeatTheComparisons(t *testing.T) {
	w := New(Options{Registry: registryFrom(t, ""), Addrs: []string{"b:1"}})
	requests := make(chan chan struct{}, 10)
	w.find("b:1").comparer.compareRequests = requests
	for _, x := range []struct {
		broker, wiped string
		total         int
	}{
		{broker: "a", total: 1}, {broker: "a", total: 1}, {broker: "b", total: 2}, {broker: "b", wiped: "b:1", total: 3},
	} {
		if w.wipeComparer.publishWipes([]PartialWipe{{Broker: x.broker, Wiped: []string{x.wiped}}}); len(requests) != x.total {
			t.Errorf("%+v: %d comparisons, want %d", x, len(requests), x.total)
		}
	}
}

func TestWhichPeersAreAskedAboutASavedWipe(t *testing.T) {
	for name, x := range map[string]struct {
		change func(*inventory, *relayState, *peerList)
		want   int
	}{
		"it has the master":  {change: func(*inventory, *relayState, *peerList) {}, want: 1},
		"it has restored it": {change: func(in *inventory, _ *relayState, _ *peerList) { in.members = memberSetFrom("a?") }},
		"it does not answer": {change: func(in *inventory, _ *relayState, _ *peerList) { unlinked(in) }},
		"it is foreign":      {change: func(in *inventory, st *relayState, _ *peerList) { st.otherClusterAddrs = []string{in.addr} }},
		"it has left":        {change: func(_ *inventory, _ *relayState, l *peerList) { l.setAddrs(nil) }},
		"it has left and returned": {change: func(in *inventory, _ *relayState, l *peerList) {
			l.setAddrs(nil)
			l.setAddrs([]string{in.addr})
		}},
	} {
		in := linkedPeer("a")
		in.brokerSets = registryFrom(t, "a").Snapshot().Groups()
		l, st := newPeerList(Options{Addrs: []string{in.addr}}), &relayState{inventories: []*inventory{in}}
		l.find(in.addr).setInventory(in)
		x.change(in, st, l)
		if got := (&wipeReconciler{peers: l, wipes: map[string]*savedWipe{"a": {}}}).selectVoters(st); len(got) != x.want {
			t.Errorf("%s: %d voters, want %d", name, len(got), x.want)
		}
	}
}

func TestWipeThatIsRenewedWhileThePeersAreAskedStays(t *testing.T) {
	reg := registry.New(registry.Options{})
	mustRegister(t, reg, registry.MemberInfo{Name: "a", Addr: "a:1"}, topicWith("T", registry.PermReadWrite))
	reg.WipeWritePerm("a", registry.Cause{})
	w := newWipeReconciler(newPeerList(Options{Registry: reg}), reg.Snapshot())
	reg.RestoreWritePerm("a", registry.Cause{})
	reg.WipeWritePerm("a", registry.Cause{})
	if w.restoreWritePerm("a", w.wipes["a"]); reg.Snapshot().Wiped("a") == nil {
		t.Error("the new wipe has ended, want it kept")
	}
}
