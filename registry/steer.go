package registry

import (
	"slices"
	"strings"

	"fingerpost/internal/topicname"
)

// A suspension is one name server's guess, so it only steers producers: routes show the queues of a
// suspended master without write permission. Readable queues and addresses never change, because the
// consumers of a group ask different name servers and must all divide the same queues.
//
// A route stays as it was registered if it would have no writable master left, or unless any master is known to do
// for its topic. The producers of an ordered topic choose a queue by key, a reply must reach the broker of the
// requester, and a topic that is created from the route of TBW102 stays on the brokers that were writable there.

// typeAttribute begins the line of [TopicConfig.Attributes] that has the message type.
const typeAttribute = "message.type="

// unorderedTypes are the message types for which any queue will do. MIXED allows FIFO messages.
// A list of the ordered types would miss the next type that RocketMQ adds.
var unorderedTypes = []string{"NORMAL", "DELAY", "TRANSACTION", "UNSPECIFIED"}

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

// ifSteerable returns a route of the topic, or its registered form if a suspension must not change it.
// Topics with equal queues share a cached route, so this is decided for each lookup.
func (s *Snapshot) ifSteerable(t *Topic, rt *Route) *Route {
	if rt.registered != nil && !s.isSteerable(t) {
		return rt.registered
	}
	return rt
}

// isSteerable reports whether the topic belongs to applications, and nothing ties its messages to a queue.
func (s *Snapshot) isSteerable(t *Topic) bool {
	if _, hasOrderConfig := s.KV(OrderNamespace, t.Name); hasOrderConfig || t.mappings != nil {
		return false
	}
	for _, q := range t.layout.queues {
		registered, _ := s.Registered(q.Broker, t.Name)
		if !registered.isUnordered() || !topicname.IsNormal(t.Name, q.Broker, s.Group(q.Broker).Cluster) {
			return false
		}
	}
	return true
}

// isUnordered reports whether the topic declares no order, and has no message type or one that needs none.
func (c TopicConfig) isUnordered() bool {
	for line := range strings.SplitSeq(c.Attributes, "\n") {
		messageType, isType := strings.CutPrefix(strings.TrimPrefix(line, "+"), typeAttribute) // as mqadmin writes it
		if isType && !slices.Contains(unorderedTypes, messageType) {
			return false
		}
	}
	return !c.Order
}

// LeavesOut reports whether the route of a topic leaves out a member of one of its brokers.
//
// Deprecated: It is always false. A suspension only takes the write permission from a route.
func (s *Snapshot) LeavesOut(*Topic, Member) bool { return false }

// InRoute reports whether the route of a topic has a member of a broker.
func (s *Snapshot) InRoute(t *Topic, broker string) bool { return t.layout.find(broker) != nil }
