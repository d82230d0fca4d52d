package remoting

import (
	"errors"
	"slices"
	"strings"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// serveLookup is the fast path: it serves a request for a cached route without allocation. It
// returns false for what it leaves to [conn.serveRequest], whose responses are the same.
func (c *conn) serveLookup(f wire.Frame) bool {
	var q lookup
	if !c.recorded || c.checkLookups || c.srv.stopping.Load() || !q.decode(f) {
		return false
	}
	c.last = int32(wire.GetRouteInfoByTopic)
	if c.refuseClients && c.rank(Clients) == RankOthers {
		c.out.b = c.srv.templates.busy.appendTo(c.out.b, c.srv.HeaderType, &q, nil)
		c.batch.answers[resultBusy]++
		c.refusedSome = true
		return true
	}
	var zone []byte
	if q.wantsZone() {
		zone = q.zone
	}
	rt, err := c.routeFromPeerOrHere(q.topic, zone)
	if err != nil {
		if isUndecided(err) {
			c.out.b = c.srv.templates.busy.appendTo(c.out.b, c.srv.HeaderType, &q, nil)
			c.batch.answers[resultBusy]++
			return true
		}
		if !isNoRoute(err) || needsEscapes(q.topic) {
			return false
		}
		c.out.b = c.srv.templates.noRoute.appendTo(c.out.b, c.srv.HeaderType, &q, nil)
		c.batch.answers[resultNotFound]++
		return true
	}
	if len(rt.Brokers) > manyBrokers {
		return false // the general path accounts for a large body, and does not copy it
	}
	if c.orderingFor(q.topic) != (nsclient.Ordering{}) {
		return false // the templates have no fields
	}
	if zone != nil {
		rt = routeForZone(rt, zone)
	}
	body := encodedRoute(rt, dialectOf(q.strictJSON || q.version >= wire.V4_9_4))
	if len(body) >= directBody {
		return false
	}
	c.out.b = c.srv.templates.success.appendTo(c.out.b, c.srv.HeaderType, &q, body)
	c.batch.answers[resultOK]++
	return true
}

var errUnconfirmed = &registry.Error{Kind: registry.TopicNotFound, Message: "no member of the broker is confirmed"}

// route returns the route of a topic with the addresses that this connection gets.
func (c *conn) route(topic []byte) (*registry.Route, error) {
	s := c.srv.Registry.Snapshot()
	rt, err := s.Route(topic)
	if err != nil {
		return nil, err
	}
	switch {
	case c.role.Load() == comparing, c.readsPermOnce() && !isSyncTopic(topic):
		rt = rt.Registered()
	case isSyncTopic(topic):
		rt = rt.WithAddrs(func(b registry.RouteBroker) []registry.Member { return confirmedMembers(s, b.Addrs) })
		if slices.ContainsFunc(rt.Brokers, func(b registry.RouteBroker) bool { return len(b.Addrs) == 0 }) {
			return nil, errUnconfirmed
		}
	}
	return c.advertisedRoute(s, topic, rt), nil
}

// readsPermOnce reports whether the client would never notice the end of a suspension. EMQX's Erlang producer
// reads the permissions of a master only when that master is new in the route.
func (c *conn) readsPermOnce() bool { return c.language.Load() == uint32(erlang) }

// erlang is RocketMQ's LanguageCode.ERLANG.
const erlang wire.Language = 5

// routeFromPeerOrHere is like route, but includes what a peer knows while this server is behind. The caller
// must filter the result by zone.
func (c *conn) routeFromPeerOrHere(topic, zone []byte) (*registry.Route, error) {
	rt, err := c.peerRoute(topic, zone)
	switch {
	case err != nil:
		return nil, err
	case rt != nil:
		return c.advertisedRoute(c.srv.Registry.Snapshot(), topic, rt), nil
	}
	return c.route(topic)
}

// isNoRoute reports whether the error of a lookup means that the topic has no route.
func isNoRoute(err error) bool {
	return registry.KindOf(err) == registry.TopicNotFound || errors.Is(err, peers.ErrNoRoute)
}

// isUndecided reports whether this server lacks the topic, and the peers that may have it have not said so. The
// response is then "busy", because after "no route" a proxy would drop the route that it has.
func isUndecided(err error) bool {
	return errors.Is(err, peers.ErrBusy) || errors.Is(err, peers.ErrNoAnswer)
}

func dialectOf(strict bool) wire.Dialect {
	if strict {
		return wire.Strict
	}
	return wire.Legacy
}

// encodedRoute returns a route as the registry remembers it: its memos have a slot for each dialect.
func encodedRoute(rt *registry.Route, d wire.Dialect) []byte {
	if b := rt.Memo.Peek(int(d)); b != nil {
		return b
	}
	return rt.Memo.Encoded(int(d), func() []byte { return encodeRoute(rt, d) })
}

// manyBrokers is the number of brokers from which a route has about [directBody] bytes.
const manyBrokers = 256

// routeOfTopic serves 105 with any header and fields, including the zone filter.
func (c *conn) routeOfTopic(req *wire.Command, a *answer) {
	topic := req.Ext.Text(wire.FieldTopic)
	zone := requestedZone(req)
	rt, err := c.routeFromPeerOrHere([]byte(topic.Value), []byte(zone))
	switch {
	case isUndecided(err):
		a.refuse(wire.SystemBusy, remarkOverload)
		return
	case err != nil && isNoRoute(err):
		a.fail(wire.TopicNotExist, remarkNoRoute+orNull(topic)+remarkNoRouteHelp)
		return
	case err != nil:
		c.refuse(a, err)
		return
	}
	d := dialectOf(req.Ext.Bool(wire.FieldAcceptStrictJSON).Value || req.Version >= wire.V4_9_4)
	if zone != "" {
		if len(rt.Brokers) > manyBrokers && !c.mayBuild() {
			c.refuse(a, errNoMemory)
			return
		}
		rt = routeForZone(rt, []byte(zone))
	}
	reportOrdering(c.orderingFor([]byte(topic.Value)), a)
	a.Body = encodedRoute(rt, d)
}

// requestedZone returns the zone by which a route is to be filtered, or "".
func requestedZone(req *wire.Command) string {
	zone := req.Ext.Text(wire.FieldZoneName).Value
	if !req.Ext.Bool(wire.FieldZoneMode).Value || strings.TrimSpace(zone) == "" {
		return ""
	}
	return zone
}

// encodeRoute encodes a route. Its result is remembered, so it may allocate.
func encodeRoute(rt *registry.Route, d wire.Dialect) []byte {
	out := wire.Route{
		OrderTopicConf: rt.OrderConf, HasOrderTopicConf: rt.HasOrder, HasMappings: rt.Mappings != nil,
		Brokers: make([]wire.BrokerData, 0, len(rt.Brokers)), Queues: make([]wire.QueueData, 0, len(rt.Queues)),
	}
	for _, b := range rt.Brokers {
		out.Brokers = append(out.Brokers, wire.BrokerData{
			Addrs: addrs(b.Addrs), Name: b.Name, Cluster: b.Cluster, EnableActingMaster: b.Acting, Zone: b.Zone, HasZone: b.HasZone,
		})
		for _, m := range b.Addrs {
			if m.Filters != nil {
				out.FilterServers = append(out.FilterServers, wire.FilterServers{Addr: m.Addr, Servers: m.Filters})
			}
		}
	}
	for _, q := range rt.Queues {
		out.Queues = append(out.Queues, wire.QueueData{
			Broker: q.Broker, ReadQueues: q.ReadQueues, WriteQueues: q.WriteQueues, Perm: q.Perm, SysFlag: q.SysFlag,
		})
	}
	for _, m := range rt.Mappings {
		out.Mappings = append(out.Mappings, wire.TopicMapping{
			Topic: m.Said, Broker: m.Broker, Scope: m.Scope, HasScope: m.HasScope, Epoch: m.Epoch, TotalQueues: m.TotalQueues, Dirty: m.Dirty, IDs: m.CurrIDs,
		})
	}
	return slices.Clip(out.AppendJSON(nil, d))
}

func addrs(ms []registry.Member) []wire.BrokerAddr {
	out := make([]wire.BrokerAddr, len(ms))
	for i, m := range ms {
		out[i] = wire.BrokerAddr{ID: m.ID, Addr: m.Addr}
	}
	return out
}
