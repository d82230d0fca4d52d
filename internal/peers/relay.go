package peers

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/registry"
)

// state says whether this server is behind its peers, and where routes then come from. It is immutable.
type state struct {
	// What it was derived from.
	snapshot    *registry.Snapshot
	inventories []*inventory
	// expires is when time alone may change it, zero for never.
	expires time.Time
	// replaced is closed when there is a later state.
	replaced chan struct{}

	mayBeBehind, behind bool
	// awaitsPeers is whether the first polls have just been sent and not all of them answered.
	awaitsPeers bool
	// needsBrokers is whether the loss of the last real broker makes this server behind, although
	// services remain.
	needsBrokers bool
	// catchingUp says why this server is not ready. Once it is nil, it is so in all later states.
	catchingUp error
	// sources are the peers to ask, the best first. There are none unless this server is behind.
	sources []*source
	// peerIsBusy is whether a peer that is ahead is missing from them because it is overloaded.
	peerIsBusy bool
	// foreign are the addresses of the peers that belong to another cluster.
	foreign []string
}

// neverBehind is the state of a mirror, and of a server without peers.
var neverBehind = new(state)

// relay finds out whether this server is behind its peers. Its methods may be called concurrently. A nil relay is
// never behind.
type relay struct {
	list     *list
	registry *registry.Registry
	settler  *settler

	state   atomic.Pointer[state]
	judge   *judge           // only publishStates uses it
	refresh chan chan *state // asks publishStates for an up-to-date state
	running atomic.Bool      // whether it has started
	stopped chan struct{}    // closed when it has ended
}

func newRelay(l *list) *relay {
	now, s := time.Now(), l.opts.Registry.Snapshot()
	r := &relay{
		list: l, registry: l.opts.Registry, settler: newSettler(l, s), judge: newJudge(*l.opts.WarmUp, now),
		refresh: make(chan chan *state), stopped: make(chan struct{}),
	}
	r.state.Store(r.judge.next(s, l.inventories(), now))
	return r
}

// relaying returns the relay, or nil.
func (w *Watcher) relaying() *relay {
	if w == nil {
		return nil
	}
	return w.relay
}

// run keeps the state current, and settles the saved wipes, until ctx ends.
func (r *relay) run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	r.running.Store(true)
	wg.Go(func() { r.settler.run(ctx, r.informed) })
	r.publishStates(ctx)
}

func (r *relay) needsPolls() bool { return r.state.Load().mayBeBehind || r.settler.hasWork.Load() }

// publishStates replaces the state whenever the registry, an inventory or the time requires it, until
// ctx ends. It does no I/O, so callers can wait for it.
func (r *relay) publishStates(ctx context.Context) {
	defer close(r.stopped)
	for {
		changed := r.registry.Tail().Changed
		st := r.publish()
		var expired <-chan time.Time
		if !st.expires.IsZero() {
			expired = time.After(time.Until(st.expires))
		}
		select {
		case reply := <-r.refresh:
			reply <- r.publish()
		case <-changed:
		case <-r.list.news:
		case <-expired:
		case <-ctx.Done():
			return
		}
	}
}

// publish replaces the state if it is out of date, and returns the current one.
func (r *relay) publish() *state {
	old, s, inventories := r.state.Load(), r.registry.Snapshot(), r.list.inventories()
	// Outside the time in which a server may be behind, only its members matter.
	sameMembers := !old.mayBeBehind && s.GroupsMemo() == old.snapshot.GroupsMemo()
	if (sameMembers || old.isCurrentFor(s)) && slices.Equal(inventories, old.inventories) {
		return old
	}
	st := r.judge.next(s, inventories, time.Now())
	r.state.Store(st)
	close(old.replaced)
	return st
}

func (st *state) isCurrentFor(s *registry.Snapshot) bool {
	return st.snapshot == s && (st.expires.IsZero() || time.Now().Before(st.expires))
}

// current returns the state. If the registry has just changed in a way that may matter, it waits for the
// next one: a server must not deny a topic in the moment after it has lost its last broker. A server
// that has caught up and has a broker never waits or allocates here.
func (r *relay) current() *state {
	if r == nil {
		return neverBehind
	}
	st, s := r.state.Load(), r.registry.Snapshot()
	if !st.mayBeBehind && !isEmpty(s, st.needsBrokers) || st.isCurrentFor(s) {
		return st
	}
	return r.refreshed()
}

// refreshed returns a state that is derived from everything that has happened so far.
func (r *relay) refreshed() *state {
	if !r.running.Load() {
		return r.state.Load()
	}
	reply := make(chan *state, 1)
	select {
	case r.refresh <- reply:
		return <-reply
	case <-r.stopped:
		return r.state.Load()
	}
}

// informed is current, but waits for the first polls if they have just been sent. Otherwise the peer that
// answers first would be taken for the best.
func (r *relay) informed() *state {
	st := r.current()
	for st.awaitsPeers && time.Now().Before(st.expires) {
		select {
		case <-st.replaced:
		case <-time.After(time.Until(st.expires)):
		case <-r.stopped:
			return st
		}
		st = r.current()
	}
	return st
}

// CaughtUp returns nil once the brokers of its peers have registered with this server, no peer has been reached, or the
// warm-up has passed. From then on it always returns nil.
func (w *Watcher) CaughtUp() error { return w.relaying().current().catchingUp }

// MayBeBehind reports whether [Watcher.Behind] is true, or can become so without a change of the registry.
func (w *Watcher) MayBeBehind() bool { return w.relaying().current().mayBeBehind }

// Behind reports whether callers should get routes from [Watcher.Route], because peers know brokers
// better than this server does, or may do so.
func (w *Watcher) Behind() bool { return w.relaying().current().behind }

// Ahead returns the peer that routes are fetched from, and the number of its members. The address is ""
// if this server is not behind or no such peer answers.
func (w *Watcher) Ahead() (addr string, members int) {
	if sources := w.relaying().current().sources; len(sources) > 0 {
		return sources[0].addr, len(sources[0].members)
	}
	return "", 0
}

// BrokersAhead returns the brokers of the peer that routes are fetched from, as it last listed them.
// They must not be changed.
func (w *Watcher) BrokersAhead() []*registry.Group {
	if sources := w.relaying().current().sources; len(sources) > 0 {
		return sources[0].groups
	}
	return nil
}

// isForeign reports whether the peer at an address belongs to another cluster.
func (r *relay) isForeign(addr string) bool {
	return r != nil && slices.Contains(r.refreshed().foreign, addr)
}

// followInterval is the minimum time between two calls of [Watcher.Follow].
const followInterval = 500 * time.Millisecond

// Follow calls changed whenever the results of [Watcher.Route] or [Watcher.Groups] may have changed, until
// ctx ends. For a peer that does not tell its revision, such as Java, that is after every poll.
func (w *Watcher) Follow(ctx context.Context, changed func()) {
	r := w.relaying()
	if r == nil {
		return
	}
	for st := r.state.Load(); ; {
		select {
		case <-st.replaced:
		case <-ctx.Done():
			return
		}
		wasBehind := st.behind
		if st = r.state.Load(); !wasBehind && !st.behind {
			continue
		}
		changed()
		select {
		case <-time.After(followInterval):
		case <-ctx.Done():
			return
		}
	}
}
