package peers

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const (
	// stallTimeout is how long a peer may answer no lookup at all before its link is given up.
	stallTimeout = time.Second
	// reuseFor is how long an answer is used after the peer gave it, or confirmed that nothing has changed.
	reuseFor = time.Second
	// reuseIfBusy is how old a route may be if it would otherwise be refused.
	reuseIfBusy = 10 * time.Second
	// maxCached is the estimated memory in bytes for the answers of one peer.
	maxCached = 32 << 20

	// The number of lookups that are with the peer at a time varies between minWindow and maxWindow, so
	// that it answers within about targetDelay. A longer queue there would make every answer late.
	minWindow   = 4
	maxWindow   = 512
	targetDelay = 250 * time.Millisecond
	// Other lookups wait here. New ones are shed at once if the first has waited for targetDelay, and
	// any that has waited for queueTimeout is shed.
	queueTimeout = time.Second
)

var errStalled = errors.New("the peer has stopped answering")

// link is the connection over which routes are fetched from one process of a peer, with the answers that
// it has given. Its methods may be called concurrently.
type link struct {
	pipeline *nsclient.Pipeline

	mu      sync.Mutex // never held while waiting
	answers map[routeKey]*answer
	cached  int // their estimated size
	// generation changes whenever the peer's routes may have. confirmedAt is when they last had not.
	generation  uint64
	confirmedAt time.Time

	lookups    map[routeKey]*lookup // queued or sent
	queue      []*lookup
	sent       int
	window     int
	progressAt time.Time // when a lookup was last answered, or one was sent while there was none
	busy       bool      // whether the peer refused the last lookup that it answered as overloaded
}

type routeKey struct{ topic, zone string }

// answer is what a peer has said about a topic.
type answer struct {
	key        routeKey
	route      *registry.Route // nil for "no route"
	size       int
	generation uint64
	validAt    time.Time // the latest time at which it is known to have been true; guarded by link.mu
	resolved   atomic.Pointer[resolution]
}

// lookup is a request that all callers with the same key share. It goes on if they give up.
type lookup struct {
	key              routeKey
	groups           []*registry.Group // the peer's brokers
	queuedAt, sentAt time.Time
	generation       uint64 // when it was sent

	done   chan struct{} // closed when the following are set
	answer *answer
	err    error
}

func newLink(p *nsclient.Pipeline) *link {
	return &link{pipeline: p, answers: make(map[routeKey]*answer), lookups: make(map[routeKey]*lookup), window: minWindow}
}

func (l *link) isOpen() bool {
	select {
	case <-l.pipeline.Ended():
		return false
	default:
		return true
	}
}

// whyEnded returns the error for a link that is not open. An overloaded Fingerpost closes the
// connections whose requests it has refused.
func (l *link) whyEnded() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.busy {
		return &nsclient.Error{Request: wire.GetRouteInfoByTopic, Code: wire.SystemBusy}
	}
	return ErrNoAnswer
}

// isOverloaded reports whether err is the refusal of an overloaded peer.
func isOverloaded(err error) bool { return nsclient.Is(err, wire.SystemBusy) }

// confirm records that the peer's routes had not changed at a time.
func (l *link) confirm(at time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.confirmedAt = at
}

// outdate records that the peer's routes may have changed.
func (l *link) outdate() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.generation++
	l.confirmedAt = time.Time{}
}

// route returns the peer's answer, or an older route if the lookup is shed. It fails with [ErrBusy], the
// peer's refusal, or the reason why the link has ended.
func (l *link) route(key routeKey, groups []*registry.Group, deadline time.Time) (*answer, error) {
	if !l.isOpen() {
		return nil, l.whyEnded()
	}
	a, pending, err := l.start(key, groups)
	if pending != nil {
		a, err = l.await(pending, deadline)
	}
	if err != nil && !l.isOpen() {
		err = l.whyEnded()
	}
	if errors.Is(err, ErrBusy) || isOverloaded(err) {
		if older := l.olderRoute(key); older != nil {
			return older, nil
		}
	}
	return a, err
}

