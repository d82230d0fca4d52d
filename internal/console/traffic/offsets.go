package traffic

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// dueTopic is a topic whose ends are to be read.
type dueTopic struct {
	topic    string
	config   registry.QueueSpec
	reported []brokers.GroupPositions // by the source
	groups   []brokers.GroupPositions // reported, plus the groups and offsets that the source lacks
	old      *reading
}

// readTopics reads the ends of the topics that are due.
func (m *master) readTopics(ctx context.Context, positions brokers.Positions) error {
	due := m.due(positions)
	m.more = len(due) == maxTopics
	began := time.Now()
	for i, q := range due {
		if i > 0 && time.Since(began) > maxRound {
			m.more = true
			break
		}

		ends, err := m.readEnds(ctx, q)
		if err == nil {
			m.put(q.topic, m.nextReading(q, ends))
		} else {
			m.put(q.topic, m.failedReading(q, err))
		}
		if !m.mayContinue(err) {
			m.more = false
			return err
		}
	}
	return nil
}

func (m *master) nextReading(q dueTopic, ends []brokers.QueueEnds) *reading {
	var heldBySlave map[int32]brokers.QueueEnds
	if m.onSlave {
		heldBySlave = q.old.widenEnds(ends)
	}

	produced, countedEnds := q.old.countProduced(ends, m.onSlave)
	groups, ends := q.withRemovedQueues(ends)
	r := newReading(groups, ends)
	r.produced = produced

	if m.onSlave || len(countedEnds) > len(r.queues) {
		r.countedEnds = countedEnds
	}
	r.outgrown = slices.ContainsFunc(ends, func(e brokers.QueueEnds) bool {
		return !e.Unlisted && e.QueueID >= max(q.config.ReadQueues, q.config.WriteQueues)
	})
	if m.onSlave {
		r.markFromSlave(q.reported, heldBySlave)
	}

	pause := roundInterval
	if q.old.at != 0 {
		continuous := q.old.at >= m.resumedAt
		r.compare(q.old, continuous)
		if holdsFailures(q.topic) {
			r.trackFailures(q.old)
		}
		m.noteRewinds(q.topic, r, q.old)
		atRest := r.end == q.old.end && !q.old.moved(q.groups) && r.failures == nil // only readings age a window
		unconsumed := len(q.groups) == 0 && !holdsFailures(q.topic)
		if continuous && (atRest || unconsumed) {
			pause = longer(time.Duration(q.old.pause) * roundInterval)
		}
	}

	if slices.ContainsFunc(r.groups, func(p progress) bool { return p.lag > 0 }) {
		pause = min(pause, maxLagPause)
	}
	r.wait(m.began, pause)
	return r
}

func holdsFailures(topic string) bool {
	return strings.HasPrefix(topic, convert.RetryPrefix) || strings.HasPrefix(topic, convert.DLQPrefix)
}

// failedReading returns the last reading with the outcome of a request that failed. A topic that
// keeps failing is not requested in every round.
func (m *master) failedReading(q dueTopic, err error) *reading {
	r := *q.old
	switch {
	case brokers.NoTopic(err) && !m.onSlave:
		r = reading{outcome: topicAbsent}
	case brokers.Denied(err):
		r.outcome = topicDenied
		if m.report().denial == nil {
			m.w.opts.Log.Warn("broker denies access",
				"broker", m.name, "topic", q.topic, "check", settingFor(err), "error", err)
		}
		m.update(func(s *status) { s.denial = err })
	case brokers.Refused(err):
		r.outcome = topicRefused
	default:
		r.outcome = topicFailed
	}

	pause := roundInterval
	if q.old.outcome != topicRead {
		pause = longer(time.Duration(q.old.pause) * roundInterval)
	}
	r.wait(m.began, pause)
	return &r
}

func (m *master) put(topic string, r *reading) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.topics[topic] = r
}

// reading returns what was last read of a topic, or nil.
func (m *master) reading(topic string) *reading {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.topics[topic]
}

// change replaces a reading by a copy in which f has changed the progress of a group.
func (m *master) change(topic, group string, f func(*progress)) {
	old := m.topics[topic]
	if old == nil {
		return
	}
	if i, ok := old.find(group); ok {
		c := *old
		c.groups = slices.Clone(c.groups)
		f(&c.groups[i])
		m.put(topic, &c)
	}
}

