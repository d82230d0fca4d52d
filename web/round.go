package web

import (
	"sync"
	"time"

	"fingerpost/registry"
)

// round is the history up to which sockets send changes. Because they all advance in the same
// steps, those without a filter send the same messages, which are encoded once.
type round struct {
	tail registry.Tail
	// previous is tail.Last of the round before.
	previous uint64
	// bookmarkAt is when the latest bookmark became due.
	bookmarkAt time.Time
	// over is closed when the next round begins.
	over chan struct{}

	frames sync.Map // of func() []byte, by changesKey or bookmarkKey
}

type changesKey struct {
	first      uint64 // number of the first change set
	hideTopics bool
}

type bookmarkKey struct {
	revision   string
	heardSince time.Time
}

// shared returns the result of encode, which is called once for each key.
func (r *round) shared(key any, encode func() []byte) []byte {
	frame, ok := r.frames.Load(key)
	if !ok {
		frame, _ = r.frames.LoadOrStore(key, sync.OnceValue(encode))
	}
	return frame.(func() []byte)()
}

// run begins rounds until the feed is closed: immediately after a change, but at most one per
// batchInterval, and for each bookmark.
func (f *Feed) run() {
	bookmarks := time.NewTicker(bookmarkInterval)
	defer bookmarks.Stop()
	for {
		current := f.round.Load()
		select {
		case <-current.tail.Changed:
			f.beginRound(current.bookmarkAt)
			select {
			case <-time.After(batchInterval):
			case <-f.ctx.Done():
			}
		case now := <-bookmarks.C:
			f.beginRound(now)
		case <-f.ctx.Done():
			return
		}
	}
}

func (f *Feed) beginRound(bookmarkAt time.Time) {
	next := &round{tail: f.opts.Registry.Tail(), bookmarkAt: bookmarkAt, over: make(chan struct{})}
	if current := f.round.Load(); current != nil {
		next.previous = current.tail.Last
		defer close(current.over)
	}
	f.round.Store(next)
}
