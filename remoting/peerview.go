package remoting

import (
	"bytes"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// role is what another name server or a console has said it uses a connection for. Their requests
// are answered from this server's registry, so a request is passed on at most once.
type role uint8

const (
	noPeer    role = iota
	comparing      // gets routes as if no broker were suspended
	fetching       // gets routes as clients do
)

// roleOf returns the role that a request 106 with digests announces.
func roleOf(req *wire.Command) role {
	if req.Ext.Text(wire.FieldPeer).Value == wire.PeerFetches {
		return fetching
	}
	return comparing
}

// asksPeer reports whether the connection gets routes and cluster info from a peer, because this server
// is behind.
func (c *conn) asksPeer() bool {
	return c.srv.Peers != nil && c.role == noPeer && !c.isBroker() && c.srv.Peers.Behind()
}

// peerRoute returns a peer's route of a topic, or nil if the connection gets this server's own.
func (c *conn) peerRoute(topic []byte) *registry.Route {
	if !c.asksPeer() || bytes.HasPrefix(topic, []byte(syncTopicPrefix)) {
		return nil
	}
	route, _ := c.srv.Peers.Route(string(topic)) // without an answer, this server says what it knows
	return route
}

// peerGroups is like peerRoute for the brokers of request 106.
func (c *conn) peerGroups() []*registry.Group {
	if !c.asksPeer() {
		return nil
	}
	groups, _ := c.srv.Peers.GroupsForTools() // as above
	return groups
}
