package simulation

import (
	"fmt"
	"slices"
	"time"
)

// rule is something that holds for each node and topic in every schedule.
type rule struct {
	name string
	// patience is for how many seconds on end the rule may appear broken.
	patience int
	isBroken func(c comparison) bool
}

// comparison is one node and topic in one second of both twins.
type comparison struct {
	*facts
	ours, java  *nodeState
	allOfJava   []nodeState
	reach       reach
	served, own route // ours
	// registeredAnywhere are the brokers that one of our nodes has.
	registeredAnywhere brokerSet
	topic              int
	isOrdered          bool
	isLast             bool // whether the play ends with this second
}

// The time that a node has to notice something, in seconds.
const (
	probePatience        = int((probeTimeout + probeTimeout/2) / time.Second)
	registrationPatience = int((registrationPeriod + registrationTimeout + connectTimeout) / time.Second)
)

// ruleSettles is the only rule whose breach a cost may explain.
const ruleSettles = "in the end a node has the true route if Java's has"

var rules = []rule{
	{
		name:     "a suspension changes neither readable queues nor addresses",
		isBroken: func(c comparison) bool { return !c.ours.behind && c.served.forConsumers() != c.own.forConsumers() },
	},
	{
		name:     "a suspension spares the last writable master",
		isBroken: func(c comparison) bool { return !c.ours.behind && c.own.targets() != 0 && c.served.targets() == 0 },
	},
	{
		name:     "a suspension leaves an ordered topic alone",
		isBroken: func(c comparison) bool { return !c.ours.behind && c.isOrdered && c.served != c.own },
	},
	{
		name: "only a suspension changes where producers write",
		isBroken: func(c comparison) bool {
			return !c.ours.behind && (c.served.targets()^c.own.targets())&^c.ours.suspended != 0
		},
	},
	{
		name:     "a broker that answers is not suspended",
		patience: probePatience,
		isBroken: func(c comparison) bool { return c.ours.suspended&c.reach.answering != 0 },
	},
	{
		name:     "a broker whose port refuses stays no longer than with Java",
		patience: probePatience,
		isBroken: func(c comparison) bool {
			return c.ours.registered&c.reach.refusing&^(c.java.registered|c.ours.unprobed) != 0
		},
	},
	{
		name:     "a broker that answers is registered if it is with Java",
		patience: registrationPatience,
		isBroken: func(c comparison) bool { return c.java.registered&c.reach.answering&^c.ours.registered != 0 },
	},
	{
		name:     "a restored broker that does not answer leaves or is suspended",
		patience: registrationPatience,
		isBroken: func(c comparison) bool {
			return c.ours.restored&^(c.reach.answering|c.ours.suspended|c.ours.unprobed) != 0
		},
	},
	{
		name:     "a route has the masters that the node has heard itself",
		isBroken: func(c comparison) bool { return c.own.masters&^c.ours.restored&^c.served.members != 0 },
	},
	{
		name:     "a route has only brokers that some node has",
		patience: probePatience,
		isBroken: func(c comparison) bool { return c.served.members&^c.registeredAnywhere != 0 },
	},
	{
		name:     "a node that has brokers catches up",
		patience: settleTime,
		isBroken: func(c comparison) bool { return c.ours.behind && c.ours.registered != 0 },
	},
	{
		name:     "in the end no node is behind, and no broker is restored or suspended",
		isBroken: func(c comparison) bool { return c.isLast && (c.ours.behind || c.ours.restored|c.ours.suspended != 0) },
	},
	{
		name: ruleSettles,
		isBroken: func(c comparison) bool {
			// Java's nodes may stay wrong for good, as when one misses a wipe. Which of them do is luck.
			truth := c.trueRoute(c.topic)
			servesTheSame := func(n nodeState) bool { return n.served[c.topic] == c.served }
			return c.isLast && c.java.served[c.topic] == truth && !slices.ContainsFunc(c.allOfJava, servesTheSame)
		},
	},
}

// brokenRules returns a finding for each rule, node and topic that breaks it.
func (tw *twins) brokenRules() (found []finding) {
	for node := range nodeCount {
		if last := len(tw.ours) - 1; !tw.ours[last].nodes[node].observed {
			found = append(found, finding{what: "in the end each node answers", detail: nodeName(node)})
		}
		for topic := range topicCount {
			for _, r := range rules {
				if f, isBroken := tw.check(r, node, topic); isBroken {
					found = append(found, f)
				}
			}
		}
	}
	return found
}

func (tw *twins) check(r rule, node, topic int) (f finding, isBroken bool) {
	appearsBroken := func(second int) bool {
		c := tw.comparison(second, node, topic)
		return c.ours.observed && c.java.observed && r.isBroken(c)
	}
	for _, s := range tw.stretches(appearsBroken) {
		if s.to-s.from <= r.patience {
			continue
		}
		c := tw.comparison(s.from, node, topic)
		javas := c.java.served[topic]
		why := tw.causeOnNode(s.from, node, topic, wholeRoute, c.served.differences(javas))
		return finding{
			what:       r.name,
			cause:      why,
			persistent: why,
			detail:     fmt.Sprintf("in %v %s has %v for %s, and Java's %v", s, nodeName(node), c.served, topicNames[topic], javas),
		}, true
	}
	return f, false
}

func (tw *twins) comparison(second, node, topic int) comparison {
	m := &tw.ours[second]
	var anywhere brokerSet
	for i := range m.nodes {
		anywhere |= m.nodes[i].registered
	}
	return comparison{
		registeredAnywhere: anywhere,
		facts:              &m.facts,
		ours:               &m.nodes[node],
		java:               &tw.java[second].nodes[node],
		allOfJava:          tw.java[second].nodes[:],
		reach:              m.fromNode[node],
		served:             m.nodes[node].served[topic],
		own:                m.nodes[node].own[topic],
		topic:              topic,
		isOrdered:          tw.cluster.isOrdered(topic),
		isLast:             second == len(tw.ours)-1,
	}
}
