package simulation

import (
	"fmt"
	"testing"
	"time"
)

// Twins have the same faults, and their clients poll at the same times. They are compared second by second, for each
// topic and measure, because a sum would let a gain in one minute hide a loss in the next. A stretch of seconds in
// which our clients suffer more is a finding in two cases:
//
//   - It is longer than the tolerance. Each client has then polled again, and is still worse off.
//   - It is brief, but the gains of the same schedule do not make up for it.
//
// A brief stretch can be luck: if a route changes a moment later in one twin, and a client polls in that moment, it
// keeps the older route for a whole period. So costs.go accepts some causes only if they pass within the tolerance.

const (
	// tolerance is the period of polls in seconds, plus the time of a request that times out and one that succeeds.
	tolerance = int((pollPeriod + 2*requestTimeout) / time.Second)
	// noise is the error of sums of fractions.
	noise = 1e-6
)

// twins are the two plays of a schedule.
type twins struct {
	schedule
	ours, java history
	// The harm by topic and second.
	ourHarm, javaHarm [topicCount][]harm
}

// finding is a broken rule, or a stretch of time in which we are worse than Java.
type finding struct {
	what string // the rule or the measure
	// persistent is the part of the cause that lasts for longer than the tolerance. For a rule it is all of it.
	cause, persistent cause
	detail            string
}

func (f finding) String() string {
	return fmt.Sprintf("%s: %s (cause: %v; persistent: %v)", f.what, f.detail, f.cause, f.persistent)
}

// isLike reports whether two findings are of the same kind.
func (f finding) isLike(other finding) bool {
	return f.what == other.what && f.cause == other.cause && f.persistent == other.persistent
}

func playTwins(t *testing.T, s schedule) *twins {
	tw := &twins{schedule: s, ours: play(t, s, true), java: play(t, s, false)}
	for second := range tw.ours {
		if tw.ours[second].facts != tw.java[second].facts {
			t.Fatalf("the twins had different faults in second %d of %v", second-warmUp, s)
		}
	}
	for topic := range topicCount {
		isOrdered := s.cluster.isOrdered(topic)
		tw.ourHarm[topic], tw.javaHarm[topic] = tw.ours.harms(topic, isOrdered), tw.java.harms(topic, isOrdered)
	}
	return tw
}

// findings returns all findings, also those that are named costs.
func (tw *twins) findings() []finding {
	found := tw.brokenRules()
	for topic := range topicCount {
		ours, java := total(tw.ourHarm[topic]), total(tw.javaHarm[topic])
		for _, m := range []measure{failedSends, unconsumed, consumedTwice, skipped} {
			for _, s := range tw.worseStretches(topic, m) {
				if s.to-s.from > tolerance || ours[m] > java[m]+noise {
					found = append(found, tw.worseIn(s, topic, m))
				}
			}
		}
	}
	return found
}

// stretch is a range of the moments of a history.
type stretch struct{ from, to int }

func (s stretch) String() string { return fmt.Sprintf("seconds %d to %d", s.from-warmUp, s.to-warmUp) }

// stretches returns the ranges of moments in which a condition holds throughout.
func (tw *twins) stretches(holds func(second int) bool) (found []stretch) {
	for second := warmUp; second < len(tw.ours); second++ {
		switch last := len(found) - 1; {
		case !holds(second):
		case last >= 0 && found[last].to == second:
			found[last].to++
		default:
			found = append(found, stretch{from: second, to: second + 1})
		}
	}
	return found
}

func (tw *twins) worseStretches(topic int, m measure) []stretch {
	return tw.stretches(func(second int) bool {
		return tw.ourHarm[topic][second][m] > tw.javaHarm[topic][second][m]+noise
	})
}

func (tw *twins) worseIn(s stretch, topic int, m measure) finding {
	ours, java := total(tw.ourHarm[topic][s.from:s.to]), total(tw.javaHarm[topic][s.from:s.to])
	all, persistent := tw.causeOfHarm(s, topic, m)
	return finding{
		what:       measureNames[m],
		cause:      all,
		persistent: persistent,
		detail:     fmt.Sprintf("%.0f against Java's %.0f for %s in %v", ours[m], java[m], topicNames[topic], s),
	}
}

func total(seconds ...[]harm) (sum harm) {
	for _, harms := range seconds {
		for _, h := range harms {
			sum.add(h)
		}
	}
	return sum
}
