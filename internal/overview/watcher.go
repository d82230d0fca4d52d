package overview

import (
	"bytes"
	"context"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

const (
	// changeBuffer is how many changes can wait between two calls of follow.
	changeBuffer = 1 << 14
	// followInterval is the longest time between two calls of follow. While brokers come and go all
	// the time it is busyInterval, because changes that wait need memory.
	followInterval = time.Second
	busyInterval   = 50 * time.Millisecond
	// recordInterval is the longest time between two answers that are remembered.
	recordInterval = 5 * time.Second
	// answerInterval is the shortest time between two answers. If one takes long it is longer, up
	// to maxAge, so that answering takes at most a twentieth of the time.
	answerInterval = 200 * time.Millisecond
	// maxAge is how long an answer is good if no revision follows: silence is no change.
	maxAge = time.Second
)

// Watcher follows a registry and describes its state. Its methods may be called concurrently.
type Watcher struct {
	// Lookups, if not nil, returns the number of routes that clients have asked for. It is set
	// before Run.
	Lookups func() uint64
	// Mirrors is whether the registry is filled from other name servers. It is set before Run.
	Mirrors bool
	// Log gets the headlines of brokers that are late, which are no change of the registry. It is
	// set before Run.
	Log *slog.Logger

	registry *registry.Registry
	counted  atomic.Pointer[topicStats]
	mirror   atomic.Pointer[Mirror]

	mu       sync.Mutex // guards the memory of what happened
	sub      *registry.Subscription
	day      day
	gone     goneTopics
	expected expectedTopics
	// deleted is topics that gone may still have.
	deleted map[string]bool
	// before is the state when changes were last taken in.
	before *registry.Snapshot

	answering   sync.Mutex            // guards the answers
	answers     [2]*Answer            // by language
	others      func() []api.Incident // see Report
	routeSource func() string         // see SetRouteSource
	peers       Peers                 // see SetPeers
}

// Answer is an overview in one language. All readers share it.
type Answer struct {
	api.Overview
	// JSON is the overview encoded. ETag is a hash of it without the revision and the time, in
	// quotes.
	JSON []byte
	ETag string
	// NoBrokers is whether no broker is registered, although some were or a peer has some.
	NoBrokers bool

	language lang.Language
	hasPeers bool
	at       time.Time
	took     time.Duration
	revision uint64
}

// New returns a watcher, which follows the registry from now on.
func New(r *registry.Registry) *Watcher {
	gob.Register(api.Time{}) // values of sentences
	gob.Register(api.Names{})
	w := &Watcher{registry: r, Log: slog.New(slog.DiscardHandler), gone: make(goneTopics), deleted: make(map[string]bool), day: newDay(time.Now())}
	w.expected = make(expectedTopics)
	w.routeSource = func() string { return "" }
	w.before, w.sub = r.Subscribe(changeBuffer)
	return w
}

// Run takes in changes and remembers answers until ctx ends, whether or not somebody asks.
func (w *Watcher) Run(ctx context.Context) {
	tick := time.NewTicker(followInterval)
	defer tick.Stop()
	var last *Answer
	for {
		select {
		case <-ctx.Done():
			w.mu.Lock()
			defer w.mu.Unlock()
			w.sub.Close()
			return
		case <-tick.C:
			w.mu.Lock()
			tick.Reset(followInterval)
			if len(w.sub.C) > 4 {
				tick.Reset(busyInterval)
			}
			w.follow()
			if w.Lookups != nil {
				total := w.Lookups()
				w.day.Counts.at(time.Now()).Lookups += total - w.day.lookups
				w.day.lookups = total
			}
			w.mu.Unlock()
			if last == nil || time.Since(last.at) > max(recordInterval, 20*last.took) || last.revision != w.registry.Snapshot().Revision && time.Since(last.at) > max(followInterval, 20*last.took) {
				last = w.record()
			}
		}
	}
}

// catchUp takes in the changes until now and forgets deleted topics. w.mu must be held.
func (w *Watcher) catchUp() {
	w.follow()
	if len(w.deleted) > 0 {
		w.gone.drop(w.deleted)
		clear(w.deleted)
	}
}

// withMemory calls f with the memory of what happened locked and up to date.
func (w *Watcher) withMemory(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.catchUp()
	f()
}

// follow takes in the changes until now. w.mu must be held.
func (w *Watcher) follow() {
	before := w.registry.Snapshot()
	for range changeBuffer + 1 { // no more were waiting
		select {
		case c, ok := <-w.sub.C:
			if !ok {
				if !w.sub.Lagged() {
					return // closed by Run
				}
				_, w.sub = w.registry.Subscribe(changeBuffer)
				continue
			}
			s := w.registry.Snapshot() // not before, which may be older than the change
			w.gone.add(c, w.before, s, w.deleted)
			w.expected.add(c, w.before, s)
			w.day.add(c, s)
		default:
			w.before = before
			return
		}
	}
}

// Report adds incidents that f returns to all later overviews. f must not call the watcher.
func (w *Watcher) Report(f func() []api.Incident) {
	w.answering.Lock()
	defer w.answering.Unlock()
	w.others = f
}

// Lost returns, for each topic that is not writable since brokers left that had it, or came back
// without it, those brokers.
func (w *Watcher) Lost() map[string][]string {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.catchUp()
	w.settleExpected()
	s := w.registry.Snapshot()
	lost := w.expected.missed(s)
	maps.Copy(lost, w.missing(s))
	return lost
}

// missing is Lost for a snapshot and the brokers that are away. After a restart, topics of brokers that
// have yet to return are not missing.
func (w *Watcher) missing(s *registry.Snapshot) map[string][]string {
	out := w.gone.byTopic(s, func(name string, closed bool) bool {
		t := s.Topic(name)
		return t == nil || !closed && !s.Writable(t)
	})
	for _, m := range w.day.awaited(s) {
		for _, t := range w.day.Topics[m.Name] {
			delete(out, strings.TrimSuffix(t, closedMark))
		}
	}
	return out
}

// Forget removes the members of a broker that left and the topics that it came back without, and reports
// whether there were any.
func (w *Watcher) Forget(broker string) bool {
	known := false
	w.withMemory(func() {
		w.settleExpected()
		n := len(w.day.Left)
		w.day.Left = slices.DeleteFunc(w.day.Left, func(l Left) bool { return l.Name == broker })
		known = len(w.day.Left) < n || len(w.expected[broker].Topics) > 0
		delete(w.expected, broker)
		delete(w.gone, broker)
	})
	w.answering.Lock()
	defer w.answering.Unlock()
	clear(w.answers[:])
	return known
}

// Now returns the current overview, which contains all changes before the call. It is computed a
// few times a second at most, so a caller may wait for the next time.
func (w *Watcher) Now(l lang.Language) *Answer {
	want := w.registry.Snapshot().Revision
	w.answering.Lock()
	defer w.answering.Unlock()
	if last := w.answers[l]; last != nil {
		age := time.Since(last.at)
		if last.revision >= want && age < maxAge {
			return last
		}
		time.Sleep(min(max(answerInterval, 20*last.took), maxAge) - age) //nolint:forbidigo // limits how often answers are computed
	}
	w.answers[l] = w.answer(l)
	return w.answers[l]
}

// Recent returns the overview as it was at most a second ago, without waiting.
func (w *Watcher) Recent() *Answer {
	w.answering.Lock()
	last := w.answers[lang.English]
	w.answering.Unlock()
	if last != nil && time.Since(last.at) < maxAge {
		return last
	}
	return w.Now(lang.English)
}

// topicStats returns the count of the topics of a view.
func (w *Watcher) topicStats(v *convert.View) *topicStats {
	c := w.counted.Load()
	if c == nil || c.revision != v.Snapshot.Revision {
		c = count(v)
		w.counted.Store(c)
	}
	return c
}

// Types returns the number of topics of each type, which must not be changed.
func (w *Watcher) Types(v *convert.View) map[string]int { return w.topicStats(v).types }

// Closed reports whether a topic that is not writable was closed on purpose.
func (w *Watcher) Closed(v *convert.View, t *registry.Topic) bool {
	return len(w.topicStats(v).blocksOf(v, t)) == 0
}

func (w *Watcher) answer(l lang.Language) *Answer {
	began := time.Now()
	s := w.registry.Snapshot()
	v := &convert.View{Snapshot: s, Now: began}
	var p *analysis
	var headlines []api.Headline
	var oldest *api.Time
	w.withMemory(func() {
		left := w.day.left()
		w.gone.keep(left)
		p = newAnalysis(v, w.topicStats(v), left, w.gone, w.missing(s), w.day.Began)
		w.settleExpected()
		p.missed = w.expected.missed(s)
		headlines, oldest = w.day.headlines(began, maxHeadlines), w.day.Past.oldest()
	})
	a := &Answer{Overview: p.overview(), at: began, revision: s.Revision, hasPeers: w.peers != nil}
	w.withMemory(func() {
		if !w.day.due.IsZero() { // brokers may have yet to return
			maps.Copy(p.began, w.day.Began)
		}
		w.day.Began = p.began
	})
	a.News, a.Oldest = headlines, oldest
	if w.others != nil {
		a.Incidents = append(a.Incidents, w.others()...)
	}
	if w.Mirrors {
		w.describeMirror(&a.Overview)
	} else {
		w.describeNode(a, len(s.Groups()) == 0)
	}
	a.write(l)
	a.encode(v.CurrentRevision())
	a.took = time.Since(began)
	return a
}

// maxHeadlines is the number of headlines in an overview.
const maxHeadlines = 20

// Gone returns the names and addresses of all brokers that left and are not back.
func (a *Answer) Gone() []string { return a.membersIn(gone) }

func (a *Answer) membersIn(state string) (out []string) {
	for _, c := range a.Clusters {
		for _, set := range c.Sets {
			for _, m := range set.Members {
				if m.State == state {
					out = append(out, set.BrokerName+" at "+m.BrokerAddr)
				}
			}
		}
	}
	return out
}

// encode sets JSON and ETag. The hash is without the revision and the time, which come first.
func (a *Answer) encode(revision string) {
	at := a.At
	a.At, a.Revision = nil, ""
	text, err := json.Marshal(a.Overview)
	if err != nil {
		panic("overview: encode an answer: " + err.Error()) // impossible for its types
	}
	a.ETag = `"` + convert.Digest(text) + `"`
	a.At, a.Revision = at, revision
	when, _ := at.MarshalJSON() // never fails
	a.JSON = fmt.Appendf(nil, `{"revision":%q,"at":%s%s`+"\n", revision, when, bytes.TrimPrefix(text, []byte(`{"revision":""`)))
}
