package peers

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"fingerpost/internal/nsclient"
)

// peerClient makes all connections to one peer name server. It polls the peer's broker list, and
// keeps the latest result as an [inventory]. The methods may be called concurrently.
type peerClient struct {
	peers   *peerList
	addr    string
	addedAt time.Time

	// inventory is nil until the peer has responded or a poll has failed.
	inventory atomic.Pointer[inventory]
	// isPollingPaused is true while this server does not need frequent updates of the inventory.
	// Only [peerClient.withSession] updates it then.
	isPollingPaused atomic.Bool
	// isSelf is whether addr turned out to be this server's own address in the last response.
	isSelf atomic.Bool

	// otherServerResponded is signaled when a response shows that addr is not this server. Polling
	// stops if it reaches this server itself, and resumes on this signal.
	otherServerResponded chan struct{}
	// firstPollSucceeded is signaled once per connection. If the peer was unreachable before, its
	// data is then compared with this server's at once.
	firstPollSucceeded chan struct{}
}

func newPeerClient(l *peerList, addr string) *peerClient {
	return &peerClient{peers: l, addr: addr, addedAt: time.Now(), otherServerResponded: make(chan struct{}, 1), firstPollSucceeded: make(chan struct{}, 1)}
}

// dialError means that connecting to the peer failed.
type dialError struct{ error }

func (e dialError) Unwrap() error { return e.error }

func isDNSLookupError(err error) bool {
	_, ok := errors.AsType[nsclient.LookupError](err)
	return ok
}

// dial connects to the peer, or fails with a [dialError].
func (r *peerClient) dial(ctx context.Context) (*nsclient.Client, error) {
	client, err := nsclient.Dial(ctx, r.addr, r.peers.opts.Client)
	if err == nil {
		return client, nil
	}
	signal(r.peers.dnsChanged) // dialing may have resolved the DNS name to new addresses
	return nil, dialError{error: err}
}

// checkNotSelf records whether brokerList came from this server itself, and returns [ErrSameServer]
// if so.
func (r *peerClient) checkNotSelf(brokerList *nsclient.BrokerList) error {
	isSelf := brokerList.Epoch == r.peers.opts.Registry.Snapshot().Epoch // the epoch identifies a server process
	r.isSelf.Store(isSelf)
	if isSelf {
		return ErrSameServer
	}
	signal(r.otherServerResponded)
	return nil
}

// session is a short-lived connection to a peer. It begins by fetching the peer's broker list. In a
// session, the peer always responds from its own registry, and never asks other name servers.
type session struct {
	*nsclient.Client
	brokerList *nsclient.BrokerList
}

// BrokerList returns the broker list that was fetched when the session began.
func (s session) BrokerList(context.Context) (*nsclient.BrokerList, error) { return s.brokerList, nil }

// BrokerListWithServices returns the same result as [session.BrokerList].
func (s session) BrokerListWithServices(context.Context) (*nsclient.BrokerList, error) {
	return s.brokerList, nil
}

// withSession opens a session, calls fn with it, and closes it. It fails with [ErrSameServer] if
// the peer is this server.
func (r *peerClient) withSession(ctx context.Context, fn func(session) error) error {
	client, err := r.dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }() // all responses have been read
	brokerList, err := fetchBrokerList(ctx, client, !r.peers.opts.IsMirror)
	if err != nil {
		return err
	}
	if err := r.checkNotSelf(brokerList); err != nil {
		return err
	}
	r.updateInventoryIfPaused(brokerList)
	return fn(session{Client: client, brokerList: brokerList})
}

// updateInventoryIfPaused rebuilds the inventory from brokerList, if polling is paused.
func (r *peerClient) updateInventoryIfPaused(brokerList *nsclient.BrokerList) {
	last := r.inventory.Load()
	if r.isPollingPaused.Load() {
		r.inventory.CompareAndSwap(last, inventoryOf(r.addr, brokerList, alwaysRealBroker)) // keep a concurrent poll's newer result
		signal(r.peers.changed)
	}
}

// setInventory replaces the inventory and notifies the [relay], which decides whether route lookups
// are forwarded to a peer.
func (r *peerClient) setInventory(inv *inventory) {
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
