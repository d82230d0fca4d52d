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
