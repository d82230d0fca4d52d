package traffic

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/brokers"
	"fingerpost/internal/convert"
)

// Topics returns the traffic of all topics, sorted by name. left has the brokers that left by topic.
func (w *Watcher) Topics(ctx context.Context, left map[string][]string) []api.TopicTraffic {
	masters, crews := w.want(ctx)
	out := []api.TopicTraffic{}
	sums(w.opts.Registry.Snapshot(), masters, crews, left, func(t *sum) {
		row := api.TopicTraffic{
			Topic: t.name, Groups: make([]string, 0, len(t.groups)), MissingBrokers: t.missing,
			LastMessageAt: timeOf(int64(t.last) * 1000), ReadAt: timeOf(t.at),
		}
		if t.at != 0 {
			row.InPerSecond = known(t.in)
		}
		for _, g := range t.groups {
			name := g.group.Value()
			row.Groups = append(row.Groups, name)
			if g.lag > row.LargestLag {
				row.LargestLag, row.LaggingGroup = g.lag, name
			}
		}
		out = append(out, row)
	})
	return out
}

// Brokers returns what all masters report about themselves, sorted by name.
func (w *Watcher) Brokers(ctx context.Context) []api.BrokerTraffic {
	masters, _ := w.want(ctx)
	out := []api.BrokerTraffic{}
	for _, name := range slices.Sorted(maps.Keys(masters)) {
		b, r := masters[name].report()
		b.Version = r.Version
		b.StartedAt = moment(r, "bootTimestamp")
		b.DiskUsed = figure(r, "commitLogDiskRatio")
		if _, free, ok := strings.Cut(r.Table["commitLogDirCapacity"], "Free : "); ok {
			b.DiskFree = strings.TrimRight(free, ". ")
		}
		b.InPerSecond = figure(r, "putTps")
		b.OutPerSecond = figure(r, "getTransferredTps", "getTransferedTps")
		b.WriteMillis = figure(r, "putLatency99")
		if wait := figure(r, "sendThreadPoolQueueHeadWaitTimeMills"); wait != nil {
			b.SendWaitMillis = new(int64(*wait))
		}
		b.OldestMessageAt = moment(r, "earliestMessageTimeStamp")
		out = append(out, b)
	}
	return out
}

// fullDisk is the used part of a disk above which a broker refuses messages. It is the default of
// diskSpaceWarningLevelRatio, which brokers do not tell.
const fullDisk = 0.9

// FullDisks returns the sorted names of the masters with a full disk, as far as that is known without
// asking.
func (w *Watcher) FullDisks() (names []string) {
	w.mu.Lock()
	masters := w.masters
	w.mu.Unlock()
	for name, m := range masters {
		if _, r := m.report(); !m.isLost() {
			if used := figure(r, "commitLogDiskRatio"); used != nil && *used > fullDisk {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	return names
}

// figure returns the first number of an entry, or nil if there is none, or -1, which means the same, or
// one that is absurd.
func figure(r *brokers.Runtime, names ...string) *float64 {
	if n := r.Number(0, names...); n >= 0 && n < 1<<62 {
		return &n
	}
	return nil
}

// moment returns the time of an entry, or nil.
func moment(r *brokers.Runtime, name string) *api.Time {
	if ms := figure(r, name); ms != nil {
		return timeOf(int64(*ms))
	}
	return nil
}

// Figures are the figures of one master as it sent them, for metrics.
type Figures struct {
	Cluster, Broker, Addr string
	// State is that of [api.BrokerTraffic].
	State string
	// Runtime is what the broker said about itself, empty if nothing was read.
	Runtime brokers.Runtime
	// Topics are those of which something was read, without system topics.
	Topics map[string]TopicFigures
	// Groups are the consumer groups by topic, sorted by topic and group.
	Groups []GroupFigures
	// Issue is set while offsets cannot be read from the master.
	Issue *api.BrokerIssue
	// ReadAt is when offsets were last read, from the master or a slave; zero if never.
	ReadAt time.Time
	// Slaves are the slaves as last compared with the master.
	Slaves []api.SlaveStatus
}

// TopicFigures are the figures of a topic on one broker.
type TopicFigures struct {
	// InTotal is the sum of the broker offsets. It falls if the topic is created anew.
	InTotal int64
	// Produced starts at InTotal and only rises.
	Produced int64
	// Stale is whether these are last known values, System whether it is a system topic.
	Stale, System bool
	// InPerSecond is NaN until it has been read twice, BytesPerSecond 0 without [Options].Sizes.
	InPerSecond, BytesPerSecond float64
}

// GroupFigures are how far a group is with a topic on one broker.
type GroupFigures struct {
	Group, Topic string
	// Retry is whether the topic has messages of the group that wait for another attempt.
	Retry bool
	Lag   int64
	// Position is the sum over the queues.
	Position int64
	// Consumed starts at Position and only rises. An offset reset adds nothing to it.
	Consumed int64
	// Stale is whether these are last known values.
	Stale bool
	// OutPerSecond and BytesPerSecond are as in [TopicFigures].
	OutPerSecond, BytesPerSecond float64
	// DelayMillis is the age of the oldest message not consumed yet, -1 if it is unknown.
	DelayMillis int64
}

// Figures returns the figures of all masters, sorted by name. The runtime tables must not be
// changed.
func (w *Watcher) Figures(ctx context.Context) []Figures {
	masters, crews := w.want(ctx)
	all := make([]Figures, len(masters))
	byName := make(map[string]*Figures, len(masters))
	for i, name := range slices.Sorted(maps.Keys(masters)) {
		b, r := masters[name].report()
		if masters[name].isLost() {
			r = new(brokers.Runtime)
		}
		all[i] = Figures{Cluster: b.ClusterName, Broker: name, Addr: b.BrokerAddr, State: b.State, Runtime: *r, Topics: make(map[string]TopicFigures)}
		byName[name] = &all[i]
	}
	sums(w.opts.Registry.Snapshot(), masters, crews, nil, func(t *sum) {
		for _, part := range t.parts {
			f := byName[part.broker]
			f.Topics[t.name] = TopicFigures{InTotal: part.end, InPerSecond: part.in, BytesPerSecond: part.size}
			for _, p := range part.groups {
				if !consumes(crews, p.group.Value(), t.name) {
					continue
				}
				position, _ := part.total(p)
				f.Groups = append(f.Groups, GroupFigures{
					Group: p.group.Value(), Topic: t.name, Retry: t.kind == convert.TypeRetry, Lag: p.lag, Position: position,
					OutPerSecond: p.out, BytesPerSecond: p.size, DelayMillis: int64(p.delay),
				})
			}
		}
	})
	return all
}
