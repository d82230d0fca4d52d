package httpapi

import (
	"cmp"
	"math/rand/v2"
	"net/http"
	"time"
)

// LongPoll is like [Serve] for a read that supports ?wait; the handler's swag annotations must
// declare that parameter. With If-None-Match, the response is delayed until the ETag changes.
// Without the header, it is delayed until the resource exists. Any change in the registry wakes the
// request to check again.
func LongPoll(read Handler) http.HandlerFunc { return LongPollOn("", read) }

// LongPollOn is like [LongPoll], but only changes to one resource wake the request. keyParam is the
// path parameter that names the resource, such as "topic".
func LongPollOn(keyParam string, read Handler) http.HandlerFunc {
	read = withHook(read)
	return withConcurrencyLimit(withRequestChecks(func(c *Call) (Reply, error) {
		if !c.Query.Has("wait") {
			return read(c)
		}
		return c.poll(c.Param(keyParam), read)
	}))
}

// poll repeats read until the result differs from the client's cached copy, or the wait times out.
func (c *Call) poll(resourceKey string, read Handler) (Reply, error) {
	var notFoundErr error
	isUnchanged := func(etag string) bool { return c.clientIsUpToDate(etag) && !c.violatesIfMatchHeader(etag) }
	rep, err := c.WaitForChange(resourceKey, isUnchanged, func() (Reply, error) {
		// Limit the concurrency of polls that wait for any change: they all wake at once, and may
		// build long lists.
		if resourceKey == AnyChange {
			if err := c.AcquireSlot(); err != nil {
				return Reply{}, err
			}
			defer c.ReleaseSlot()
		}
		rep, err := read(c)
		if err != nil && c.srv.opts.ToProblem(err).Status == http.StatusNotFound {
			// Treat a missing resource as a reply without an ETag, so that the wait can go on.
			notFoundErr = err
			return Reply{}, nil
		}
		return c.WithETag(rep), err
	})
	if err == nil && rep.ETag == "" {
		return rep, notFoundErr
	}
	return rep, err
}

// Bounds of the query parameter "wait".
const (
	minWait = 500 * time.Millisecond
	maxWait = 300 * time.Second
)

// WaitForChange returns the result of read. With ?wait, it repeats read until isUnchanged returns
// false or the wait times out. It calls read again:
//   - when [Waiters.Wake] announces a change to the resource that resourceKey names;
//   - periodically;
//   - one last time at the timeout.
func (c *Call) WaitForChange(resourceKey string, isUnchanged func(etag string) bool, read func() (Reply, error)) (Reply, error) {
	wait := c.Query.Duration("wait", minWait, maxWait)
	rep, err := read()
	if err != nil || c.Query.Err() != nil || wait == 0 || !isUnchanged(rep.ETag) || c.Request.Method == http.MethodHead {
		return rep, err
	}
	releaseQuota, err := c.srv.longPollQuota.acquire(c)
	if err != nil {
		return rep, err
	}
	defer releaseQuota()
	c.isLongLived = true
	c.ReleaseSlot()
	// Add jitter, so that requests that arrived together do not all return together.
	timer := time.NewTimer(wait + rand.N(wait/20))
	defer timer.Stop()
	changed := c.srv.opts.Waiters.add(resourceKey)
	defer c.srv.opts.Waiters.remove(resourceKey, changed)
	for isLastRead := false; ; {
		// Read after subscribing, so that no change is missed.
		began := time.Now()
		c.RefreshSnapshot()
		if rep, err = read(); err != nil || !isUnchanged(rep.ETag) || isLastRead {
			return rep, cmp.Or(c.Reauthorize(), err)
		}
		recheckAfter := c.srv.opts.Waiters.recheckDelay(resourceKey, time.Since(began))
		if limit := c.srv.opts.MaxRecheckDelay(); limit > 0 {
			recheckAfter = min(recheckAfter, limit)
		}
		select {
		case <-changed:
		case <-time.After(recheckAfter):
		case <-timer.C:
			isLastRead = true
		case <-c.srv.ctx.Done():
			isLastRead = true
		case <-c.Request.Context().Done():
			return rep, nil
		}
	}
}
