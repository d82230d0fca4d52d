package httpapi

import (
	"cmp"
	"math/rand/v2"
	"net/http"
	"time"
)

// LongPoll is [Serve] for a read with the parameter wait, which its annotations must declare. With If-None-Match, the
// response is delayed until the resource has another ETag; without it, until the resource exists. Any change
// wakes the request.
func LongPoll(read Handler) http.HandlerFunc { return LongPollOn("", read) }

// LongPollOn is [LongPoll] for a read that is woken only under the value of a path parameter: see [Waiters].
func LongPollOn(param string, read Handler) http.HandlerFunc {
	read = hooked(read)
	return withSlot(checked(func(c *Call) (Reply, error) {
		if !c.Query.Has("wait") {
			return read(c)
		}
		return c.poll(c.Param(param), read)
	}))
}

// poll repeats a read until its result differs from what the caller has.
func (c *Call) poll(key string, read Handler) (Reply, error) {
	var missing error
	isOld := func(etag string) bool { return c.hasCached(etag) && !c.failsIfMatch(etag) }
	rep, err := c.WaitForChange(key, isOld, func() (Reply, error) {
		if key == AnyChange { // every change wakes all of these, and lists can be long
			if err := c.AcquireSlot(); err != nil {
				return Reply{}, err
			}
			defer c.ReleaseSlot()
		}
		rep, err := read(c)
		if err != nil && c.srv.opts.Explain(err).Status == http.StatusNotFound {
			missing = err
			return Reply{}, nil
		}
		return c.WithETag(rep), err
	})
	if err == nil && rep.ETag == "" {
		return rep, missing
	}
	return rep, err
}

// Limits of the parameter wait.
const (
	minWait = 500 * time.Millisecond
	maxWait = 300 * time.Second
)

// WaitForChange returns the result of read. With the parameter wait, it calls read again after
// each change that wakes the key, from time to time, and at the end, until the ETag is not old any more.
// A random part is added to the time, so that requests that arrived together do not all return
// together.
func (c *Call) WaitForChange(key string, isOld func(etag string) bool, read func() (Reply, error)) (Reply, error) {
	d := c.Query.Duration("wait", minWait, maxWait)
	rep, err := read()
	if err != nil || c.Query.Err() != nil || d == 0 || !isOld(rep.ETag) || c.Request.Method == http.MethodHead {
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
	changed := c.srv.opts.Waiters.add(key)
	defer c.srv.opts.Waiters.remove(key, changed)
	for isOver := false; ; {
		// Read after subscribing, so that no change is missed.
		began := time.Now()
		c.Refresh()
		if rep, err = read(); err != nil || !isOld(rep.ETag) || isOver {
			return rep, cmp.Or(c.Reauthorize(), err)
		}
		recheck := c.srv.opts.Waiters.recheckAfter(key, time.Since(began))
		if limit := c.srv.opts.PollInterval(); limit > 0 {
			recheck = min(recheck, limit)
		}
		select {
		case <-changed:
		case <-time.After(recheck):
		case <-timer.C:
			isOver = true
		case <-c.srv.ctx.Done():
			isOver = true
		case <-c.Request.Context().Done():
			return rep, nil
		}
	}
}
