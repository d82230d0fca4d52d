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
	// historyInterval is how often a [Diagnosis] (the problems detected at one moment) is added to
	// the history while the registry does not change.
	historyInterval = 5 * time.Second
)

// Watcher follows a registry's changes, detects problems, and keeps the history of the last day.
// Its methods may be called concurrently.
type Watcher struct {
	// Lookups, if not nil, returns the total number of route lookups so far. It is set before Run.
	Lookups func() uint64
	// Mirrors is true if the registry is a copy that is read from other name servers. It is set
	// before Run.
	Mirrors bool
	// Log receives warnings about late heartbeats. The watcher logs them because the registry does
	// not report them as changes. Log is set before Run.
	Log *slog.Logger

	registry    *registry.Registry
	cachedStats atomic.Pointer[topicStats]

	mu              sync.Mutex // guards the fields of this block
	sub             *registry.Subscription
	appliedSnapshot *registry.Snapshot // the registry as of the last applyChanges
	lastApplied     uint64
	// lossRecords tracks what each broker set has lost: members (master or slaves), topics, or the
	// ability to accept writes.
	records       lossRecords
	history       recentHistory
	findingStarts map[string]time.Time // when each problem began, by its ID
	sightings     map[string]sighting  // when polling the brokers showed each problem, by its ID
	// previousShutdown is when this server stopped before its restart. The brokers that were
	// registered then count as offline unless they register again by registerDeadline. The deadline
	// is reset to zero once it has passed.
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

// withReconciledRecords is like withChangesApplied, but before it calls f, it also updates
// w.lossRecords to match the current snapshot and drops expired entries. f gets that snapshot.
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

// applyChanges applies pending registry changes to w.lossRecords and w.history, and advances
// w.appliedSnapshot to match. w.mu must be held.
func (w *Watcher) applyChanges() {
	tail := w.registry.Tail()
	for w.lastApplied < tail.Last {
		c, ok := <-w.sub.C // returns promptly: every change up to tail.Last has been sent, or is being sent
		if !ok {
			// The channel is closed either because its buffer overflowed, or because Run has ended.
			if w.sub.Lagged() {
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

// subscribe starts a new subscription to the registry's changes. Earlier changes are skipped.
func (w *Watcher) subscribe() {
	_, w.sub = w.registry.Subscribe(changeBufferSize)
	tail := w.registry.Tail()
	w.appliedSnapshot, w.lastApplied = tail.Snapshot, tail.Last
}

// Left returns the brokers that went offline within the last day and are not back, sorted by name
// and id.
func (w *Watcher) Left() (offline []Left) {
	w.withReconciledRecords(func(*registry.Snapshot) { offline = w.records.offlineMembers() })
	return offline
}

// LeftWith returns the sorted names of the offline broker sets that had the topic.
func (w *Watcher) LeftWith(topic string) (brokers []string) {
	// Every lookup of a missing topic calls this method. To keep that cheap, skip
	// withReconciledRecords unless some loss record has the topic.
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

// LeftByTopic maps each topic to the sorted names of the offline broker sets that had it.
func (w *Watcher) LeftByTopic() (brokers map[string][]string) {
	w.withReconciledRecords(func(s *registry.Snapshot) {
		brokers = w.records.offlineBrokersByTopic(s, func(string, formerTopic) bool { return true })
	})
	return brokers
}

// Lost returns the topics that are unwritable because a broker set went offline, or came back
// without them. It maps each topic to the names of those broker sets.
func (w *Watcher) Lost() (brokers map[string][]string) {
	w.withReconciledRecords(func(s *registry.Snapshot) {
		brokers = w.records.missingTopics(s)
		maps.Copy(brokers, w.records.lostTopics(s))
	})
	return brokers
}

// TopicDeleted tells the watcher that a topic was deleted in a cluster ("" for all clusters), so
// that it no longer reports the topic as missing. The watcher cannot rely on the registry for this:
// deleting a topic that no registered broker has causes no change there.
func (w *Watcher) TopicDeleted(topic, cluster string) {
	w.withChangesApplied(func() { w.records.stopExpecting(topic, cluster) })
}

// Forget stops reporting a broker set's offline members and missing topics. It returns false if
// there were none.
func (w *Watcher) Forget(broker string) (wasRemoved bool) {
	// Wait for a running diagnosis, or it could publish the forgotten problems afterwards.
	w.diagnoseMu.Lock()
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

// topicStats returns the topic statistics of v's registry snapshot. They are cached by revision.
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

// Closed reports whether the unwritable topic t is read-only by configuration. It returns false if
// the cause is a failure or a wiped write permission.
func (w *Watcher) Closed(v *convert.View, t *registry.Topic) bool {
	return len(w.topicStats(v).blockersOf(v, t)) == 0
}
