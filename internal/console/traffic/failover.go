package traffic

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"fingerpost/internal/console/brokers"
)

// While a master cannot be read, offsets come from a slave. They may be older than those read before.

// turnToSlave finds out whether the slave that has just become the source got its master's offsets. From
// 5.4 on a slave may have only those that consumers committed to it during some earlier failover.
func (m *master) turnToSlave(ctx context.Context, positions brokers.Positions) {
	version := m.slaveVersion()
	if version == "" {
		if own, err := m.conn.Runtime(ctx); err == nil {
			version = own.Version
		}
	}
	m.slaveCopiesOffsets = copiesOffsets(version)
	m.firstOfSlave = make(brokers.Positions, len(positions))
	for topic, groups := range positions {
		m.firstOfSlave[topic] = slices.SortedStableFunc(slices.Values(groups), compareGroups)
	}
}

// slaveVersion returns the version of the slave that is the source, or "" if askSlaves has not read it.
func (m *master) slaveVersion() string {
	for _, known := range m.report().slaves {
		if known.BrokerAddr == m.source {
			return known.Version
		}
	}
	return ""
}

// copiesOffsets reports whether slaves of a version are known to get their master's offsets.
func copiesOffsets(version string) bool {
	var major, minor int
	_, err := fmt.Sscanf(version, "%d.%d", &major, &minor)
	return err == nil && (major < 5 || (major == 5 && minor < 4))
}

// currentOnSlave returns the offsets of a topic that the slave has reported, without the outdated ones.
func (m *master) currentOnSlave(q dueTopic) (current []brokers.GroupPositions) {
	for _, g := range q.reported {
		g.Queues = slices.DeleteFunc(slices.Clone(g.Queues), func(p brokers.Position) bool {
			if known := q.old.lastKnown(g.Group, p.QueueID); known != noPosition {
				return p.Next < known
			}
			return !m.slaveCopiesOffsets && m.wasOnSlaveAtFirst(q.topic, g.Group, p)
		})
		if len(g.Queues) > 0 {
			current = append(current, g)
		}
	}
	return current
}

func (m *master) wasOnSlaveAtFirst(topic, group string, p brokers.Position) bool {
	first := m.firstOfSlave[topic]
	at, found := slices.BinarySearchFunc(first, brokers.GroupPositions{Group: group}, compareGroups)
	return found && validPosition(first[at], p.QueueID) == p.Next
}

// lastKnown returns a group's position in a queue, or noPosition. r may be nil.
func (r *reading) lastKnown(group string, queueID int32) int64 {
	if r == nil {
		return noPosition
	}
	g, hasGroup := r.find(group)
	i, hasQueue := r.findQueue(queueID)
	if !hasGroup || !hasQueue {
		return noPosition
	}
	return r.position(r.groups[g], i)
}

// complete adds the last known consumer offsets to those of a slave.
func (r *reading) complete(ofSlave []brokers.GroupPositions) []brokers.GroupPositions {
	all := slices.Clone(ofSlave)
	for _, p := range r.groups {
		at := indexOf(all, p.group.Value())
		if at < 0 {
			at = len(all)
			all = append(all, brokers.GroupPositions{Group: p.group.Value()})
		}

		queues := slices.Clone(all[at].Queues)
		for i, q := range r.queues {
			if _, ok := all[at].In(q.id); !ok && r.position(p, i) != noPosition {
				queues = append(queues, brokers.Position{QueueID: q.id, Next: r.position(p, i)})
			}
		}
		slices.SortFunc(queues, func(a, b brokers.Position) int { return cmp.Compare(a.QueueID, b.QueueID) })
		all[at].Queues = queues
	}
	return all
}

// widenEnds adds to a slave's ends the messages of r that the slave lacks. Its replication can have stalled, and a new
// slave copies only the master's last commit log file. The result has the slave's part of each widened queue, by ID.
func (r *reading) widenEnds(ends []brokers.QueueEnds) (heldBySlave map[int32]brokers.QueueEnds) {
	heldBySlave = make(map[int32]brokers.QueueEnds)
	for i, e := range ends {
		at, found := r.findQueue(e.QueueID)
		if !found || r.queues[at].kept == 0 {
			continue
		}

		knownMax := r.queues[at].end
		knownMin := knownMax - int64(r.queues[at].kept)
		if heldBefore, wasWidened := r.heldBySlave[e.QueueID]; r.onSlave && (!wasWidened || e.Min > heldBefore.Min) {
			knownMin = e.Min // what the slave has lost since its last reading has expired, and so has everything older
		}

		if e.Min > knownMin || e.Max < knownMax {
			heldBySlave[e.QueueID] = brokers.QueueEnds{Min: max(e.Min, knownMin), Max: e.Max}
			ends[i].Min = knownMin
			ends[i].Max = max(e.Max, knownMax)
			ends[i].Last = time.Unix(max(e.Last.Unix(), int64(r.last)), 0)
		}
	}
	return heldBySlave
}

// markFromSlave marks a new reading as that of a slave, and as stale the groups whose lag rests on an
// offset that the slave has not reported, or on messages that it lacks. heldBySlave is the result of widenEnds.
func (r *reading) markFromSlave(reported []brokers.GroupPositions, heldBySlave map[int32]brokers.QueueEnds) {
	r.onSlave = true
	r.heldBySlave = heldBySlave
	for g := range r.groups {
		p := &r.groups[g]
		at := indexOf(reported, p.group.Value())
		for i, q := range r.queues {
			position := r.position(*p, i)
			isReported := at >= 0 && validPosition(reported[at], q.id) != noPosition
			p.oldOffset = p.oldOffset || (!isReported && q.lag(position) > 0)

			held, isWidened := heldBySlave[q.id]
			lagOnSlave := max(0, held.Max-max(held.Min, position))
			p.stale = p.stale || p.oldOffset || (isWidened && lagOnSlave < q.lag(position))
		}
	}
}
