package peers

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
)

// list has a peer for each node of [Options.Addrs]. Its methods may be called concurrently.
type list struct {
	opts  Options
	peers atomic.Pointer[[]*peer]

	outdated chan struct{} // tells run that a DNS name may have other addresses
	news     chan struct{} // tells the relay that the peers or their inventories have changed
}

// peer is a node of the list.
type peer struct {
	*reader
	comparer *comparer
}

func newList(o Options) *list {
	l := &list{opts: o, outdated: make(chan struct{}, 1), news: make(chan struct{}, 1)}
	l.peers.Store(new([]*peer))
	l.set(o.Addrs)
	return l
}

// all returns the peers, sorted by address. The slice must not be changed.
func (l *list) all() []*peer { return *l.peers.Load() }

// others returns the peers that are not known to be this server.
func (l *list) others() []*peer {
	return slices.DeleteFunc(slices.Clone(l.all()), func(p *peer) bool { return p.isSelf.Load() })
}

// find returns the peer with this address, or nil.
func (l *list) find(addr string) *peer {
	for _, p := range l.all() {
		if p.addr == addr {
			return p
		}
	}
	return nil
}

// inventories returns that of each peer, nil for those that have neither answered nor failed yet.
func (l *list) inventories() []*inventory {
	peers := l.all()
	all := make([]*inventory, len(peers))
	for i, p := range peers {
		all[i] = p.inventory.Load()
	}
	return all
}

// set replaces the peers, keeps those that stay, and returns those that have left.
func (l *list) set(addrs []string) (left []*peer) {
	var next []*peer
	for _, addr := range slices.Compact(slices.Sorted(slices.Values(addrs))) {
		p := l.find(addr)
		if p == nil {
			r := newReader(l, addr)
			p = &peer{reader: r, comparer: newComparer(r, l.opts)}
		}
		next = append(next, p)
	}
	old := *l.peers.Swap(&next)
	signal(l.news)
	return slices.DeleteFunc(slices.Clone(old), func(p *peer) bool { return slices.Contains(next, p) })
}

// run follows the DNS names until ctx ends. It calls serve for each peer in a goroutine, with a context that
// ends when the peer leaves the list.
func (l *list) run(ctx context.Context, serve func(context.Context, *peer)) {
	var wg sync.WaitGroup
	defer wg.Wait()
	names, addrs := l.opts.Client.Names, l.opts.Addrs
	// A slow lookup must not delay the other peers for long.
	first, cancel := context.WithTimeout(ctx, firstPollWait)
	names.Resolve(first, addrs)
	cancel()
	wg.Go(func() { names.Follow(ctx, addrs, func() { signal(l.outdated) }) })

	stops := make(map[*peer]context.CancelFunc)
	for {
		for _, p := range l.set(names.Expand(addrs)) {
			close(p.comparer.left)
			if stop := stops[p]; stop != nil {
				stop()
			}
			delete(stops, p)
		}
		for _, p := range l.all() {
			if stops[p] == nil {
				whileListed, stop := context.WithCancel(ctx)
				stops[p] = stop
				wg.Go(func() { serve(whileListed, p) })
			}
		}
		select {
		case <-l.outdated:
		case <-ctx.Done():
			return
		}
	}
}
