package overview

import (
	"maps"
	"slices"
	"strings"

	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// goneTopics is the topics of the brokers that left, by broker name. Those that a broker had closed for
// producers end with closedMark. It is bounded by maxGone in all. If the server restarts while a master is
// away, its slaves of 4.x register without topics: those are still of a broker that left.
type goneTopics map[string][]string

const (
	closedMark = "\x00"
	// maxGone is the number of topics of brokers that left that are remembered, each broker's counted.
	maxGone = 200_000
	// maxTopicName is the length in bytes of the names that are remembered.
	maxTopicName = 512
)

// add remembers the topics of a broker whose last member left with a change, as they were before.
// Topics that were deleted everywhere else go into deleted, see drop.
func (g goneTopics) add(c *registry.Change, before, s *registry.Snapshot, deleted map[string]bool) {
	for _, x := range c.Topics {
		if x.Op != registry.OpDeleted || s.Group(x.Broker) == nil {
			continue
		}
		for _, t := range x.Topics {
			if s.Topic(t) == nil {
				deleted[t] = true
			}
		}
	}
	for _, m := range c.Members {
		if m.After != nil || s.Group(m.Broker) != nil || !slices.ContainsFunc(c.Topics, func(x *registry.TopicChange) bool { return x.Broker == m.Broker }) {
			continue
		}
		delete(g, m.Broker) // from an earlier time
		room := g.room()
		topics := []string{}
		for _, x := range c.Topics {
			if x.Broker != m.Broker || x.Op != registry.OpDeleted {
				continue
			}
			topics = slices.Grow(topics, min(len(x.Topics), room))
			for _, t := range x.Topics {
				if !convert.IsNormal(t, m.Broker, m.Before.Cluster) || len(t) > maxTopicName || len(topics) == room {
					continue
				}
				delete(deleted, t) // it was there again
				if !takesWrites(before, t, registry.QueueData{Broker: m.Broker, QueueSpec: x.Before}) {
					t += closedMark
				}
				topics = append(topics, t)
			}
		}
		g[m.Broker] = topics
	}
}

// drop forgets deleted topics, which nobody misses. With many topics it takes milliseconds.
func (g goneTopics) drop(deleted map[string]bool) {
	for broker, topics := range g {
		g[broker] = slices.DeleteFunc(slices.Clone(topics), func(t string) bool { return deleted[strings.TrimSuffix(t, closedMark)] })
	}
}

// room returns how many more topics can be remembered.
func (g goneTopics) room() int {
	n := maxGone
	for _, topics := range g {
		n -= len(topics)
	}
	return max(0, n)
}

// withRegistered returns these topics and those of the registered brokers.
func (g goneTopics) withRegistered(v *convert.View) goneTopics {
	out := maps.Clone(g)
	maps.DeleteFunc(out, func(broker string, _ []string) bool { return v.BrokerTopicCount(broker) > 0 })
	room := out.room()
	for t := range v.Topics() {
		if v.TopicType(t.Name) != convert.TypeNormal || len(t.Name) > maxTopicName {
			continue
		}
		for _, q := range t.Queues() {
			name := t.Name
			if !takesWrites(v.Snapshot, t.Name, q) {
				name += closedMark
			}
			if room--; room < 0 {
				return out
			}
			out[q.Broker] = append(out[q.Broker], name)
		}
	}
	return out
}

// keep forgets the brokers that are not among those that left, which are sorted by name.
func (g goneTopics) keep(left []Left) {
	maps.DeleteFunc(g, func(broker string, _ []string) bool {
		_, known := slices.BinarySearchFunc(left, broker, func(l Left, name string) int { return strings.Compare(l.Name, name) })
		return !known
	})
}

// byTopic returns the sorted names of the brokers that had each topic that is wanted, without those
// that have topics in s.
func (g goneTopics) byTopic(s *registry.Snapshot, wanted func(topic string, closed bool) bool) map[string][]string {
	out := make(map[string][]string)
	for _, broker := range slices.Sorted(maps.Keys(g)) {
		if s.BrokerTopicCount(broker) > 0 {
			continue
		}
		for _, marked := range g[broker] {
			if name, closed := strings.CutSuffix(marked, closedMark); wanted(name, closed) {
				out[name] = append(out[name], broker)
			}
		}
	}
	return out
}
