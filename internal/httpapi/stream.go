package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"time"
)

// Transport is how a watch reaches its caller.
type Transport int

// The transports.
const (
	OverWebsocket Transport = iota
	OverStream
	transports
)

// BeginWatch admits a websocket or a stream, and counts it until end is called.
func (c *Call) BeginWatch(over Transport) (end func(), err error) {
	if c.srv.ctx.Err() != nil {
		return nil, &Problem{Code: "shutting-down", RetryAfter: 2 * time.Second}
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

// temporaryRefusals are the problems of a stream that end without the caller doing anything.
var temporaryRefusals = []string{"too-many-watchers", "shutting-down", "overloaded"}

// postponeStream tells an EventSource when to try again, and reports whether it did. Any status but 200 would close it
// for good. Other callers do not send its header Accept, and get the problem.
func (c *Call) postponeStream(p *Problem) bool {
	if !c.Operation.streams || !slices.Contains(temporaryRefusals, p.Code) {
		return false
	}
	if c.Request.Header.Get("Accept") != MediaEventStream || c.Request.URL.Query().Get("format") == "ndjson" {
		return false
	}
	// No empty line follows: it would end an event without an id, after which the caller may forget where to resume.
	c.send(http.StatusOK, []string{MediaEventStream}, fmt.Appendf(nil, ": %s\nretry: %d\n", p.Code, p.RetryAfter.Milliseconds()))
	return true
}
