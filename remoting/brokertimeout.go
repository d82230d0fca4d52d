package remoting

import (
	"net"
	"time"

	"fingerpost/registry"
)

// Closing a broker's connection removes the broker, so that connection must outlast a raised [Server.BrokerTimeout].

// keepAliveInterval is Go's time before and between TCP keep-alive probes.
const keepAliveInterval = 15 * time.Second

func (s *Server) hasRaisedBrokerTimeout() bool { return s.BrokerTimeout > registry.DefaultTimeout }

// idleTimeout returns the connection's idle timeout, or 0 if it has none.
func (c *conn) idleTimeout() time.Duration {
	idle := c.srv.idleTimeout()
	if idle > 0 && c.isBroker() && c.srv.hasRaisedBrokerTimeout() {
		return max(idle, c.srv.BrokerTimeout)
	}
	return idle
}

// extendKeepAlive adds keep-alive probes to a broker's connection. Go's nine give up on an unreachable host after 150 s.
func (c *conn) extendKeepAlive() {
	if t, ok := c.socket.(*net.TCPConn); ok && c.srv.hasRaisedBrokerTimeout() {
		count := int(c.srv.BrokerTimeout / keepAliveInterval)
		_ = t.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Count: count}) // on error, the socket keeps the default
	}
}
