package remoting

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/internal/admission/share"
)

const (
	// stallInterval is the time between two looks at those who hold memory while it is short.
	stallInterval = time.Second
	// brokerPatience is how long brokers wait for the response to a registration.
	brokerPatience = 24 * time.Second
	// delayedAfter is how long a request must have waited to count as delayed.
	delayedAfter = time.Second
)

// budget is shared by connections: bytes of memory, or slots for CPU-heavy work.
//
// A connection takes what it needs, and waits while there is no room. Each [Rank] has its own limit,
// which the next ones cannot reach. Those who wait stand in a line: the first rank first; within a
// rank one request of each address before the second one of any; and of these the smallest first.
//
// Nobody waits for a peer that stalls: while there is no room for a rank, the connections of this
// rank and the next ones are closed whose peers send or read too slowly.
type budget struct {
	// limits is how much may be used after a connection of each rank has taken more.
	limits [ranks]int64
	// oneMore lets one connection of each rank exceed the limit until it has nothing left, so that
	// connections that each hold a part of what they need cannot wait for each other for ever.
	oneMore bool
	// patience is how long one may wait, unless a broker is registered over the connection; 0
	// means no limit.
	patience time.Duration
	stats    *[ranks]RankStats

	mu        sync.Mutex // guards what follows, and all claims
	used      int64
	exceeding [ranks]*claim // see oneMore
	lent      map[*byte]int // number of connections that send this response

	line []*waiter          // in the order in which they are served; may be all connections
	from map[netip.Addr]int // how many of them are from an address

	moving   map[*claim]struct{} // those whose peers must send or read now; nil if nobody can stall
	watching bool                // whether closeStalled will run
}

// claim is what a connection has of a budget. Only the connection changes it.
type claim struct {
	rank    Rank
	held    int64
	waiting bool

	// For memory, whose peers can stall:
	peer    peer
	toMove  int64     // bytes that the peer must send or read, 0 while it waits for the server
	checked time.Time // when closeStalled last looked, zero if it has not
	moved   uint64    // bytes moved until then
}

// waiter is a claim that waits for more.
type waiter struct {
	*claim
	more   int64
	addr   netip.Addr    // of the sender, see [share.Group]
	nth    int           // number of others from addr who waited already
	size   int           // of the request
	served chan struct{} // closed when the claim has got more
}

// peer is the other end of a connection that holds memory.
type peer interface {
	// moved returns the number of bytes sent and received so far.
	moved() uint64
	// stalls ends the connection.
	stalls()
}

// RankStats count how often large requests of a rank got memory or a processor.
type RankStats struct {
	// Served counts those who got it at once, Delayed those who waited for more than a second, and
	// Refused those who were closed because they stalled or had waited for longer than brokers do.
	Served, Delayed, Refused atomic.Uint64
}

// take takes n more for a request of this size, and waits until there is room. It returns false if
// ctx ends before, or after patience.
func (b *budget) take(ctx context.Context, c *claim, rank Rank, n int64, from netip.Addr, size int) bool {
	w := b.grantOrQueue(c, rank, n, from, size)
	if w == nil {
		b.stats[rank].Served.Add(1)
		return true
	}
	began := time.Now()
	if b.patience > 0 && rank > RankLive {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, b.patience)
		defer cancel()
	}
	select {
	case <-w.served:
	case <-ctx.Done():
		b.mu.Lock()
		defer b.mu.Unlock()
		if i := slices.Index(b.line, w); i >= 0 {
			b.leave(i)
		}
		b.stats[rank].Refused.Add(1)
		return false
	}
	if time.Since(began) > delayedAfter {
		b.stats[rank].Delayed.Add(1)
	} else {
		b.stats[rank].Served.Add(1)
	}
	return true
}

// grantOrQueue gives n more to c and returns nil, or returns its place in the line.
func (b *budget) grantOrQueue(c *claim, rank Rank, n int64, from netip.Addr, size int) *waiter {
	b.mu.Lock()
	defer b.mu.Unlock()
	c.rank = rank
	if b.grant(c, n) {
		return nil
	}
	w := &waiter{claim: c, more: n, addr: share.Group(from), size: size, served: make(chan struct{})}
	b.enter(w)
	return w
}

// grant gives n more to c if there is room. b.mu must be held.
func (b *budget) grant(c *claim, n int64) bool {
	if b.used+n > b.limits[c.rank] {
		if b.oneMore && b.exceeding[c.rank] == nil {
			b.exceeding[c.rank] = c
		}
		if b.exceeding[c.rank] != c {
			return false
		}
	}
	b.used += n
	c.held += n
	return true
}

