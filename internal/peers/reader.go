package peers

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"fingerpost/internal/nsclient"
)

// reader makes all connections to one peer, and keeps the peer's latest broker list (its [inventory]). The methods may
// be called concurrently.
type reader struct {
	peers   *peerList
	addr    string
	addedAt time.Time

	inventory       atomic.Pointer[inventory] // nil until the peer has responded or a poll has failed
	isPollingPaused atomic.Bool               // whether polling is paused; [reader.withSession] then updates the inventory
	isSelf          atomic.Bool               // whether the last response from addr came from this server itself

	otherServerResponded chan struct{} // wakes [reader.poll] when a server other than this one responds at addr
	connected            chan struct{} // wakes the [comparer] after the first successful poll on a new connection
}

func newReader(l *peerList, addr string) *reader {
	return &reader{peers: l, addr: addr, addedAt: time.Now(), otherServerResponded: make(chan struct{}, 1), connected: make(chan struct{}, 1)}
}

// dialError means that connecting to the peer failed.
type dialError struct{ error }

func (e dialError) Unwrap() error { return e.error }

func isUnresolved(err error) bool {
	_, ok := errors.AsType[nsclient.LookupError](err)
	return ok
}

// dial connects to the peer, or fails with a [dialError].
func (r *reader) dial(ctx context.Context) (*nsclient.Client, error) {
	client, err := nsclient.Dial(ctx, r.addr, r.peers.opts.Client)
	if err == nil {
		return client, nil
	}
	signal(r.peers.dnsChanged) // dialing may have resolved the DNS name to new addresses
	return nil, dialError{error: err}
}

// checkNotSelf records whether node is this server itself, and returns [ErrSameServer] if so.
func (r *reader) checkNotSelf(node *nsclient.Node) error {
	isSelf := node.Epoch == r.peers.opts.Registry.Snapshot().Epoch
	r.isSelf.Store(isSelf)
	if isSelf {
		return ErrSameServer
	}
	signal(r.otherServerResponded)
	return nil
}

// session is a short-lived connection to a peer, with the broker list that was fetched first. On this connection the
// peer responds from its own registry and does not relay the routes of other servers.
type session struct {
	*nsclient.Client
	node *nsclient.Node
}

// Node returns the broker list that was fetched when the session began.
func (s session) Node(context.Context) (*nsclient.Node, error) { return s.node, nil }

// NodeWithServices returns the same result as [session.Node].
func (s session) NodeWithServices(context.Context) (*nsclient.Node, error) { return s.node, nil }

// withSession opens a session, passes it to use, and closes it. It fails with [ErrSameServer] if the peer is this server.
func (r *reader) withSession(ctx context.Context, use func(session) error) error {
	client, err := r.dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }() // all responses have been read
	node, err := fetchBrokerList(ctx, client, !r.peers.opts.Mirror)
	if err != nil {
		return err
	}
	if err := r.checkNotSelf(node); err != nil {
		return err
	}
	r.updateInventoryIfPaused(node)
	return use(session{Client: client, node: node})
}

// updateInventoryIfPaused replaces the inventory with the brokers of node, if polling is paused.
func (r *reader) updateInventoryIfPaused(node *nsclient.Node) {
	last := r.inventory.Load()
	if r.isPollingPaused.Load() {
		r.inventory.CompareAndSwap(last, inventoryOf(r.addr, node, assumeBroker)) // keep a concurrent poll's newer result
		signal(r.peers.changed)
	}
}

// setInventory replaces the inventory and notifies the [relay].
func (r *reader) setInventory(inv *inventory) {
	r.inventory.Store(inv)
	signal(r.peers.changed)
}

// signal does a non-blocking send on c. The channel has a buffer of one, so repeated signals are coalesced.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
