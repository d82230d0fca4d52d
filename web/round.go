package web

import (
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/registry"
)

// broadcastRound is one step of the feed. It holds the registry's change history as it was when the round began.
// Every socket sends the changes up to the end of that history, and then waits for the next round. Sockets with equal
// filters therefore send identical messages, which the round encodes once and caches.
type round struct {
	tail registry.Tail
	// previousRoundLastChange is the number of the last change set of the previous round.
	previousLastChange uint64
	// bookmarkDueAt is when the latest periodic bookmark message became due: see bookmarkInterval.
	bookmarkAt time.Time
	// done is closed when the next round begins.
	done chan struct{}

	frames      sync.Map // maps a changesKey or bookmarkKey to a func() []byte
	cacheMisses atomic.Int32
}

// maxCachedFrames limits how many messages a round caches for clients that have a filter or lag behind.
const maxCachedFrames = 64

type changesKey struct {
	firstChange uint64 // number of the first change set
	filter      string
	hideTopics  bool
	advertised  bool
}

type bookmarkKey struct {
	revision        string
	heartbeatsSince time.Time
}

// cachedFrame returns the message cached under key, and calls encode on a cache miss. After maxCachedFrames misses, a
// new message is cached only if alwaysCache is set.
func (r *round) cachedFrame(key any, alwaysCache bool, encode func() []byte) []byte {
	frame, ok := r.frames.Load(key)
	if !ok {
		if !alwaysCache && r.cacheMisses.Add(1) > maxCachedFrames {
			return encode()
		}
		frame, _ = r.frames.LoadOrStore(key, sync.OnceValue(encode))
	}
	return frame.(func() []byte)()
}

// run begins new rounds until the feed is closed. A round begins when the registry changes (at most once per
// batchInterval), and when a bookmark is due.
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
	next := &round{tail: f.opts.Registry.Tail(), bookmarkAt: bookmarkAt, done: make(chan struct{})}
	if current := f.round.Load(); current != nil {
		next.previousLastChange = current.tail.Last
		defer close(current.done)
	}
	f.round.Store(next)
}
