package traffic

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
)

// recentDeath is for how long after its last message a DLQ needs attention.
const recentDeath = 10 * time.Minute

// pace is how a group keeps up with a topic. The worst one is that of the group, so that a busy topic
// hides no other.
type pace int

const (
	fine pace = iota
	catchingUp
	unsure
	fallingBehind
	stuck
)

var paces = [...]string{fine: "fine", catchingUp: "catching-up", unsure: "unknown", fallingBehind: "falling-behind", stuck: "stuck"}

// state returns the state of a group, and for one that catches up how long that takes.
func (g *group) state() (state string, left time.Duration) {
	pops := g.pop || g.conn != nil && g.conn.Pop
	losesMessages := g.queuesAhead > 0 || g.hasNewDeadLetters()
	switch {
	case g.conn != nil && g.conn.Broadcasting && !g.begun:
		return "broadcasting", 0
	case g.awaitsConsumers():
		return "unknown", 0
	case g.differences != nil: // which also makes queues look stuck
		return "failing", 0
	case g.isOffline() && (g.Lag > 0 || !pops): // idle consumers of a proxy cannot be seen
		return "offline", 0
	case g.isFailing() && g.pace != stuck:
		return "failing", 0
	case losesMessages && g.pace < fallingBehind && !g.mayBeOffline():
		return "failing", 0
	case pops && g.pace < fallingBehind:
		return "popping", 0
	case !g.begun || g.isIncomplete() && g.pace < unsure:
		return "unknown", 0
	case g.pace == fine && g.mayBeOffline():
		return "unknown", 0
	case g.pace == catchingUp:
		left = time.Duration(min(g.left, maxLeft) * float64(time.Second))
	}
	return paces[g.pace], left
}

// maxLeft is a year in seconds, so that the time left is never too large for a duration.
const maxLeft = 365 * 24 * 60 * 60

// isIncomplete reports whether figures are stale or missing. Consumers create their retry topic on every
// broker, so one that is down counts only if it has one of the group's topics.
func (g *group) isIncomplete() bool {
	isUp := func(issue api.BrokerIssue) bool { return issue.Cause != offline && issue.Cause != unreachable }
	isUnaffected := len(g.issues) > 0 && len(g.lagIssues) == 0 && !slices.ContainsFunc(g.issues, isUp)
	return (g.Stale || len(g.MissingBrokers) > 0) && !isUnaffected
}

// isOffline reports whether nobody consumes. Consumers behind a proxy show only in offsets that move, and
// some jobs only in what they fetch.
func (g *group) isOffline() bool {
	isUnread := g.Lag > 0 && g.freshLag == 0 && g.Stale // its offsets may be moving
	return g.conn != nil && len(g.conn.Clients) == 0 && g.out == 0 && !g.mayCommitLater && !isUnread
}

// awaitsConsumers reports whether a group may lack consumers only because a broker has restarted.
func (g *group) awaitsConsumers() bool {
	return g.mayReconnect && (g.Lag == 0 || g.afterOutage) && orZero(g.out) == 0
}

// hasNewDeadLetters reports whether a message has recently gone to the group's DLQ.
func (g *group) hasNewDeadLetters() bool {
	return g.deaths > 0 || g.DeadLetters > 0 && time.Since(time.Unix(int64(g.lastDeath), 0)) < recentDeath
}

// mayBeOffline reports whether messages wait, no consumer is connected, and only the next reading
// will tell whether offsets move.
func (g *group) mayBeOffline() bool {
	return g.Lag > 0 && g.conn != nil && len(g.conn.Clients) == 0 && math.IsNaN(g.out)
}

// isFailing reports whether at least half of the messages come back as retries or dead letters: of
// those consumed in the window, or while that is unknown, of all that the group has ever consumed.
func (g *group) isFailing() bool {
	succeeds := g.out > 0 && !math.IsNaN(g.deaths)
	recent := time.Since(time.Unix(int64(g.lastDeath), 0)) < historyLength
	return g.fails || g.begun && !succeeds && recent && g.DeadLetters > handful && 2*g.DeadLetters >= g.consumed
}

func orZero(rate float64) float64 {
	if math.IsNaN(rate) {
		return 0
	}
	return rate
}

// attention returns why a group needs attention, as a code and in words, or "" if it does not.
func (g *group) attention() (code, reason string) {
	switch {
	case g.differences != nil:
		return "subscriptions-differ", "clients subscribe differently, so messages are skipped: " + nameDifferences(g.differences)
	case g.queuesAhead > 0:
		return "offset-ahead", fmt.Sprintf(
			"the consumer offset is ahead of the broker offset in %d of its queues, so messages may be skipped", g.queuesAhead)
	case g.State == "failing" && g.isFailing():
		reason = "consumption fails: " + deadLetters(g.DeadLetters)
		if g.retries > 0 {
			reason += fmt.Sprintf(", %.1f retries/s", g.retries)
		}
		return g.State, reason
	case g.State == "stuck":
		code, reason = g.State, "messages wait and the consumer offset does not move"
		if g.StuckQueues > 0 && g.out != 0 {
			code, reason = "stuck-queues", fmt.Sprintf("the consumer offset does not move in %d of its queues", g.StuckQueues)
		}
		return code, reason
	case g.State == "falling-behind":
		return g.State, "messages arrive faster than they are consumed"
	case g.State == "offline" && g.Lag > 0 && !g.isDeleted:
		return g.State, "messages wait and no consumer is online"
	case g.hasNewDeadLetters():
		return "dead-letters", "a message went to the DLQ in the last ten minutes; it holds " + deadLetters(g.DeadLetters)
	case g.State != "broadcasting" && len(g.withheldBy) > 0:
		return "incomplete", "no current figures from " + strings.Join(g.withheldBy, ", ")
	}
	return "", ""
}

func deadLetters(n int64) string {
	if n == 1 {
		return "1 dead letter"
	}
	return fmt.Sprintf("%d dead letters", n)
}
