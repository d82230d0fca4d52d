package peers

import (
	"context"
	"errors"
	"slices"
	"time"

	"fingerpost/internal/nsclient"
)

// pollInterval is the time between two requests for a peer's brokers while this server may be behind. It
// is shorter than [reuseFor], so that a poll confirms the cached routes before they expire.
const pollInterval = 900 * time.Millisecond

var errAdvertised = errors.New("the peer's address is that of its advertise.listen")

// poll keeps the inventory current until ctx ends, while this server needs it. At other times the
// comparisons update it, and there is no connection.
func (p *peer) poll(ctx context.Context) {
	for ctx.Err() == nil {
		if st := p.w.state.Load(); !p.w.needsPolls() {
			select {
			case <-st.replaced:
			case <-ctx.Done():
			}
			continue
		}
		next := time.NewTimer(pollInterval)
		err := p.pollOverOneLink(ctx, next)
		if errors.Is(err, ErrSame) {
			p.note(&inventory{addr: p.addr, self: true})
			select {
			case <-p.moved:
			case <-ctx.Done():
			}
			continue
		}
		if err != nil {
			select {
			case <-next.C:
			case <-ctx.Done():
			}
		}
	}
}

func (w *Watcher) needsPolls() bool { return w.state.Load().mayBeBehind || w.settling.Load() }

// pollOverOneLink connects to the peer and polls it whenever next fires, until that fails or is no longer
// needed.
func (p *peer) pollOverOneLink(ctx context.Context, next *time.Timer) (err error) {
	client, err := p.w.Dial(ctx, p.addr)
	if err == nil {
		if err = client.Establish(ctx); err != nil {
			_ = client.Close() // it has failed
		}
	}
	if err != nil {
		p.noteUnlinked(err)
		return err
	}
	l := newLink(client.Pipeline())
	defer l.pipeline.Close()
	defer func() { p.noteUnlinked(err) }()
	var last *nsclient.Node
	for {
		if last, err = p.pollOnce(ctx, l, last); err != nil {
			return err
		}
		if !p.w.needsPolls() {
			return nil
		}
		select {
		case <-next.C:
			next.Reset(pollInterval)
		case <-l.pipeline.Ended():
			return l.whyEnded()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// pollOnce asks the peer for its brokers, which also tells it to answer the link from its own registry.
// last is the previous result on this link, or nil.
func (p *peer) pollOnce(ctx context.Context, l *link, last *nsclient.Node) (*nsclient.Node, error) {
	began := time.Now()
	node, err := l.pipeline.NodeForFetching(ctx)
	if err == nil && node.Advertised { // on the peer's main port, the first request has ended that
		node, err = l.pipeline.NodeForFetching(ctx)
	}
	switch {
	case err != nil:
		return nil, err
	case node.Epoch == p.w.opts.Registry.Snapshot().Epoch:
		return nil, ErrSame
	case node.Advertised:
		return nil, errAdvertised
	case last != nil && isUnchanged(last, node):
		l.confirm(began)
		return node, nil
	}
	l.outdate()
	isListed, err := listedForTools(ctx, l, node)
	if err != nil {
		return nil, err
	}
	in := inventoryOf(p.addr, node, isListed)
	in.link = l
	p.note(in)
	if last == nil && p.last.Load().State == Unreachable {
		select {
		case p.requests <- make(chan struct{}): // so that it is not reported as unreachable while it supplies routes
		default: // a comparison is under way
		}
	}
	return node, nil
}

// isUnchanged reports whether a peer is known to answer as it did before.
func isUnchanged(before, now *nsclient.Node) bool {
	sameRoutes := now.Revision != "" && now.Revision == before.Revision
	return sameRoutes && now.WarmingUp == before.WarmingUp && slices.Equal(now.Restored, before.Restored)
}

// listedForTools returns a function that reports whether a member of the peer is not a service.
func listedForTools(ctx context.Context, l *link, node *nsclient.Node) (func(memberKey) bool, error) {
	if !node.Services {
		return listsAll, nil
	}
	info, err := l.pipeline.ClusterInfo(ctx)
	if err != nil {
		return nil, err
	}
	listed := make(map[memberKey]bool)
	for _, b := range info.Brokers {
		for _, a := range b.Addrs {
			listed[memberKey{broker: b.Name, addr: a.Addr}] = true
		}
	}
	return func(key memberKey) bool { return listed[key] }, nil
}

func listsAll(memberKey) bool { return true }

// note replaces the inventory.
func (p *peer) note(in *inventory) {
	p.inventory.Store(in)
	signal(p.w.news)
}

// noteUnlinked records that there is no link to the peer, because of err unless that is nil.
func (p *peer) noteUnlinked(err error) {
	unlinked := inventory{addr: p.addr}
	if last := p.inventory.Load(); last != nil {
		if last.failed && err != nil && last.busy == isOverloaded(err) {
			return
		}
		unlinked = *last
	}
	unlinked.link, unlinked.failed, unlinked.busy = nil, err != nil, isOverloaded(err)
	p.note(&unlinked)
}

// noteCompared records the brokers that a comparison has found, unless polls keep the inventory current.
func (p *peer) noteCompared(node *nsclient.Node) {
	last := p.inventory.Load()
	if last == nil || last.link != nil || p.w.needsPolls() {
		return
	}
	if p.inventory.CompareAndSwap(last, inventoryOf(p.addr, node, listsAll)) {
		signal(p.w.news)
	}
}
