package remoting

import (
	"context"
	"time"
)

// Drain closes the connections of all clients within the timeout, and returns how many were still
// busy at its end. Idle clients are closed first, so that no request fails. After half of the
// timeout, the others are told to use another name server. Brokers stay connected.
//
// The caller keeps new connections away meanwhile. If ctx ends, the remaining clients are served
// as before. Drain must not run together with [Server.StartLeaving] or [Server.Dismiss].
func (s *Server) Drain(ctx context.Context, timeout time.Duration) (busy int) {
	s.init()
	defer s.stopping.Store(false)
	for began := time.Now(); s.dismissIdle() > 0; {
		if !sleep(ctx, dismissInterval) {
			for _, c := range s.clientConns() {
				c.dismissed.Store(false)
			}
			return 0
		}
		elapsed := time.Since(began)
		s.stopping.Store(elapsed >= timeout/2)
		if elapsed >= timeout {
			left := s.clientConns()
			for _, c := range left {
				c.base.Close()
			}
			return len(left)
		}
	}
	return 0
}

// clientConns returns the connections over which no broker has registered.
func (s *Server) clientConns() (clients []*conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.conns {
		if !c.isBroker() {
			clients = append(clients, c)
		}
	}
	return clients
}
