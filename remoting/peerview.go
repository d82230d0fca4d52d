package remoting

import (
	"strconv"
	"strings"
	"time"

	"fingerpost/internal/peers"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// role is what another name server or a console has said it uses a connection for. Their requests
// are answered from this server's registry, so a request is passed on at most once.
type role = uint32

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
	return c.srv.Peers != nil && c.role.Load() == noPeer && !c.isBroker() && c.srv.Peers.Behind()
}

// peerRoute is [peers.Watcher.Route] for this connection: nil without an error if it gets this server's
// own route.
func (c *conn) peerRoute(topic, zone []byte) (*registry.Route, error) {
	if !c.asksPeer() || isSyncTopic(topic) {
		return nil, nil
	}
	return c.srv.Peers.Route(peers.Query{Topic: string(topic), Zone: string(zone)})
}

// peerGroups is like peerRoute for the brokers of request 106.
func (c *conn) peerGroups() []*registry.Group {
	if !c.asksPeer() {
		return nil
	}
	groups, _ := c.srv.Peers.GroupsForTools() // without them, this server says what it knows
	return groups
}

// warmUp is the time after the start within which all running brokers register. RocketMQ limits their
// period to a minute.
const warmUp = time.Minute

// describeToPeer tells another Fingerpost what the answers of this server are worth.
func (c *conn) describeToPeer(s *registry.Snapshot, a *answer) {
	a.Ext.Set(wire.FieldRevision, strconv.FormatUint(s.Revision, 10))
	var unconfirmed []string
	for _, g := range s.Groups() {
		for _, m := range g.Members {
			if s.LiveOf(m).Unconfirmed() {
				unconfirmed = append(unconfirmed, m.Addr)
			}
		}
	}
	if len(unconfirmed) > 0 {
		a.Ext.Set(wire.FieldRestored, strings.Join(unconfirmed, " "))
	}
	if time.Since(c.srv.Registry.Started()) < warmUp || c.srv.Peers.MayBeBehind() {
		a.Ext.Set(wire.FieldWarmingUp, "true")
	}
}
