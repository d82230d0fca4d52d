package peers_test

import (
	"testing"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

func TestIsolatedNodeKeepsItsClientsOnlyIfItHasRoutes(t *testing.T) {
	for name, hasRoutes := range map[string]bool{"empty": false, "with routes": true} {
		t.Run(name, func(t *testing.T) {
			inSet(t, func(t *testing.T, s *set) {
				s.register(brokerA, "b:1")
				s.register(brokerB, "b:1")
				if hasRoutes {
					s.register(brokerB, "a:1")
				}
				s.watch("a:1", nil)
				c := s.client("a:1")
				wantRoute(t, c, "A", brokerA.addr)
				s.freeze("b:1")
				time.Sleep(20 * time.Second)
				wantBusy(t, c, "A")
				wantBusy(t, c, "A")
				if _, err := c.Route(t.Context(), "A"); nsclient.Is(err, wire.SystemBusy) != hasRoutes {
					t.Errorf("the third lookup returns %v, want an open connection: %v", err, hasRoutes)
				}
			})
		})
	}
}

func TestDeadPeersListIsIgnoredWhileAnotherPeerResponds(t *testing.T) {
	inSet(t, func(t *testing.T, s *set) {
		s.register(brokerA, "a:1", "b:1", "c:1")
		s.register(brokerB, "c:1")
		s.watch("a:1", nil)
		time.Sleep(2 * poll)
		s.freeze("c:1")
		time.Sleep(20 * time.Second)
		wantRoute(t, s.client("a:1"), "Missing", "")
	})
}
