package traffic

import (
	"context"
	"maps"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/convert"
)

// Figures are the figures of one master as it sent them, for metrics.
type Figures struct {
	Cluster, Broker, Addr string
	// State is like that of [api.BrokerTraffic], but only about the requests for offsets.
	State string
	// Denied is whether [api.BrokerTraffic] has the state "denied". A broker may deny only the request for Runtime.
	Denied bool
	// Runtime is what the broker said about itself, empty if that is unknown or stale.
	Runtime brokers.Runtime
	// Topics are those of which something was read, without system topics that no user consumes.
	Topics map[string]TopicFigures
	// Groups are the consumer groups by topic, sorted by topic and group.
	Groups []GroupFigures
	// Issue is set while offsets cannot be read from the master.
	Issue *api.BrokerIssue
	// ReadAt is when offsets were last read, from the master or a slave; zero if never.
	ReadAt time.Time
	// Statistics are empty while the master cannot be read.
	Statistics Statistics
	// SlowWrites is that of [api.BrokerTraffic].
	SlowWrites bool
	// Slaves are the slaves as last compared with the master.
	Slaves []api.SlaveStatus
}

// TopicFigures are the figures of a topic on one broker.
type TopicFigures struct {
	// InTotal is the sum of the broker offsets. It falls if the topic is created anew.
	InTotal int64
	// Produced starts at the sum of the broker offsets, also of removed queues, and only rises.
	Produced int64
	// Stale is whether these are last known values, System whether it is a system topic.
	Stale, System bool
	// InPerSecond is NaN until it has been read twice, and while it is stale.
	InPerSecond float64
}

// GroupFigures are how far a group is with a topic on one broker.
type GroupFigures struct {
	Group, Topic string
	// Retry is whether the topic has messages of the group that wait for another attempt.
	Retry bool
	Lag   int64
	// Position is the sum over the queues.
	Position int64
	// Consumed starts at Position and only rises. It includes messages that an offset reset skips.
	Consumed int64
	// Stale is whether these are last known values.
	Stale bool
	// OutPerSecond is NaN like the rate in [TopicFigures].
	OutPerSecond float64
	// DelayMillis is the age of the oldest message not consumed yet, -1 if it is unknown.
	DelayMillis int64
}

// Figures returns the figures of all masters, sorted by name. The runtime tables must not be
// changed.
func (w *Watcher) Figures(ctx context.Context) []Figures {
	w.want(ctx)
	v := w.view()
	all := make([]Figures, len(v.masters))
	byName := make(map[string]*Figures, len(all))
	for i, name := range slices.Sorted(maps.Keys(v.masters)) {
		all[i] = v.brokerFigures(name)
		byName[name] = &all[i]
	}

	v.sums(func(t *sum) {
		for _, b := range t.parts {
			byName[b.broker].add(t, b)
		}
	})
	return all
}

// brokerFigures returns the figures of a broker without those of its topics.
func (v *view) brokerFigures(name string) Figures {
	m := v.masters[name]
	s := v.statuses[name]
	topics := v.snapshot.BrokerTopicCount(name)
	f := Figures{
		Cluster: m.cluster,
		Broker:  name,
		Addr:    s.addr,
		State:   s.state,
		Issue:   s.issue(name),
		Slaves:  s.slaveStatuses(),
		Topics:  make(map[string]TopicFigures, topics),
		Groups:  make([]GroupFigures, 0, topics),
	}

	shownState, _ := s.shown()
	f.Denied = shownState == denied
	if s.readAt != 0 {
		f.ReadAt = time.UnixMilli(s.readAt)
	}
	if !s.runtimeStale() {
		f.Runtime = *s.runtime
		f.SlowWrites = s.store.isSlow
	}
	if s.readsMaster() {
		f.Statistics = m.stats.snapshot()
	}
	return f
}

// add adds the broker's part of a topic.
func (f *Figures) add(t *sum, b part) {
	topic := TopicFigures{
		InTotal:     b.end,
		Produced:    b.produced,
		InPerSecond: b.in,
		Stale:       b.stale,
		System:      t.kind == convert.TypeSystem,
	}
	if b.stale {
		topic.InPerSecond = unknown
	}
	f.Topics[t.name] = topic

	for _, c := range t.groups {
		if p, ok := b.progressOf(c.group); ok {
			position, _ := b.total(p)
			f.Groups = append(f.Groups, GroupFigures{
				Group:        c.group,
				Topic:        t.name,
				Retry:        t.kind == convert.TypeRetry,
				Stale:        p.stale,
				Lag:          p.lag,
				Position:     position,
				Consumed:     p.consumed,
				OutPerSecond: p.out,
				DelayMillis:  int64(p.delay),
			})
		}
	}
}
