package simulation

import "strings"

// cause is a set of reasons why a route differs between the twins.
type cause uint

const (
	// suspension: the node has suspended a broker.
	suspension cause = 1 << iota
	// relay: the node is behind, and has answered with a peer's route.
	relay
	// restoredBroker: the node has a broker from its disk.
	restoredBroker
	// keptBroker: the node still has a broker that its twin has removed.
	keptBroker
	// missingBroker: the node lacks a broker that answers it, and that its twin has.
	missingBroker
	// keptWipe: the node has a wipe that its twin has not.
	keptWipe
	// missingWipe: the node lacks a wipe that its twin has.
	missingWipe
	// otherTopics: the node and its twin have different topics for a broker.
	otherTopics
	// unbrokenMemory: wipes or topics differ because the twin has removed a broker, and forgotten them, and the node has not.
	unbrokenMemory
	// outdatedTruth: the route was true when the client got it, and its twin's was not.
	outdatedTruth
	// otherPoll: a client and its twin have their routes from different nodes or polls.
	otherPoll
	// unknown: none of the above.
	unknown
)

var causeNames = []string{
	"suspension", "relay", "restoredBroker", "keptBroker", "missingBroker", "keptWipe", "missingWipe", "otherTopics",
	"unbrokenMemory", "outdatedTruth", "otherPoll", "unknown",
}

func (c cause) String() string {
	var names []string
	for i, name := range causeNames {
		if c&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	if names == nil {
		return "none"
	}
	return strings.Join(names, "|")
}

func (c *cause) addIf(reason cause, condition bool) {
	if condition {
		*c |= reason
	}
}

// aspect returns the part of a route that matters.
type aspect func(route) route

func wholeRoute(r route) route { return r }

// causeOfHarm returns why the routes of the clients differ from those of their twins in a stretch. persistent are
// the reasons that last for longer than the tolerance.
func (tw *twins) causeOfHarm(s stretch, topic int, m measure) (all, persistent cause) {
	part := wholeRoute
	if m == unconsumed || m == consumedTwice {
		part = route.forConsumers
	}
	seconds := make(map[cause]int)
	for second := s.from; second < s.to; second++ {
		var c cause
		for client := range clientCount {
			c |= tw.causeOfView(tw.ours[second].views[client][topic], tw.java[second].views[client][topic], topic, part)
		}
		for reason := cause(1); reason <= unknown; reason <<= 1 {
			if c&reason != 0 {
				seconds[reason]++
				persistent.addIf(reason, seconds[reason] > tolerance)
			}
		}
		all |= c
	}
	return all, persistent
}

func (tw *twins) causeOfView(ours, java view, topic int, part aspect) (c cause) {
	differing := part(ours.route).differences(part(java.route))
	if differing == 0 {
		return 0
	}
	then := &tw.ours[ours.second].facts
	silent := then.running &^ then.fromApps.answering &^ then.fromNode[ours.node].answering
	wrong := part(then.trueRoute(topic)).differences(part(ours.route)) | (silent & ours.route.members).wholeGroups()
	c.addIf(outdatedTruth, differing&^wrong != 0)
	if differing &= wrong; differing == 0 {
		return c
	}
	// A node is observed before and after a poll, and may have changed in between.
	for _, second := range []int{ours.second, max(0, ours.second-1)} {
		if tw.ours[second].nodes[ours.node].served[topic] != ours.route {
			continue
		}
		if onNode := tw.causeOnNode(second, ours.node, topic, part, differing); onNode != 0 {
			return c | onNode
		}
	}
	if ours.node != java.node || ours.second != java.second {
		return c | otherPoll
	}
	return c | unknown
}

// causeOnNode returns why a node and its twin differ in some groups.
func (tw *twins) causeOnNode(second, node, topic int, part aspect, differing brokerSet) (c cause) {
	ours, java := &tw.ours[second].nodes[node], &tw.java[second].nodes[node]
	ourOwn, javaOwn := part(ours.own[topic]), part(java.own[topic])
	if part(ours.served[topic]).differences(ourOwn)&differing != 0 {
		c.addIf(relay, ours.behind)
		c.addIf(suspension, !ours.behind)
	}
	differing &= ourOwn.differences(javaOwn)
	common := ours.registered & java.registered & differing
	listed := common & ourOwn.members & javaOwn.members
	c.addIf(restoredBroker, ours.restored&differing != 0)
	c.addIf(keptBroker, ours.registered&^ours.restored&^java.registered&differing != 0)
	missing, answering := java.registered&^ours.registered&differing, tw.ours[second].fromNode[node].answering
	c.addIf(missingBroker, missing&answering != 0)
	c.addIf(outdatedTruth, missing&^answering != 0)
	c.addIf(keptWipe, javaOwn.writable&^ourOwn.writable&listed != 0)
	c.addIf(missingWipe, ourOwn.writable&^javaOwn.writable&listed != 0)
	// A slave keeps the saved topics of its master until that registers.
	withOtherTopics := (ourOwn.members ^ javaOwn.members) & common
	saved := tw.restoredBefore(second, node).wholeGroups() &^ ourOwn.masters.wholeGroups()
	c.addIf(restoredBroker, withOtherTopics&saved != 0)
	c.addIf(otherTopics, withOtherTopics&^saved != 0)
	if memories := keptWipe | missingWipe | otherTopics; c&memories != 0 && common&^tw.outlasted(second, node) == 0 {
		return c&^memories | unbrokenMemory
	}
	return c
}

// restoredBefore returns the brokers that a node has had from its disk at some time before.
func (tw *twins) restoredBefore(before, node int) (restored brokerSet) {
	for second := range before {
		restored |= tw.ours[second].nodes[node].restored
	}
	return restored
}

// outlasted returns the groups of which a node has kept a registered broker at some time before, while its twin did not.
func (tw *twins) outlasted(before, node int) (kept brokerSet) {
	for second := range before {
		if ours, java := &tw.ours[second].nodes[node], &tw.java[second].nodes[node]; ours.observed && java.observed {
			kept |= ours.registered &^ ours.restored &^ java.registered
		}
	}
	return kept.wholeGroups()
}
