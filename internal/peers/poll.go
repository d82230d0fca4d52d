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

// poll keeps the inventory current until ctx ends, while the relay needs it. At other times visits update it,
// and there is no lasting connection.
func (r *reader) poll(ctx context.Context, demand *relay) {
	for ctx.Err() == nil {
		st := demand.state.Load()
		r.isPaused.Store(!demand.needsPolls())
		if r.isPaused.Load() {
			waitFor(ctx, st.replaced)
			continue
		}
		next := time.NewTimer(pollInterval)
		switch err := r.pollOverOneLink(ctx, next, demand.needsPolls); {
		case errors.Is(err, ErrSame):
			r.note(&inventory{addr: r.addr, self: true})
			waitFor(ctx, r.moved)
		case err != nil:
			waitFor(ctx, next.C)
		}
	}
}

func waitFor[T any](ctx context.Context, c <-chan T) {
	select {
	case <-c:
	case <-ctx.Done():
	}
}

// pollOverOneLink connects to the peer and polls it whenever next fires, until that fails or is no longer
// needed.
func (r *reader) pollOverOneLink(ctx context.Context, next *time.Timer, isNeeded func() bool) (err error) {
	client, err := r.dial(ctx)
	if err == nil {
		if err = client.Establish(ctx); err != nil {
			_ = client.Close() // it has failed
		}
	}
	if err != nil {
		// A name that is not resolved yet is a peer that has not responded yet, and gets as much time.
		if !isUnresolved(err) || time.Since(r.added) >= nsclient.DefaultTimeout {
			r.noteUnlinked(err)
		}
		return err
	}
	l := newLink(client.Pipeline())
	defer l.pipeline.Close()
	defer func() { r.noteUnlinked(err) }()
	var last *nsclient.Node
	for {
		if last, err = r.pollOnce(ctx, l, last); err != nil {
			return err
		}
		if !isNeeded() {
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
func (r *reader) pollOnce(ctx context.Context, l *link, last *nsclient.Node) (*nsclient.Node, error) {
	began := time.Now()
	node, err := l.pipeline.NodeForFetching(ctx)
	if err == nil && node.Advertised { // on the peer's main port, the first request has ended that
		node, err = l.pipeline.NodeForFetching(ctx)
	}
	if err == nil {
		err = r.identify(node)
	}
	switch {
	case err != nil:
		return nil, err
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
	in := inventoryOf(r.addr, node, isListed)
	in.link = l
	r.note(in)
	if last == nil {
		signal(r.linked)
	}
	return node, nil
}

// isUnchanged reports whether a peer is known to answer as it did before.
func isUnchanged(before, now *nsclient.Node) bool {
	sameRoutes := now.Revision != "" && now.Revision == before.Revision
	return sameRoutes && now.WarmingUp == before.WarmingUp && slices.Equal(now.Unconfirmed, before.Unconfirmed)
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

// noteUnlinked records that there is no link to the peer, because of err. That is nil only after a successful poll.
func (r *reader) noteUnlinked(err error) {
	unlinked := inventory{addr: r.addr}
	if last := r.inventory.Load(); last != nil {
		if last.failed && !last.reconnecting && last.busy == isOverloaded(err) {
			return
		}
		unlinked = *last
		unlinked.reconnecting = last.link != nil
	}
	unlinked.link, unlinked.failed, unlinked.busy = nil, err != nil, isOverloaded(err)
	r.note(&unlinked)
}
