package handlers

import (
	"cmp"
	"math/rand/v2"
	"net/http"
	"time"
)

// longPoll is [serve] for a read with the parameter wait, which its annotations must declare. With If-None-Match, the
// response is delayed until the resource has another ETag; without it, until the resource exists. Any change
// wakes the request.
func longPoll(read handlerFunc) http.HandlerFunc { return longPollOn("", read) }

// longPollOn is [longPoll] for a read that is woken only under the value of a path parameter: see [waiters].
func longPollOn(param string, read handlerFunc) http.HandlerFunc {
	read = hooked(read)
	return admitted(checked(func(c *call) (reply, error) {
		if !c.query.has("wait") {
			return read(c)
		}
		return c.poll(c.param(param), read)
	}))
}

// poll repeats a read until its result differs from what the caller has.
func (c *call) poll(key string, read handlerFunc) (reply, error) {
	var missing error
	isOld := func(etag string) bool { return c.hasCached(etag) && !c.failsIfMatch(etag) }
	rep, err := c.waitForChange(key, isOld, func() (reply, error) {
		if key == anyChange { // every change wakes all of these, and lists can be long
			if err := c.AcquireSlot(); err != nil {
				return reply{}, err
			}
			defer c.ReleaseSlot()
		}
		rep, err := read(c)
		if err != nil && c.srv.opts.explain(err).status == http.StatusNotFound {
			missing = err
			return reply{}, nil
		}
		return c.tagged(rep), err
	})
	if err == nil && rep.etag == "" {
		return rep, missing
	}
	return rep, err
}

// Limits of the parameter wait.
const (
	minWait = 500 * time.Millisecond
	maxWait = 300 * time.Second
)

// waitForChange returns the result of read. With the parameter wait, it calls read again after
// each change that wakes the key, from time to time, and at the end, until the ETag is not old any more.
// A random part is added to the time, so that requests that arrived together do not all return
// together.
func (c *call) waitForChange(key string, isOld func(etag string) bool, read func() (reply, error)) (reply, error) {
	d := c.query.duration("wait", minWait, maxWait)
	rep, err := read()
	if err != nil || c.query.err() != nil || d == 0 || !isOld(rep.etag) || c.r.Method == http.MethodHead {
		return rep, err
	}
	end, err := c.srv.waits.take(c)
	if err != nil {
		return rep, err
	}
	defer end()
	c.waited = true
	c.ReleaseSlot()
	timer := time.NewTimer(d + rand.N(d/20))
	defer timer.Stop()
	changed := c.srv.opts.waiters.add(key)
	defer c.srv.opts.waiters.remove(key, changed)
	for isOver := false; ; {
		// Read after subscribing, so that no change is missed.
		began := time.Now()
		c.Refresh()
		if rep, err = read(); err != nil || !isOld(rep.etag) || isOver {
			return rep, err
		}
		recheck := cmp.Or(c.srv.opts.pollInterval(), c.srv.opts.waiters.recheckAfter(key, time.Since(began)))
		select {
		case <-changed:
		case <-time.After(recheck):
		case <-timer.C:
			isOver = true
		case <-c.srv.ctx.Done():
			isOver = true
		case <-c.r.Context().Done():
			return rep, nil
		}
	}
}
