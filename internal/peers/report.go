package peers

import (
	"context"
	"fmt"

	"fingerpost/api"
)

// Check compares a peer now, and waits until [Watcher.Report] has the result or ctx ends.
func (w *Watcher) Check(ctx context.Context, addr string) error {
	p, notAPeer := w.find(addr), fmt.Errorf("%s is not a peer", addr)
	if p == nil {
		return notAPeer
	}
	done := make(chan struct{})
	select {
	case p.comparer.requests <- done:
	case <-p.comparer.left:
		return notAPeer
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case <-done:
		return nil
	case <-p.comparer.left:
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
	all := w.list.all()
	out := make([]api.Peer, len(all))
	for i, p := range all {
		out[i] = p.comparer.last.Load().Peer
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
		return p.comparer.last.Load()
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
	if w == nil {
		return nil
	}
	return w.list.find(addr)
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
