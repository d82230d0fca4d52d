package remoting

import (
	"bytes"
	"net"
	"net/netip"
	"slices"

	"fingerpost/internal/advertise"
	"fingerpost/internal/topicname"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// port is the listener that accepted a connection.
type port uint8

const (
	mainPort   port = iota
	clientPort      // see [Server.ServeAdvertised]
)

// serves reports whether a request may be sent to the port.
func (p port) serves(r *request) bool {
	return p == mainPort || r.code == wire.GetRouteInfoByTopic || r.code == wire.GetBrokerClusterInfo
}

// ServeAdvertised is like [Server.Serve] for an additional listener that serves only routes and
// cluster info, with advertised broker addresses. All listeners share the server's limits.
func (s *Server) ServeAdvertised(ln net.Listener) error { return s.accept(ln, clientPort) }

const remarkClientPort = "refused by the name server: this port (advertise.listen) serves only routes and cluster info; " +
	"brokers and admin tools must use the main port (listenPort)"

// refusedByPort reports whether a request was sent to the wrong port. If so, a is the response.
func (c *conn) refusedByPort(r *request, a *answer) bool {
	if c.port.serves(r) {
		return false
	}
	c.warn("request refused: this port serves only routes and cluster info", "request", r.name, "setting", "advertise.listen")
	a.refuse(wire.NoPermission, remarkClientPort)
	return true
}

// advertiseMatch is how [Server.AdvertiseTo] covers a connection.
type advertiseMatch uint8

const (
	notListed advertiseMatch = iota
	listedByNetwork
	listedByAddress
)

func (s *Server) advertiseMatchOf(addr netip.Addr) advertiseMatch {
	switch {
	case len(s.AdvertiseTo) == 0, !isIn(s.AdvertiseTo, addr):
		return notListed
	case slices.Contains(s.AdvertiseTo, netip.PrefixFrom(addr, addr.BitLen())):
		return listedByAddress
	}
	return listedByNetwork
}

// getsAdvertised reports whether the rules, if there are any, apply to this connection.
func (c *conn) getsAdvertised(s *registry.Snapshot) bool {
	if c.port == clientPort {
		return true
	}
	if c.advertiseMatch == notListed || c.isBroker() {
		return false
	}
	if c.advertiseMatch == listedByAddress {
		return true
	}
	// A broker that has reconnected looks like a client until it registers again.
	return !advertise.Of(s).HasBrokerAt(c.addr) && !advertise.HasBrokerAt(c.srv.Peers.BrokersAhead(), c.addr)
}

// advertised returns the addresses for this connection, or nil if it gets the registered ones.
func (c *conn) advertised(s *registry.Snapshot) *advertise.Table {
	if !c.getsAdvertised(s) {
		return nil
	}
	return advertise.Of(s)
}

// isSyncTopic reports whether the members of a broker set learn of each other from the route of a topic.
func isSyncTopic(topic []byte) bool { return bytes.HasPrefix(topic, []byte(topicname.SyncPrefix)) }

// advertisedRoute returns the route of a topic with the addresses for this connection.
func (c *conn) advertisedRoute(s *registry.Snapshot, topic []byte, route *registry.Route) *registry.Route {
	table := c.advertised(s)
	if table == nil {
		return route
	}
	// With this lookup a broker finds the other members of its set, even before it registers.
	if c.port == mainPort && isSyncTopic(topic) {
		return route
	}
	return table.Route(route)
}
