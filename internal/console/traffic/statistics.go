package traffic

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/internal/convert"
)

const (
	// statisticInterval is the time that a broker's statistic covers, and between two requests for it.
	statisticInterval = time.Minute
	// maxStatistics bounds the requests for statistics in a round.
	maxStatistics = 100
)

// statisticsSource is a [Broker] that also has statistics.
type statisticsSource interface {
	LastMinute(ctx context.Context, statistic, key string) (brokers.Minute, error)
	Producers(ctx context.Context) (brokers.Producers, error)
}

var _ statisticsSource = (*brokers.Broker)(nil)

// Statistics are the figures of a broker that only the metrics of RocketMQ Exporter need. They are
// empty without [Options].Sizes, and must not be changed.
type Statistics struct {
	// Producers is nil if unknown.
	Producers brokers.Producers
	values    map[statisticID]statistic // only where there was traffic lately
}

// statisticID names a statistic of the broker, of a topic, or of a group on a topic.
type statisticID struct{ name, topic, group string }

type statistic struct {
	value         float64 // NaN if unknown
	asked, active uint32  // when it was requested and when offsets last moved, in seconds since 1970
}

// Value returns a statistic of the last minute: the sum of [brokers.SentBack], else the rate. tps is
// the rate at which the offsets move. Statistics are only requested where they do, so one that was
// not requested is 0 if tps is, and otherwise NaN.
func (s Statistics) Value(name, topic, group string, tps float64) float64 {
	if v, ok := s.values[statisticID{name: name, topic: topic, group: group}]; ok {
		return v.value
	}
	if tps == 0 {
		return 0
	}
	return unknown
}

// TPS returns the rate of [brokers.Produced] or [brokers.Pulled] if it was read lately, and otherwise
// tps, the rate at which the offsets move.
func (s Statistics) TPS(name, topic, group string, tps float64) float64 {
	v := s.values[statisticID{name: name, topic: topic, group: group}]
	if math.IsNaN(v.value) || time.Since(time.Unix(int64(v.asked), 0)) > 2*statisticInterval {
		return tps
	}
	return v.value
}

// key returns what the broker of a cluster calls the subject of the statistic.
func (id statisticID) key(cluster string) string {
	if id.group != "" {
		return id.topic + "@" + id.group
	}
	return cmp.Or(id.topic, cluster)
}

// statistics reads the [Statistics] of one master.
type statistics struct {
	current     atomic.Pointer[Statistics]
	producersAt time.Time
}

func (s *statistics) snapshot() Statistics {
	return *cmp.Or(s.current.Load(), &Statistics{})
}

// ask requests the statistics that are due, the oldest first.
func (s *statistics) ask(ctx context.Context, m *master) error {
	source, ok := m.conn.(statisticsSource)
	if !ok || !m.w.opts.Sizes {
		return nil
	}
	now := uint32(time.Now().Unix())
	next := s.snapshot()
	next.values = activeStatistics(next.values, m, now)
	defer s.current.Store(&next)

	budget := maxStatistics
	if time.Since(s.producersAt) >= statisticInterval {
		budget--
		s.producersAt = time.Now()
		var err error
		if next.Producers, err = source.Producers(ctx); !m.goesOn(err) {
			return err
		}
	}
	due := dueStatistics(next.values, now)
	for _, id := range due[:min(budget, len(due))] {
		minute, err := source.LastMinute(ctx, id.name, id.key(m.cluster))
		value := minute.PerSecond
		switch {
		case err != nil:
			value = unknown
		case id.name == brokers.SentBack:
			value = minute.Sum
		}
		next.values[id] = statistic{value: value, asked: now, active: next.values[id].active}
		if !m.goesOn(err) {
			return err
		}
	}
	return nil
}

// activeStatistics returns a copy of old with the statistics of all topics and groups whose offsets
// move, and without those that have been at rest for longer than a statistic looks back.
func activeStatistics(old map[statisticID]statistic, m *master, now uint32) map[statisticID]statistic {
	all := make(map[statisticID]statistic, len(old))
	maps.Copy(all, old)
	mark := func(id statisticID) {
		v, ok := all[id]
		if !ok {
			v.value = unknown
		}
		v.active = now
		all[id] = v
	}
	mark(statisticID{name: brokers.MessagesIn})
	mark(statisticID{name: brokers.MessagesOut})
	markGroup := func(topic, group string) {
		for _, name := range []string{brokers.Pulled, brokers.BytesOut, brokers.SentBack} {
			mark(statisticID{name: name, topic: topic, group: group})
		}
	}
	broadcasting := BroadcastingGroups(m.w.Consumers())
	for topic, r := range m.topics {
		if strings.HasPrefix(topic, convert.RetryPrefix) || strings.HasPrefix(topic, convert.DLQPrefix) {
			continue
		}
		if r.in > 0 {
			mark(statisticID{name: brokers.BytesIn, topic: topic})
			mark(statisticID{name: brokers.Produced, topic: topic})
			for _, group := range broadcasting[topic] { // brokers have no offsets of these
				markGroup(topic, group)
			}
		}
		for _, p := range r.groups {
			if p.out > 0 {
				markGroup(topic, p.group.Value())
			}
		}
	}
	maps.DeleteFunc(all, func(_ statisticID, v statistic) bool {
		return float64(now-v.active) > statisticInterval.Seconds()
	})
	return all
}

// dueStatistics returns the statistics to request: those of the whole broker, then the oldest.
func dueStatistics(all map[statisticID]statistic, now uint32) []statisticID {
	var ofBroker, others []statisticID
	for id, v := range all {
		switch {
		case float64(now-v.asked) < statisticInterval.Seconds():
		case id.topic == "":
			ofBroker = append(ofBroker, id)
		default:
			others = append(others, id)
		}
	}
	slices.SortFunc(others, func(a, b statisticID) int { return cmp.Compare(all[a].asked, all[b].asked) })
	return append(ofBroker, others...)
}

// BroadcastingGroups returns the broadcasting groups among [Watcher.Consumers] by topic.
func BroadcastingGroups(consumers map[string]*brokers.Connections) map[string][]string {
	groups := make(map[string][]string)
	for group, c := range consumers {
		if c.Broadcasting {
			for _, topic := range c.Topics {
				groups[topic] = append(groups[topic], group)
			}
		}
	}
	return groups
}

// Consumers returns the connected consumers of each group about which a broker has answered. They
// must not be changed.
func (w *Watcher) Consumers() map[string]*brokers.Connections {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := make(map[string]*brokers.Connections, len(w.crews))
	for group, c := range w.crews {
		if c.conn != nil {
			all[group] = c.conn
		}
	}
	return all
}
