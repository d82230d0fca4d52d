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
	// changeBuffer is how many changes can wait between two calls of follow.
	changeBuffer = 1 << 14
	// followInterval is the longest time between two calls of follow. While brokers come and go all
	// the time it is busyInterval, because changes that wait need memory.
	followInterval = time.Second
	busyInterval   = 50 * time.Millisecond
	// recordInterval is the longest time between two diagnoses that are remembered.
	recordInterval = 5 * time.Second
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

	mu      sync.Mutex // guards what is remembered
	sub     *registry.Subscription
	before  *registry.Snapshot // the state when changes were last taken in
	taken   uint64             // the number of the last of them
	records records
	day     day
	starts  map[string]time.Time // of the last findings
	// lastEnded is when the last process ended, and returnBy when its members must be back, zero after that.
	lastEnded, returnBy time.Time

	diagnosing sync.Mutex // held while a diagnosis is made, and guards sources
	sources    sources
	published  atomic.Pointer[Diagnosis]
	mirror     atomic.Pointer[Mirror]
	traffic    atomic.Pointer[Traffic]
}

// New returns a watcher, which follows the registry from now on.
func New(r *registry.Registry) *Watcher {
	w := &Watcher{registry: r, Log: slog.New(slog.DiscardHandler), records: make(records), day: newDay(time.Now())}
	w.subscribe()
	return w
}

// Run takes in changes and remembers diagnoses until ctx ends, whether or not somebody asks.
func (w *Watcher) Run(ctx context.Context) {
	tick := time.NewTicker(followInterval)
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
			tick.Reset(w.followAndCount())
			if w.isRecordDue(last) {
				last = w.record()
			}
		}
	}
}

// followAndCount takes in changes and lookups, and returns the time until it should be called again.
func (w *Watcher) followAndCount() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	isBusy := len(w.sub.C) > 4
	w.follow()
	if w.Lookups != nil {
		total := w.Lookups()
		w.day.counts.at(time.Now()).Lookups += total - w.day.lookups
		w.day.lookups = total
	}
	if isBusy {
		return busyInterval
	}
	return followInterval
}

func (w *Watcher) isRecordDue(last *Diagnosis) bool {
	if last == nil {
		return true
	}
	interval := recordInterval
	if last.revision != w.registry.Snapshot().Revision {
		interval = followInterval
	}
	return time.Since(last.at) > max(interval, last.pause())
}

// withMemory calls f with what is remembered locked, after all changes until now.
func (w *Watcher) withMemory(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.follow()
	f()
}

// withRecords is withMemory with records that agree with the snapshot that f gets.
func (w *Watcher) withRecords(f func(*registry.Snapshot)) {
	w.withMemory(func() {
		s, now := w.before, time.Now()
		w.records.settle(s, now)
		isBlind := w.Mirrors && len(s.Groups()) == 0 // no name server has answered yet
		if !w.returnBy.IsZero() && !now.Before(w.returnBy) && !isBlind {
			w.returnBy = time.Time{}
			w.records.giveUpWaiting(w.lastEnded)
			w.records.settle(s, now)
		}
		f(s)
	})
}

// follow takes in the changes until now, so that the memory is exactly that of w.before. w.mu must be held.
func (w *Watcher) follow() {
	tail := w.registry.Tail()
	for w.taken < tail.Last {
		c, ok := <-w.sub.C // it has been sent, or is being sent
		if !ok {
			if w.sub.Lagged() { // else Run has closed it
				w.subscribe()
				return
			}
			break
		}
		if c.Number > w.taken {
			w.records.add(c, w.before, tail.Snapshot)
			w.day.add(c, tail.Snapshot.Epoch)
			w.taken = c.Number
		}
	}
	w.before = tail.Snapshot
}

// subscribe follows the registry from now on.
func (w *Watcher) subscribe() {
	_, w.sub = w.registry.Subscribe(changeBuffer)
	tail := w.registry.Tail()
	w.before, w.taken = tail.Snapshot, tail.Last
}

// Left returns the members that left within the last day and are not back, sorted by name and id.
func (w *Watcher) Left() (left []Left) {
	w.withRecords(func(*registry.Snapshot) { left = w.records.left() })
	return left
}

// LeftWith returns the sorted names of the brokers that left and had the topic.
func (w *Watcher) LeftWith(topic string) (brokers []string) {
	// Each lookup of a missing topic asks, so the records are settled only if one of them has the topic.
	w.withMemory(func() { brokers = w.records.withTopic(topic) })
	if len(brokers) == 0 {
		return nil
	}
	w.withRecords(func(s *registry.Snapshot) {
		brokers = slices.DeleteFunc(w.records.withTopic(topic), func(broker string) bool { return !w.records.hasLeft(s, broker) })
	})
	return brokers
}

// LeftByTopic returns, for all topics, the sorted names of the brokers that left and had them.
func (w *Watcher) LeftByTopic() (brokers map[string][]string) {
	w.withRecords(func(s *registry.Snapshot) {
		brokers = w.records.leftWith(s, func(string, formerTopic) bool { return true })
	})
	return brokers
}

// Lost returns, for each topic that is not writable since brokers left that had it, or came back
// without it, those brokers.
func (w *Watcher) Lost() (brokers map[string][]string) {
	w.withRecords(func(s *registry.Snapshot) {
		brokers = w.records.missed(s)
		maps.Copy(brokers, w.records.lost(s))
	})
	return brokers
}

// TopicDeleted ends the wait for a topic that somebody has deleted in a cluster, or in all if that is "".
// The registry does not change if no broker had the topic.
func (w *Watcher) TopicDeleted(topic, cluster string) {
	w.withMemory(func() { w.records.stopExpecting(topic, cluster) })
}

// Forget removes the members of a broker that left and the topics that it came back without, and reports
// whether there were any.
func (w *Watcher) Forget(broker string) (known bool) {
	w.diagnosing.Lock() // so that no earlier diagnosis is published afterwards
	defer w.diagnosing.Unlock()
	w.withRecords(func(s *registry.Snapshot) {
		r := w.records[broker]
		known = r != nil && (len(r.left) > 0 || len(r.topics) > 0 && !isAway(s, broker))
		if known {
			delete(w.records, broker)
			w.records.of(broker, r.cluster).since = r.since // the remaining members may still take no messages
		}
	})
	w.published.Store(nil)
	return known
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