// start returns a current answer, a lookup to wait for, or [ErrBusy].
func (l *link) start(key routeKey, groups []*registry.Group) (*answer, *lookup, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if a := l.answers[key]; a != nil && a.generation == l.generation {
		if l.confirmedAt.After(a.validAt) {
			a.validAt = l.confirmedAt
		}
		if now.Sub(a.validAt) < reuseFor {
			return a, nil, nil
		}
	}
	if pending := l.lookups[key]; pending != nil {
		return nil, pending, nil
	}
	// A peer that has said nothing for a while is more likely dead than busy. Callers then wait, so that
	// they get the answer of the next one.
	isAnswering := now.Sub(l.progressAt) < targetDelay
	if isAnswering && len(l.queue) > 0 && now.Sub(l.queue[0].queuedAt) >= targetDelay {
		return nil, nil, ErrBusy
	}
	pending := &lookup{key: key, groups: groups, queuedAt: now, done: make(chan struct{})}
	l.lookups[key] = pending
	l.queue = append(l.queue, pending)
	l.sendQueued(now)
	return nil, pending, nil
}

// sendQueued sends lookups until the window is full. The caller holds mu.
func (l *link) sendQueued(now time.Time) {
	for len(l.queue) > 0 && l.sent < l.window {
		next := l.queue[0]
		l.queue[0], l.queue = nil, l.queue[1:]
		if now.Sub(next.queuedAt) >= queueTimeout {
			l.finish(next, nil, ErrBusy)
			continue
		}
		next.sentAt, next.generation = now, l.generation
		done := func(resp *wire.Command, err error) { l.receive(next, resp, err) }
		if err := l.pipeline.Send(wire.GetRouteInfoByTopic, nsclient.RouteFields(next.key.topic, next.key.zone), nil, done); err != nil {
			l.finish(next, nil, err)
			continue
		}
		if l.sent++; l.sent == 1 {
			l.progressAt = now
		}
	}
}

// finish ends a lookup. The caller holds mu.
func (l *link) finish(done *lookup, a *answer, err error) {
	delete(l.lookups, done.key)
	done.answer, done.err = a, err
	close(done.done)
}

// receive handles the result of a lookup that was sent.
func (l *link) receive(sent *lookup, resp *wire.Command, err error) {
	a, err := sent.decode(resp, err)
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	switch {
	case now.Sub(sent.sentAt) > targetDelay:
		l.window = max(l.window-1, minWindow)
	case len(l.queue) > 0:
		l.window = min(l.window+1, maxWindow)
	}
	l.sent--
	l.progressAt = now
	if l.busy = l.busy || isOverloaded(err); err == nil {
		l.busy = false
		l.keep(a)
	}
	l.finish(sent, a, err)
	l.sendQueued(now)
}

func (sent *lookup) decode(resp *wire.Command, err error) (*answer, error) {
	const overhead, copiesOfBody = 512, 6 // decoded, merged and encoded in several forms
	a := &answer{key: sent.key, size: overhead + len(sent.key.topic), generation: sent.generation, validAt: sent.sentAt}
	if nsclient.Is(err, wire.TopicNotExist) {
		return a, nil
	}
	if err != nil {
		return nil, err
	}
	route, err := wire.DecodeRoute(resp.Body)
	if err != nil {
		return nil, err
	}
	a.size += copiesOfBody * len(resp.Body)
	if a.route = routeOf(sent.key.topic, route, sent.groups); a.route == nil && sent.key.zone != "" {
		a.route = new(registry.Route) // the topic exists, but not in this zone
	}
	return a, nil
}

// keep caches an answer, and makes room by dropping arbitrary others. The caller holds mu.
func (l *link) keep(a *answer) {
	if old := l.answers[a.key]; old != nil {
		l.cached -= old.size
	}
	l.answers[a.key] = a
	l.cached += a.size
	for key, other := range l.answers {
		if l.cached <= maxCached {
			break
		}
		delete(l.answers, key)
		l.cached -= other.size
	}
}

// await waits for a lookup. It ends the link if the peer has stopped answering, but not merely because
// this answer is late.
func (l *link) await(pending *lookup, deadline time.Time) (*answer, error) {
	for {
		l.mu.Lock()
		untilStalled := time.Until(l.progressAt.Add(stallTimeout))
		isPending := l.lookups[pending.key] == pending
		l.mu.Unlock()
		switch {
		case !isPending:
			return pending.answer, pending.err
		case untilStalled <= 0:
			l.pipeline.Abort(errStalled)
			return nil, errStalled
		case !time.Now().Before(deadline):
			return nil, ErrBusy
		}
		select {
		case <-pending.done:
		case <-time.After(min(untilStalled, time.Until(deadline))):
		}
	}
}

// olderRoute returns a cached route that is better than none, or nil. An older "no route" is not.
func (l *link) olderRoute(key routeKey) *answer {
	l.mu.Lock()
	defer l.mu.Unlock()
	if a := l.answers[key]; a != nil && a.route != nil && time.Since(a.validAt) < reuseIfBusy {
		return a
	}
	return nil
}
