package overview

import (
	"maps"
	"slices"

	"fingerpost/internal/topicname"
	"fingerpost/registry"
)

// This file remembers which topics a broker set (the master and slaves of one broker name) had
// before it went offline, so that the overview can report the topics that clients have lost.
// lossRecords holds one record per affected broker name.

const (
	// maxFormerTopics limits the number of topics in all records together.
	maxFormerTopics = 200_000
	// maxTopicNameLength is the length in bytes of the longest topic name that is remembered.
	maxTopicNameLength = 512
)

// formerTopic is a topic that a broker set had when its master or its last member left, or when it became
// read-only.
type formerTopic struct {
	writable bool
	// expectedBack is true if the master should register the topic again when it returns. It is
	// false if:
	//   - the member registered over REST, and so may change its topics freely;
	//   - the master had stopped registering the topic before it left, leaving a stale route.
	expectedBack bool
}

// forgetDeletedTopics forgets the topics that the change c has deleted from a broker set that is
// still registered.
func (rs lossRecords) forgetDeletedTopics(c *registry.Change, s *registry.Snapshot) {
	for _, topicChange := range c.Topics {
		if placement, _ := c.Placement(topicChange.Broker); topicChange.Op != registry.OpDeleted || placement.After == "" {
			continue
		}
		brokerRecord := rs[topicChange.Broker]
		for _, topic := range topicChange.Topics {
			switch {
			case brokerRecord != nil && brokerRecord.formerTopics[topic].expectedBack && c.Cause.Action == "registerBroker":
				// Keep expecting the topic. Nobody asked to delete it: the broker registered
				// without it, and deleteTopicWithBrokerRegistration then removed it.
			case s.Topic(topic) == nil:
				for _, r := range rs {
					delete(r.formerTopics, topic)
				}
			case brokerRecord != nil:
				delete(brokerRecord.formerTopics, topic)
			}
		}
	}
}

// stopExpectingTopic is called when a topic is deleted in a cluster ("" for all clusters). It
// clears expectedBack, so that no problem is reported if a master returns without the topic. The
// topic stays in formerTopics, because an offline master still has it on disk.
func (rs lossRecords) stopExpectingTopic(topic, cluster string) {
	for _, r := range rs {
		if former, had := r.formerTopics[topic]; had && (cluster == "" || r.cluster == cluster) {
			r.formerTopics[topic] = formerTopic{writable: former.writable}
			r.isSettled = false
		}
	}
}

// rememberFormerTopics remembers a broker set's topics when its master or its last member goes
// offline.
func (rs lossRecords) rememberFormerTopics(m *registry.MemberChange, c *registry.Change, before, after *registry.Snapshot) {
	if m.Before == nil {
		return
	}
	placement, _ := c.Placement(m.Broker)
	masterLeft := m.Before.ID == 0 && (m.After == nil || m.After.Addr != m.Before.Addr)
	if !masterLeft && placement.After != "" { // the set still has members
		return
	}
	r := rs.getOrCreate(m.Broker, m.Before.Cluster)
	masterLeftEarlier := len(r.formerTopics) > 0 && before.Group(m.Broker) != nil && before.Member(m.Broker, 0) == nil
	expectsTopicsBack := m.Before.Source != registry.FromREST && (masterLeft || !masterLeftEarlier)
	brokerHadTopic, remainingCapacity := hasTopicFunc(before, m.Broker), rs.remainingTopicCapacity()
	wasReadOnly := hidesPerms(before, m.Broker)
	remember := func(topic string, writable bool) {
		if remainingCapacity <= 0 || !r.mayRemember(topic, m.Broker) {
			return
		}
		_, isInRoutes := before.Registered(m.Broker, topic)
		isStaleRoute := isInRoutes && !brokerHadTopic(topic)
		writable = writable || wasReadOnly && r.formerTopics[topic].writable
		r.formerTopics[topic] = formerTopic{writable: writable, expectedBack: r.formerTopics[topic].expectedBack || expectsTopicsBack && !isStaleRoute}
		remainingCapacity--
	}
	// Remember the set's topics that are still in the registry.
	for t, config := range after.BrokerTopics(m.Broker) {
		remember(t.Name, config.Writable() && config.WriteQueues > 0)
	}
	// Also remember the topics that this change removed from the registry.
	for _, topicChange := range c.Topics {
		if topicChange.Broker != m.Broker || topicChange.Op != registry.OpDeleted {
			continue
		}
		for _, topic := range topicChange.Topics {
			remember(topic, isRegisteredWritable(before, topic, registry.QueueData{Broker: m.Broker, QueueSpec: topicChange.Before}))
		}
	}
}

