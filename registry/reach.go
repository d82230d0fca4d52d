package registry

import (
	"slices"

	"fingerpost/internal/orderconf"
)

// What clients can use, as the Java client decides it:
//
//	to write   queues with write permission of a broker with a master. A slave that acts as
//	           master serves consumers, but takes no messages.
//	to read    queues with read permission, from the master or, if there is none, from any member
//
// A suspended member serves nobody, although routes keep it. Consumers wait for a suspended master until
// it expires.
//
// If a route has an order configuration, producers choose among the queues that it names.
// They go on choosing those of a broker without a master, and these sends fail.

// Writable reports whether producers can write to a topic: to all queues that an order configuration names,
// or else to some queue, while the route sends none of them to a suspended master.
func (s *Snapshot) Writable(t *Topic) bool {
	if order := s.Order(t); order != "" {
		chosen, working := s.orderedQueues(t, order, "")
		return chosen > 0 && working == chosen
	}
	hasQueue := slices.ContainsFunc(t.layout.queues, func(q QueueData) bool { return s.WritableQueues(t, q) > 0 })
	return hasQueue && !s.sendsToSuspended(t)
}

// sendsToSuspended reports whether the route of a topic offers producers the queues of a suspended master.
func (s *Snapshot) sendsToSuspended(t *Topic) bool {
	for i, q := range t.layout.queues {
		g := s.groups.get(q.Broker)
		isSuspended := g.HasMaster() && !g.hasWorkingMaster()
		if isSuspended && q.WriteQueues > 0 && s.RouteOf(t).Queues[i].Writable() {
			return true
		}
	}
	return false
}

// Readable reports whether consumers can read from a topic.
func (s *Snapshot) Readable(t *Topic) bool {
	return slices.ContainsFunc(t.layout.queues, func(q QueueData) bool {
		return q.ReadableQueues() > 0 && s.groups.get(q.Broker).ServesConsumers()
	})
}

// ServesConsumers reports whether consumers are sent to a member that is not suspended.
func (g *Group) ServesConsumers() bool {
	if g.HasMaster() {
		return g.hasWorkingMaster()
	}
	return slices.ContainsFunc(g.Members, func(m Member) bool { return !m.Suspended })
}

// hasWorkingMaster reports whether the group has a master that is not suspended.
func (g *Group) hasWorkingMaster() bool {
	i, found := g.at(0)
	return found && !g.Members[i].Suspended
}

// WritableQueues returns how many queues of a topic on a broker producers can write to.
func (s *Snapshot) WritableQueues(t *Topic, q QueueData) int {
	if order := s.Order(t); order != "" {
		_, working := s.orderedQueues(t, order, q.Broker)
		return working
	}
	if !q.Writable() || !s.groups.get(q.Broker).hasWorkingMaster() {
		return 0
	}
	return int(max(0, q.WriteQueues))
}

// ReadableQueues returns how many queues consumers can read from.
func (q QueueSpec) ReadableQueues() int {
	if q.Perm&PermRead == 0 {
		return 0
	}
	return int(max(0, q.ReadQueues))
}

// Order returns the order configuration that producers of the topic follow, or "".
func (s *Snapshot) Order(t *Topic) string {
	e, _ := s.orderOf(t.Name)
	return e.Value
}

// orderedQueues returns how many queues of a broker, or of all for "", producers choose for an
// order configuration, and how many of those take messages. Brokers refuse messages to an ordered
// topic that they registered without write permission, but not if it was wiped here. If the
// configuration is invalid, the Java client has no queue.
func (s *Snapshot) orderedQueues(t *Topic, order, broker string) (chosen, working int) {
	for _, e := range orderconf.Parse(order) {
		if !e.Valid {
			return 0, 0
		}
		if broker != "" && broker != e.Broker {
			continue
		}
		chosen += e.Queues
		registered, _ := s.Registered(e.Broker, t.Name)
		if q := t.layout.find(e.Broker); q != nil && s.groups.get(e.Broker).hasWorkingMaster() && registered.Writable() {
			working += min(e.Queues, int(max(0, q.ReadQueues, q.WriteQueues)))
		}
	}
	return chosen, working
}
