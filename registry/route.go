package registry

import (
	"cmp"
	"slices"
	"strings"
	"sync/atomic"
)

// Route is the route of a topic for one state of the registry. It is immutable and shared.
type Route struct {
	// Brokers are the groups that have the topic, sorted by name. Each has at least one address.
	// They have the same names as Queues.
	Brokers []RouteBroker
	// Queues are sorted by broker name. Those of a suspended master may lack their write permission: see
	// [Route.Registered].
	Queues []QueueData
	// OrderConf is the topic's order configuration; HasOrder is whether it has one.
	OrderConf string
	HasOrder  bool
	// Mappings are those of a static topic, else nil.
	Mappings []*Mapping
	// Revision is that of the last change of anything except the queues. The route last
	// changed at the larger of this and Topic.Revision.
	Revision uint64
	// Memo caches encoded forms of the route.
	Memo Memo

	view       *viewID // for which it was built
	registered *Route  // as if nobody were suspended, nil if that makes no difference
}

// RouteBroker is a broker group in a route.
type RouteBroker struct {
	Name, Cluster string
	Zone          string
	HasZone       bool
	Acting        bool
	// Addrs are sorted by id. A slave that acts as master has the id 0, and ActingID is its
	// own id.
	Addrs    []Member
	ActingID int64
}

type routeCache = atomic.Pointer[Route]

var (
	errTopicNotFound = &Error{Kind: TopicNotFound, Message: "no broker serves the topic"}
	errNotReady      = &Error{Kind: NotReady, Message: "the name server is waiting for brokers to register"}
)

// Route returns the route of a topic. It fails with TopicNotFound, or with NotReady during the
// wait after the start, unless members were restored. It does not allocate if the route is
// cached.
func (s *Snapshot) Route(topic []byte) (*Route, error) {
	t := s.topics.getBytes(topic)
	switch {
	case s.ReadyIn() > 0:
		return nil, errNotReady
	case t == nil:
		return nil, errTopicNotFound
	}
	return s.RouteOf(t), nil
}

// RouteOf returns the route of a topic of this snapshot, even during the wait after the start.
func (s *Snapshot) RouteOf(t *Topic) *Route {
	memo := &t.layout.route
	if s.hasOwnRoute(t) {
		memo = &t.own
	}
	rt := memo.Load()
	if rt == nil || rt.view != s.view.id {
		rt = s.buildRoute(t, s.rules.SupportActingMaster)
		memo.Store(rt)
	}
	return s.ifSteerable(t, rt)
}

// RegisteredRoute is [Snapshot.RouteOf] as if nobody were suspended.
func (s *Snapshot) RegisteredRoute(t *Topic) *Route { return s.RouteOf(t).Registered() }

// Registered returns the route with the write permissions that suspensions have taken from it.
func (r *Route) Registered() *Route { return cmp.Or(r.registered, r) }

// WithAddrs returns a copy of the route in which each group has the members that addrs returns for it.
func (r *Route) WithAddrs(addrs func(RouteBroker) []Member) *Route {
	out := &Route{
		Brokers: slices.Clone(r.Brokers), Queues: r.Queues, OrderConf: r.OrderConf, HasOrder: r.HasOrder,
		Mappings: r.Mappings, Revision: r.Revision,
	}
	for i, b := range r.Brokers {
		out.Brokers[i].Addrs = addrs(b)
	}
	if r.registered != nil {
		out.registered = r.registered.WithAddrs(addrs)
	}
	return out
}

// RouteWithoutActing returns the route of a topic with the true ids of all members.
func (s *Snapshot) RouteWithoutActing(t *Topic) *Route {
	if !s.rules.SupportActingMaster {
		return s.RouteOf(t)
	}
	return s.ifSteerable(t, s.buildRoute(t, false))
}

// hasOwnRoute reports whether the topic's route depends on more than its layout and the groups.
func (s *Snapshot) hasOwnRoute(t *Topic) bool {
	_, ordered := s.orderOf(t.Name)
	return ordered || t.mappings != nil || isSyncTopic(t.Name)
}

func (s *Snapshot) orderOf(topic string) (KVEntry, bool) {
	if !s.rules.OrderMessageEnable {
		return KVEntry{}, false
	}
	return s.KV(OrderNamespace, topic)
}

func (s *Snapshot) buildRoute(t *Topic, acting bool) *Route {
	qs := t.layout.queues
	order, hasOrder := s.orderOf(t.Name)
	rt := &Route{
		Brokers: make([]RouteBroker, 0, len(qs)), Queues: qs, OrderConf: order.Value, HasOrder: hasOrder, Mappings: t.Mappings(),
		Revision: max(s.routesRevision, order.Revision), view: s.view.id,
	}
	for _, q := range qs {
		g := s.groups.get(q.Broker)
		b := RouteBroker{Name: g.Name, Cluster: g.Cluster, Zone: g.Zone, HasZone: g.HasZone, Acting: g.Acting, Addrs: g.Members}
		if acting && g.Acting && !q.Writable() && !g.HasMaster() && !isSyncTopic(t.Name) {
			b.showActingMaster()
		}
		rt.Brokers = append(rt.Brokers, b)
		rt.Revision = max(rt.Revision, g.Revision)
	}
	return rt.steered()
}

func (b RouteBroker) hasMaster() bool {
	return slices.ContainsFunc(b.Addrs, func(m Member) bool { return m.ID == 0 })
}

// showActingMaster gives the slave with the smallest id the id 0. Negative ids belong to
// candidates without a role, which never act.
func (b *RouteBroker) showActingMaster() {
	i := slices.IndexFunc(b.Addrs, func(m Member) bool { return m.ID > 0 })
	if i < 0 {
		return
	}
	addrs := slices.Clone(b.Addrs)
	b.ActingID, addrs[i].ID = addrs[i].ID, 0
	b.Addrs = addrs // still sorted, because all ids before i are negative
}

// ForZone returns the route for clients in a zone: the groups in the zone, ignoring case, and
// groups without a master. Suspended masters keep their write permission if the zone has no other
// writable master. The result is not cached.
func (r *Route) ForZone(zone string) *Route {
	if r.registered != nil {
		return r.registered.ForZone(zone).steered()
	}
	out := &Route{OrderConf: r.OrderConf, HasOrder: r.HasOrder, Mappings: r.Mappings, Revision: r.Revision}
	for i, b := range r.Brokers {
		if b.hasMaster() && !(b.HasZone && strings.EqualFold(b.Zone, zone)) {
			continue
		}
		out.Brokers = append(out.Brokers, b)
		out.Queues = append(out.Queues, r.Queues[i])
	}
	return out
}
