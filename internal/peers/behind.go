package peers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
)

// pollInterval is the time between two requests for a peer's brokers while this server may be behind.
const pollInterval = time.Second

// inventory is what a peer last said about its brokers. It is immutable. It outlasts the peer's
// answers: a server that is cut off from brokers and peers alike still knows that it is behind.
type inventory struct {
	groups  []*registry.Group
	members int
	lists   func(registry.Member) bool // whether the peer would list a member of this server
	topics  string                     // digest, "" unless the peer is a Fingerpost
	// serves is whether routes can be fetched: the last request succeeded.
	serves bool
	self   bool
}

// note records a peer's response to request 106.
func (p *peer) note(node *nsclient.Node) {
	if node.Epoch == p.w.opts.Registry.Snapshot().Epoch {
		p.inventory.Store(&inventory{self: true})
		return
	}
	p.inventory.Store(&inventory{
		groups:  groupsOf(node.ClusterInfo),
		members: members(node.ClusterInfo),
		lists:   listedBy(node),
		topics:  node.Topics,
		serves:  true,
	})
}

// noteFailure records that a peer did not answer.
func (p *peer) noteFailure() {
	var failed inventory
	if last := p.inventory.Load(); last != nil {
		failed = *last
	}
	failed.serves = false
	p.inventory.Store(&failed)
}

// poll keeps the inventory current until ctx ends, while this server may be behind or the peer is empty.
// At other times the comparisons do. It calls polled after the first attempt.
func (p *peer) poll(ctx context.Context, polled func()) {
	defer p.pool.close()
	p.pollOnce(ctx)
	polled()
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pollInterval):
		}
		in := p.inventory.Load()
		isEmpty := in.serves && in.members == 0
		if p.w.MayBeBehind() && !in.self || isEmpty {
			p.pollOnce(ctx)
		} else {
			p.pool.closeIdle()
		}
	}
}

func (p *peer) pollOnce(ctx context.Context) {
	before := p.inventory.Load()
	err := p.pool.do(ctx, nsclient.DefaultTimeout, func(ctx context.Context, client *nsclient.Client) error {
		node, err := client.NodeForFetching(ctx)
		if err == nil {
			p.note(node)
		}
		return err
	})
	if err != nil {
		p.noteFailure()
		return
	}
	if isBack := before != nil && !before.serves; isBack && p.last.Load().State == Unreachable {
		select {
		case p.requests <- make(chan struct{}): // so that it is not reported as unreachable while it supplies routes
		default: // a comparison is under way
		}
	}
}

// matched returns the number of this server's members that count against those of the peer.
func (in *inventory) matched(s *registry.Snapshot) int {
	if in.members == 0 {
		return 0
	}
	all, restored := 0, 0
	for _, g := range s.Groups() {
		for _, m := range g.Members {
			if !in.lists(m) {
				continue
			}
			all++
			if s.LiveOf(m).Unconfirmed() {
				restored++
			}
		}
	}
	// What a warm restart has restored lacks the topics that were created meanwhile.
	outdated := restored > 0 && in.members >= all && in.topics != "" && in.topics != s.TopicsDigest()
	if outdated {
		return all - restored
	}
	return all
}

// isAheadOf reports whether the peer has members that this server is waiting for.
func (in *inventory) isAheadOf(s *registry.Snapshot) bool {
	return in != nil && in.members > in.matched(s)
}

// CaughtUp returns nil once this server has as many brokers as the peer with the most, no peer has been
// reached, or the warm-up has passed. From then on it always returns nil.
func (w *Watcher) CaughtUp() error {
	if w == nil || w.caught.Load() {
		return nil
	}
	s := w.opts.Registry.Snapshot()
	var waiting error
	most := 0
	for _, p := range w.peers {
		switch in := p.inventory.Load(); {
		case in == nil && waiting == nil:
			waiting = errPeersUnknown
		case in.isAheadOf(s) && in.members > most:
			most = in.members
			waiting = fmt.Errorf("catching up %d/%d: brokers registered here, and with the peer that has the most", in.matched(s), most)
		}
	}
	if waiting != nil && time.Since(w.began) < *w.opts.WarmUp {
		return waiting
	}
	w.caught.Store(true)
	return nil
}

var errPeersUnknown = errors.New("catching up: a peer has not answered yet")

// MayBeBehind reports whether [Watcher.Behind] is true, or can become so without a change of the registry.
func (w *Watcher) MayBeBehind() bool {
	if w == nil || w.opts.Mirror {
		return false
	}
	return w.isRefilling() || w.CaughtUp() != nil
}

// isRefilling reports whether this server has no broker, or has been catching up since it had none. Like
// the start, that lasts for the warm-up at most. Otherwise the first broker to return would take the
// routes of all others away.
func (w *Watcher) isRefilling() bool {
	s := w.opts.Registry.Snapshot()
	if len(s.Groups()) == 0 {
		w.emptyAt.Store(new(time.Now()))
		return true
	}
	emptyAt := w.emptyAt.Load()
	if emptyAt == nil {
		return false
	}
	if w.hasPeerAhead(s) && time.Since(*emptyAt) < *w.opts.WarmUp {
		return true
	}
	w.emptyAt.CompareAndSwap(emptyAt, nil)
	return false
}

func (w *Watcher) hasPeerAhead(s *registry.Snapshot) bool {
	return slices.ContainsFunc(w.peers, func(p *peer) bool { return p.inventory.Load().isAheadOf(s) })
}

// Behind reports whether callers should get routes from a peer: from the start, and from whenever this
// server has no broker while a peer has some, until it has caught up.
func (w *Watcher) Behind() bool {
	return w.MayBeBehind() && (w.CaughtUp() != nil || w.hasPeerAhead(w.opts.Registry.Snapshot()))
}

// Ahead returns the peer that routes are fetched from, and the number of its members. The address is ""
// if this server is not behind or no such peer answers.
func (w *Watcher) Ahead() (addr string, members int) {
	if p, in := w.source(); p != nil {
		return p.addr, in.members
	}
	return "", 0
}

// BrokersAhead returns the brokers of the peer that routes are fetched from, as it last listed them.
// They must not be changed.
func (w *Watcher) BrokersAhead() []*registry.Group {
	if p, in := w.source(); p != nil {
		return in.groups
	}
	return nil
}

// source returns the peer with the most members among those that are ahead and answer, or nil.
func (w *Watcher) source() (best *peer, its *inventory) {
	if !w.Behind() {
		return nil, nil
	}
	s := w.opts.Registry.Snapshot()
	for _, p := range w.peers {
		in := p.inventory.Load()
		if in.isAheadOf(s) && in.serves && (best == nil || in.members > its.members) {
			best, its = p, in
		}
	}
	return best, its
}
