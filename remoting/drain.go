package remoting

import (
	"context"
	"time"
)

// Drain disconnects all clients within the timeout. Brokers stay connected.
//   - Each client is disconnected as soon as it is idle, so that no request fails.
//   - After half of the timeout, clients that support GO_AWAY get that response. A Java client then tries to reconnect
//     to the same address, so that request fails, and only a later one goes to another name server.
//   - At the timeout, the remaining clients are cut off. Drain returns their number.
//
// If ctx ends first, Drain gives up, and the remaining clients are served as before.
//
// The caller must prevent new connections while Drain runs. Drain must not run together with
// [Server.StartLeaving] or [Server.Dismiss].
func (s *Server) Drain(ctx context.Context, timeout time.Duration) (cutOffCount int) {
	s.init()
	defer s.sendsGoAway.Store(false)

	for began := time.Now(); s.disconnectIdleClients() > 0; {
		if !sleep(ctx, idleScanInterval) {
			for _, c := range s.clientConns() {
				c.closeWhenIdle.Store(false)
			}
			return 0
		}

		elapsed := time.Since(began)
		s.sendsGoAway.Store(elapsed >= timeout/2)
		if elapsed >= timeout {
			busyConns := s.clientConns()
			for _, c := range busyConns {
				c.socket.Close()
			}
			return len(busyConns)
		}
	}
	return 0
}

// shouldGoAway reports whether a request from this kind of sender should get GO_AWAY. Brokers never do: they would
// close their connection, and so leave the routes that this server still serves and saves.
func (c *conn) shouldGoAway(sender Sender) bool {
	return c.srv.sendsGoAway.Load() && sender != Brokers && !c.isBroker()
}

// clientConns returns all connections except those of brokers.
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
