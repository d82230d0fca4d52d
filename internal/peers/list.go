package peers

import (
	"context"
	"slices"
	"sync"
	"time"

	"fingerpost/api"
)

// all returns the peers, sorted by address. The slice must not be changed.
func (w *Watcher) all() []*peer {
	if w == nil {
		return nil
	}
	return *w.peers.Load()
}

// setPeers replaces the list of peers, keeps those that stay, and returns those that have left.
func (w *Watcher) setPeers(addrs []string, now time.Time) (left []*peer) {
	var next []*peer
	for _, addr := range slices.Compact(slices.Sorted(slices.Values(addrs))) {
		p := w.find(addr)
		if p == nil {
			p = &peer{w: w, addr: addr, requests: make(chan chan struct{}), moved: make(chan struct{}, 1), left: make(chan struct{})}
			p.last.Store(&Report{Peer: api.Peer{Peer: addr, State: Unknown, Since: api.TimeOf(now), ByKind: map[string]int{}, Notes: []string{}}})
		}
		next = append(next, p)
	}
	old := *w.peers.Swap(&next)
	return slices.DeleteFunc(slices.Clone(old), func(p *peer) bool { return slices.Contains(next, p) })
}

// runPeers runs a peer for each node of [Options.Addrs], and follows the DNS names in it, until ctx ends.
func (w *Watcher) runPeers(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	names, stops := w.opts.Client.Names, make(map[*peer]context.CancelFunc)
	update := func() {
		for _, p := range w.setPeers(names.Expand(w.opts.Addrs), time.Now()) {
			close(p.left)
			if stop := stops[p]; stop != nil {
				stop()
			}
			delete(stops, p)
		}
		for _, p := range w.all() {
			if stops[p] == nil {
				stops[p] = p.start(ctx, &wg)
			}
		}
		signal(w.news)
	}
	// A slow lookup must not delay the other peers for long.
	first, cancel := context.WithTimeout(ctx, firstPollWait)
	names.Resolve(first, w.opts.Addrs)
	cancel()
	update()
	names.Follow(ctx, w.opts.Addrs, update)
}

// start starts the goroutines of a peer, and returns a function that ends them.
func (p *peer) start(ctx context.Context, wg *sync.WaitGroup) context.CancelFunc {
	ctx, stop := context.WithCancel(ctx)
	if !p.w.opts.Mirror {
		wg.Go(func() { p.poll(ctx) })
	}
	wg.Go(func() { p.run(ctx) })
	return stop
}

func (p *peer) isSelf() bool { return p.last.Load().State == Self }
