package overview

import (
	"maps"
	"slices"

	"fingerpost/internal/topicname"
	"fingerpost/registry"
)

const (
	// maxFormerTopics is the number of topics in all records together.
	maxFormerTopics = 200_000
	// maxTopicName is the length in bytes of the names that are remembered.
	maxTopicName = 512
)

// formerTopic is a topic that a broker set had when its master or its last member left.
type formerTopic struct {
	writable bool
	// expected is whether the master must have it again when it returns. That is not so for a service, which
	// registers what it means to have, or for a topic that was only in the routes.
	expected bool
}

// noteDeletedTopics forgets the topics that a change has removed from a registered broker, unless that only
// follows from its not registering them (deleteTopicWithBrokerRegistration).
func (rs records) noteDeletedTopics(c *registry.Change, s *registry.Snapshot) {
	for _, x := range c.Topics {
		if place, _ := c.Placement(x.Broker); x.Op != registry.OpDeleted || place.After == "" {
			continue
		}
		own := rs[x.Broker]
		for _, topic := range x.Topics {
			switch {
			case own != nil && own.topics[topic].expected && c.Cause.Action == "registerBroker":
			case s.Topic(topic) == nil:
				for _, r := range rs {
					delete(r.topics, topic)
				}
			case own != nil:
				delete(own.topics, topic)
			}
		}
	}
}

// stopExpecting lets the masters of a cluster, or of all if that is "", return without a topic. While they are
// away it still counts, because they have it in their stores.
func (rs records) stopExpecting(topic, cluster string) {
	for _, r := range rs {
		if former, had := r.topics[topic]; had && (cluster == "" || r.cluster == cluster) {
			r.topics[topic] = formerTopic{writable: former.writable}
		}
	}
}

// noteFormerTopics remembers a set's topics if its master or its last member has left with a change: those
// that left with it, and those that its slaves keep in the routes.
func (rs records) noteFormerTopics(m *registry.MemberChange, c *registry.Change, before, s *registry.Snapshot) {
	if m.Before == nil {
		return
	}
	place, _ := c.Placement(m.Broker)
	masterLeft := m.Before.ID == 0 && (m.After == nil || m.After.Addr != m.Before.Addr)
	if !masterLeft && place.After != "" {
		return
	}
	r := rs.of(m.Broker, m.Before.Cluster)
	masterLeftEarlier := len(r.topics) > 0 && before.Group(m.Broker) != nil && before.Member(m.Broker, 0) == nil
	expects := m.Before.Source != registry.FromREST && (masterLeft || !masterLeftEarlier)
	hadBefore, room := hasTopic(before, m.Broker), rs.room()
	remember := func(topic string, writable bool) {
		if room <= 0 || len(topic) > maxTopicName || !topicname.IsNormal(topic, m.Broker, r.cluster) {
			return
		}
		_, routed := before.Registered(m.Broker, topic)
		onlyInRoutes := routed && !hadBefore(topic)
		r.topics[topic] = formerTopic{writable: writable, expected: r.topics[topic].expected || expects && !onlyInRoutes}
		room--
	}
	for t, config := range s.BrokerTopics(m.Broker) {
		remember(t.Name, config.Writable() && config.WriteQueues > 0)
	}
	for _, x := range c.Topics {
		if x.Broker != m.Broker || x.Op != registry.OpDeleted {
			continue
		}
		for _, topic := range x.Topics {
			remember(topic, takesWrites(before, topic, registry.QueueData{Broker: m.Broker, QueueSpec: x.Before}))
		}
	}
}

// room returns how many more topics can be remembered.
func (rs records) room() int {
	n := maxFormerTopics
	for _, r := range rs {
		n -= len(r.topics)
	}
	return n
}

// hasTopic returns a function that reports whether a broker has a topic. Its master knows best: routes keep
// what it no longer registers.
func hasTopic(s *registry.Snapshot, broker string) func(topic string) bool {
	listed := make(map[string]bool)
	if master := s.Member(broker, 0); master != nil {
		for topic := range master.ListedTopics() {
			listed[topic] = true
		}
	}
	if len(listed) > 0 {
		return func(topic string) bool { return listed[topic] }
	}
	return func(topic string) bool {
		_, registered := s.Registered(broker, topic)
		return registered
	}
}

