package registry

import (
	"context"
	"slices"
	"sync/atomic"
)

// Limits of the history.
const (
	historyChanges = 10_000
	historyBytes   = 8 << 20
)

// history keeps the latest changes, oldest first. It is guarded by Registry.mu, except for tail.
// Elements of changes are never overwritten, because tails share them.
type history struct {
	changes []*Change
	bytes   int
	last    uint64 // number of the newest
	// compacted is the newest revision that was removed.
	compacted uint64
	// dropped is the size of the removed changes that the array of changes may still refer to.
	dropped int

	tail    atomic.Pointer[Tail]
	changed chan struct{} // of the current tail
}

// Tail is the history together with the state that it leads to. It must not be modified.
type Tail struct {
	// Snapshot contains all of Changes, and no later change.
	Snapshot *Snapshot
	// Changes are the latest changes, oldest first.
	Changes []*Change
	// Last is the Number of the newest change, 0 if there is none.
	Last uint64
	// Compacted is the newest revision that was removed from the history, 0 if none was.
	Compacted uint64
	// Changed is closed when there is a later change.
	Changed <-chan struct{}
}

// Tail returns the current history. It copies nothing and does not delay writers, so any number of
// readers can follow the registry with it.
func (r *Registry) Tail() Tail {
	if r.history.tail.Load() == nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.history.publish(r.Snapshot())
	}
	tail := *r.history.tail.Load()
	// A registration that changes nothing visible replaces the snapshot without a new revision.
	if current := r.Snapshot(); current.Revision == tail.Snapshot.Revision {
		tail.Snapshot = current
	}
	return tail
}

// publish replaces the tail and wakes the readers of the previous one.
func (h *history) publish(s *Snapshot) {
	if h.changed != nil {
		defer close(h.changed)
	}
	h.changed = make(chan struct{})
	h.tail.Store(&Tail{
		Snapshot:  s,
		Changes:   slices.Clip(h.changes),
		Last:      h.last,
		Compacted: h.compacted,
		Changed:   h.changed,
	})
}

func (h *history) add(c *Change) {
	h.changes = append(h.changes, c)
	h.last++
	c.Number = h.last
	c.size = c.bytes()
	h.bytes += c.size
	drop := 0
	for len(h.changes)-drop > historyChanges || h.bytes > historyBytes && len(h.changes)-drop > 1 {
		old := h.changes[drop]
		h.bytes -= old.size
		if old.Step {
			h.compacted = old.Revision
		}
		h.dropped += old.size
		drop++
	}
	h.changes = h.changes[drop:]
	if h.dropped > historyBytes/16 {
		h.changes, h.dropped = slices.Clone(h.changes), 0
	}
}

// History returns the history, oldest first, and the newest revision that was removed from it, 0
// if none was.
func (r *Registry) History() (changes []*Change, compacted uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.history.changes), r.history.compacted
}

// Subscription delivers changes in order. Its owner must read C until it is closed, or call
// Close.
type Subscription struct {
	// C receives every change since the subscription. It is closed by Close, and when its
	// buffer is full. Then Lagged returns true, and the reader must subscribe again.
	C      <-chan *Change
	c      chan *Change
	reg    *Registry
	lagged bool
}

// Subscribe atomically returns the current snapshot and a subscription to all later changes with
// a buffer for n changes.
func (r *Registry) Subscribe(n int) (*Snapshot, *Subscription) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := make(chan *Change, n)
	s := &Subscription{C: c, c: c, reg: r}
	r.subs[s] = struct{}{}
	return r.Snapshot(), s
}

// Close ends the subscription. It may be called twice.
func (s *Subscription) Close() {
	s.reg.mu.Lock()
	defer s.reg.mu.Unlock()
	s.end()
}

// Lagged reports whether C was closed because its reader was too slow.
func (s *Subscription) Lagged() bool {
	s.reg.mu.Lock()
	defer s.reg.mu.Unlock()
	return s.lagged
}

// Follow calls f with each change until ctx ends, and with nil if changes were lost because f was too
// slow. Then the subscription is closed.
func (s *Subscription) Follow(ctx context.Context, f func(*Change)) {
	for {
		stop := context.AfterFunc(ctx, s.Close)
		for c := range s.C {
			f(c)
		}
		if stop(); !s.Lagged() {
			return
		}
		_, s = s.reg.Subscribe(cap(s.c))
		f(nil)
	}
}

func (s *Subscription) end() {
	if _, open := s.reg.subs[s]; open {
		close(s.c)
		delete(s.reg.subs, s)
	}
}

func (r *Registry) emit(c *Change) {
	r.attribute(c)
	r.history.add(c)
	r.history.publish(r.Snapshot())
	r.counts.count(c)
	for s := range r.subs {
		select {
		case s.c <- c:
		default:
			s.lagged = true
			r.counts.Lagged++
			s.end()
		}
	}
}
