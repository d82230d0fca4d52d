package overview

import (
	"maps"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// Memory returns what the watcher knows. It must not be changed.
func (w *Watcher) Memory() *Memory {
	s := w.registry.Snapshot()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.catchUp()
	m := w.day.Memory
	m.At, m.Left, m.News, m.Members = time.Now(), w.day.left(), slices.Clone(m.News), w.day.awaited(s)
	w.settleExpected()
	m.Expected = w.expected.clone()
	m.Topics = w.gone.withRegistered(&convert.View{Snapshot: s})
	for _, x := range m.Members {
		if m.Topics[x.Name] == nil {
			m.Topics[x.Name] = w.day.Topics[x.Name]
		}
	}
	m.Counts.Rows, m.Past = slices.Clone(m.Counts.Rows), past{}
	for _, f := range w.day.Past.Frames {
		own := newFrame(f.At)
		own.add(f)
		m.Past.Frames = append(m.Past.Frames, own)
	}
	m.Wiped = nil
	for _, g := range s.Groups() {
		if s.Wiped(g.Name) != nil {
			m.Wiped = append(m.Wiped, g.Name)
		}
		for _, x := range g.Members {
			m.Members = append(m.Members, s.LiveOf(x).MemberInfo)
		}
	}
	return &m
}

// Remember continues what an earlier process knew. It is called after the registry is restored
// and before Run.
func (w *Watcher) Remember(m *Memory) {
	if age := time.Since(m.At); age < 0 || age > dayLong {
		return
	}
	m.updateTemplates()
	w.mu.Lock()
	defer w.mu.Unlock()
	counts := w.day.Counts
	w.day = day{Memory: *m, due: time.Now().Add(returnTime)}
	if len(m.Counts.Rows) != len(counts.Rows) { // an earlier version saved it
		w.day.Counts = counts
	}
	maps.Copy(w.gone, m.Topics)
	maps.Copy(w.expected, expectedOf(m))
	w.day.Expected = nil
	for _, broker := range m.Wiped {
		if w.registry.Snapshot().Wiped(broker) != nil {
			continue // a warm restart has kept it
		}
		w.day.addHeadline(headline.WipeLostAtRestart(broker), registry.FormatRevision(w.registry.Epoch(), 0), time.Now(), registry.Cause{Face: "server"})
	}
}

// record remembers the current answer and returns it. It logs brokers that became late, which is no
// change of the registry, with their headline.
func (w *Watcher) record() *Answer {
	a := w.Now(lang.English)
	w.mu.Lock()
	d := &w.day
	late := d.Past.record(&a.Overview)
	for _, s := range late {
		d.addHeadline(headline.LateHeartbeat(s.BrokerName, s.Since.Time), a.Revision, a.at, registry.Cause{Face: "server"})
	}
	d.judge(a.Incidents)
	if s := w.registry.Snapshot(); !w.Mirrors || len(s.Groups()) > 0 { // else no name server has answered yet
		d.checkReturned(a.at, s, w.gone)
	}
	w.mu.Unlock()
	for _, s := range late {
		summary := headline.LateHeartbeat(s.BrokerName, s.Since.Time)
		h := summary.Headline()
		headline.Write(lang.English, a.at, &h)
		w.Log.Warn(h.What.Text, "event", summary.Event(), "broker", s.BrokerName, "detail", h.Detail[0].Text) //nolint:sloglint // the headline is the message
	}
	return a
}

// At returns the overview of an earlier moment, or of the earliest that is known. now is the current one in the
// same language.
func (w *Watcher) At(now *Answer, l lang.Language, t time.Time) *Answer {
	var o *api.Overview
	var headlines []api.Headline
	w.withMemory(func() { o, headlines = w.day.Past.at(t), w.day.headlines(t, maxHeadlines) })
	if o == nil || !t.Before(now.at) {
		return now
	}
	a := &Answer{Overview: *o, at: o.At.Time, revision: now.revision}
	a.News = headlines
	a.Answer, a.Note = answerThen(o, &now.Overview)
	a.write(l)
	a.encode(now.Revision)
	return a
}

// answerThen returns the sentence at the top for an earlier moment, and the one below.
func answerThen(then, now *api.Overview) (answer, note api.Sentence) {
	if peer := routeSourceOf(then.Incidents); peer != "" {
		return lang.Say("At {at} this name server served routes from {peer}.", "at", then.At.Time, "peer", peer), note
	}
	if len(then.Clusters) == 0 {
		return lang.Say("At {at} no broker was registered.", "at", then.At.Time), note
	}
	r := then.Reach
	answer = lang.Say("At {at} all topics were writable and readable.", "at", then.At.Time)
	if n := r.Unwritable(); n > 0 {
		answer = lang.Say("At {at} producers could not write to {topics}.", "at", then.At.Time, "topics", n)
	}
	if n := r.Unreadable(); n > 0 {
		return answer, lang.Say("Consumers could not read {topics}.", "topics", n)
	}
	states := make(map[string]string)
	for _, c := range now.Clusters {
		for _, s := range c.Sets {
			states[s.BrokerName] = s.State
		}
	}
	var differ []string
	for _, c := range then.Clusters {
		for _, s := range c.Sets {
			if states[s.BrokerName] != s.State {
				differ = append(differ, s.BrokerName)
			}
		}
	}
	if differ == nil {
		return answer, lang.Say("No broker was in a different state than now.")
	}
	return answer, lang.Say("State changed since then: {broker}.", "broker", all(differ))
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
