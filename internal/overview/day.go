package overview

import (
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/headline"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// dayLong is how long everything is remembered.
const dayLong = 24 * time.Hour

// day is what happened in the last day. Watcher.mu guards it.
type day struct {
	news    []entry // oldest first
	counts  counts
	past    past
	lookups uint64 // when they were last counted
}

func newDay(now time.Time) day {
	return day{counts: counts{Rows: make([]row, daySteps), Begin: stepOf(now)}}
}

func (d *day) add(c *registry.Change, epoch string) {
	for _, s := range slices.Backward(headline.Summarize(c)) { // the most important ends up on top
		d.addHeadline(s, registry.FormatRevision(epoch, c.Revision), c.Time, c.Cause)
	}
	d.count(c)
}

// record adds the current diagnosis to the past and returns it. It logs brokers that became late, which is no
// change of the registry, with their headline.
func (w *Watcher) record() *Diagnosis {
	d := w.Current()
	o := d.forThePast()
	var late []api.BrokerMap
	w.withMemory(func() {
		late = w.day.past.record(o)
		for _, s := range late {
			w.day.addHeadline(headline.LateHeartbeat(s.BrokerName, s.Since.Time), d.revisionText, d.at, registry.Cause{Face: "server"})
		}
		w.day.judge(o.Incidents)
	})
	for _, s := range late {
		summary := headline.LateHeartbeat(s.BrokerName, s.Since.Time)
		h := summary.Headline()
		headline.Write(lang.English, d.at, &h)
		w.Log.Warn(h.What.Text, "event", summary.Event(), "broker", s.BrokerName, "detail", h.Detail[0].Text) //nolint:sloglint // the headline is the message
	}
	return d
}

// At returns the overview of an earlier moment, or of the earliest that is known. now is the current diagnosis.
func (w *Watcher) At(now *Diagnosis, t time.Time, reader Reader) *Answer {
	var o *api.Overview
	var headlines []api.Headline
	w.withMemory(func() { o, headlines = w.day.past.at(t), w.day.headlines(t, maxHeadlines) })
	if o == nil || !t.Before(now.at) {
		return now.Answer(reader)
	}
	o.News = headlines
	o.Answer, o.Note = headlineThen(o, now)
	if !reader.MayListTopics {
		o.News = headline.WithoutTopicNames(o.News)
		for i, x := range savedFindings(o.Incidents) {
			o.Incidents[i] = x.public()
		}
	}
	return newAnswer(o, now, reader.Language)
}

// Timeline returns the last hour or the last day in steps.
func (w *Watcher) Timeline(l lang.Language, whole bool) api.Timeline {
	now := time.Now()
	var out api.Timeline
	w.withMemory(func() { out = w.day.timeline(whole, now) })
	for i := range out.Trouble {
		lang.WriteAt(l, now, &out.Trouble[i].What)
	}
	return out
}
