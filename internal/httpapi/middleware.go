package httpapi

import (
	"encoding/binary"
	"encoding/hex"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"runtime/debug"
	"time"

	"fingerpost/internal/admission/httpconn"
	"fingerpost/internal/auth"
)

// observe is the first middleware. It wraps the response writer in a [Call], and counts and logs the request.
func (s *Server) observe(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := &Call{ResponseWriter: w, srv: s, Request: r, Began: time.Now(), Operation: s.unrouted, RequestID: requestID(r)}
		w.Header()["X-Request-Id"] = []string{c.RequestID}
		w.Header()["X-Content-Type-Options"] = nosniff
		s.requests.Add(1)
		defer s.done(c)
		next.ServeHTTP(c, r)
	})
}

// CallOf returns the call of a request. Middleware must pass on the writer that it gets.
func CallOf(w http.ResponseWriter) *Call { return w.(*Call) }

// maxRequestID is the maximum length of a request id set by the caller.
const maxRequestID = 64

func requestID(r *http.Request) string {
	if id := r.Header.Get("X-Request-Id"); id != "" && len(id) <= maxRequestID {
		return id
	}
	var random [8]byte
	binary.BigEndian.PutUint64(random[:], rand.Uint64())
	return hex.EncodeToString(random[:])
}

// done counts and logs a finished request.
func (s *Server) done(c *Call) {
	s.requests.Add(-1)
	c.ReleaseSlot()
	if c.Operation.Action != "" {
		c.audit()
	}
	took := time.Since(c.Began)
	s.metrics.observe(c, took)
	if s.opts.Log.Enabled(c.Request.Context(), slog.LevelDebug) {
		s.opts.Log.Debug("request", "method", c.Request.Method, "op", c.Operation.name, "status", c.status, "took", took,
			"addr", c.Request.RemoteAddr, "principal", c.Who.Name, "req_id", c.RequestID)
	}
}

// recoverPanics logs a panic, and responds with nothing but the request id.
func recoverPanics(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			if p := recover(); p != nil {
				CallOf(w).panicked(p)
			}
		}()
		next.ServeHTTP(w, r)
	})
}

func (c *Call) panicked(p any) {
	if p == http.ErrAbortHandler {
		panic(p)
	}
	c.srv.opts.Log.Error("panic in a request", "req_id", c.RequestID, "err", p, "stack", string(debug.Stack()))
	c.srv.metrics.panics.Inc()
	if c.status != 0 {
		panic(http.ErrAbortHandler) // the response is incomplete: close the connection
	}
	c.Fail(&Problem{Code: "internal-error"})
}

// limitBodyTime sets the deadline for the body of a caller who is not known yet. That is needed even if the handler
// ignores the body, because net/http reads the rest of it before the next request.
func limitBodyTime(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c := CallOf(w); r.ContentLength != 0 {
			_ = c.bodyDeadline(c.Began.Add(c.srv.opts.Limits.AnonymousBodyTimeout)) // not supported by httptest.ResponseRecorder
			c.setWriteDeadline()                                                    // for 100 Continue
		}
		next.ServeHTTP(w, r)
	})
}

// Require returns middleware that checks the host name, the origin and the credential, and admits callers with at
// least this role. Every route but the probes has it, by With or in a Group, so that it runs after routing.
func Require(role auth.Role) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler { return &roleGuard{role: role, next: next} }
}

type roleGuard struct {
	role auth.Role
	next http.Handler
}

func (g *roleGuard) describe(o *Operation) { o.Role = g.role }

func (g *roleGuard) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c := CallOf(w)
	c.routed(r)
	if err := c.admit(g.role); err != nil {
		c.Fail(err)
		return
	}
	g.next.ServeHTTP(w, r)
}

func (c *Call) admit(role auth.Role) error {
	if err := c.srv.checkOrigin(c.Request); err != nil {
		return err
	}
	if err := c.identify(); err != nil {
		return err
	}
	if c.known() {
		httpconn.Known(c.Request.Context())
		if c.Request.ContentLength != 0 {
			_ = c.bodyDeadline(c.Began.Add(c.srv.opts.Limits.BodyTimeout)) // as in limitBodyTime
		}
	}
	return c.authorize(role)
}

// Writes returns middleware for an operation that changes something. The action names it in the audit log and the
// history, and If-Match is compared with the target's version.
func Writes(action string, target VersionFunc) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler { return &write{action: action, target: target, next: next} }
}

type write struct {
	action string
	target VersionFunc
	next   http.Handler
}

func (m *write) describe(o *Operation) { o.Action = m.action }

func (m *write) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c := CallOf(w)
	if delay := c.srv.opts.Limits.WriteDelay; delay != nil {
		if err := RateLimited(delay(c)); err != nil {
			c.Fail(err)
			return
		}
	}
	c.target = m.target
	m.next.ServeHTTP(w, r)
}
