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
	// maxHeadings is the maximum number of headlines that are remembered.
	maxHeadings = 2000
	// joinFor is the time within which stories of the same kind are one headline. If there was other
	// news since, it is joinOver, because the last news has to be the first headline.
	joinFor  = time.Minute
	joinOver = 10 * time.Second
)

// heading is a headline with its cause, and its story, which is nil after joinFor.
type heading struct {
	api.Headline
	Cause api.Cause
	story *headline.Story
}

// tell adds a story, or joins it to one of the last minute. A broker that leaves, comes and leaves
// again has three headlines.
func (d *day) tell(s *headline.Story, revision string, at time.Time, cause registry.Cause) {
	if s == nil || s.Minor {
		return
	}
	for i := len(d.News) - 1; i >= 0 && d.News[i].story != nil; i-- {
		h := &d.News[i]
		if at.Sub(h.Time.Time) > joinFor {
			h.story = nil
			continue
		}
		if i < len(d.News)-1 && at.Sub(h.Time.Time) > joinOver {
			continue
		}
		if event := h.story.Event(); h.story.Join(s) {
			if h.story.Event() != event { // the rest of a broker followed, as it did for others before
				s = h.story
				d.News = slices.Delete(d.News, i, i+1)
				continue
			}
			joined := h.story.Headline()
			h.What, h.Detail, h.Kind = joined.What, joined.Detail, joined.Kind
			return
		}
		if h.story.Full() || slices.ContainsFunc(s.Names(), func(n string) bool { return slices.Contains(h.story.Names(), n) }) {
			break
		}
	}
	h := heading{s.Headline(), convert.Cause(cause), s}
	h.Revision, h.Time = revision, api.TimeOf(at)
	d.forgetRepeats(&h, headline.ByHand(cause))
	d.News = append(d.News, h)
	if n := len(d.News) - maxHeadings; n > 0 {
		d.News = slices.Delete(d.News, 0, n)
	}
}

// forgetRepeats leaves only the first of the headlines of the last hour that say the same as h. A
// broker that starts again and again would hide everything else. People may repeat themselves if the
// details differ.
func (d *day) forgetRepeats(h *heading, byHand bool) {
	same := func(x heading) bool {
		return x.What.Template == h.What.Template && h.Time.Sub(x.Time.Time) < time.Hour && reflect.DeepEqual(x.What.Values, h.What.Values) &&
			(!byHand || reflect.DeepEqual(x.Detail, h.Detail))
	}
	if first := slices.IndexFunc(d.News, same) + 1; first > 0 {
		d.News = d.News[:first+len(slices.DeleteFunc(d.News[first:], same))]
	}
}

// judge marks the headlines of the last minute that tell of a cause for which clients cannot write
// or read, and of one for which they soon cannot.
func (d *day) judge(incidents []api.Incident) {
	for i := len(d.News) - 1; i >= 0 && d.News[i].story != nil; i-- {
		h := &d.News[i]
		if h.Level == bad || h.Kind != "gone" && h.Kind != "stopped" && h.Kind != "late" {
			continue
		}
		for _, x := range incidents {
			if slices.ContainsFunc(x.BrokerNames, func(b string) bool { return slices.Contains(h.story.Names(), b) }) {
				h.Level = x.Level
				break // the worst is the first
			}
		}
	}
}

// Before returns the change sets before a moment, newest first, of which only the headlines are
// known: those of the last day that the history has no more, also of earlier processes.
func (w *Watcher) Before(t time.Time) []api.ChangeSet {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.catchUp()
	out := []api.ChangeSet{}
	for _, h := range slices.Backward(w.day.News) {
		if h.Time.Before(t) {
			h.Detail = slices.Clone(h.Detail)
			out = append(out, api.ChangeSet{
				Revision: h.Revision, Time: h.Time, Cause: h.Cause, Headline: &h.Headline, Counts: map[string]int{}, Changes: []api.Change{},
			})
		}
	}
	return out
}

// news returns the last n headlines until a moment, newest first.
func (d *day) news(until time.Time, n int) []api.Headline {
	out := []api.Headline{}
	for _, h := range slices.Backward(d.News) {
		if len(out) == n {
			break
		}
		if !h.Time.After(until) {
			h.Detail = slices.Clone(h.Detail) // the texts are written for each reader
			out = append(out, h.Headline)
		}
	}
	return out
}
