package peers

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"fingerpost/internal/nsclient"
)

// reader makes all connections to one peer, and remembers what the peer has said about itself and its brokers. Its
// methods may be called concurrently.
type reader struct {
	list  *list
	addr  string
	added time.Time

	inventory atomic.Pointer[inventory] // nil until the peer has answered or a poll has failed
	isPaused  atomic.Bool               // whether the polls have paused, so that visits keep the inventory current
	isSelf    atomic.Bool               // whether this server itself gave the last response

	moved  chan struct{} // tells poll that another server has responded at the address
	linked chan struct{} // tells the comparer that polls have begun to succeed
}

func newReader(l *list, addr string) *reader {
	return &reader{list: l, addr: addr, added: time.Now(), moved: make(chan struct{}, 1), linked: make(chan struct{}, 1)}
}

// dialError means that there was no connection to the peer.
type dialError struct{ error }

func (e dialError) Unwrap() error { return e.error }

func isUnresolved(err error) bool {
	_, ok := errors.AsType[nsclient.LookupError](err)
	return ok
}

// dial connects to the peer, or fails with a [dialError].
func (r *reader) dial(ctx context.Context) (*nsclient.Client, error) {
	client, err := nsclient.Dial(ctx, r.addr, r.list.opts.Client)
	if err == nil {
		return client, nil
	}
	signal(r.list.outdated) // the dial may have looked a name up again
	return nil, dialError{error: err}
}

// identify returns [ErrSame] if a response comes from this server.
func (r *reader) identify(node *nsclient.Node) error {
	isSelf := node.Epoch == r.list.opts.Registry.Snapshot().Epoch
	r.isSelf.Store(isSelf)
	if isSelf {
		return ErrSame
	}
	signal(r.moved)
	return nil
}

// session is a connection on which a peer has listed its brokers, and answers from its own registry.
type session struct {
	*nsclient.Client
	node *nsclient.Node
}

// Node returns what the peer said when the session began.
func (s session) Node(context.Context) (*nsclient.Node, error) { return s.node, nil }

// NodeWithServices is Node.
func (s session) NodeWithServices(context.Context) (*nsclient.Node, error) { return s.node, nil }

// visit calls use with a new session. It fails with [ErrSame] if the peer is this server.
func (r *reader) visit(ctx context.Context, use func(session) error) error {
	client, err := r.dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }() // all responses have been read
	node, err := nodeOf(ctx, client, !r.list.opts.Mirror)
	if err != nil {
		return err
	}
	if err := r.identify(node); err != nil {
		return err
	}
	r.noteVisit(node)
	return use(session{Client: client, node: node})
}

// noteVisit replaces the inventory while the polls pause.
func (r *reader) noteVisit(node *nsclient.Node) {
	last := r.inventory.Load()
	if r.isPaused.Load() {
		r.inventory.CompareAndSwap(last, inventoryOf(r.addr, node, listsAll)) // a poll that has resumed meanwhile knows better
		signal(r.list.news)
	}
}

// note replaces the inventory.
func (r *reader) note(in *inventory) {
	r.inventory.Store(in)
	signal(r.list.news)
}

// signal wakes the reader of a channel with a buffer of one, unless that is already due.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
