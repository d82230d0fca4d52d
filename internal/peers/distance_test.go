package peers_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/peers"
	"fingerpost/remoting/wire"
)

// far is a round-trip time at which the routes of largeBroker take a minute, if each needs a round trip.
const far = 150 * time.Millisecond

var largeBroker = broker{name: "large", addr: "127.0.0.1:10911", topics: numberedNames(400)}

func TestDistantServersAreComparedInBatches(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(largeBroker, all...)
		s.wipe(largeBroker, "b:1")
		s.nodes["a:1"].distance, s.nodes["b:1"].distance = far, far
		began := time.Now()
		c, err := peers.Compare(t.Context(), s.client("a:1"), s.client("b:1"), nil)
		if err != nil {
			t.Fatal(err)
		}
		if roundTrips := time.Since(began) / far; len(c.Differences) != len(largeBroker.topics) || roundTrips > 40 {
			t.Errorf("got %d differences in %d round trips, want all in at most 40", len(c.Differences), roundTrips)
		}
	})
}

func TestDistantJavaPeerGetsBatchesOnlyUntilADifferenceIsConfirmed(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(largeBroker, all...)
		s.register(brokerA, "a:1")
		peer := s.nodes["b:1"]
		peer.java, peer.distance = true, far
		w := s.watch("a:1", withPeers("b:1"))
		time.Sleep(recheck + 10*time.Second)
		if got := confirmedDifferences(t, w, "b:1"); got != "broker broker-a only-here" {
			t.Errorf("got the differences %q, want broker-a", got)
		}
		peer.takeRequestCount(wire.GetRouteInfoByTopic)
		time.Sleep(100 * time.Second)
		if readings := peer.takeRequestCount(wire.GetRouteInfoByTopic) / len(largeBroker.topics); readings != 1 {
			t.Errorf("at rest, all routes were read %d times, want once", readings)
		}
	})
}

func TestUnreadMirrorBlamesNoServer(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		w := s.watch("a:1", func(o *peers.Options) { o.IsMirror = true })
		time.Sleep(5 * recheck)
		synctest.Wait()
		if r := w.Report("b:1"); r.Differences != 0 || r.Pending != 1 {
			t.Errorf("got %d differences and %d pending, want only a pending one", r.Differences, r.Pending)
		}
	})
}

func TestMirrorIsRefreshedBeforeAServerIsBlamed(t *testing.T) {
	withNewTopic := brokerA.withTopics("New")
	for name, c := range map[string]struct {
		onServer      broker
		catchesUp     bool
		wantRefreshes int32
		wantBlamed    bool
	}{
		"no difference":        {onServer: brokerA},
		"the mirror is behind": {onServer: withNewTopic, catchesUp: true, wantRefreshes: 1},
		"a route differs":      {onServer: withNewTopic, wantRefreshes: 1, wantBlamed: true},
		"a broker differs":     {onServer: brokerB, wantBlamed: true},
	} {
		t.Run(name, func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.register(brokerA, all...)
				s.register(c.onServer, "b:1")
				var refreshes atomic.Int32
				w := s.watch("a:1", func(o *peers.Options) {
					o.IsMirror = true
					o.RefreshMirror = func() { refreshes.Add(1) }
				})
				time.Sleep(recheck / 2)
				if c.catchesUp && refreshes.Load() > 0 {
					s.register(c.onServer, all...)
				}
				time.Sleep(recheck)
				if isBlamed := w.Report("b:1").Differences > 0; isBlamed != c.wantBlamed {
					t.Errorf("the server is blamed: %t, want %t", isBlamed, c.wantBlamed)
				}
				time.Sleep(20 * time.Minute)
				if got := refreshes.Load(); got != c.wantRefreshes {
					t.Errorf("got %d refreshes, want %d", got, c.wantRefreshes)
				}
			})
		})
	}
}

func TestRoutesAreRelayedFromTheNearestOfEqualPeers(t *testing.T) {
	for name, c := range map[string]struct {
		distanceOfB time.Duration
		haveBrokerB []string
		want        string
	}{
		"one site":                 {distanceOfB: 5 * time.Millisecond, want: "b:1"},
		"two sites":                {distanceOfB: far, want: "c:1"},
		"the distant one has more": {distanceOfB: far, haveBrokerB: []string{"b:1"}, want: "b:1"},
	} {
		t.Run(name, func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.register(brokerA, "b:1", "c:1")
				s.register(brokerB, c.haveBrokerB...)
				s.nodes["b:1"].distance = c.distanceOfB
				s.watch("a:1", withPeers("b:1", "c:1"))
				time.Sleep(2 * poll)
				wantRoute(t, s.client("a:1"), "A", brokerA.addr)
				for _, addr := range []string{"b:1", "c:1"} {
					if lookups := s.nodes[addr].takeRequestCount(wire.GetRouteInfoByTopic); (lookups > 0) != (addr == c.want) {
						t.Errorf("%s got %d lookups, want only %s to get any", addr, lookups, c.want)
					}
				}
			})
		})
	}
}

func TestDistantPeerWithManyServicesLiftsASavedWipe(t *testing.T) {
	inSettledSet(t, func(t *testing.T, s *nodeSet) {
		for i, name := range numberedNames(20) {
			s.register(broker{name: name, addr: fmt.Sprint("127.0.0.1:", i+1), service: true, topics: []string{name, name + "x"}}, all...)
		}
		s.wipe(brokerA, "a:1")
		s.restartWarm("a:1")
		s.nodes["b:1"].distance = far
		s.watch("a:1", withPeers("b:1"))
		time.Sleep(5 * poll)
		synctest.Wait()
		if s.nodes["a:1"].reg.Snapshot().Wiped(brokerA.name) != nil {
			t.Error("the broker is still wiped, although the peer has it as writable")
		}
	})
}
