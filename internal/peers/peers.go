package peers

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/api"
	"fingerpost/internal/nsclient"
	"fingerpost/registry"
)

// Options configure a [Watcher]. Registry and Addrs are required.
type Options struct {
	Registry *registry.Registry
	// Addrs are the remoting addresses of the peers. They may include this server. Client.Names expands the
	// DNS names among them.
	Addrs []string
	// Interval is the time between two comparisons with a peer (30 s).
	Interval time.Duration
	// Recheck is the time until a new difference, or a peer that did not respond, is checked
	// again (10 s, or Interval if that is shorter).
	Recheck time.Duration
	// RoutesPerSecond limits the requests for routes to each peer (2,000).
	RoutesPerSecond int
	// WarmUp is how long [Watcher.CaughtUp] waits at most; nil means a minute.
	WarmUp *time.Duration
	// Client configures the connections to peers.
	Client nsclient.Options
	// Mirror is whether Registry is a copy of the peers. It then has no services and is never behind.
	Mirror bool
}

// Watcher compares this server with its peers while Run runs. Its methods may be called
// concurrently. A nil Watcher has no peers.
type Watcher struct {
	opts  Options
	began time.Time
	peers atomic.Pointer[[]*peer] // see all

	state   atomic.Pointer[state]
	judge   *judge           // only publishStates uses it
	news    chan struct{}    // tells publishStates that an inventory has changed
	refresh chan chan *state // asks it for an up-to-date state
	running atomic.Bool      // whether it has started
	stopped chan struct{}    // closed when it has ended

	partialWipes atomic.Pointer[[]PartialWipe]
	wipesDue     chan struct{}
	// restoredWipes are the wipes of the last process, by broker. Only settleWipes uses them.
	restoredWipes map[string]*restoredWipe
	settling      atomic.Bool // whether there are any
}

// New returns a watcher.
func New(o Options) *Watcher {
	o.Interval = cmp.Or(o.Interval, 30*time.Second)
	o.Recheck = cmp.Or(o.Recheck, min(o.Interval, 10*time.Second))
	o.RoutesPerSecond = cmp.Or(o.RoutesPerSecond, routesPerSecond)
	o.WarmUp = cmp.Or(o.WarmUp, new(time.Minute))
	w := &Watcher{
		opts: o, began: time.Now(),
		news: make(chan struct{}, 1), refresh: make(chan chan *state), stopped: make(chan struct{}), wipesDue: make(chan struct{}, 1),
	}
	w.peers.Store(new([]*peer))
	w.setPeers(o.Addrs, w.began)
	if o.Mirror {
		w.state.Store(neverBehind)
		return w
	}
	s := o.Registry.Snapshot()
	w.judge = newJudge(*o.WarmUp, w.began)
	w.state.Store(w.judge.next(s, w.inventories(), w.began))
	w.restoredWipes = wipesOf(s)
	w.settling.Store(len(w.restoredWipes) > 0)
	return w
}

// Run compares all peers, and finds out whether this server is behind them, until ctx ends. A slow peer
// does not delay the others. It must be called only once.
func (w *Watcher) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	if !w.opts.Mirror {
		w.running.Store(true)
		wg.Go(func() { w.publishStates(ctx) })
		wg.Go(func() { w.settleWipes(ctx) })
	}
	w.runPeers(ctx)
}

// Interval returns the time between two comparisons with a peer, 0 if there are no peers.
func (w *Watcher) Interval() time.Duration {
	if w == nil {
		return 0
	}
	return w.opts.Interval
}

// Dial connects to a peer. The caller must close the client.
func (w *Watcher) Dial(ctx context.Context, addr string) (*nsclient.Client, error) {
	return nsclient.Dial(ctx, addr, w.opts.Client)
}

// Check compares a peer now, and waits until [Watcher.Report] has the result or ctx ends.
func (w *Watcher) Check(ctx context.Context, addr string) error {
	p, notAPeer := w.find(addr), fmt.Errorf("%s is not a peer", addr)
	if p == nil {
		return notAPeer
	}
	done := make(chan struct{})
	select {
	case p.requests <- done:
	case <-p.left:
		return notAPeer
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case <-done:
		return nil
	case <-p.left:
		return notAPeer
	case <-ctx.Done():
		return ctx.Err()
	}
}

// The states of a peer.
const (
	// Unknown means that the peer has not been compared yet.
	Unknown = "unknown"
	// Reachable means that the last comparison succeeded.
	Reachable = "reachable"
	// Unreachable means that the last comparison failed.
	Unreachable = "unreachable"
	// Self means that the address belongs to this server.
	Self = "self"
)

// Notes say what could not be compared. More may be added.
const (
	// NoteTopicsNotListed means that the peer does not list its topics, so topics that only it
	// has are not found.
	NoteTopicsNotListed = "topics-not-listed"
	// NoteRoutesNotReady means that the peer does not return routes yet.
	NoteRoutesNotReady = "routes-not-ready"
	// NoteTruncated means that there are too many differences to keep.
	NoteTruncated = "truncated"
	// NoteForeign means that the peer shares no broker with this server or its other peers. Its
	// routes are not relayed.
	NoteForeign = "no-shared-broker"
)

// List returns all peers, sorted by address. They must not be changed.
func (w *Watcher) List() []api.Peer {
	if w == nil {
		return nil
	}
	all := w.all()
	out := make([]api.Peer, len(all))
	for i, p := range all {
		out[i] = p.last.Load().Peer
	}
	return out
}

// OwnAddrs returns the addresses in the list of peers that belong to this server.
func (w *Watcher) OwnAddrs() (own []string) {
	for _, p := range w.List() {
		if p.State == Self {
			own = append(own, p.Peer)
		}
	}
	return own
}

// Report is a peer with its confirmed differences, sorted. It must not be changed.
type Report struct {
	api.Peer
	Items []api.PeerDifference
}

// Report returns the latest report on a peer, nil if addr is not a peer.
func (w *Watcher) Report(addr string) *Report {
	if p := w.find(addr); p != nil {
		return p.last.Load()
	}
	return nil
}

// Differences returns the confirmed differences from a peer. There are none if addr is not a peer, which
// it may have been a moment ago. They must not be changed.
func (w *Watcher) Differences(addr string) []api.PeerDifference {
	if r := w.Report(addr); r != nil {
		return r.Items
	}
	return nil
}

// find returns the peer with this address, or nil.
func (w *Watcher) find(addr string) *peer {
	for _, p := range w.all() {
		if p.addr == addr {
			return p
		}
	}
	return nil
}

// Agree returns an error that names a peer with confirmed differences.
func (w *Watcher) Agree() error {
	for _, p := range w.List() {
		if p.State == Reachable && p.Differences > 0 {
			return fmt.Errorf("differences from peer %s: %d", p.Peer, p.Differences)
		}
	}
	return nil
}
