package httpapi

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
	"fingerpost/internal/readgate"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/text/negotiate"
	"fingerpost/registry"
)

// Call is a request in progress. It wraps the response writer, so that middleware and handlers
// can share what they know without context values. It must not be used concurrently.
type Call struct {
	http.ResponseWriter
	Request   *http.Request
	Operation *Operation
	// RequestID identifies the request in the log and in error responses.
	RequestID string
	StartedAt time.Time

	// Caller is who sent the request. SessionEndsAt is zero unless the caller has a login session.
	Caller        auth.Principal
	SessionEndsAt time.Time
	// Snap is the registry snapshot that the response describes. After a write, the handler updates
	// it with [Call.RefreshSnapshot].
	Snap *registry.Snapshot
	// Reading says whether Snap is complete. It is zero for a write, which must not wait for that decision.
	Reading readgate.Reading
	Query   Query
	// DryRun is the query parameter dryRun. AsText is whether the caller asks for plain text instead of JSON.
	DryRun, AsText bool
	// AuditSubject names the changed resource in the audit log. The default is the path parameters.
	AuditSubject string
	// Overrides customize decoding, filtering and paging. The operation's [Hook] sets them.
	Overrides Overrides

	srv             *Server
	targetVersionOf VersionFunc  // returns the version of the resource being written, for If-Match
	problemCode     string       // empty unless the request failed
	status          int          // 0 until the header is written
	slotQueue       *share.Queue // the concurrency limiter in which the call holds a slot, or nil
	isLongLived     bool         // whether the request became a stream of changes or a long poll
	checkBeganAt    time.Time    // when a long poll began the work of its latest check
}

// Server returns the server that received the request.
func (c *Call) Server() *Server { return c.srv }

// Status returns the status of the response, 0 before it is written.
func (c *Call) Status() int { return c.status }

// Language returns the language of the response.
func (c *Call) Language() lang.Language { return negotiate.Language(c.Request) }

// RefreshSnapshot sets c.Snap to the current registry snapshot.
func (c *Call) RefreshSnapshot() {
	if c.IsRead() || c.Reading.Snapshot != nil {
		c.RefreshReading()
	} else {
		c.Snap = c.srv.opts.Snapshot()
	}
}

// RefreshReading sets c.Snap and c.Reading. Only a POST that reads routes needs to call it.
func (c *Call) RefreshReading() {
	c.Reading = c.srv.opts.Gate.Read()
	c.Snap = c.Reading.Snapshot
}

// Unwrap returns the wrapped response writer, for [http.ResponseController].
func (c *Call) Unwrap() http.ResponseWriter { return c.ResponseWriter }

// setWriteDeadline sets the deadline for the next write to an HTTP/2 stream. The per-connection deadlines of package
// httpconn are not enough, because an HTTP/2 client can stall a single stream.
func (c *Call) setWriteDeadline(timeout time.Duration) {
	if c.Request.ProtoMajor > 1 {
		_ = http.NewResponseController(c.ResponseWriter).SetWriteDeadline(time.Now().Add(timeout)) // always supported
	}
}

// WriteHeader sends the status. Unless it is an interim status such as 100 Continue, WriteHeader
// also records it and releases the call's concurrency slot.
func (c *Call) WriteHeader(status int) {
	if (c.status == 0 && status >= 200) || status == http.StatusSwitchingProtocols {
		c.status = status
		c.ReleaseSlot()
	}
	c.setWriteDeadline(httpconn.WriteTimeout)
	c.ResponseWriter.WriteHeader(status)
}

// Write writes a part of the response. Each part has its own deadline.
func (c *Call) Write(b []byte) (int, error) {
	if c.status == 0 {
		c.WriteHeader(http.StatusOK)
	} else {
		c.setWriteDeadline(httpconn.WriteTimeout)
	}
	return c.writeInParts(b)
}

// writeInParts renews the deadline after each [bodyPartSize].
func (c *Call) writeInParts(b []byte) (written int, err error) {
	for {
		n, err := c.ResponseWriter.Write(b[written:min(written+bodyPartSize, len(b))])
		written += n
		if err != nil || written == len(b) {
			return written, err
		}
		c.setWriteDeadline(httpconn.WriteTimeout)
	}
}

// IsRead reports whether the method is GET or HEAD.
func (c *Call) IsRead() bool { return c.Operation.Method == http.MethodGet }

// ClientIP returns the client's IP address. It follows X-Forwarded-For from right to left past all
// trusted proxies.
func (c *Call) ClientIP() netip.Addr {
	remote, _ := netip.ParseAddrPort(c.Request.RemoteAddr) // empty in tests
	addr := remote.Addr().Unmap().WithZone("")
	forwarded := c.Request.Header["X-Forwarded-For"]
	if len(forwarded) == 0 {
		return addr
	}

	for _, hop := range slices.Backward(strings.Split(strings.Join(forwarded, ","), ",")) {
		hopAddr, err := netip.ParseAddr(strings.TrimSpace(hop))
		if err != nil ||
			!slices.ContainsFunc(c.srv.opts.Site.TrustedProxies, func(p netip.Prefix) bool { return p.Contains(addr) }) {
			break
		}
		addr = hopAddr.Unmap().WithZone("")
	}
	return addr
}

// clientHostPort returns [Call.ClientIP] with a port. Behind a trusted proxy the port is unknown, and is 0.
func (c *Call) clientHostPort() string {
	remote, _ := netip.ParseAddrPort(c.Request.RemoteAddr) // empty in tests
	if client := c.ClientIP(); client != remote.Addr().Unmap().WithZone("") {
		return netip.AddrPortFrom(client, 0).String()
	}
	return c.Request.RemoteAddr
}

// Cause describes who makes this request and how, for the registry to record with a change.
func (c *Call) Cause() registry.Cause {
	via := ProtocolREST
	if c.Caller.Method == auth.Session {
		via = "dashboard"
	}
	return registry.Cause{Face: via, Action: c.Operation.Action, Actor: c.Caller.Name, RequestID: c.RequestID}
}

// ContextUntilClose returns a context that is cancelled when the request ends or the server is
// closed.
func (c *Call) ContextUntilClose() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(c.Request.Context())
	stop := context.AfterFunc(c.srv.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// copyBufferSize is the size of the buffer through which net/http sends a file. [Call.Delegate]
// uses it as an estimate of the memory that a response occupies.
const copyBufferSize = 32 << 10

// Delegate lets a handler of another package respond.
func (c *Call) Delegate(next http.Handler) (Reply, error) {
	c.Header().Set("Cache-Control", "no-store") // unless next allows caching
	c.WithResponseBudget(copyBufferSize, func() {
		http.StripPrefix(c.srv.opts.Site.BasePath, next).ServeHTTP(c, c.Request)
	})
	return Reply{AlreadySent: true}, nil
}

// AppendNoteIf appends a [Call.Note] to notes if the condition holds.
func (c *Call) AppendNoteIf(notes []api.Note, condition bool, code, english string, args ...any) []api.Note {
	if condition {
		notes = append(notes, c.Note(code, english, args...))
	}
	return notes
}

// Note returns an informational message for a response body, translated into the caller's language.
// english is the message template, and args are name-value pairs for its {placeholders}.
func (c *Call) Note(code, english string, args ...any) api.Note {
	return api.Note{Code: code, Detail: c.Language().Text(english, args...)}
}
