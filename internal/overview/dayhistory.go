package overview

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
)

// overviewHistory holds the overviews (the state of all clusters, with their problems) of the last
// day, as a series of frames. The first frame is complete, and each later frame is a delta.
type overviewHistory struct {
	Frames []*historyFrame
	latest *historyFrame // the result of applying all frames in order
	size   int
}

// historyFrame is the overview at one time. In a delta, Clusters and Sets hold only the entries that have changed.
type historyFrame struct {
	At time.Time
	// Reach counts all topics, the writable ones and the readable ones.
	Reach     api.Reach
	Incidents []api.Incident
	// Clusters has the same counts as Reach, by cluster name.
	Clusters map[string]api.Reach
	Sets     map[string]brokerState
}

// brokerSetState is the state of a broker set in a frame. The zero value is a removal marker: it
// says that the set no longer exists.
type brokerState struct {
	Cluster string
	api.BrokerMap
}

func (s brokerState) isAbsent() bool { return s.State == "" }

const (
	// maxHistorySize limits the history to a few megabytes. Sizes count items, not bytes: each broker
	// set, broker, cluster and incident counts as one. See [historyFrame.size].
	maxHistorySize = 30_000
	// topicNamesPerSizeUnit is how many topic names count as one unit of maxHistorySize.
	topicNamesPerSizeUnit = 5
	// fullResolutionAge is the age after which frames may be merged into one per minute.
	fullResolutionAge = time.Hour
)

// newFrame returns an empty frame. It strips the monotonic clock reading from at, so frames are
// compared by wall-clock time. Note that the wall clock can be set back.
func newFrame(at time.Time) *historyFrame {
	return &historyFrame{At: at.Round(0), Clusters: make(map[string]api.Reach), Sets: make(map[string]brokerState)}
}

func (f *historyFrame) size() int {
	n := 1 + len(f.Clusters)
	for i := range f.Incidents {
		n += 1 + len(f.Incidents[i].BrokerNames) + len(f.Incidents[i].TopicNames)/topicNamesPerSizeUnit
	}
	for _, s := range f.Sets {
		n += 1 + len(s.Members)
	}
	return n
}

// apply applies a later frame on top of f.
func (f *historyFrame) apply(next *historyFrame) {
	f.At, f.Reach, f.Incidents = next.At, next.Reach, next.Incidents
	maps.Copy(f.Clusters, next.Clusters)
	maps.Copy(f.Sets, next.Sets)
}

// record appends a frame if the overview has changed. It returns the broker sets whose heartbeats have just become late.
func (p *overviewHistory) record(o *api.Overview) (late []api.BrokerMap) {
	if p.latest == nil {
		p.pruneAndRecount()
	}
	f := newFrame(o.At.Time)
	f.Reach, f.Incidents = o.Reach, slices.Clone(o.Incidents)
	// A past incident must not offer the action that restores write permissions.
	for i := range f.Incidents {
		f.Incidents[i].Restorable = nil
	}
	isPresent := make(map[string]bool)
	for _, c := range o.Clusters {
		if old, ok := p.latest.Clusters[c.ClusterName]; !ok || !reflect.DeepEqual(old, c.Reach) {
			f.Clusters[c.ClusterName] = c.Reach
		}
		for _, s := range c.Sets {
			isPresent[s.BrokerName] = true
			old := p.latest.Sets[s.BrokerName]
			if s.State == convert.StateLate && old.State == stateHealthy {
				late = append(late, s)
			}
			if current := (brokerState{c.ClusterName, s}); !reflect.DeepEqual(old, current) {
				f.Sets[s.BrokerName] = current
			}
		}
	}
	for name, s := range p.latest.Sets {
		if !s.isAbsent() && !isPresent[name] {
			f.Sets[name] = brokerState{}
		}
	}
	if len(p.Frames) > 0 && len(f.Clusters)+len(f.Sets) == 0 && reflect.DeepEqual(f.Reach, p.latest.Reach) &&
		reflect.DeepEqual(f.Incidents, p.latest.Incidents) {
		return late
	}
	p.Frames = append(p.Frames, f)
	p.latest.apply(f)
	p.size += f.size()
	countBefore := len(p.Frames)
	if p.compact(f.At); len(p.Frames) < countBefore {
		p.pruneAndRecount()
	}
	return late
}

