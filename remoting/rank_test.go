package remoting_test

import (
	"testing"
	"testing/synctest"

	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

// A connection has RankLive only while a broker is registered over it, and requests from addresses that are not
// listed do not raise its rank.
func TestRanks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t, withAllowlists(false))
		wants := func(when string, listedRank, strangersRank remoting.Rank) {
			t.Helper()
			synctest.Wait()
			if got := b.srv.Ranks(); got[listed] != listedRank || got[stranger] != strangersRank {
				t.Errorf("%s: %v, want %v for the listed address and %v for the other", when, got, listedRank, strangersRank)
			}
		}
		c, s, r := b.dialFrom(listed), b.dialFrom(stranger), newBroker("b1", "a1:1")
		succeed(t, c, wire.GetBrokerClusterInfo, nil, nil)
		wants("before a broker's request", remoting.RankOthers, remoting.RankOthers)
		succeed(t, c, wire.BrokerHeartbeat, r.identity(), nil)
		wants("an unknown broker's heartbeat", remoting.RankBrokers, remoting.RankOthers)
		r.register(t, c)
		if resp := call(t, s, wire.RegisterBroker, r.ext(), r.body()); resp.Code != int32(wire.NoPermission) {
			t.Errorf("got %s, want NO_PERMISSION", formatResponse(resp))
		}
		wants("registered", remoting.RankLive, remoting.RankOthers)
		succeed(t, c, wire.UnregisterBroker, r.ext(), nil)
		wants("unregistered", remoting.RankBrokers, remoting.RankOthers)
	})
}
