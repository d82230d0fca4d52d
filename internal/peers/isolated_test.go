package peers_test

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestIsolatedNodeKeepsItsClients(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		s.watch("a:1", nil)
		c := s.client("a:1")
		wantRoute(t, c, "A", brokerA.addr)
		s.freeze("b:1")
		time.Sleep(20 * time.Second)
		synctest.Wait()
		for range 3 {
			wantBusy(t, c, "A")
		}
	})
}

func TestDeadPeersListIsIgnoredWhileAnotherPeerResponds(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "a:1", "b:1", "c:1")
		s.register(brokerB, "c:1")
		s.watch("a:1", nil)
		time.Sleep(2 * poll)
		s.freeze("c:1")
		time.Sleep(20 * time.Second)
		wantRoute(t, s.client("a:1"), "Missing", "")
	})
}

func TestWhenTheLastListOfTheOnlyPeerIsOutdated(t *testing.T) {
	successor := broker{name: brokerA.name, addr: "10.0.0.9:10911", topics: brokerA.topics}
	bridge := broker{name: "bridge", addr: "10.0.0.5:1", service: true, topics: []string{"S", "T"}}
	for name, x := range map[string]struct {
		arrives    []broker
		wantBehind bool
	}{
		"successors of all brokers":   {arrives: []broker{successor, brokerC}},
		"the successor of one broker": {arrives: []broker{successor}, wantBehind: true},
		"one of the brokers":          {arrives: []broker{brokerA}, wantBehind: true},
		"a broker and a service":      {arrives: []broker{successor, bridge}, wantBehind: true},
	} {
		t.Run(name, func(t *testing.T) {
			inSettledSet(t, func(t *testing.T, s *nodeSet) {
				w := s.watch("a:1", withPeers("b:1"))
				time.Sleep(warmUp)
				s.nodes["b:1"].change(func(n *node) { n.down = true })
				s.remove(brokerA, "a:1")
				s.remove(brokerB, "a:1")
				time.Sleep(2 * poll)
				for _, b := range x.arrives {
					s.register(b, "a:1")
				}
				if w.Behind() != x.wantBehind {
					t.Errorf("Behind() = %v, want %v", w.Behind(), x.wantBehind)
				}

				time.Sleep(5 * poll)
				s.nodes["b:1"].change(func(n *node) { n.down = false })
				time.Sleep(2 * poll)
				wantRoute(t, s.client("a:1"), "B", brokerB.addr) // it was cut off after all
			})
		})
	}
}