// pruneAndRecount recomputes h.latest and h.totalSize, and deletes these needless entries:
//   - removal markers of broker sets that were already absent;
//   - clusters that have no broker set in any frame.
func (p *overviewHistory) pruneAndRecount() {
	clusters := make(map[string]bool)
	for _, f := range p.Frames {
		for _, s := range f.Sets {
			if !s.isAbsent() {
				clusters[s.Cluster] = true
			}
		}
	}
	p.latest, p.size = newFrame(time.Time{}), 0
	for _, f := range p.Frames {
		maps.DeleteFunc(f.Sets, func(name string, s brokerState) bool { return s.isAbsent() && p.latest.Sets[name].isAbsent() })
		maps.DeleteFunc(f.Clusters, func(name string, _ api.Reach) bool { return !clusters[name] })
		p.latest.apply(f)
		p.size += f.size()
	}
}

// compact shrinks the history in up to three steps:
//  1. It merges the frames older than a day (retention) into the first frame.
//  2. If the history is too large, it keeps one frame per minute beyond fullResolutionAge.
//  3. If that is not enough, it merges the oldest frames.
func (p *overviewHistory) compact(now time.Time) {
	isOlderThan := func(age time.Duration, f *historyFrame) bool { return now.Sub(f.At) > age }
	if n := len(p.Frames); n > 1 && p.Frames[n-2].At.After(now) { // the clock was set back
		p.mergeFrames(func(_ int, f, _ *historyFrame) bool { return f.At.After(now) })
	}
	if len(p.Frames) > 1 && isOlderThan(retention, p.Frames[1]) {
		p.mergeFrames(func(keptCount int, _, next *historyFrame) bool { return keptCount == 1 && isOlderThan(retention, next) })
	}
	if p.size > maxHistorySize {
		p.mergeFrames(func(_ int, f, next *historyFrame) bool {
			return isOlderThan(fullResolutionAge, next) && f.At.Truncate(time.Minute).Equal(next.At.Truncate(time.Minute))
		})
	}
	if p.size > maxHistorySize {
		newest := p.Frames[len(p.Frames)-1]
		p.mergeFrames(func(keptCount int, _, next *historyFrame) bool {
			return keptCount == 1 && p.size > maxHistorySize*3/4 && next != newest
		})
	}
}

// mergeFrames merges each frame (next) into the one before it (f) if shouldMerge returns true.
// keptCount is the number of frames kept so far, including f, so it is 1 if f is the first frame.
func (p *overviewHistory) mergeFrames(shouldMerge func(keptCount int, f, next *historyFrame) bool) {
	kept := p.Frames[:1]
	for _, next := range p.Frames[1:] {
		f := kept[len(kept)-1]
		if !shouldMerge(len(kept), f, next) {
			kept = append(kept, next)
			continue
		}
		p.size -= f.size() + next.size()
		f.apply(next)
		// The first frame needs no removal markers. Drop them now, or their size would force more
		// frames to be merged.
		if len(kept) == 1 {
			maps.DeleteFunc(f.Sets, func(_ string, s brokerState) bool { return s.isAbsent() })
		}
		p.size += f.size()
	}
	clear(p.Frames[len(kept):])
	p.Frames = kept
}

// clone returns a copy that is not affected when more frames are recorded.
func (p *overviewHistory) clone() (out overviewHistory) {
	for _, f := range p.Frames {
		frameCopy := newFrame(f.At)
		frameCopy.apply(f)
		out.Frames = append(out.Frames, frameCopy)
	}
	return out
}

// oldestTime returns the time of the first frame, or nil if the history is empty.
func (p *overviewHistory) oldestTime() *api.Time {
	if len(p.Frames) == 0 {
		return nil
	}
	return api.TimeOf(p.Frames[0].At)
}

