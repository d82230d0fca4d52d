package server

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
)

func TestBrokersGetTheConfiguredTimeout(t *testing.T) {
	for want, flags := range map[string]map[string]string{
		"120000": nil,
		"180000": {"brokerChannelExpiredTime": "180000"},
	} {
		s := startLive(t, flags)
		s.broker("a")
		got := strings.ReplaceAll(s.request("GET", "/api/v1/brokers/a", "", http.StatusOK), " ", "")
		if !strings.Contains(got, `"heartbeatTimeoutMillis":`+want) {
			t.Errorf("got %s, want a timeout of %s", got, want)
		}
	}
}

// A silent broker has left two nodes, and has not expired on the third, from which a drained node takes its routes.
func TestRelayedRoutesLackASilentBrokerForTheConfiguredTimeout(t *testing.T) {
	for timeout, wantSets := range map[string]int{"120000": 2, "180000": 1} {
		synctest.Test(t, func(t *testing.T) {
			c := &routineCluster{T: t, moreFlags: map[string]string{"brokerChannelExpiredTime": timeout}}
			defer c.stopNodes()
			for i := range c.nodes {
				c.dirs[i] = t.TempDir()
				c.startNode(i)
			}
			running, silent := routineBrokers[0], routineBrokers[2]
			for _, m := range []registry.MemberInfo{running, silent} {
				m.Timeout = time.Hour
				c.register(m)
			}
			time.Sleep(2 * time.Minute)

			for _, n := range c.nodes[:2] {
				_, err := n.registry.Unregister(silent.Cluster, silent.Name, silent.Addr, silent.ID, registry.Cause{})
				c.must(err)
			}
			time.Sleep(3 * time.Minute)
			c.nodes[0].peers.SetDrained(true)
			time.Sleep(5 * time.Second)

			if sets, err := c.nodes[0].peers.BrokerSets(); err != nil || len(sets) != wantSets {
				t.Errorf("with a timeout of %s ms: %d sets, %v, want %d", timeout, len(sets), err, wantSets)
			}
		})
	}
}
