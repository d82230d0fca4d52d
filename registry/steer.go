package registry

import (
	"slices"
	"strings"
)

// A suspension is one name server's guess, so it only steers producers: routes show the queues of a
// suspended master without write permission. Readable queues and addresses never change, because the
// consumers of a group ask different name servers and must all divide the same queues.
//
// A route stays as it was registered if it would have no writable master left, or if its topic declares an
// order. The producers of such a topic choose a queue by key, and must not see the number of queues change.

// fifoAttribute is the line of [TopicConfig.Attributes] that declares a FIFO topic.
const fifoAttribute = "message.type=FIFO"

// steered returns the route without write permission on suspended masters. It returns r itself if there
// are none, or if producers have no other master.
func (r *Route) steered() *Route {
	var suspended []int
	hasOtherMaster := false
	for i, b := range r.Brokers {
		master := slices.IndexFunc(b.Addrs, func(m Member) bool { return m.ID == 0 })
		switch {
		case master < 0 || !r.Queues[i].Writable():
		case b.Addrs[master].Suspended:
			suspended = append(suspended, i)
		case r.Queues[i].WriteQueues > 0:
			hasOtherMaster = true
		}
	}
	if suspended == nil || !hasOtherMaster {
		return r
	}
	out := &Route{
		Brokers: r.Brokers, Queues: slices.Clone(r.Queues), OrderConf: r.OrderConf, HasOrder: r.HasOrder,
		Mappings: r.Mappings, Revision: r.Revision, view: r.view, registered: r,
	}
	for _, i := range suspended {
		out.Queues[i].Perm &^= PermWrite
	}
	return out
}

// unlessOrdered returns a route of the topic, or its registered form if the topic declares an order.
// Topics with equal queues share a cached route, so this is decided for each lookup.
func (s *Snapshot) unlessOrdered(t *Topic, rt *Route) *Route {
	if rt.registered != nil && s.declaresOrder(t) {
		return rt.registered
	}
	return rt
}

// declaresOrder reports whether the topic is static, has an order configuration, or is registered as
// ordered by any of its brokers.
func (s *Snapshot) declaresOrder(t *Topic) bool {
	if _, hasOrderConfig := s.KV(OrderNamespace, t.Name); hasOrderConfig || t.mappings != nil {
		return true
	}
	return slices.ContainsFunc(t.layout.queues, func(q QueueData) bool {
		registered, _ := s.Registered(q.Broker, t.Name)
		return registered.Order || strings.Contains(registered.Attributes, fifoAttribute)
	})
}

// LeavesOut reports whether the route of a topic leaves out a member of one of its brokers.
//
// Deprecated: It is always false. A suspension only takes the write permission from a route.
func (s *Snapshot) LeavesOut(*Topic, Member) bool { return false }

// InRoute reports whether the route of a topic has a member of a broker.
func (s *Snapshot) InRoute(t *Topic, broker string) bool { return t.layout.find(broker) != nil }
