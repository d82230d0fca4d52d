package overview

import (
	"maps"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// missingTopics is the kind of the incident, and of the block, of a broker that came back without topics.
const missingTopics = "missing-topics"

// returnedWithout returns a cause for each broker that came back without topics, and counts these. Topics
// that something else blocks too are left to that cause.
func (p *analysis) returnedWithout() (causes []*cause) {
	byBroker := make(map[string]*cause)
	for name, brokers := range p.missed {
		if p.gone[name] != nil {
			continue
		}
		lost := 0
		switch t := p.Snapshot.Topic(name); {
		case t == nil:
			var clusters []string
			for _, b := range brokers {
				clusters = append(clusters, p.clusterOf(b))
			}
			addTopic(p.lost, clusters)
			lost = 1
		case p.Writable(t): // by its route, which a slave has kept
			addTopic(p.notWritable, p.TopicClusters(t))
			othersHaveIt := slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool { return !slices.Contains(brokers, q.Broker) })
			if !othersHaveIt && p.Readable(t) {
				addTopic(p.notReadable, p.TopicClusters(t))
				lost = 1
			}
		case len(p.stats.blocksOf(p.View, t)) == 0: // closed by those who have it
			addTopic(p.muted, p.TopicClusters(t))
		default:
			continue
		}
		c := byBroker[brokers[0]]
		if c == nil {
			c = &cause{blocks: make(map[string]string)}
			byBroker[brokers[0]] = c
		}
		for _, b := range brokers {
			c.blocks[b] = missingTopics
			earliest(&c.since, api.TimeOf(p.beganAt(block{broker: b, kind: missingTopics})))
		}
		c.count(1, lost, 0, nil, name)
	}
	for _, b := range slices.Sorted(maps.Keys(byBroker)) {
		causes = append(causes, byBroker[b])
	}
	return causes
}

func describeMissingTopics(x *api.Incident) {
	x.Kind = missingTopics
	x.What = lang.Say("{broker} came back without {topics}", "broker", all(x.BrokerNames), "topics", x.Topics)
	x.Help = lang.Say("Restore the broker's store, or create the topics again. If they are no longer needed, forget them.")
}
