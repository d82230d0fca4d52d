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

// past is the answers of the last day: the first one whole, of each later one what was new.
type past struct {
	Frames []*frame
	now    *frame // all of them together
	size   int
}

// frame is an answer, or a part of it. Of clusters and brokers it may have only those that are not
// as before.
type frame struct {
	At        time.Time
	Reach     api.Reach
	Incidents []api.Incident
	Clusters  map[string]api.Reach
	Sets      map[string]setThen
}

// setThen is a broker as it was. Without a state it was not there.
type setThen struct {
	Cluster string
	api.BrokerMap
}

func (s setThen) isAbsent() bool { return s.State == "" }

const (
	// maxPast bounds the memory for the past to a few megabytes: it is the number of brokers with their
	// members, clusters and incidents with their brokers in all frames.
	maxPast = 30_000
	// namesPerUnit is how many names of topics take as much memory as a broker.
	namesPerUnit = 5
	// finePast is how long each second is kept. Then the frames of a minute may become one.
	finePast = time.Hour
)

// newFrame returns an empty frame of a moment by the wall clock, which may be set back.
func newFrame(at time.Time) *frame {
	return &frame{At: at.Round(0), Clusters: make(map[string]api.Reach), Sets: make(map[string]setThen)}
}

func (f *frame) size() int {
	n := 1 + len(f.Clusters)
	for i := range f.Incidents {
		n += 1 + len(f.Incidents[i].BrokerNames) + len(f.Incidents[i].TopicNames)/namesPerUnit
	}
	for _, s := range f.Sets {
		n += 1 + len(s.Members)
	}
	return n
}

// add takes in a later frame.
func (f *frame) add(next *frame) {
	f.At, f.Reach, f.Incidents = next.At, next.Reach, next.Incidents
	maps.Copy(f.Clusters, next.Clusters)
	maps.Copy(f.Sets, next.Sets)
}

// record remembers an answer if it differs from the last one. It returns the brokers that became
// late.
func (p *past) record(o *api.Overview) (late []api.BrokerMap) {
	if p.now == nil {
		p.tidy()
	}
	f := newFrame(o.At.Time)
	f.Reach, f.Incidents = o.Reach, slices.Clone(o.Incidents)
	for i := range f.Incidents { // nothing can be done about the past
		f.Incidents[i].Restorable = nil
	}
	there := make(map[string]bool)
	for _, c := range o.Clusters {
		if old, ok := p.now.Clusters[c.ClusterName]; !ok || !reflect.DeepEqual(old, c.Reach) {
			f.Clusters[c.ClusterName] = c.Reach
		}
		for _, s := range c.Sets {
			there[s.BrokerName] = true
			old := p.now.Sets[s.BrokerName]
			if s.State == convert.StateLate && old.State == well {
				late = append(late, s)
			}
			if is := (setThen{c.ClusterName, s}); !reflect.DeepEqual(old, is) {
				f.Sets[s.BrokerName] = is
			}
		}
	}
	for name, s := range p.now.Sets {
		if !s.isAbsent() && !there[name] {
			f.Sets[name] = setThen{}
		}
	}
	if len(p.Frames) > 0 && len(f.Clusters)+len(f.Sets) == 0 && reflect.DeepEqual(f.Reach, p.now.Reach) && reflect.DeepEqual(f.Incidents, p.now.Incidents) {
		return late
	}
	p.Frames = append(p.Frames, f)
	p.now.add(f)
	p.size += f.size()
	frames := len(p.Frames)
	if p.thin(f.At); len(p.Frames) < frames {
		p.tidy()
	}
	return late
}

// tidy forgets the names that no frame needs, and sums the frames up anew. A frame needs to say that a broker is
// not there only if it was there before, and a cluster is needed only if some frame has a broker of it.
func (p *past) tidy() {
	clusters := make(map[string]bool)
	for _, f := range p.Frames {
		for _, s := range f.Sets {
			if !s.isAbsent() {
				clusters[s.Cluster] = true
			}
		}
	}
	p.now, p.size = newFrame(time.Time{}), 0
	for _, f := range p.Frames {
		maps.DeleteFunc(f.Sets, func(name string, s setThen) bool { return s.isAbsent() && p.now.Sets[name].isAbsent() })
		maps.DeleteFunc(f.Clusters, func(name string, _ api.Reach) bool { return !clusters[name] })
		p.now.add(f)
		p.size += f.size()
	}
}

// thin drops what is older than a day. If there is too much, it joins the frames of each minute
// that are older than an hour, and if that is not enough, the oldest ones.
func (p *past) thin(now time.Time) {
	old := func(age time.Duration, f *frame) bool { return now.Sub(f.At) > age }
	if n := len(p.Frames); n > 1 && p.Frames[n-2].At.After(now) { // the clock was set back
		p.join(func(_ int, f, _ *frame) bool { return f.At.After(now) })
	}
	if len(p.Frames) > 1 && old(dayLong, p.Frames[1]) {
		p.join(func(kept int, _, next *frame) bool { return kept == 1 && old(dayLong, next) })
	}
	if p.size > maxPast {
		p.join(func(_ int, f, next *frame) bool {
			return old(finePast, next) && f.At.Truncate(time.Minute).Equal(next.At.Truncate(time.Minute))
		})
	}
	if p.size > maxPast {
		newest := p.Frames[len(p.Frames)-1]
		p.join(func(kept int, _, next *frame) bool { return kept == 1 && p.size > maxPast*3/4 && next != newest })
	}
}

