package traffic

import (
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
)

// incident is what a group has yet to recover from. The group needs attention while any part is left.
// Concurrent views share the maps, so each changes only the copies that withoutRecovered makes.
type incident struct {
	stalled map[brokers.TopicQueue]stalledOffset // where messages waited while the group was stuck or offline
	behind  map[trackID]time.Time                // when each track was last found to fall behind
	fails   bool
	skip    skip
}

// stalledOffset is a consumer offset that stood still.
type stalledOffset struct {
	position int64
	isStuck  bool // false if the queue only lacked a consumer
}

// skip is a finding that messages are skipped: subscriptions-differ or offset-ahead.
type skip struct {
	attention, reason string
	issues            issues // the readings that were missing already
}

// withoutRecovered returns the incident without the parts from which g has recovered. It is the only place where
// incidents end. A backlog, a new client or a missing reading is no recovery. A deleted topic or a forgotten broker
// has no track, so its part is dropped.
func (x *incident) withoutRecovered(g *group) incident {
	var open incident
	if g.isDeleted {
		return open
	}

	catchesUpOn := make(map[string]bool) // by topic
	for t := range g.currentTracks() {
		catchesUpOn[t.topic] = catchesUpOn[t.topic] || (t.worksOffBacklog() && t.isBusy())
	}
	for _, t := range g.tracks {
		open.keepStalled(x, t, g.conn != nil && g.conn.Pull, catchesUpOn[t.topic])
		if foundAt, ok := x.behind[t.id()]; ok && !t.hasStoppedFallingBehind(foundAt) {
			open.addBehind(t, foundAt)
		}
	}

	open.fails = x.fails && !g.hasStoppedFailing()
	if g.hasLostReadings(x.skip.issues) { // otherwise the readings show whether it still skips
		open.skip = x.skip
	}
	return open
}

// keepStalled keeps the stalled offsets of a track that have not advanced, and at which messages still wait.
// A queue that only lacked a consumer may wait for its turn while the group catches up on the topic.
func (x *incident) keepStalled(last *incident, t track, pulls, catchesUp bool) {
	for i, q := range t.part.queues {
		stalled, ok := last.stalled[t.queue(i)]
		if !ok {
			continue
		}

		position := t.part.position(t.progress, i)
		hasAdvanced := position > stalled.position
		nothingWaits := q.lag(position) == 0 || (pulls && q.lag(position) == 1) // some pull consumers stay one behind
		awaitsTurn := catchesUp && !stalled.isStuck
		if hasAdvanced || nothingWaits || awaitsTurn {
			continue
		}

		if wasReset := position != noPosition && position < stalled.position-handful; wasReset {
			stalled.position = position
		}
		x.addStalled(t.queue(i), stalled)
	}
}

// hasStoppedFallingBehind reports whether the lag is usual again, or offsets move and the lag no longer grows.
func (t track) hasStoppedFallingBehind(foundAt time.Time) bool {
	mayBeUnevenCommit := time.Since(foundAt) < 2*roundInterval
	grows := t.gain() < 0
	return !t.stale &&
		(t.hasUsualLag() || (t.out > 0 && !grows && !mayBeUnevenCommit))
}

// hasStoppedFailing reports whether few messages fail, or the group has nothing to do any more. Retries that were
// scheduled earlier still fall due after its consumers have been stopped.
func (g *group) hasStoppedFailing() bool {
	isRetired := g.Lag == 0 && g.isOffline() && !g.awaitsConsumers()
	return g.hasSucceededForAMinute() ||
		g.hasFewFailuresInWindow() ||
		isRetired ||
		len(g.topics) == 0
}

// hasFewFailuresInWindow reports whether few of the window's messages came back, or at most half a handful.
// The messages of the last minute do not count, because their retries may not be due yet.
func (g *group) hasFewFailuresInWindow() bool {
	var consumed float32
	for t := range g.currentTracks() {
		if g.seesRetriesOf(t) {
			consumed += t.window.total().out - t.window.last(minuteWindow).total().out
		}
	}
	return areFew(g.failures.lastKnown, max(consumed, 2*handful))
}

// seesRetriesOf reports whether failures on a track would show. Otherwise its consumption proves no success.
func (g *group) seesRetriesOf(t track) bool {
	return !t.part.onSlave && !slices.Contains(g.failures.unreadOn, t.part.broker)
}

// hasSucceededForAMinute reports whether messages were consumed throughout the last minute, and at most a quarter
// came back.
func (g *group) hasSucceededForAMinute() bool {
	var atStart, firstHalf, secondHalf float32
	for t := range g.currentTracks() {
		minute := t.window.last(minuteWindow)
		if len(minute) < 2 || !g.seesRetriesOf(t) {
			continue
		}
		atStart += minute[0].out
		firstHalf += minute[:len(minute)/2].total().out
		secondHalf += minute[len(minute)/2:].total().out
	}
	consumed := firstHalf + min(firstHalf, secondHalf) // the retries of a late burst are not due yet
	return atStart > 0 && secondHalf > 0 && areFew(g.failures.lastMinute, consumed)
}

// hasLostReadings reports whether more is unknown about a group than when it had these issues.
func (g *group) hasLostReadings(before issues) bool {
	isNew := func(issue api.BrokerIssue) bool {
		return issue.Cause != waiting && !slices.ContainsFunc(before, func(old api.BrokerIssue) bool {
			return old.BrokerName == issue.BrokerName && old.Source == issue.Source
		})
	}
	return slices.ContainsFunc(g.issues, isNew) || (g.afterOutage && g.awaitsConsumers())
}

// recordIncident adds what the group's state rests on to its incident.
func (g *group) recordIncident(a assessment) {
	switch {
	case g.isDeleted:
	case g.State == "stuck", g.State == "offline" && g.Lag > 0:
		g.recordStalled()
	case g.State == "failing" && a.fails:
		g.incident.fails = true
	case g.State == "falling-behind":
		for i, t := range g.tracks {
			if a.paces[i] == fallingBehind {
				g.incident.addBehind(t, time.Now())
			}
		}
	}

	if attention, reason := g.skipsMessages(); attention != "" {
		g.incident.skip = skip{attention: attention, reason: reason, issues: g.issues}
	}
}

// recordStalled records the stuck queues, or without any, all queues in which messages are known to wait.
func (g *group) recordStalled() {
	hasStuckQueues := g.StuckQueues > 0
	for _, b := range g.backlogs {
		if b.isStale || (hasStuckQueues && !b.isStuck) {
			continue
		}
		for i, q := range b.queues {
			_, wasStalled := g.incident.stalled[q]
			mayHaveJustReturned := wasStalled && g.hasNoClients() // offsets move before brokers are asked for clients again
			g.incident.addStalled(q, stalledOffset{
				position: b.positions[i],
				isStuck:  hasStuckQueues && !mayHaveJustReturned,
			})
		}
	}
}

// addStalled keeps the highest position, because a rebalance can take an offset back a little.
func (x *incident) addStalled(q brokers.TopicQueue, offset stalledOffset) {
	if x.stalled == nil {
		x.stalled = make(map[brokers.TopicQueue]stalledOffset)
	}
	old := x.stalled[q]
	x.stalled[q] = stalledOffset{position: max(old.position, offset.position), isStuck: old.isStuck || offset.isStuck}
}

func (x *incident) addBehind(t track, foundAt time.Time) {
	if x.behind == nil {
		x.behind = make(map[trackID]time.Time)
	}
	x.behind[t.id()] = foundAt
}
