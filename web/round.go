package web

import (
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/registry"
)

// round is the history up to which sockets send changes. Because they all advance in the same
// steps, those with equal filters send the same messages, which are encoded once.
type round struct {
	tail registry.Tail
	// previous is tail.Last of the round before.
	previous uint64
	// bookmarkAt is when the latest bookmark became due.
	bookmarkAt time.Time
	// over is closed when the next round begins.
	over chan struct{}

	frames sync.Map // of func() []byte, by changesKey or bookmarkKey
	misses atomic.Int32
}

// maxShared bounds the messages that a round keeps for clients with filters or a backlog.
const maxShared = 64

type changesKey struct {
	first      uint64 // number of the first change set
	filter     string
	hideTopics bool
	advertised bool
}

type bookmarkKey struct {
	revision   string
	heardSince time.Time
}

// shared returns the result of encode, which is called once for each key while there is room.
// There is always room for an essential message.
func (r *round) shared(key any, essential bool, encode func() []byte) []byte {
	frame, ok := r.frames.Load(key)
	if !ok {
		if !essential && r.misses.Add(1) > maxShared {
			return encode()
		}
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
