package peers

import (
	"context"
	"fmt"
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

// poll keeps the inventory current while this server may be behind, until ctx ends. At other times the
// comparisons do. It calls polled after the first attempt.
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
		if p.w.MayBeBehind() && !p.inventory.Load().self {
			p.pollOnce(ctx)
		} else {
			p.pool.closeIdle()
		}
	}
}

func (p *peer) pollOnce(ctx context.Context) {
	err := p.pool.do(ctx, nsclient.DefaultTimeout, func(ctx context.Context, client *nsclient.Client) error {
		node, err := client.NodeForFetching(ctx)
		if err == nil {
			p.note(node)
		}
		return err
	})
	if err != nil {
		p.noteFailure()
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

// CaughtUp returns nil once this server has as many brokers as the peer with the most, no peer is
// reachable, or the warm-up has passed. From then on it always returns nil.
func (w *Watcher) CaughtUp() error {
	if w == nil || w.caught.Load() {
		return nil
	}
	s := w.opts.Registry.Snapshot()
	waiting, have, most := false, 0, 0
	for _, p := range w.peers {
		switch in := p.inventory.Load(); {
		case in == nil:
			waiting = true
		case in.members > most && in.isAheadOf(s):
			waiting, have, most = true, in.matched(s), in.members
		}
	}
	if waiting && time.Since(w.began) < *w.opts.WarmUp {
		return fmt.Errorf("catching up %d/%d: brokers registered here, and with the peer that has the most", have, most)
	}
	w.caught.Store(true)
	return nil
}

// MayBeBehind reports whether [Watcher.Behind] is true, or can become so without a change of the registry.
func (w *Watcher) MayBeBehind() bool {
	if w == nil || w.opts.Mirror {
		return false
	}
	return w.CaughtUp() != nil || len(w.opts.Registry.Snapshot().Groups()) == 0
}

// Behind reports whether callers should get routes from a peer: from the start until this server has
// caught up, and whenever it has no broker while a peer had some when it last answered.
func (w *Watcher) Behind() bool {
	if !w.MayBeBehind() {
		return false
	}
	if !w.caught.Load() {
		return true
	}
	for _, p := range w.peers {
		if in := p.inventory.Load(); in != nil && in.members > 0 {
			return true
		}
	}
	return false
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