// enter puts w into the line. b.mu must be held.
func (b *budget) enter(w *waiter) {
	w.waiting = true
	w.nth = b.from[w.addr]
	b.from[w.addr]++
	at := sort.Search(len(b.line), func(i int) bool { return w.before(b.line[i]) })
	b.line = slices.Insert(b.line, at, w)
	b.watch()
}

// before reports whether w is served before x, who came earlier.
func (w *waiter) before(x *waiter) bool {
	return cmp.Or(cmp.Compare(w.rank, x.rank), cmp.Compare(w.nth, x.nth), cmp.Compare(w.size, x.size)) < 0
}

// leave takes the waiter at i out of the line. b.mu must be held.
func (b *budget) leave(i int) {
	w := b.line[i]
	b.line = slices.Delete(b.line, i, i+1)
	if b.from[w.addr]--; b.from[w.addr] == 0 {
		delete(b.from, w.addr)
	}
	w.waiting = false
}

// set changes what c holds without waiting. toMove is the number of bytes that its peer must send or
// read now, or 0.
func (b *budget) set(c *claim, rank Rank, held, toMove int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if toMove == 0 {
		delete(b.moving, c)
	} else if c.toMove == 0 {
		b.moving[c] = struct{}{}
		c.checked = time.Time{}
	}
	c.rank, c.toMove = rank, toMove
	for i, one := range b.exceeding {
		if one == c && held == 0 {
			b.exceeding[i] = nil // also of an earlier rank
		}
	}
	more := held - c.held
	c.held = held
	b.use(more)
}

// release gives back all that c holds.
func (b *budget) release(c *claim) { b.set(c, c.rank, 0, 0) }

// lend counts the memory of a response once, however many connections send it. It is called with 1
// before and -1 after.
func (b *budget) lend(response []byte, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	first := &response[0]
	before := b.lent[first]
	b.lent[first] = before + n
	switch {
	case before == 0:
		b.use(int64(len(response)))
	case before+n == 0:
		delete(b.lent, first)
		b.use(-int64(len(response)))
	}
}

// use records that n more are used, or fewer if n is negative. Unless there are more, it serves those in
// the line as far as there is room. b.mu must be held.
func (b *budget) use(n int64) {
	b.used += n
	if n > 0 {
		b.watch()
		return
	}
	for i := 0; i < len(b.line); {
		w := b.line[i]
		if b.grant(w.claim, w.more) {
			b.leave(i)
			close(w.served)
		} else { // the next ones of this rank wait too
			i = sort.Search(len(b.line), func(k int) bool { return b.line[k].rank > w.rank })
		}
	}
}

// isFull reports whether connections of this rank may take no more.
func (b *budget) isFull(rank Rank) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used > b.limits[rank]
}

func (b *budget) inUse() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used
}

// shortFor returns the first rank that has no room, or ranks if all have. b.mu must be held.
func (b *budget) shortFor() Rank {
	if len(b.line) > 0 {
		return b.line[0].rank
	}
	for rank, limit := range b.limits {
		if b.used > limit {
			return Rank(rank)
		}
	}
	return ranks
}

// watch looks for peers that stall, until there is room for all. b.mu must be held.
func (b *budget) watch() {
	if !b.watching && b.moving != nil && b.shortFor() < ranks {
		b.watching = true
		time.AfterFunc(stallInterval, b.closeStalled)
	}
}

// closeStalled closes the connections whose peers are so slow that brokers would not wait for them.
// The higher its rank, the longer a connection may pause.
func (b *budget) closeStalled() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.watching = false
	short, now := b.shortFor(), time.Now()
	if short == ranks {
		return
	}
	for c := range b.moving {
		moved, took := c.peer.moved(), now.Sub(c.checked)
		least := max(smallBuffer, float64(c.toMove)/brokerPatience.Seconds()) // bytes per second
		switch {
		case c.checked.IsZero(), c.waiting, took > 5*stallInterval: // perhaps the process was suspended
		case took < stallInterval*time.Duration(ranks-c.rank):
			continue
		case c.rank >= short && float64(moved-c.moved) < least*took.Seconds():
			b.stats[c.rank].Refused.Add(1)
			c.peer.stalls()
		}
		c.checked, c.moved = now, moved
	}
	b.watch()
}
