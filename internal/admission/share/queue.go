package share

import (
	"context"
	"hash/maphash"
	"net/netip"
	"time"
)

// Queue bounds how many callers run at the same time. Of each address, only one waits for a place
// and the others wait for that one, so that no address can delay the rest.
type Queue struct {
	places chan struct{}
	seed   maphash.Seed
	lines  [256]chan struct{} // by hash of the address
}

// NewQueue returns a queue for places callers at the same time.
func NewQueue(places int) *Queue {
	q := &Queue{places: make(chan struct{}, places), seed: maphash.MakeSeed()}
	for i := range q.lines {
		q.lines[i] = make(chan struct{}, 1)
	}
	return q
}

// TryEnter takes a place if one is free. Whoever has entered must leave.
func (q *Queue) TryEnter() bool {
	select {
	case q.places <- struct{}{}:
		return true
	default:
		return false
	}
}

// Enter waits for a place until ctx ends, at most for patience. Whoever has entered must leave.
func (q *Queue) Enter(ctx context.Context, a netip.Addr, patience time.Duration) error {
	if q.TryEnter() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	line := q.line(a)
	select {
	case line <- struct{}{}:
		defer func() { <-line }()
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case q.places <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (q *Queue) line(a netip.Addr) chan struct{} {
	return q.lines[maphash.Comparable(q.seed, AddressKey(a))%uint64(len(q.lines))]
}

// Leave gives the place back.
func (q *Queue) Leave() { <-q.places }
