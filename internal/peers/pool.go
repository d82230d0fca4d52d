package peers

import (
	"context"
	"sync"
	"time"

	"fingerpost/internal/nsclient"
)

// poolSize is the maximum number of connections to a peer, and thus of responses that are being read.
const poolSize = 4

// pool has the connections over which routes are fetched from a peer.
type pool struct {
	dial  func(context.Context) (*nsclient.Client, error)
	inUse chan struct{}

	mu     sync.Mutex
	idle   []*nsclient.Client
	closed bool
}

func newPool(dial func(context.Context) (*nsclient.Client, error)) *pool {
	return &pool{dial: dial, inUse: make(chan struct{}, poolSize)}
}

// do calls request with a connection of its own, and returns its error. The timeout starts when the
// pool has room.
func (p *pool) do(ctx context.Context, timeout time.Duration, request func(context.Context, *nsclient.Client) error) error {
	select {
	case p.inUse <- struct{}{}:
		defer func() { <-p.inUse }()
	case <-ctx.Done():
		return ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	client, err := p.take(ctx)
	if err != nil {
		return err
	}
	if err = request(ctx, client); err != nil && !nsclient.Refused(err) {
		_ = client.Close() // it has failed
		p.closeIdle()      // they end at the same process
		return err
	}
	p.put(client)
	return err
}

// take returns the connection that has been idle for the longest time, or a new one. Polls thus use all
// of them in turn, and the peer closes none as idle.
func (p *pool) take(ctx context.Context) (*nsclient.Client, error) {
	p.mu.Lock()
	if len(p.idle) > 0 {
		defer p.mu.Unlock()
		client := p.idle[0]
		p.idle = p.idle[1:]
		return client, nil
	}
	p.mu.Unlock()
	return p.dial(ctx)
}

func (p *pool) put(client *nsclient.Client) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		_ = client.Close() // its response has been read
		return
	}
	p.idle = append(p.idle, client)
}

func (p *pool) closeIdle() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, client := range p.idle {
		_ = client.Close() // it has no request
	}
	p.idle = nil
}

// close closes the idle connections, and the others when their requests end.
func (p *pool) close() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.closeIdle()
}
