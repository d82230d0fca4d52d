package remoting_test

import (
	"strings"
	"testing"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func TestBrokersAreNotToldOfSavedMembers(t *testing.T) {
	topics := []wire.TopicConfig{topic("T", 4, 6), topic(syncTopic, 1, 1)}
	master := broker{cluster: "c", name: "b", addr: "m:1", topics: topics}
	slave := broker{cluster: "c", name: "b", id: 1, addr: "s:1", topics: topics}
	old, b := startPipes(t), startPipes(t)
	master.register(t, old.client(wire.JSONHeader))
	if err := b.reg.Restore(old.reg.Snapshot().Image(), registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	c := b.client(wire.JSONHeader)
	resp, err := c.Call(wire.GetRouteInfoByTopic, fields("topic", syncTopic), nil)
	if err != nil || wire.ResponseCode(resp.Code) != wire.TopicNotExist {
		t.Errorf("the lookup of the members returns %+v, %v, want TOPIC_NOT_EXIST", resp, err)
	}
	wantMaster := func(isNamed bool) {
		t.Helper()
		group := succeed(t, c, wire.GetBrokerMemberGroup, fields("clusterName", "c", "brokerName", "b"), nil)
		for _, body := range []string{string(group.Body), route(t, c, syncTopic)} {
			if strings.Contains(body, master.addr) != isNamed || !strings.Contains(body, slave.addr) {
				t.Errorf("the master should be named: %v, and the slave always: %s", isNamed, body)
			}
		}
		if body := route(t, c, "T"); !strings.Contains(body, master.addr) {
			t.Errorf("clients lack the master: %s", body)
		}
	}
	slave.register(t, c)
	wantMaster(false)
	master.register(t, b.client(wire.JSONHeader))
	wantMaster(true)
}
