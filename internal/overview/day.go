package overview

import (
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/headline"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// retention is how long the history and offline members are kept.
const retention = 24 * time.Hour

// recentHistory holds the headlines, counters and overviews of the last 24 hours. Watcher.mu guards it.
type day struct {
	entries         []headlineEntry // oldest first
	counts          counts
	past            overviewHistory
	lastLookupTotal uint64 // the previous result of Watcher.Lookups
}

func newDay(now time.Time) day {
	return day{counts: counts{Rows: make([]stepCounts, daySteps), FirstStep: stepOf(now)}}
}

func (d *day) add(c *registry.Change, epoch string) {
	for _, s := range slices.Backward(headline.Summarize(c)) { // the most important headline is added last, so it is shown first
		d.addHeadline(s, registry.FormatRevision(epoch, c.Revision), c.Time, c.Cause)
	}
	d.count(c)
}

// recordDiagnosis saves the current [Diagnosis] in the history, as an overview, and returns it. The registry emits no
// change when a broker's heartbeats become late, so the headline (a one-line event) for that is added and logged here.
func (w *Watcher) recordDiagnosis() *Diagnosis {
	d := w.Current()
	o := d.historyOverview()
	var late []api.BrokerMap
	w.withMemory(func() {
		late = w.day.past.record(o)
		for _, s := range late {
			w.day.addHeadline(headline.LateHeartbeat(s.BrokerName, s.Since.Time), d.revisionText, d.at, registry.Cause{Face: "server"})
		}
		w.day.setHeadlineLevels(o.Incidents)
	})
	for _, s := range late {
		summary := headline.LateHeartbeat(s.BrokerName, s.Since.Time)
		h := summary.Headline()
		headline.Write(lang.English, d.at, &h)
		w.Log.Warn(h.What.Text, "event", summary.Event(), "broker", s.BrokerName, "detail", h.Detail[0].Text) //nolint:sloglint // the headline is the message
	}
	return d
}

// OverviewAt returns the overview at time t, or the oldest overview if t precedes the history.
func (w *Watcher) At(now *Diagnosis, t time.Time, reader Reader) *Answer {
	var o *api.Overview
	var headlines []api.Headline
	w.withMemory(func() { o, headlines = w.day.past.at(t), w.day.headlines(t, maxHeadlines) })
	if o == nil || !t.Before(now.at) {
		return now.Answer(reader)
	}
	o.News = headlines
	o.Answer, o.Note = pastHeadline(o, now)
	if !reader.MayListTopics {
		o.News = headline.WithoutTopicNames(o.News)
		for i, x := range savedFindings(o.Incidents) {
			o.Incidents[i] = x.redacted()
		}
	}
	return newAnswer(o, now, reader.Language)
}

// Timeline returns the change counts, lookup rates and periods of trouble of the last hour, or of the last day.
func (w *Watcher) Timeline(l lang.Language, wholeDay bool) api.Timeline {
	now := time.Now()
	var out api.Timeline
	w.withMemory(func() { out = w.day.timeline(wholeDay, now) })
	for i := range out.Trouble {
		lang.WriteAt(l, now, &out.Trouble[i].What)
	}
	return out
}
