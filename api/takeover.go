package api

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// takeoverCheckTimeout is how long a silent node may delay a registration on another.
const takeoverCheckTimeout = time.Second

// takeovers is what the leases of one broker know about another instance that has taken it over. Nodes
// do not share registrations, so one that has restarted would accept the replaced instance again.
type takeovers struct {
	clients []*Client
	broker  KeepAlive

	mu    sync.Mutex
	nodes []standing
}

// standing is the state of the broker on one node.
type standing struct {
	takenOver bool
	// heldAt is when the last successful request was sent. A takeover came after it.
	heldAt time.Time
}

func newTakeovers(clients []*Client, k KeepAlive) *takeovers {
	return &takeovers{clients: clients, broker: k, nodes: make([]standing, len(clients))}
}

// record notes the result of a lease's last request. A node that does not answer reports no takeover,
// or its failure could keep the broker off the others for good.
func (t *takeovers) record(node int, l *lease, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.nodes[node].takenOver = l.registered && isConflict(err)
	if err == nil {
		t.nodes[node].heldAt = l.sentAt
	}
}

// mayPrecede reports whether a node reports a takeover that may have happened by this time. If two
// instances have each replaced the other on some node, that holds for the registration of at least one.
func (t *takeovers) mayPrecede(moment time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(t.nodes, func(s standing) bool { return s.takenOver && !s.heldAt.After(moment) })
}

// mayRegister reports whether no node reports a takeover. Before the broker registers again, it asks the
// other nodes, whose next heartbeats may not be due yet. A first registration is meant to take over.
func (t *takeovers) mayRegister(ctx context.Context, node int, again bool) bool {
	if t.mayPrecede(time.Now()) {
		return false
	}
	if !again {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, takeoverCheckTimeout)
	defer cancel()
	var reported atomic.Bool
	var asking sync.WaitGroup
	for i, c := range t.clients {
		if i == node {
			continue
		}
		asking.Go(func() {
			heartbeat := newLease(c, t.broker).withAddress(heartbeatRequest(t.broker.BrokerName, t.broker.BrokerID, nil))
			if isConflict(c.do(ctx, heartbeat, nil)) {
				reported.Store(true)
			}
		})
	}
	asking.Wait()
	return !reported.Load()
}
