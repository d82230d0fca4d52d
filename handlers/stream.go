package handlers

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"fingerpost/internal/auth"
)

// transport is how a watch reaches its caller.
type transport int

// The transports.
const (
	overWebsocket transport = iota
	overStream
	transports
)

// beginWatch admits a websocket or a stream, and counts it until end is called.
func (c *call) beginWatch(over transport) (end func(), err error) {
	if c.srv.ctx.Err() != nil {
		return nil, &problem{code: "shutting-down", retryAfter: 2 * time.Second}
	}
	c.waited = true
	c.ReleaseSlot()
	release, err := c.srv.watches.take(c)
	if err != nil {
		return nil, err
	}
	c.srv.open[over].Add(1)
	return func() {
		release()
		c.srv.open[over].Add(-1)
	}, nil
}

// reidentify authenticates the request again, because a watch can outlast its credential.
func (c *call) reidentify() (who auth.Principal, ok bool) {
	again := &call{srv: c.srv, r: c.r, id: c.id}
	err := again.identify()
	return again.who, err == nil
}

// Authorized reports whether the caller's credential is still valid and sufficient.
func (c *call) Authorized() bool {
	who, ok := c.reidentify()
	return ok && who.Name == c.who.Name && who.Role >= c.op.Role
}

// IsAnonymous tells the feed whether the request lacks a credential that is still valid.
func (c *call) IsAnonymous() bool {
	who, ok := c.reidentify()
	return !ok || who.Name == auth.AnonymousName
}

// temporaryRefusals are the problems of a stream that end without the caller doing anything.
var temporaryRefusals = []string{"too-many-watchers", "shutting-down", "overloaded"}

// postponeStream tells an EventSource when to try again, and reports whether it did. Any status but 200 would close it
// for good. Other callers do not send its header Accept, and get the problem.
func (c *call) postponeStream(p *problem) bool {
	if !c.op.streams || !slices.Contains(temporaryRefusals, p.code) {
		return false
	}
	if c.r.Header.Get("Accept") != typeEventStream || c.r.URL.Query().Get("format") == "ndjson" {
		return false
	}
	// No empty line follows: it would end an event without an id, after which the caller may forget where to resume.
	c.send(http.StatusOK, []string{typeEventStream}, fmt.Appendf(nil, ": %s\nretry: %d\n", p.code, p.retryAfter.Milliseconds()))
	return true
}