// join joins each frame with the next one if they should be one. kept is the number of frames up
// to the first of both.
func (p *past) join(one func(kept int, f, next *frame) bool) {
	kept := p.Frames[:1]
	for _, next := range p.Frames[1:] {
		f := kept[len(kept)-1]
		if !one(len(kept), f, next) {
			kept = append(kept, next)
			continue
		}
		p.size -= f.size() + next.size()
		f.add(next)
		if len(kept) == 1 { // at once, or the names would count against the frames that follow
			maps.DeleteFunc(f.Sets, func(_ string, s setThen) bool { return s.isAbsent() })
		}
		p.size += f.size()
	}
	clear(p.Frames[len(kept):])
	p.Frames = kept
}

// clone returns a copy that later frames do not change.
func (p *past) clone() (out past) {
	for _, f := range p.Frames {
		own := newFrame(f.At)
		own.add(f)
		out.Frames = append(out.Frames, own)
	}
	return out
}

// oldest returns the earliest moment that is known.
func (p *past) oldest() *api.Time {
	if len(p.Frames) == 0 {
		return nil
	}
	return api.TimeOf(p.Frames[0].At)
}

// at returns the answer of a moment without its sentences at the top, or of the earliest one that
// is known. It returns nil if there is none.
func (p *past) at(t time.Time) *api.Overview {
	if len(p.Frames) == 0 {
		return nil
	}
	if first := p.Frames[0].At; t.Before(first) {
		t = first
	}
	all := newFrame(t)
	for _, f := range p.Frames {
		if f.At.After(t) {
			break
		}
		all.add(f)
	}
	out := &api.Overview{
		At: api.TimeOf(t), Past: true, Oldest: api.TimeOf(p.Frames[0].At), Reach: all.Reach,
		Incidents: append([]api.Incident{}, all.Incidents...), Clusters: []api.ClusterMap{},
	}
	sets := make(map[string][]api.BrokerMap)
	for _, name := range slices.Sorted(maps.Keys(all.Sets)) {
		if s := all.Sets[name]; !s.isAbsent() {
			sets[s.Cluster] = append(sets[s.Cluster], s.BrokerMap)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(sets)) {
		out.Clusters = append(out.Clusters, api.ClusterMap{ClusterName: name, Reach: all.Clusters[name], Sets: sets[name]})
	}
	return out
}

// trouble returns the times in which something was wrong, each with what was worst.
func (p *past) trouble(since time.Time) []api.Trouble {
	out := []api.Trouble{}
	stoppedNow := make(map[string]bool)
	lastKind, worst := "", 0 // of the last one
	for _, f := range p.Frames {
		for name, s := range f.Sets {
			delete(stoppedNow, name)
			if s.State == "stopped" {
				stoppedNow[name] = true
			}
		}
		is, level, n, what := "", bad, 0, api.Sentence{}
		unwritable, unreadable := f.Reach.Unwritable(), f.Reach.Unreadable()
		var first kind // of the worst incident
		if len(f.Incidents) > 0 {
			first, _ = kindOf(f.Incidents[0].Kind)
		}
		switch peer := savedRouteSource(f.Incidents); {
		case peer != "":
			is, level, what = behind, warn, lang.Say("Routes from {peer}", "peer", peer)
		case unwritable > 0:
			is, n, what = "unwritable", unwritable, lang.Say("{topics} not writable", "topics", unwritable)
		case unreadable > 0:
			is, n, what = "unreadable", unreadable, lang.Say("{topics} not readable", "topics", unreadable)
		case first.ofMany != nil && first.code != stopped:
			x := &f.Incidents[0]
			is, level, what = x.ID+" "+x.Kind, x.Level, first.ofMany(all(x.BrokerNames))
		case len(stoppedNow) > 0:
			names := slices.Sorted(maps.Keys(stoppedNow))
			is, level, n, what = "stopped", warn, len(names), lang.Say("Writes to {broker} stopped", "broker", lang.NamesOf(names, len(names)))
		}
		switch last := len(out) - 1; {
		case is != "" && is == lastKind:
			if n > worst {
				worst, out[last].What = n, what
			}
		default:
			if lastKind != "" {
				out[last].To = api.TimeOf(f.At)
			}
			if lastKind, worst = is, n; is != "" {
				out = append(out, api.Trouble{From: api.TimeOf(f.At), Level: level, What: what})
			}
		}
	}
	return slices.DeleteFunc(out, func(t api.Trouble) bool { return t.To != nil && t.To.Before(since) })
}
