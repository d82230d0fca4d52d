package peers

import (
	"context"
	"slices"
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

// publishStates replaces the state whenever the registry, an inventory or the time requires it, until
// ctx ends. It does no I/O, so callers can wait for it.
func (w *Watcher) publishStates(ctx context.Context) {
	defer close(w.stopped)
	for {
		changed := w.opts.Registry.Tail().Changed
		st := w.publish()
		var expired <-chan time.Time
		if !st.expires.IsZero() {
			expired = time.After(time.Until(st.expires))
		}
		select {
		case reply := <-w.refresh:
			reply <- w.publish()
		case <-changed:
		case <-w.news:
		case <-expired:
		case <-ctx.Done():
			return
		}
	}
}

// publish replaces the state if it is out of date, and returns the current one.
func (w *Watcher) publish() *state {
	old, s, inventories := w.state.Load(), w.opts.Registry.Snapshot(), w.inventories()
	// Outside the time in which a server may be behind, only its members matter.
	sameMembers := !old.mayBeBehind && s.GroupsMemo() == old.snapshot.GroupsMemo()
	if (sameMembers || old.isCurrentFor(s)) && slices.Equal(inventories, old.inventories) {
		return old
	}
	st := w.judge.next(s, inventories, time.Now())
	w.state.Store(st)
	close(old.replaced)
	return st
}

func (st *state) isCurrentFor(s *registry.Snapshot) bool {
	return st.snapshot == s && (st.expires.IsZero() || time.Now().Before(st.expires))
}

// inventories returns that of each peer, nil for those that have neither answered nor failed yet.
func (w *Watcher) inventories() []*inventory {
	peers := w.all()
	all := make([]*inventory, len(peers))
	for i, p := range peers {
		all[i] = p.inventory.Load()
	}
	return all
}

// current returns the state. If the registry has just changed in a way that may matter, it waits for the
// next one: a server must not deny a topic in the moment after it has lost its last broker. A server
// that has caught up and has a broker never waits or allocates here.
func (w *Watcher) current() *state {
	if w == nil || w.opts.Mirror {
		return neverBehind
	}
	st, s := w.state.Load(), w.opts.Registry.Snapshot()
	if !st.mayBeBehind && !isEmpty(s, st.needsBrokers) || st.isCurrentFor(s) {
		return st
	}
	return w.refreshed()
}

// refreshed returns a state that is derived from everything that has happened so far.
func (w *Watcher) refreshed() *state {
	if !w.running.Load() {
		return w.state.Load()
	}
	reply := make(chan *state, 1)
	select {
	case w.refresh <- reply:
		return <-reply
	case <-w.stopped:
		return w.state.Load()
	}
}

// informed is current, but waits for the first polls if they have just been sent. Otherwise the peer that
// answers first would be taken for the best.
func (w *Watcher) informed() *state {
	st := w.current()
	for st.awaitsPeers && time.Now().Before(st.expires) {
		select {
		case <-st.replaced:
		case <-time.After(time.Until(st.expires)):
		case <-w.stopped:
			return st
		}
		st = w.current()
	}
	return st
}

// CaughtUp returns nil once this server has the brokers of its peers, no peer has been reached, or the
// warm-up has passed. From then on it always returns nil.
func (w *Watcher) CaughtUp() error { return w.current().catchingUp }

// MayBeBehind reports whether [Watcher.Behind] is true, or can become so without a change of the registry.
func (w *Watcher) MayBeBehind() bool { return w.current().mayBeBehind }

// Behind reports whether callers should get routes from [Watcher.Route], because peers know brokers
// better than this server does, or may do so.
func (w *Watcher) Behind() bool { return w.current().behind }

// Ahead returns the peer that routes are fetched from, and the number of its members. The address is ""
// if this server is not behind or no such peer answers.
func (w *Watcher) Ahead() (addr string, members int) {
	if sources := w.current().sources; len(sources) > 0 {
		return sources[0].addr, len(sources[0].members)
	}
	return "", 0
}

// BrokersAhead returns the brokers of the peer that routes are fetched from, as it last listed them.
// They must not be changed.
func (w *Watcher) BrokersAhead() []*registry.Group {
	if sources := w.current().sources; len(sources) > 0 {
		return sources[0].groups
	}
	return nil
}

func (p *peer) isForeign() bool { return slices.Contains(p.w.refreshed().foreign, p.addr) }

// followInterval is the minimum time between two calls of [Watcher.Follow].
const followInterval = 500 * time.Millisecond

// Follow calls changed whenever the results of [Watcher.Route] or [Watcher.Groups] may have changed, until
// ctx ends. For a peer that does not tell its revision, such as Java, that is after every poll.
func (w *Watcher) Follow(ctx context.Context, changed func()) {
	if w == nil {
		return
	}
	for st := w.state.Load(); ; {
		select {
		case <-st.replaced:
		case <-ctx.Done():
			return
		}
		wasBehind := st.behind
		if st = w.state.Load(); !wasBehind && !st.behind {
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