// due returns topics whose ends are to be read. Those that have waited longest come first, and among new topics,
// those with consumer groups come first.
func (m *master) due(positions brokers.Positions) []dueTopic {
	v := convert.View{Snapshot: m.w.opts.Registry.Snapshot()}
	m.mu.Lock()
	defer m.mu.Unlock()

	m.forgetDeleted(v.Snapshot)
	consuming := m.consuming()

	due := make([]dueTopic, 0, v.BrokerTopicCount(m.name))
	for t, config := range v.BrokerTopics(m.name) {
		q := dueTopic{topic: t.Name, config: config.QueueSpec, old: m.topics[t.Name]}
		q.reported = slices.DeleteFunc(positions[t.Name], func(g brokers.GroupPositions) bool {
			return isSystem(g.Group)
		})
		if m.onSlave {
			q.reported = m.currentOnSlave(q)
		}
		q.groups = withImplied(q.reported, m.implied[t.Name])
		if m.onSlave && q.old != nil {
			q.groups = q.old.complete(q.groups)
		}

		if len(q.groups) == 0 && v.TopicType(t.Name) == convert.TypeSystem {
			delete(m.topics, t.Name)
			continue
		}
		if q.old == nil {
			q.old = newReading(q.groups, nil) // tells whose sums are incomplete
			q.old.at = 0
			m.topics[t.Name] = q.old
		}

		if m.isDue(q, consuming) {
			due = append(due, q)
		}
	}

	slices.SortStableFunc(due, func(a, b dueTopic) int {
		return cmp.Or(
			cmp.Compare(a.old.next, b.old.next),
			cmp.Compare(min(1, len(b.groups)), min(1, len(a.groups))),
		)
	})
	return slices.Clone(due[:min(maxTopics, len(due))]) // without the positions of the others
}

func (m *master) isDue(q dueTopic, consuming map[string]bool) bool {
	isPauseTooLong := int64(q.old.next) > m.began.Add(maxPause).Unix() // a topic that was never read has no other time
	clockSetBack := time.Now().UnixMilli() < q.old.at || isPauseTooLong
	if clockSetBack || m.began.Unix() >= int64(q.old.next) {
		return true
	}
	if q.old.outcome != topicRead {
		return m.resumedAt >= m.began.UnixMilli()
	}
	// No consumer offset tells that a DLQ has begun to grow.
	group, isDLQ := strings.CutPrefix(q.topic, convert.DLQPrefix)
	return q.old.at < m.resumedAt || q.old.moved(q.groups) ||
		(isDLQ && consuming[group] && m.began.Sub(time.UnixMilli(q.old.at)) > roundInterval)
}

// consuming returns the groups whose offsets move.
func (m *master) consuming() map[string]bool {
	groups := make(map[string]bool)
	for _, r := range m.topics {
		for _, p := range r.groups {
			if p.out > 0 {
				groups[p.group.Value()] = true
			}
		}
	}
	return groups
}

// forgetDeleted forgets topics that are no longer registered, and their pop retry topics, which brokers
// delete with them without telling the name servers.
func (m *master) forgetDeleted(s *registry.Snapshot) {
	if s.BrokerTopicCount(m.name) == 0 {
		return // it has just left, or only a slave is back
	}
	for topic, r := range m.topics {
		if _, ok := s.Registered(m.name, topic); ok {
			continue
		}
		delete(m.topics, topic)
		delete(m.extents, topic)
		delete(m.beforeLoss, topic)
		for _, p := range r.groups {
			delete(m.topics, convert.RetryPrefix+p.group.Value()+"_"+topic)
			delete(m.topics, convert.RetryPrefix+p.group.Value()+"+"+topic)
		}
	}
}

// withImplied adds the groups that consume a topic without having an offset.
func withImplied(groups []brokers.GroupPositions, implied []string) []brokers.GroupPositions {
	for _, name := range implied {
		if indexOf(groups, name) < 0 {
			groups = append(slices.Clip(groups), brokers.GroupPositions{Group: name})
		}
	}
	return groups
}

func indexOf(groups []brokers.GroupPositions, name string) int {
	return slices.IndexFunc(groups, func(g brokers.GroupPositions) bool { return g.Group == name })
}
