package peers

import (
	"cmp"
	"context"
	"sync"
	"time"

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
	// Without a limit, a Service that hides unready pods would keep the brokers away for good.
	WarmUp *time.Duration
	// Client configures the connections to peers.
	Client nsclient.Options
	// Mirror is whether Registry is a copy of the peers. It then has no services and is never behind.
	Mirror bool
}

// Watcher compares this server with its peers while Run runs. Its methods may be called
// concurrently. A nil Watcher has no peers.
type Watcher struct {
	list  *list
	relay *relay // nil for a mirror
	wipes *wipeComparer
}

// New returns a watcher.
func New(o Options) *Watcher {
	o.Interval = cmp.Or(o.Interval, 30*time.Second)
	o.Recheck = cmp.Or(o.Recheck, min(o.Interval, 10*time.Second))
	o.RoutesPerSecond = cmp.Or(o.RoutesPerSecond, routesPerSecond)
	o.WarmUp = cmp.Or(o.WarmUp, new(time.Minute))
	w := &Watcher{list: newList(o)}
	w.wipes = &wipeComparer{list: w.list, due: make(chan struct{}, 1)}
	if !o.Mirror {
		w.relay = newRelay(w.list)
	}
	return w
}

// Run compares all peers, and finds out whether this server is behind them, until ctx ends. A slow peer
// does not delay the others. It must be called only once.
func (w *Watcher) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	if w.relay != nil {
		wg.Go(func() { w.relay.run(ctx) })
		wg.Go(func() { w.Follow(ctx, w.recheckOnceCaughtUp) })
	}
	w.list.run(ctx, func(ctx context.Context, p *peer) {
		if w.relay != nil {
			wg.Go(func() { p.poll(ctx, w.relay) })
		}
		p.comparer.run(ctx, func() bool { return w.relay.isForeign(p.addr) })
	})
}

// recheckOnceCaughtUp repeats the comparisons that found differences while this server was behind.
func (w *Watcher) recheckOnceCaughtUp() {
	if w.Behind() {
		return
	}
	for _, p := range w.list.all() {
		if p.comparer.last.Load().Differences > 0 {
			p.comparer.compareSoon()
		}
	}
}

// Interval returns the time between two comparisons with a peer, 0 if there are no peers.
func (w *Watcher) Interval() time.Duration {
	if w == nil {
		return 0
	}
	return w.list.opts.Interval
}
