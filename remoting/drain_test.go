package remoting_test

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/remoting/wire"
)

func TestDrainSendsOnlyClientsAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		master := broker{cluster: "c1", name: "b1", addr: "a:1", topics: topics("T1", "T2"), counter: 1}
		holder, busy := b.client(wire.JSONHeader), b.client(wire.JSONHeader)
		holder.Version, busy.Version = wire.V5_5_0, wire.V5_5_0
		master.register(t, holder)
		lookup := fields("topic", "T1")
		succeed(t, busy, wire.GetRouteInfoByTopic, lookup, nil)

		go b.srv.Drain(t.Context(), time.Minute)
		for call(t, busy, wire.GetRouteInfoByTopic, lookup, nil).Code != int32(wire.GoAway) {
			time.Sleep(300 * time.Millisecond)
		}
		master.register(t, holder)
		succeed(t, holder, wire.GetRouteInfoByTopic, lookup, nil)
	})
}
