package topicplan

import (
	"slices"
	"strings"

	"fingerpost/internal/console/brokers"
	"fingerpost/internal/orderconf"
)

// Delete plans to delete a topic on all masters of its clusters, or of the cluster that the request names.
func Delete(state State, r Request) (*Plan, error) {
	targets, err := deletionTargets(state, r.Cluster)
	if err != nil {
		return nil, err
	}

	p := &Plan{Request: r}
	for _, b := range targets {
		step := Step{Broker: b}
		switch {
		case brokers.Answered(b.Err): // the admin key may work where the key for reads does not
			p.report(Risk, "settings-unknown", b.Name,
				"The topic cannot be read on this broker, so the messages and retry topics that are deleted with it are unknown: {error}",
				"error", b.Err.Error())
			p.checkWiped(b, true)
			p.checkRetryTopics(b) // those that were read before the error
		case b.Err != nil:
			step.Err = b.Err
		case b.Config == nil:
			step.Unchanged = true
		default:
			p.checkWiped(b, true)
			p.warnOfMessages(b)
			p.warnOfLostConsumers(b, groupNames(b))
			p.checkRetryTopics(b)
			if b.before5() {
				p.warnOfStaleOffsets(b)
			}
			p.warnOfQueuesOnSlaves(b)
		}
		p.Steps = append(p.Steps, step)
	}

	p.warnOfOrderEntries(p.checkServers(state.Servers))
	p.warnOfSystemTopic(state)
	return p, nil
}

// deletionTargets returns the brokers that may have the topic, within a cluster unless that is "".
func deletionTargets(state State, cluster string) ([]*Broker, error) {
	clusters := make(map[string]bool)
	for _, b := range state.Brokers {
		if b.Listed {
			clusters[b.Cluster] = true
		}
	}

	if cluster != "" {
		if !slices.ContainsFunc(state.Brokers, func(b *Broker) bool { return b.Cluster == cluster }) {
			return nil, notFound("cluster-not-found", "no broker of cluster {cluster} is registered", "cluster", cluster)
		}
		clusters = map[string]bool{cluster: true}
	}

	targets := state.where(func(b *Broker) bool {
		elsewhere := cluster != "" && b.Cluster != cluster && b.Cluster != "" // an unknown cluster may be this one
		// Without a route the topic may be on any broker.
		return !elsewhere &&
			(b.holds() || (!b.Offline && (len(clusters) == 0 || clusters[b.Cluster])))
	})
	if len(targets) == 0 {
		return nil, ErrNoBroker
	}
	return targets, nil
}

// DeletesFrom reports whether a deletion takes a broker out of the topic's routes.
func (p *Plan) DeletesFrom(broker string) bool {
	return p.Cluster == "" || slices.ContainsFunc(p.Steps, func(s Step) bool { return s.Broker.Name == broker })
}

// OrderAfterDeletion returns what a deletion leaves of an entry in ORDER_TOPIC_CONFIG: the brokers of
// other clusters. If it is "", the entry is deleted.
func (p *Plan) OrderAfterDeletion(before string) string {
	original := orderconf.Parse(before)
	kept := slices.DeleteFunc(slices.Clone(original), func(e orderconf.Entry) bool { return p.DeletesFrom(e.Broker) })
	if len(kept) == len(original) {
		return before
	}
	return orderconf.Format(kept)
}

// warnOfMessages names the messages that are lost with the topic.
func (p *Plan) warnOfMessages(b *Broker) {
	groups := b.groups()
	stored := storedIn(b.Queues)
	switch {
	case MessageType(*b.Config) == liteType: // its groups have their offsets in light queues
		severity := Warning
		if stored > 0 {
			severity = Risk
		}
		p.report(severity, "consumption-unknown", b.Name,
			"It is unknown which messages of a LITE topic are consumed. Stored messages that are deleted with it: {n}.",
			"n", stored)
	case len(groups) == 0 && stored > 0:
		p.report(Warning, "unconsumed-messages", b.Name,
			"No group has a consumer offset. Stored messages that are deleted with the topic: {n}.", "n", stored)
	}

	for _, g := range groups {
		if n := unconsumed(b.Queues, g); n > 0 {
			p.report(Warning, "unconsumed-messages", b.Name,
				"Messages that group {group} has not consumed are deleted with the topic: {n}.", "group", g.Group, "n", n)
		}
	}

	p.checkCountIsComplete(b, b.Queues)
	if expectsPending(*b.Config) {
		p.report(Warning, "pending-messages", b.Name,
			"Delayed messages and open transactions, if there are any, are not counted and can no longer be consumed.")
	}
}

// warnOfQueuesOnSlaves reports that slaves keep the ends of the queues, even if the messages have expired. The deletion
// is not sent to slaves: those of 4.9.4 to 5.1.3 refuse it, and older ones also delete the queues of new topics.
func (p *Plan) warnOfQueuesOnSlaves(b *Broker) {
	if b.HasSlave && slices.ContainsFunc(b.Queues, func(q brokers.QueueEnds) bool { return q.Max > 0 }) {
		p.report(Warning, "stale-offsets", b.Name,
			"The slaves keep the topic's queues. If you use the name again, they serve the old messages instead of the new ones (docs/console.md#delete-a-topic).")
	}
}

// checkRetryTopics names the retry topics that the broker deletes too. The broker selects them by name alone, so it
// also deletes those of groups that never read the topic.
func (p *Plan) checkRetryTopics(b *Broker) {
	for _, retry := range b.RetryTopics {
		switch {
		case retry.Err != nil:
			p.report(Risk, "retry-topic", b.Name,
				"The broker also deletes {topic}, which may hold the retries of another group and cannot be checked: {error}",
				"topic", retry.Name, "error", retry.Err.Error())
		case len(retry.Others) > 0:
			p.report(Risk, "retry-topic", b.Name,
				"The broker also deletes {topic}, which holds the retries of another group: {groups}. Retries that are due and would be lost: {n}.",
				"topic", retry.Name, "groups", strings.Join(retry.Others, ", "),
				"n", waiting(retry.Queues, withGroups(retry.Offsets, retry.Others)))
		default:
			p.report(Warning, "retry-topic", b.Name,
				"The broker also deletes {topic}, the pop retry topic of group {group}. Unconsumed retries in it: {n}.",
				"topic", retry.Name, "group", retry.Group, "n", waiting(retry.Queues, retry.Offsets))
		}
	}
}

// warnOfOrderEntries names the order configuration, which is deleted or shortened too.
func (p *Plan) warnOfOrderEntries(servers []*Server) {
	var named []string
	for _, s := range servers {
		after := p.OrderAfterDeletion(s.Order)
		if after == s.Order || slices.Contains(named, s.Order) {
			continue
		}

		named = append(named, s.Order)
		if after == "" {
			p.report(Warning, "order-config", "",
				"The topic's entry in ORDER_TOPIC_CONFIG is deleted too: {value}", "value", s.Order)
		} else {
			p.report(Warning, "order-config", "",
				"The topic's entry in ORDER_TOPIC_CONFIG becomes {value}, so sharding keys move to other queues.", "value", after)
		}
	}
}
