package handlers

import (
	"context"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"fingerpost/internal/watch"
	"fingerpost/registry"
)

// anyChange is the topic of long polls that wait for any change.
const anyChange = ""

// hub wakes long polls. One goroutine receives every change and wakes the requests whose route it
// may affect; they check whether it did.
type hub struct {
	reg *registry.Registry

	mu      sync.Mutex
	waiting map[string]map[chan struct{}]struct{} // by topic

	total int // of requests in waiting

	woken uint64 // number of woken requests, for tests; guarded by mu
}

// run follows the history from the cursor until ctx ends. After a reset it wakes all requests.
func (h *hub) run(ctx context.Context, cursor *watch.Cursor) {
	for {
		tail := h.reg.Tail()
		for cursor.Behind(tail) {
			batch, reset := cursor.Next(tail)
			if reset != "" {
				h.notify(nil)
			}
			for _, change := range batch {
				h.notify(change)
			}
		}
		select {
		case <-tail.Changed:
		case <-ctx.Done():
			return
		}
	}
}

// add returns a channel that receives a value when the route of a topic may have changed.
func (h *hub) add(topic string) chan struct{} {
	w := make(chan struct{}, 1)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.waiting[topic] == nil {
		h.waiting[topic] = make(map[chan struct{}]struct{})
	}
	h.waiting[topic][w] = struct{}{}
	h.total++
	return w
}

func (h *hub) remove(topic string, w chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.waiting[topic], w)
	h.total--
	if len(h.waiting[topic]) == 0 {
		delete(h.waiting, topic)
	}
}

// Some responses change without a revision: a broker becomes late, a topic is no longer listed, an offline broker is
// forgotten. So long polls also repeat their read from time to time.
const (
	// minRecheck is the time between two such reads unless there are many long polls.
	minRecheck = time.Second
	// recheckShare limits these reads to one part in this many of a processor's time.
	recheckShare = 20
	// wakeCost is about what it takes to wake a request.
	wakeCost = 50 * time.Microsecond
)

// recheckAfter returns when a long poll repeats a read that took this long. Those of single topics are cheap and can be
// very many, so they do not slow down those of lists.
func (h *hub) recheckAfter(topic string, took time.Duration) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	alike := len(h.waiting[anyChange])
	if topic != anyChange {
		alike = h.total - alike
	}
	return max(minRecheck, (took+wakeCost)*time.Duration(alike*recheckShare))
}

// notify wakes the requests that a change may concern; nil concerns all.
func (h *hub) notify(c *registry.Change) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if c == nil || len(c.Config) > 0 {
		for topic := range h.waiting {
			h.wake(topic)
		}
		return
	}
	if h.wake(anyChange); len(h.waiting) == 0 {
		return
	}
	for _, x := range c.Topics {
		for _, topic := range x.Topics {
			h.wake(topic)
		}
	}
	for i := range c.KV {
		if c.KV[i].Namespace == registry.OrderNamespace {
			h.wake(c.KV[i].Key)
		}
	}
	if len(c.Members) == 0 {
		return
	}
	snap := h.reg.Snapshot()
	for topic := range h.waiting {
		t := snap.Topic(topic)
		for i := range c.Members {
			if t == nil || c.Members[i].Op == registry.OpRejected {
				continue
			}
			if _, serves := t.Queue(c.Members[i].Broker); serves {
				h.wake(topic)
			}
		}
	}
}

func (h *hub) wake(topic string) {
	for w := range h.waiting[topic] {
		select {
		case w <- struct{}{}:
			h.woken++
		default:
		}
	}
}

// Limits of the parameter wait.
const (
	minWait = 500 * time.Millisecond
	maxWait = 300 * time.Second
)

// waitForChange returns the result of read. With the parameter wait, it calls read again after
// each change of the topic's route, from time to time, and at the end, until the ETag is not old any more.
// A random part is added to the time, so that requests that arrived together do not all return
// together.
func (c *call) waitForChange(topic string, isOld func(etag string) bool, read func() (reply, error)) (reply, error) {
	d := c.query.duration("wait", minWait, maxWait)
	rep, err := read()
	if err != nil || c.query.err() != nil || d == 0 || !isOld(rep.etag) || c.r.Method == http.MethodHead {
		return rep, err
	}
	end, err := c.h.waits.take(c)
	if err != nil {
		return rep, err
	}
	defer end()
	c.waited = true
	c.EndTurn()
	timer := time.NewTimer(d + rand.N(d/20))
	defer timer.Stop()
	changed := c.h.hub.add(topic)
	defer c.h.hub.remove(topic, changed)
	for isOver := false; ; {
		// Read after subscribing, so that no change is missed.
		began := time.Now()
		c.snap = c.h.deps.Registry.Snapshot()
		if rep, err = read(); err != nil || !isOld(rep.etag) || isOver {
			return rep, err
		}
		recheck := c.h.hub.recheckAfter(topic, time.Since(began))
		if c.h.deps.Peers.MayBeBehind() {
			recheck = peerPollInterval
		}
		select {
		case <-changed:
		case <-time.After(recheck):
		case <-timer.C:
			isOver = true
		case <-c.h.ctx.Done():
			isOver = true
		case <-c.r.Context().Done():
			return rep, nil
		}
	}
}