// isAway reports whether the registry has none of a set's topics for lack of its master. Slaves of 4.x may be
// there all the same, because they register no topics after a restart of this server.
func isAway(s *registry.Snapshot, broker string) bool {
	return s.Member(broker, 0) == nil && s.BrokerTopicCount(broker) == 0
}

// settleTopics forgets the topics that are back, and those that clients do not miss.
func (rs records) settleTopics(s *registry.Snapshot) {
	lacking := rs.lacking(s)
	for broker, r := range rs {
		master := s.Member(broker, 0)
		switch {
		case master == nil && len(r.left)+len(r.awaited) == 0, master != nil && master.Source == registry.FromREST:
			clear(r.topics)
		case !isAway(s, broker):
			maps.DeleteFunc(r.topics, func(topic string, former formerTopic) bool {
				if !former.expected || master == nil {
					return !former.expected
				}
				_, routed := s.Registered(broker, topic)
				return !slices.Contains(lacking[topic], broker) || !routed && !rs.isMissed(s, topic, lacking[topic])
			})
		}
	}
}

// lacking returns, by topic, the sorted names of the brokers that came back without it.
func (rs records) lacking(s *registry.Snapshot) map[string][]string {
	out := make(map[string][]string)
	for _, broker := range slices.Sorted(maps.Keys(rs)) {
		if len(rs[broker].topics) == 0 || isAway(s, broker) {
			continue
		}
		has := hasTopic(s, broker)
		for topic, former := range rs[broker].topics {
			if former.expected && !has(topic) {
				out[topic] = append(out[topic], broker)
			}
		}
	}
	return out
}

// isMissed reports whether clients cannot use a topic as before because these brokers lack it.
func (rs records) isMissed(s *registry.Snapshot, topic string, brokers []string) bool {
	t := s.Topic(topic)
	if t == nil {
		return true
	}
	tookWrites := slices.ContainsFunc(brokers, func(b string) bool { return rs[b].topics[topic].writable })
	return tookWrites && !slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool {
		return !slices.Contains(brokers, q.Broker) && s.WritableQueues(t, q) > 0
	})
}

// missed is lacking, without the topics that other brokers serve.
func (rs records) missed(s *registry.Snapshot) map[string][]string {
	out := rs.lacking(s)
	maps.DeleteFunc(out, func(topic string, brokers []string) bool { return !rs.isMissed(s, topic, brokers) })
	return out
}

// withTopic returns the sorted names of the brokers whose records have a topic.
func (rs records) withTopic(topic string) (brokers []string) {
	for broker, r := range rs {
		if _, ok := r.topics[topic]; ok {
			brokers = append(brokers, broker)
		}
	}
	slices.Sort(brokers)
	return brokers
}

// hasLeft reports whether a broker with a record has left and is not back.
func (rs records) hasLeft(s *registry.Snapshot, broker string) bool {
	return len(rs[broker].left) > 0 && isAway(s, broker)
}

// leftWith returns, for each topic that is wanted, the sorted names of the brokers that left with it.
func (rs records) leftWith(s *registry.Snapshot, wanted func(topic string, former formerTopic) bool) map[string][]string {
	out := make(map[string][]string)
	for _, broker := range slices.Sorted(maps.Keys(rs)) {
		if !rs.hasLeft(s, broker) {
			continue
		}
		for topic, former := range rs[broker].topics {
			if wanted(topic, former) {
				out[topic] = append(out[topic], broker)
			}
		}
	}
	return out
}

// lost is leftWith for the topics that have not been writable since. After a restart, it leaves out those of
// brokers that have yet to return.
func (rs records) lost(s *registry.Snapshot) map[string][]string {
	out := rs.leftWith(s, func(topic string, former formerTopic) bool {
		t := s.Topic(topic)
		return t == nil || former.writable && !s.Writable(t)
	})
	for _, r := range rs {
		if len(r.awaited) > 0 {
			for topic := range r.topics {
				delete(out, topic)
			}
		}
	}
	return out
}
