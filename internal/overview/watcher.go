package overview

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/internal/convert"
	"fingerpost/registry"
)

const (
	// changeBufferSize is how many changes can queue up between two calls of applyChanges.
	changeBufferSize = 1 << 14
	// applyInterval is the longest time between two calls of applyChanges. busyApplyInterval replaces it while changes are
	// frequent, because queued changes hold memory.
	applyInterval     = time.Second
	busyApplyInterval = 50 * time.Millisecond
	// historyInterval is how often a diagnosis is added to the history while the registry does not change.
	historyInterval = 5 * time.Second
)

// Watcher follows a registry and describes its state. Its methods may be called concurrently.
type Watcher struct {
	// Lookups, if not nil, returns the total number of route lookups so far. It is set before Run.
	Lookups func() uint64
	// Mirrors is whether the registry is filled from other name servers. It is set before Run.
	Mirrors bool
	// Log receives warnings about late heartbeats, for which the registry emits no change. It is set before Run.
	Log *slog.Logger

	registry    *registry.Registry
	cachedStats atomic.Pointer[topicStats]

	mu              sync.Mutex // guards the fields of this block
	sub             *registry.Subscription
	appliedSnapshot *registry.Snapshot // the registry as of the last applyChanges
	lastApplied     uint64             // the number of the last applied change
	records         lossRecords
	history         recentHistory
	findingStarts   map[string]time.Time // when each finding began, by ID
	sightings       map[string]sighting  // see [nextSightings]
	// previousShutdown is when the previous process ended. Its members must register again by registerDeadline, which is
	// reset to zero once it has passed.
	previousShutdown, registerDeadline time.Time

	diagnoseMu sync.Mutex // held while a diagnosis is made, and guards sources
	sources    sources
	published  atomic.Pointer[Diagnosis]
	mirror     atomic.Pointer[Mirror]
	traffic    atomic.Pointer[Traffic]
}

// New returns a watcher, which follows the registry from now on.
func New(r *registry.Registry) *Watcher {
	w := &Watcher{registry: r, Log: slog.New(slog.DiscardHandler), records: make(lossRecords), history: newRecentHistory(time.Now())}
	w.subscribe()
	return w
}

// Run applies registry changes and records diagnoses in the history until ctx ends, even if nobody requests an overview.
func (w *Watcher) Run(ctx context.Context) {
	tick := time.NewTicker(applyInterval)
	defer tick.Stop()
	var last *Diagnosis
	for {
		select {
		case <-ctx.Done():
			w.mu.Lock()
			defer w.mu.Unlock()
			w.sub.Close()
			return
		case <-tick.C:
			tick.Reset(w.applyChangesAndCountLookups())
			if w.isHistoryEntryDue(last) {
				last = w.recordDiagnosis()
			}
		}
	}
}

// applyChangesAndCountLookups applies pending changes, counts route lookups, and returns the delay until its next call.
func (w *Watcher) applyChangesAndCountLookups() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	isBusy := len(w.sub.C) > 4
	w.applyChanges()
	if w.Lookups != nil {
		total := w.Lookups()
		w.history.timelineCounts.at(time.Now()).Lookups += total - w.history.lastLookupTotal
		w.history.lastLookupTotal = total
	}
	if isBusy {
		return busyApplyInterval
	}
	return applyInterval
}

func (w *Watcher) isHistoryEntryDue(last *Diagnosis) bool {
	if last == nil {
		return true
	}
	interval := historyInterval
	if last.revision != w.registry.Snapshot().Revision {
		interval = applyInterval
	}
	return time.Since(last.at) > max(interval, last.cooldown())
}

// withChangesApplied applies pending changes and calls f, with w.mu held.
func (w *Watcher) withChangesApplied(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.applyChanges()
	f()
}

// withReconciledRecords is like withChangesApplied, but also reconciles the records with the snapshot that it passes to f.
func (w *Watcher) withReconciledRecords(f func(*registry.Snapshot)) {
	w.withChangesApplied(func() {
		s, now := w.appliedSnapshot, time.Now()
		w.records.reconcile(s, now)
		isMirrorEmpty := w.Mirrors && len(s.Groups()) == 0 // no name server has answered yet
		if !w.registerDeadline.IsZero() && !now.Before(w.registerDeadline) && !isMirrorEmpty {
			w.registerDeadline = time.Time{}
			w.records.giveUpWaiting(w.previousShutdown)
			w.records.reconcile(s, now)
		}
		f(s)
	})
}