// overviewAt rebuilds the overview at time t, without its summary sentences (Answer and Note). If t
// precedes the history, it uses the oldest frame. It returns nil if the history is empty.
func (p *overviewHistory) overviewAt(t time.Time) *api.Overview {
	if len(p.Frames) == 0 {
		return nil
	}
	if first := p.Frames[0].At; t.Before(first) {
		t = first
	}
	merged := newFrame(t)
	for _, f := range p.Frames {
		if f.At.After(t) {
			break
		}
		merged.apply(f)
	}
	out := &api.Overview{
		At: api.TimeOf(t), Past: true, Oldest: api.TimeOf(p.Frames[0].At), Reach: merged.Reach,
		Incidents: append([]api.Incident{}, merged.Incidents...), Clusters: []api.ClusterMap{},
	}
	sets := make(map[string][]api.BrokerMap)
	for _, name := range slices.Sorted(maps.Keys(merged.Sets)) {
		if s := merged.Sets[name]; !s.isAbsent() {
			sets[s.Cluster] = append(sets[s.Cluster], s.BrokerMap)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(sets)) {
		out.Clusters = append(out.Clusters, api.ClusterMap{ClusterName: name, Reach: merged.Clusters[name], Sets: sets[name]})
	}
	return out
}

// troublePeriods returns the periods in which something was wrong, each described by its worst moment.
func (p *overviewHistory) troublePeriods(since time.Time) []api.Trouble {
	out := []api.Trouble{}
	writeStoppedBrokers := make(map[string]bool)
	// Each frame gets a key that identifies its main problem, or "" if it has none. Consecutive
	// frames with the same key form one period. These two variables describe the current period.
	lastKey, worstCount := "", 0
	for _, f := range p.Frames {
		for name, s := range f.Sets {
			delete(writeStoppedBrokers, name)
			if s.State == stateWritesStopped {
				writeStoppedBrokers[name] = true
			}
		}
		key, level, affectedCount, what := "", levelBad, 0, api.Sentence{}
		unwritable, unreadable := f.Reach.Unwritable(), f.Reach.Unreadable()
		var worstKind findingKind
		if len(f.Incidents) > 0 {
			worstKind, _ = kindOf(f.Incidents[0].Kind)
		}
		switch peer := savedRouteSource(f.Incidents); {
		case peer != "":
			key, level, what = kindBehindPeers, levelWarn, lang.Say("Routes from {peer}", "peer", peer)
		case unwritable > 0:
			key, affectedCount, what = "unwritable", unwritable, lang.Say("{topics} not writable", "topics", unwritable)
		case unreadable > 0:
			key, affectedCount, what = "unreadable", unreadable, lang.Say("{topics} not readable", "topics", unreadable)
		case worstKind.describeBrokers != nil && worstKind.code != kindWritesStopped:
			x := &f.Incidents[0]
			key, level, what = x.ID+" "+x.Kind, x.Level, worstKind.describeBrokers(nameList(x.BrokerNames))
		case len(writeStoppedBrokers) > 0:
			names := slices.Sorted(maps.Keys(writeStoppedBrokers))
			key, level, affectedCount, what = stateWritesStopped, levelWarn, len(names), lang.Say("Writes to {broker} stopped",
				"broker", lang.NamesOf(names, len(names)))
		}
		switch last := len(out) - 1; {
		case key != "" && key == lastKey:
			if affectedCount > worstCount {
				worstCount, out[last].What = affectedCount, what
			}
		default:
			if lastKey != "" {
				out[last].To = api.TimeOf(f.At)
			}
			if lastKey, worstCount = key, affectedCount; key != "" {
				out = append(out, api.Trouble{From: api.TimeOf(f.At), Level: level, What: what})
			}
		}
	}
	return slices.DeleteFunc(out, func(t api.Trouble) bool { return t.To != nil && t.To.Before(since) })
}
