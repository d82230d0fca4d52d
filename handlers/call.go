package handlers

import (
	"context"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/admission/httpconn"
	"fingerpost/internal/admission/share"
	"fingerpost/internal/auth"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/text/negotiate"
	"fingerpost/registry"
)

// call is a request in progress. It wraps the response writer, so that middleware and handlers
// can share what they know without context values. It must not be used concurrently.
type call struct {
	http.ResponseWriter
	r  *http.Request
	op *operation
	// id identifies the request in the log and in problems.
	id    string
	began time.Time

	// who is the caller, and ends the expiry of their session, if they have one.
	who  auth.Principal
	ends time.Time
	// snap is the state that the response describes. A handler that changes something refreshes it.
	snap  *registry.Snapshot
	query query
	// dry is whether the request has dryRun, text whether it asks for the text form.
	dry, text bool
	// subject says in the audit log what is changed, if the path does not.
	subject string
	// overrides are set by the operation's hook.
	overrides overrides

	srv    *server
	target versionFunc  // of what is changed, for If-Match
	result string       // code of the problem, if there was one
	status int          // 0 until the header is written
	slot   *share.Queue // the queue whose slot it holds, see AcquireSlot
	waited bool         // whether it was a watch or a long poll
}

// Server returns the server that received the request.
func (c *call) Server() *server { return c.srv }

// Status returns the status of the response, 0 before it is written.
func (c *call) Status() int { return c.status }

// Language returns the language of the response.
func (c *call) Language() lang.Language { return negotiate.Language(c.r) }

// Refresh makes the call describe the current state.
func (c *call) Refresh() { c.snap = c.srv.opts.snapshot() }

// Unwrap implements the interface of [http.ResponseController].
func (c *call) Unwrap() http.ResponseWriter { return c.ResponseWriter }

// setWriteDeadline sets the deadline for what is written next. Package httpconn does so for whole
// connections, but an HTTP/2 client can keep the server from writing to a single stream.
func (c *call) setWriteDeadline() {
	if c.r.ProtoMajor > 1 {
		_ = http.NewResponseController(c.ResponseWriter).SetWriteDeadline(time.Now().Add(httpconn.WriteTimeout)) // always supported
	}
}

// WriteHeader records the status.
func (c *call) WriteHeader(status int) {
	if c.status == 0 && status >= 200 || status == http.StatusSwitchingProtocols {
		c.status = status
		c.ReleaseSlot()
	}
	c.setWriteDeadline()
	c.ResponseWriter.WriteHeader(status)
}

// Write writes a part of the response. Each part has its own deadline.
func (c *call) Write(b []byte) (int, error) {
	if c.status == 0 {
		c.WriteHeader(http.StatusOK)
	} else {
		c.setWriteDeadline()
	}
	return c.ResponseWriter.Write(b)
}

// isRead reports whether the method is GET or HEAD.
func (c *call) isRead() bool { return c.op.Method == http.MethodGet }

// address returns the caller's address. That of a trusted proxy is replaced with the one before it
// in X-Forwarded-For.
func (c *call) address() netip.Addr {
	peer, _ := netip.ParseAddrPort(c.r.RemoteAddr) // empty in tests
	addr := peer.Addr().Unmap().WithZone("")
	forwarded := c.r.Header["X-Forwarded-For"]
	if len(forwarded) == 0 {
		return addr
	}
	for _, hop := range slices.Backward(strings.Split(strings.Join(forwarded, ","), ",")) {
		before, err := netip.ParseAddr(strings.TrimSpace(hop))
		if err != nil || !slices.ContainsFunc(c.srv.opts.site.TrustedProxies, func(p netip.Prefix) bool { return p.Contains(addr) }) {
			break
		}
		addr = before.Unmap().WithZone("")
	}
	return addr
}

// cause returns the cause of a change for the registry.
func (c *call) cause() registry.Cause {
	via := faceREST
	if c.who.Method == auth.Session {
		via = "dashboard"
	}
	return registry.Cause{Face: via, Action: c.op.action, Actor: c.who.Name, RequestID: c.id}
}

// untilClose returns a context that ends with the request, and when the handler is closed.
func (c *call) untilClose() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(c.r.Context())
	stop := context.AfterFunc(c.srv.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// copyBuffer is the size of the buffer through which net/http sends a file.
const copyBuffer = 32 << 10

// delegate lets a handler of another package respond.
func (c *call) delegate(next http.Handler) (reply, error) {
	c.whileUnread(copyBuffer, func() { http.StripPrefix(c.srv.opts.site.BasePath, next).ServeHTTP(c, c.r) })
	return reply{sent: true}, nil
}

// noteIf appends a note if the condition holds.
func (c *call) noteIf(notes []api.Note, condition bool, code, english string, args ...any) []api.Note {
	if condition {
		notes = append(notes, c.note(code, english, args...))
	}
	return notes
}

// note returns a note in the caller's language.
func (c *call) note(code, english string, args ...any) api.Note {
	return api.Note{Code: code, Detail: c.Language().Text(english, args...)}
}