// applyChanges applies pending registry changes to the records and the history, and advances w.appliedSnapshot to match.
// w.mu must be held.
func (w *Watcher) applyChanges() {
	tail := w.registry.Tail()
	for w.lastApplied < tail.Last {
		c, ok := <-w.sub.C // returns promptly: every change up to tail.Last has been sent, or is being sent
		if !ok {
			if w.sub.Lagged() { // otherwise Run has closed the subscription
				w.subscribe()
				return
			}
			break
		}
		if c.Number > w.lastApplied {
			w.records.applyChange(c, w.appliedSnapshot, tail.Snapshot)
			w.history.addChange(c, tail.Snapshot.Epoch)
			w.lastApplied = c.Number
		}
	}
	w.appliedSnapshot = tail.Snapshot
}

// subscribe follows the registry from now on.
func (w *Watcher) subscribe() {
	_, w.sub = w.registry.Subscribe(changeBufferSize)
	tail := w.registry.Tail()
	w.appliedSnapshot, w.lastApplied = tail.Snapshot, tail.Last
}

// Left returns the members that left within the last day and are not back, sorted by name and id.
func (w *Watcher) Left() (offline []Left) {
	w.withReconciledRecords(func(*registry.Snapshot) { offline = w.records.offlineMembers() })
	return offline
}

// LeftWith returns the sorted names of the brokers that left and had the topic.
func (w *Watcher) LeftWith(topic string) (brokers []string) {
	// Every lookup of a missing topic calls this method, so reconcile the records only if one of them has the topic.
	w.withChangesApplied(func() { brokers = w.records.brokersWithTopic(topic) })
	if len(brokers) == 0 {
		return nil
	}
	w.withReconciledRecords(func(s *registry.Snapshot) {
		brokers = slices.DeleteFunc(w.records.brokersWithTopic(topic), func(broker string) bool {
			return !w.records.isSetOffline(s, broker)
		})
	})
	return brokers
}

// LeftByTopic maps each topic to the sorted names of the offline brokers that had it.
func (w *Watcher) LeftByTopic() (brokers map[string][]string) {
	w.withReconciledRecords(func(s *registry.Snapshot) {
		brokers = w.records.offlineBrokersByTopic(s, func(string, formerTopic) bool { return true })
	})
	return brokers
}

// Lost maps unwritable topics to the brokers responsible: brokers that went offline, or came back without the topic.
func (w *Watcher) Lost() (brokers map[string][]string) {
	w.withReconciledRecords(func(s *registry.Snapshot) {
		brokers = w.records.missingTopics(s)
		maps.Copy(brokers, w.records.lostTopics(s))
	})
	return brokers
}

// TopicDeleted stops expecting brokers to register a topic that was deleted in a cluster ("" for all clusters). The
// watcher must be told, because the registry emits no change if no registered broker had the topic.
func (w *Watcher) TopicDeleted(topic, cluster string) {
	w.withChangesApplied(func() { w.records.stopExpecting(topic, cluster) })
}

// Forget drops a broker set's offline members and missing topics, and reports whether there were any.
func (w *Watcher) Forget(broker string) (wasRemoved bool) {
	w.diagnoseMu.Lock() // so that no earlier diagnosis is published afterwards
	defer w.diagnoseMu.Unlock()
	w.withReconciledRecords(func(s *registry.Snapshot) {
		r := w.records[broker]
		wasRemoved = r != nil && (len(r.offline) > 0 || len(r.topics) > 0 && !isAbsentFromRoutes(s, broker))
		if wasRemoved {
			delete(w.records, broker)
			w.records.getOrCreate(broker, r.cluster).unwritableSince = r.unwritableSince // the set may still be unwritable
		}
	})
	w.published.Store(nil)
	return wasRemoved
}

// topicStats returns the topic statistics of a view, cached by revision.
func (w *Watcher) topicStats(v *convert.View) *topicStats {
	c := w.cachedStats.Load()
	if c == nil || c.revision != v.Snapshot.Revision {
		c = newTopicStats(v)
		w.cachedStats.Store(c)
	}
	return c
}

// Types returns the number of topics of each type. The caller must not modify the map.
func (w *Watcher) Types(v *convert.View) map[string]int { return w.topicStats(v).countByType }

// Closed reports whether an unwritable topic is configured as read-only, rather than blocked by a failure or a wipe.
func (w *Watcher) Closed(v *convert.View, t *registry.Topic) bool {
	return len(w.topicStats(v).blockersOf(v, t)) == 0
}
