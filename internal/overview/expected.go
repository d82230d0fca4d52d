package overview

import (
	"maps"
	"slices"
	"strings"

	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// expectedTopics is, by broker name, the topics that a master had when it left and that no master of that
// name has registered since. It is bounded by maxGone in all. Services are not in it: what they register
// over REST is what they mean to have.
type expectedTopics map[string]expectation

// expectation is the topics that are expected of a broker, and for each whether it took writes.
type expectation struct {
	Cluster string
	Topics  map[string]bool
}

// add takes in a change. before is an earlier state, s the one after the change or a later one.
func (e expectedTopics) add(c *registry.Change, before, s *registry.Snapshot) {
	for _, x := range c.Topics {
		if place, _ := c.Placement(x.Broker); x.Op == registry.OpDeleted && place.After != "" {
			e.removed(x, c.Cause, s)
		}
	}
	for i := range c.Members {
		m := &c.Members[i]
		if m.Op == registry.OpRejected || m.Before == nil || m.Before.Source == registry.FromREST {
			continue
		}
		place, _ := c.Placement(m.Broker)
		masterLeft := m.Before.ID == 0 && (m.After == nil || m.After.Addr != m.Before.Addr)
		_, known := e[m.Broker]
		masterLeftEarlier := known && before.Group(m.Broker) != nil && before.Member(m.Broker, 0) == nil
		if masterLeft || place.After == "" && !masterLeftEarlier {
			e.expect(m.Before, c, before, s)
		}
	}
}

// removed ends the wait for topics that were removed from a registered broker, unless that only follows
// from its not registering them (deleteTopicWithBrokerRegistration).
func (e expectedTopics) removed(x *registry.TopicChange, cause registry.Cause, s *registry.Snapshot) {
	for _, topic := range x.Topics {
		switch _, expected := e[x.Broker].Topics[topic]; {
		case expected && cause.Action == "registerBroker":
		case s.Topic(topic) == nil:
			e.drop(topic, "")
		default:
			delete(e[x.Broker].Topics, topic)
		}
	}
}

// expect adds the topics of a member that left with a change: those that left with it, and those that its
// slaves keep in the routes.
func (e expectedTopics) expect(m *registry.MemberInfo, c *registry.Change, before, s *registry.Snapshot) {
	topics, room := e[m.Name].Topics, e.room()
	if topics == nil {
		topics = make(map[string]bool)
	}
	hadBefore := hasTopic(before, m.Name)
	add := func(topic string, open bool) {
		_, routed := before.Registered(m.Name, topic)
		onlyInRoutes := routed && !hadBefore(topic)
		if room > 0 && !onlyInRoutes && len(topic) <= maxTopicName && convert.IsNormal(topic, m.Name, m.Cluster) {
			topics[topic] = open
			room--
		}
	}
	for t, config := range s.BrokerTopics(m.Name) {
		add(t.Name, config.Writable() && config.WriteQueues > 0)
	}
	for _, x := range c.Topics {
		if x.Broker != m.Name || x.Op != registry.OpDeleted {
			continue
		}
		for _, topic := range x.Topics {
			add(topic, takesWrites(before, topic, registry.QueueData{Broker: m.Name, QueueSpec: x.Before}))
		}
	}
	e[m.Name] = expectation{Cluster: m.Cluster, Topics: topics}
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

// room returns how many more topics can be remembered.
func (e expectedTopics) room() int {
	n := maxGone
	for _, x := range e {
		n -= len(x.Topics)
	}
	return n
}

// drop ends the wait for a topic in a cluster, or in all if that is "".
func (e expectedTopics) drop(topic, cluster string) {
	for _, x := range e {
		if cluster == "" || x.Cluster == cluster {
			delete(x.Topics, topic)
		}
	}
}

// settle ends the wait for the topics that masters have registered again, and for those that clients do not
// miss. s must have all changes that were taken in. isAwaited reports whether a broker without a master is
// still remembered.
func (e expectedTopics) settle(s *registry.Snapshot, isAwaited func(broker string) bool) {
	lacking := e.lacking(s)
	maps.DeleteFunc(e, func(broker string, x expectation) bool {
		master := s.Member(broker, 0)
		if master == nil {
			return !isAwaited(broker)
		}
		maps.DeleteFunc(x.Topics, func(topic string, _ bool) bool {
			_, routed := s.Registered(broker, topic)
			return !slices.Contains(lacking[topic], broker) || !routed && !e.isMissed(s, topic, lacking[topic])
		})
		return len(x.Topics) == 0 || master.Source == registry.FromREST
	})
}

// lacking returns, by topic, the sorted names of the brokers that came back without it.
func (e expectedTopics) lacking(s *registry.Snapshot) map[string][]string {
	out := make(map[string][]string)
	for _, broker := range slices.Sorted(maps.Keys(e)) {
		if s.Member(broker, 0) == nil && s.BrokerTopicCount(broker) == 0 {
			continue // it is not back
		}
		has := hasTopic(s, broker)
		for topic := range e[broker].Topics {
			if !has(topic) {
				out[topic] = append(out[topic], broker)
			}
		}
	}
	return out
}

// isMissed reports whether clients cannot use a topic as before because these brokers lack it.
func (e expectedTopics) isMissed(s *registry.Snapshot, topic string, brokers []string) bool {
	t := s.Topic(topic)
	if t == nil {
		return true
	}
	tookWrites := slices.ContainsFunc(brokers, func(b string) bool { return e[b].Topics[topic] })
	return tookWrites && !slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool {
		return !slices.Contains(brokers, q.Broker) && s.WritableQueues(t, q) > 0
	})
}

// missed is lacking, without the topics that other brokers serve.
func (e expectedTopics) missed(s *registry.Snapshot) map[string][]string {
	out := e.lacking(s)
	maps.DeleteFunc(out, func(topic string, brokers []string) bool { return !e.isMissed(s, topic, brokers) })
	return out
}

func (e expectedTopics) clone() expectedTopics {
	out := make(expectedTopics, len(e))
	for broker, x := range e {
		out[broker] = expectation{Cluster: x.Cluster, Topics: maps.Clone(x.Topics)}
	}
	return out
}

// expectedOf returns what an earlier process expected. If it did not save that, it is the topics of the
// masters that had left.
func expectedOf(m *Memory) expectedTopics {
	if m.Expected != nil { // gob tells an empty map from none
		return m.Expected.clone()
	}
	out := make(expectedTopics)
	for _, l := range m.Left {
		if l.ID != 0 || l.Source == registry.FromREST {
			continue
		}
		topics := make(map[string]bool)
		for _, marked := range m.Topics[l.Name] {
			name, closed := strings.CutSuffix(marked, closedMark)
			topics[name] = !closed
		}
		out[l.Name] = expectation{Cluster: l.Cluster, Topics: topics}
	}
	return out
}

// settleExpected brings the expected topics up to date. w.mu must be held, and the changes taken in.
func (w *Watcher) settleExpected() {
	w.expected.settle(w.registry.Snapshot(), func(broker string) bool {
		justStarted := !w.day.due.IsZero()
		return justStarted || slices.ContainsFunc(w.day.Left, func(l Left) bool { return l.Name == broker })
	})
}

// TopicDeleted ends the wait for a topic that somebody has deleted in a cluster, or in all if that is "".
// The registry does not change if no broker had the topic.
func (w *Watcher) TopicDeleted(topic, cluster string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.follow()
	w.expected.drop(topic, cluster)
}
