package overview

import (
	"reflect"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/registry"
)

const (
	// maxEntries is the maximum number of headlines that are remembered.
	maxEntries = 2000
	// maxBrokerBytes bounds the total length of the broker names that entries keep beside their headlines.
	maxBrokerBytes = 256 << 10
	// joinFor is the time within which summaries of the same kind become one headline.
	joinFor = time.Minute
	// joinPastOthers replaces joinFor once another headline has followed, so that the latest change stays on top.
	joinPastOthers = 10 * time.Second
)

// entry is a headline with its cause, and its summary, which is nil after joinFor.
type entry struct {
	api.Headline
	Cause api.Cause
	// Brokers has all brokers, of which the headline names two. It is empty if they are not known.
	Brokers []string
	summary *headline.Summary
}

// addHeadline adds a summary, or joins it to one of the last minute. A broker that leaves, comes and leaves
// again has three headlines.
func (d *day) addHeadline(s *headline.Summary, revision string, at time.Time, cause registry.Cause) {
	if s.Minor {
		return
	}
	for i := len(d.news) - 1; i >= 0 && d.news[i].summary != nil; i-- {
		h := &d.news[i]
		if at.Sub(h.Time.Time) > joinFor {
			h.summary = nil
			continue
		}
		if i < len(d.news)-1 && at.Sub(h.Time.Time) > joinPastOthers {
			continue
		}
		if event := h.summary.Event(); h.summary.Join(s) {
			if h.summary.Event() != event { // the rest of a broker followed, as it did for others before
				s = h.summary
				d.news = slices.Delete(d.news, i, i+1)
				continue
			}
			joined := h.summary.Headline()
			h.What, h.Detail, h.Kind = joined.What, joined.Detail, joined.Kind
			h.Brokers = h.summary.Brokers()
			return
		}
		if h.summary.Full() || slices.ContainsFunc(s.Names(), func(n string) bool { return slices.Contains(h.summary.Names(), n) }) {
			break
		}
	}
	h := entry{Headline: s.Headline(), Cause: convert.Cause(cause), Brokers: s.Brokers(), summary: s}
	h.Revision, h.Time = revision, api.TimeOf(at)
	d.forgetRepeats(&h, headline.ByHand(cause))
	d.news = append(d.news, h)
	if n := len(d.news) - maxEntries; n > 0 {
		d.news = slices.Delete(d.news, 0, n)
	}
	d.trimBrokers()
}

// trimBrokers drops the oldest lists of brokers that exceed maxBrokerBytes.
func (d *day) trimBrokers() {
	size := 0
	for i := len(d.news) - 1; i >= 0; i-- {
		for _, name := range d.news[i].Brokers {
			size += len(name)
		}
		if size > maxBrokerBytes {
			d.news[i].Brokers = nil
		}
	}
}

// forgetRepeats leaves only the first of the headlines of the last hour that say the same as h. A
// broker that starts again and again would hide everything else. People may repeat themselves if the
// details differ.
func (d *day) forgetRepeats(h *entry, byHand bool) {
	same := func(x entry) bool {
		if h.summary.Thing() == "broker" && !slices.Equal(x.Brokers, h.Brokers) {
			return false
		}
		return x.What.Template == h.What.Template && h.Time.Sub(x.Time.Time) < time.Hour && reflect.DeepEqual(x.What.Values, h.What.Values) &&
			(!byHand || reflect.DeepEqual(x.Detail, h.Detail))
	}
	if first := slices.IndexFunc(d.news, same) + 1; first > 0 {
		d.news = d.news[:first+len(slices.DeleteFunc(d.news[first:], same))]
	}
}

// judge marks the headlines of the last minute that tell of a cause for which clients cannot write
// or read, and of one for which they soon cannot.
func (d *day) judge(incidents []api.Incident) {
	for i := len(d.news) - 1; i >= 0 && d.news[i].summary != nil; i-- {
		h := &d.news[i]
		if h.Level == bad || h.Kind != "gone" && h.Kind != "stopped" && h.Kind != "late" {
			continue
		}
		for _, x := range incidents {
			if slices.ContainsFunc(x.BrokerNames, func(b string) bool { return slices.Contains(h.summary.Names(), b) }) {
				h.Level = x.Level
				break // the worst is the first
			}
		}
	}
}

// Before returns the change sets before a moment, newest first, of which only the headlines are
// known: those of the last day that the history has no more, also of earlier processes. With patterns of
// brokers, it leaves out what is known to concern only other brokers.
func (w *Watcher) Before(t time.Time, brokers ...string) []api.ChangeSet {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.follow()
	out := []api.ChangeSet{}
	var previous time.Time
	for _, h := range slices.Backward(w.day.news) {
		if !h.Time.Before(t) || !h.narrow(brokers) {
			continue
		}
		at := h.Time
		if isSameChange := at.Equal(previous); isSameChange { // pages of events continue after a time
			at = api.TimeOf(out[len(out)-1].Time.Add(-time.Microsecond))
		}
		previous = h.Time.Time
		h.Detail = slices.Clone(h.Detail)
		out = append(out, api.ChangeSet{
			Revision: h.Revision, Time: at, Cause: h.Cause, Headline: &h.Headline, Counts: map[string]int{}, Changes: []api.Change{},
		})
	}
	return out
}

// narrow makes the headline speak of the brokers that match, and reports whether there may be any.
func (h *entry) narrow(patterns []string) bool {
	if len(patterns) == 0 || len(h.Brokers) == 0 {
		return true
	}
	matching := slices.DeleteFunc(slices.Clone(h.Brokers), func(name string) bool { return !convert.MatchAny(patterns, name) })
	if len(matching) == 0 {
		return false
	}
	headline.Narrow(&h.Headline, matching)
	return true
}

// headlines returns the last n headlines until a moment, newest first.
func (d *day) headlines(until time.Time, n int) []api.Headline {
	out := []api.Headline{}
	for _, h := range slices.Backward(d.news) {
		if len(out) == n {
			break
		}
		if !h.Time.After(until) {
			out = append(out, h.Headline)
		}
	}
	return out
}