// rememberPermsOfReadOnlySets remembers which topics were writable on the sets that c has made read-only.
func (rs lossRecords) rememberPermsOfReadOnlySets(c *registry.Change, before, after *registry.Snapshot) {
	i := slices.IndexFunc(c.Topics, losesWritePerm)
	if i < 0 {
		return
	}
	broker := c.Topics[i].Broker // a registration changes only one set
	if !hidesPerms(after, broker) || hidesPerms(before, broker) {
		return
	}
	r, remainingCapacity := rs.getOrCreate(broker, after.Group(broker).Cluster), rs.remainingTopicCapacity()
	remember := func(topic string, queues registry.QueueSpec) {
		if _, isKnown := r.formerTopics[topic]; !isKnown && remainingCapacity > 0 && r.mayRemember(topic, broker) {
			r.formerTopics[topic] = formerTopic{writable: queues.Writable() && queues.WriteQueues > 0}
			remainingCapacity--
		}
	}
	// The change comes first, because the snapshot may be several changes older.
	for _, topicChange := range c.Topics {
		if topicChange.Broker == broker && losesWritePerm(topicChange) && topicChange.Before.Writable() {
			for _, topic := range topicChange.Topics {
				remember(topic, topicChange.Before)
			}
		}
	}
	for t, config := range before.BrokerTopics(broker) {
		remember(t.Name, config.QueueSpec)
	}
}

func losesWritePerm(c *registry.TopicChange) bool {
	return c.Op == registry.OpChanged && !c.After.Writable()
}

func (r *lossRecord) mayRemember(topic, broker string) bool {
	return len(topic) <= maxTopicNameLength && topicname.IsNormal(topic, broker, r.cluster)
}

func (r *lossRecord) expectsTopics() bool {
	for _, former := range r.formerTopics {
		if former.expectedBack {
			return true
		}
	}
	return false
}

// remainingTopicCapacity returns how many more topics can be remembered.
func (rs lossRecords) remainingTopicCapacity() int {
	n := maxFormerTopics
	for _, r := range rs {
		n -= len(r.formerTopics)
	}
	return n
}

// hasTopicFunc returns a function that reports whether a broker set has a topic. The function uses
// the master's own topic list if there is one, because the routes keep topics that the master no
// longer registers.
func hasTopicFunc(s *registry.Snapshot, broker string) func(topic string) bool {
	masterTopics := make(map[string]bool)
	if master := s.Member(broker, 0); master != nil {
		for topic := range master.ListedTopics() {
			masterTopics[topic] = true
		}
	}
	if len(masterTopics) > 0 {
		return func(topic string) bool { return masterTopics[topic] }
	}
	return func(topic string) bool {
		_, registered := s.Registered(broker, topic)
		return registered
	}
}

// isAbsentFromRoutes reports whether a broker set has neither a master nor topics in the registry.
// Slaves may still be registered: after this server restarts, RocketMQ 4.x slaves register without
// adding topics.
func isAbsentFromRoutes(s *registry.Snapshot, broker string) bool {
	return s.Member(broker, 0) == nil && s.BrokerTopicCount(broker) == 0
}

// pruneFormerTopics forgets the topics that are registered again, and the topics whose absence does
// not affect clients. A read-only set keeps their earlier permissions.
func (rs lossRecords) pruneFormerTopics(s *registry.Snapshot) {
	brokersLackingTopic := rs.topicsNotReregistered(s)
	for broker, r := range rs {
		master := s.Member(broker, 0)
		switch {
		case master == nil && len(r.offline)+len(r.awaited) == 0, master != nil && master.Source == registry.FromREST:
			clear(r.formerTopics)
		case !r.isSettled && !isAbsentFromRoutes(s, broker):
			isMissed := func(topic string) bool {
				_, isInRoutes := s.Registered(broker, topic)
				lacking := brokersLackingTopic[topic]
				return slices.Contains(lacking, broker) && (isInRoutes || rs.absenceAffectsClients(s, topic, lacking))
			}
			keepsPerms := hidesPerms(s, broker)
			r.isSettled = master == nil
			for topic, former := range r.formerTopics {
				r.isSettled = r.isSettled && !slices.Contains(brokersLackingTopic[topic], broker)
				switch {
				case former.expectedBack && (master == nil || isMissed(topic)):
				case keepsPerms:
					r.formerTopics[topic] = formerTopic{writable: former.writable}
				default:
					delete(r.formerTopics, topic)
				}
			}
		}
	}
}

