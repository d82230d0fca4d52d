package overview

import (
	"cmp"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/orderconf"
	"fingerpost/registry"
)

// topicStats counts the topics at one revision by what clients can do with them. Topics that brokers make
// for themselves are not in it.
type topicStats struct {
	revision uint64
	all      api.Reach
	clusters map[string]*api.Reach
	topics   map[string]int  // by broker
	open     map[string]bool // brokers that registered some topic, of any kind, with write permission
	types    map[string]int  // topics of each type, with the others
	alike    []*alike
	byKey    map[alikeKey]*alike
}

// alikeKey is equal for topics that are alike.
type alikeKey struct {
	queues   *registry.QueueData
	closed   bool   // on purpose, which wiped queues do not tell
	writable bool   // a suspension steers only some of the topics that have the same queues
	orderOf  string // the name of a topic whose route has an order configuration
}

func keyOf(v *convert.View, t *registry.Topic) alikeKey {
	queues := t.Queues()
	isOpen := slices.ContainsFunc(queues, func(q registry.QueueData) bool { return takesWrites(v.Snapshot, t.Name, q) })
	key := alikeKey{queues: &queues[0], closed: !isOpen, writable: v.Writable(t)}
	if v.Order(t) != "" {
		key.orderOf = t.Name
	}
	return key
}

// alikeOf returns the normal topics that are like t, or nil if there are none.
func (c *topicStats) alikeOf(v *convert.View, t *registry.Topic) *alike {
	if a := c.byKey[keyOf(v, t)]; a != nil && a.n > 0 {
		return a
	}
	return nil
}

// alike is topics with the same queues, for which the same rule holds.
type alike struct {
	*registry.Topic // one of them
	n               int
	names           firstNames
	hasOrderConf    bool // in its route; such a topic is alone
	writable        bool
	blocks          []block // why they are not writable, empty if that is on purpose
}

// block is why a broker takes no messages to a topic that it has. Its kind is that of a finding, or closed.
type block struct{ broker, kind string }

// closed is the kind of the block of a broker whose own setting brokerPermission forbids writes.
const closed = "closed"

func count(v *convert.View) *topicStats {
	c := &topicStats{
		revision: v.Snapshot.Revision, clusters: make(map[string]*api.Reach), topics: make(map[string]int),
		open: make(map[string]bool), types: make(map[string]int), byKey: make(map[alikeKey]*alike),
	}
	for t := range v.Topics() {
		key := keyOf(v, t)
		a := c.byKey[key]
		if a == nil {
			a = &alike{hasOrderConf: key.orderOf != "", writable: key.writable}
			c.byKey[key] = a
			for _, q := range t.Queues() {
				c.open[q.Broker] = c.open[q.Broker] || takesWrites(v.Snapshot, t.Name, q)
			}
		}
		kind := v.TopicType(t.Name)
		c.types[kind]++
		if kind == convert.TypeNormal {
			a.Topic = t
			a.n++
			a.names.add(t.Name)
		}
	}
	for _, a := range c.byKey {
		if a.n > 0 {
			c.alike = append(c.alike, a)
			c.add(v, a)
		}
	}
	return c
}

func (c *topicStats) add(v *convert.View, a *alike) {
	if !a.writable {
		a.blocks = c.blocksOf(v, a.Topic)
	}
	readable := v.Readable(a.Topic)
	in := []*api.Reach{&c.all}
	for _, q := range a.Queues() {
		c.topics[q.Broker] += a.n
		cluster := v.Group(q.Broker).Cluster
		r := c.clusters[cluster]
		if r == nil {
			r = new(api.Reach)
			c.clusters[cluster] = r
		}
		if !slices.Contains(in, r) {
			in = append(in, r)
		}
	}
	for _, r := range in {
		r.Topics += a.n
		switch {
		case a.writable:
			r.Writable += a.n
		case len(a.blocks) == 0:
			r.ReadOnly += a.n
		}
		switch {
		case readable:
			r.Readable += a.n
		case WriteOnly(a.Topic):
			r.WriteOnly += a.n
		}
	}
}

// WriteOnly reports whether the brokers of a topic have closed it for consumers.
func WriteOnly(t *registry.Topic) bool {
	return !slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool { return q.ReadableQueues() > 0 })
}

// takesWrites reports whether a broker registered a topic with queues for producers.
func takesWrites(s *registry.Snapshot, topic string, q registry.QueueData) bool {
	if q.WriteQueues <= 0 || q.Writable() {
		return q.WriteQueues > 0
	}
	registered, _ := s.Registered(q.Broker, topic)
	return registered.Writable()
}

// blocksOf returns why topics are not writable. A topic that brokers registered without write
// permission or queues is closed on purpose, unless a broker has closed all of its topics.
func (c *topicStats) blocksOf(v *convert.View, t *registry.Topic) (out []block) {
	if isUnsteered(v, t) {
		return suspendedInRoute(v, t)
	}
	for _, q := range t.Queues() {
		g := v.Group(q.Broker)
		switch {
		case q.WriteQueues <= 0, !takesWrites(v.Snapshot, t.Name, q) && (c.open[g.Name] || g.Members[0].Service):
		case v.Order(t) != "":
			return c.orderBlocks(v, t)
		case !g.HasMaster():
			out = append(out, block{g.Name, noMaster})
		case masterIsSuspended(g):
			out = append(out, block{g.Name, suspended})
		case v.Wiped(g.Name) != nil:
			out = append(out, block{g.Name, stopped})
		default:
			out = append(out, block{g.Name, closed})
		}
	}
	return out
}

// isUnsteered reports whether a topic is not writable only because its route keeps a suspended master beside
// masters that work.
func isUnsteered(v *convert.View, t *registry.Topic) bool {
	hasQueue := slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool { return v.WritableQueues(t, q) > 0 })
	return hasQueue && v.Order(t) == "" && !v.Writable(t)
}

// suspendedInRoute returns the suspended masters to which the route of a topic sends producers.
func suspendedInRoute(v *convert.View, t *registry.Topic) (out []block) {
	for _, q := range v.RouteOf(t).Queues {
		if q.Writable() && q.WriteQueues > 0 && masterIsSuspended(v.Group(q.Broker)) {
			out = append(out, block{broker: q.Broker, kind: suspended})
		}
	}
	return out
}

// orderBlocks returns the brokers that the order configuration of a topic names although they take
// no messages to it.
func (c *topicStats) orderBlocks(v *convert.View, t *registry.Topic) (out []block) {
	order, _ := v.KV(registry.OrderNamespace, t.Name)
	for _, entry := range orderconf.Parse(order.Value) {
		broker, chosen := entry.Broker, entry.Queues
		switch q, has := t.Queue(broker); {
		case !entry.Valid: // producers have no queue at all
			return []block{{cmp.Or(broker, t.Queues()[0].Broker), orderConf}}
		case chosen == 0, has && v.WritableQueues(t, q) >= chosen:
		case has && !v.Group(broker).HasMaster():
			out = append(out, block{broker, noMaster})
		case has && masterIsSuspended(v.Group(broker)):
			out = append(out, block{broker, suspended})
		case has && !c.open[broker] && v.WritableQueues(t, q) == 0:
			out = append(out, block{broker, closed})
		default:
			out = append(out, block{broker, orderConf})
		}
	}
	if out == nil { // no queues
		return []block{{t.Queues()[0].Broker, orderConf}}
	}
	return out
}
