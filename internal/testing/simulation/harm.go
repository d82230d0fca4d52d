package simulation

import (
	"slices"
	"time"
)

// Clients do not really send and consume. What they would suffer follows from the routes that they hold, as an
// expected value, so it has no luck in it. Each client sends one message to each topic in each second.

// sendAttempts is how often a producer tries a send that fails at once. A timeout leaves no time for another attempt.
const sendAttempts = 3

// reactionTime is how many seconds it takes at most until a producer avoids a broker that has fallen silent.
const reactionTime = int((probeTimeout + pollPeriod) / time.Second)

// measure is a kind of harm.
type measure int

const (
	// failedSends counts sends that fail.
	failedSends measure = iota
	// avoidableSends counts those of them that a writable master could have taken. A message of an ordered topic
	// belongs in one queue, so it is never among them.
	avoidableSends
	// preventableSends counts those of them from which a name server could have steered the producer: no broker has
	// changed for the reactionTime, and the brokers that are silent for the clients are so for the nodes too.
	preventableSends
	// unconsumed counts the seconds in which a queue could be read, but no member of the group reads it.
	unconsumed
	// consumedTwice counts the seconds in which several members read a queue.
	consumedTwice
	// skipped counts the messages that broadcasting consumers never get.
	skipped
	measureCount
)

var measureNames = [measureCount]string{
	"failed sends",
	"  that another master could have taken",
	"    that a probe and a poll could have prevented",
	"queue seconds without a consumer",
	"queue seconds with two consumers",
	"messages that broadcasting consumers skip",
}

// harm is an amount of each measure.
type harm [measureCount]float64

func (h *harm) add(other harm) {
	for m := range h {
		h[m] += other[m]
	}
}

// harms returns the harm to the clients of a topic in each second. There is none during the warm-up.
func (h history) harms(topic int, isOrdered bool) []harm {
	out := make([]harm, len(h))
	var known [clientCount]brokerSet // the groups that each client has had in its route
	changedAt := 0
	for second := warmUp; second < len(h); second++ {
		m, now := &h[second], &out[second]
		if m.accepting(topic) != h[second-1].accepting(topic) || m.wiped != h[second-1].wiped {
			changedAt = second
		}
		var stored [maxGroups]float64
		for _, views := range m.views {
			now[failedSends] += m.send(topic, views[topic].route.targets(), 0, 1, sendAttempts, &stored)
		}
		if !isOrdered && m.accepting(topic)&^m.wiped != 0 {
			now[avoidableSends] = now[failedSends]
		}
		if second-changedAt >= reactionTime && m.probesSeeAll() {
			now[preventableSends] = now[avoidableSends]
		}
		if m.holders[topic]&m.masters == 0 { // nobody sends to a deleted topic
			now[failedSends] = 0
		}
		now[unconsumed], now[consumedTwice] = m.consume(topic)

		// A broadcasting consumer forgets the offset of a queue that leaves its route, and later continues at the end.
		for i, views := range m.views {
			current := views[topic].route.readable.wholeGroups()
			known[i] |= current
			for group, messages := range stored {
				if known[i]&^current&membersOf(group) != 0 {
					now[skipped] += messages
				}
			}
		}
	}
	return out
}

// accepting returns the brokers that would store a message of a topic. They know nothing of wipes.
func (f *facts) accepting(topic int) brokerSet {
	return f.fromApps.answering & f.masters & f.holders[topic]
}

// probesSeeAll reports whether the clients can reach a node, and none of their nodes gets an answer from a broker
// that they cannot reach.
func (f *facts) probesSeeAll() bool {
	for node, serves := range f.servesApps {
		if serves && f.fromNode[node].answering&^f.fromApps.answering != 0 {
			return false
		}
	}
	return slices.Contains(f.servesApps[:], true)
}

// send spreads messages evenly over the targets, adds those that are stored to their groups, and returns how many
// fail. A retry avoids the broker that failed last, if there is another.
func (f *facts) send(topic int, targets, last brokerSet, messages float64, attempts int, stored *[maxGroups]float64) (failed float64) {
	if targets == 0 || attempts == 0 {
		return messages
	}
	choices := targets &^ last
	if choices == 0 {
		choices = targets
	}
	share := messages / float64(choices.len())
	for b := range choices.all() {
		switch {
		case f.accepting(topic).has(b):
			stored[b.group()] += share
		case (f.fromApps.answering | f.fromApps.refusing).has(b):
			failed += f.send(topic, targets, only(b), share, attempts-1, stored)
		default:
			failed += share
		}
	}
	return failed
}

// consume returns how many of a topic's queues have no consumer, and how many have several. Each member of the group
// divides the queues of its own route (AllocateMessageQueueAveragely). A real one does so up to 20 s after a poll.
func (m *moment) consume(topic int) (none, several float64) {
	available := m.fromApps.answering & m.holders[topic]
	var readers [maxGroups][queuesPerGroup]int
	for i, views := range m.views {
		r := views[topic].route
		groups := make([]int, 0, maxGroups)
		for group := range maxGroups {
			if r.readable&membersOf(group) != 0 {
				groups = append(groups, group)
			}
		}
		from, to := shareOf(i, len(groups)*queuesPerGroup)
		for queue := from; queue < to; queue++ {
			if group := groups[queue/queuesPerGroup]; r.source(group)&available != 0 {
				readers[group][queue%queuesPerGroup]++
			}
		}
	}
	for group, queues := range readers {
		for _, n := range queues {
			if n == 0 && available&membersOf(group) != 0 {
				none++
			} else if n > 1 {
				several++
			}
		}
	}
	return none, several
}

// shareOf returns the range of the sorted queues that belongs to a member of the group.
func shareOf(member, queues int) (from, to int) {
	each, extra := queues/clientCount, queues%clientCount
	return member*each + min(member, extra), (member+1)*each + min(member+1, extra)
}

// source returns the broker from which a consumer reads a group's queues: the master, or else the first member.
func (r route) source(group int) brokerSet {
	if master := r.masters & membersOf(group); master != 0 {
		return master
	}
	for b := range (r.members & membersOf(group)).all() {
		return only(b)
	}
	return 0
}