// topicsNotReregistered maps each topic to the sorted names of the brokers that came back online without it.
func (rs lossRecords) topicsNotReregistered(s *registry.Snapshot) map[string][]string {
	out := make(map[string][]string)
	for _, broker := range slices.Sorted(maps.Keys(rs)) {
		if rs[broker].isSettled || !rs[broker].expectsTopics() || isAbsentFromRoutes(s, broker) {
			continue
		}
		hasTopic := hasTopicFunc(s, broker)
		for topic, former := range rs[broker].formerTopics {
			if former.expectedBack && !hasTopic(topic) {
				out[topic] = append(out[topic], broker)
			}
		}
	}
	return out
}

// absenceAffectsClients reports whether it harms clients that these brokers lack a topic. It does
// if the topic has no route, or if it was writable on these brokers and is writable on no other.
func (rs lossRecords) absenceAffectsClients(s *registry.Snapshot, topic string, brokers []string) bool {
	t := s.Topic(topic)
	if t == nil {
		return true
	}
	wasWritable := slices.ContainsFunc(brokers, func(b string) bool { return rs[b].formerTopics[topic].writable })
	return wasWritable && !slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool {
		return !slices.Contains(brokers, q.Broker) && s.WritableQueues(t, q) > 0
	})
}

// missingTopicsAffectingClients is like topicsNotReregistered, but leaves out the topics that other
// brokers still serve.
func (rs lossRecords) missingTopicsAffectingClients(s *registry.Snapshot) map[string][]string {
	out := rs.topicsNotReregistered(s)
	maps.DeleteFunc(out, func(topic string, brokers []string) bool { return !rs.absenceAffectsClients(s, topic, brokers) })
	return out
}

// brokersThatHadTopic returns the sorted names of the brokers whose records have a topic.
func (rs lossRecords) brokersThatHadTopic(topic string) (brokers []string) {
	for broker, r := range rs {
		if _, ok := r.formerTopics[topic]; ok {
			brokers = append(brokers, broker)
		}
	}
	slices.Sort(brokers)
	return brokers
}

// isSetOffline reports whether a broker set has offline members and is absent from the routes. The set must have a record.
func (rs lossRecords) isSetOffline(s *registry.Snapshot, broker string) bool {
	return len(rs[broker].offline) > 0 && isAbsentFromRoutes(s, broker)
}

// offlineBrokersByTopic maps each topic that passes the filter to the sorted names of the offline brokers that had it.
func (rs lossRecords) offlineBrokersByTopic(s *registry.Snapshot, filter func(topic string, former formerTopic) bool) map[string][]string {
	out := make(map[string][]string)
	for _, broker := range slices.Sorted(maps.Keys(rs)) {
		if !rs.isSetOffline(s, broker) {
			continue
		}
		for topic, former := range rs[broker].formerTopics {
			if filter(topic, former) {
				out[topic] = append(out[topic], broker)
			}
		}
	}
	return out
}

// lostTopics finds the topics that have no route or are unwritable because broker sets are offline.
// It maps each topic to the names of those sets.
func (rs lossRecords) lostTopics(s *registry.Snapshot) map[string][]string {
	type topicState struct{ hasRoute, isWritable bool }
	states := make(map[string]topicState) // the sets of a cluster mostly had the same topics
	out := rs.offlineBrokersByTopic(s, func(topic string, former formerTopic) bool {
		state, isKnown := states[topic]
		if !isKnown {
			t := s.Topic(topic)
			state = topicState{hasRoute: t != nil, isWritable: t != nil && s.Writable(t)}
			states[topic] = state
		}
		return !state.hasRoute || former.writable && !state.isWritable
	})
	// Leave out the topics of brokers that still have time to register after this server's restart.
	for _, r := range rs {
		if len(r.awaited) > 0 {
			for topic := range r.formerTopics {
				delete(out, topic)
			}
		}
	}
	return out
}
