package remoting

import (
	"context"
	"time"
)

const (
	// dismissInterval is the time between two searches for idle clients.
	dismissInterval = 100 * time.Millisecond
	// minQuiet is how long a client must have been idle: after a response it may be about to send
	// the next request.
	minQuiet = time.Second
)

// Dismiss stops accepting connections and closes those of idle clients until none is left or ctx
// ends. None of their requests fails, and they send the next one to another name server. Brokers
// stay connected until [Server.Shutdown].
func (s *Server) Dismiss(ctx context.Context) {
	s.init()
	s.mu.Lock()
	s.stopAccepting()
	s.mu.Unlock()
	for s.dismissIdle() > 0 {
		if !sleep(ctx, dismissInterval) {
			return
		}
	}
}

// sleep pauses for d, and reports false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// dismissIdle closes the connections of idle clients and returns how many clients were connected.
func (s *Server) dismissIdle() (clients int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := time.Now().Add(-minQuiet).UnixMilli()
	for c := range s.conns {
		if c.isBroker() {
			continue
		}
		clients++
		// A peer that polls is never idle for long enough, and asks another node at once if a request fails.
		if c.lastUsed.Load() <= before || c.role.Load() == fetching {
			c.dismissed.Store(true)
			c.base.SetReadDeadline(time.Now()) // wakes the reader, which calls updateDeadline
		}
	}
	return clients
}

// dismissible reports whether Dismiss has selected the connection and it can be closed now.
func (c *conn) dismissible() bool { return c.dismissed.Load() && c.clientBetweenRequests() }

// clientBetweenRequests reports whether no broker has registered over the connection and no
// request has started to arrive.
func (c *conn) clientBetweenRequests() bool {
	return !c.isBroker() && (c.in == nil || len(c.in.b) == 0)
}
