package handlers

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

// observe is the first middleware. It wraps the response writer in a [call], and counts and logs the request.
func (s *server) observe(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := &call{ResponseWriter: w, srv: s, r: r, began: time.Now(), op: s.unrouted, id: requestID(r)}
		w.Header()["X-Request-Id"] = []string{c.id}
		w.Header()["X-Content-Type-Options"] = nosniff
		s.requests.Add(1)
		defer s.done(c)
		next.ServeHTTP(c, r)
	})
}

// callOf returns the call of a request. Middleware must pass on the writer that it gets.
func callOf(w http.ResponseWriter) *call { return w.(*call) }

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
func (s *server) done(c *call) {
	s.requests.Add(-1)
	c.ReleaseSlot()
	if c.op.action != "" {
		c.audit()
	}
	took := time.Since(c.began)
	s.metrics.observe(c, took)
	if s.opts.log.Enabled(c.r.Context(), slog.LevelDebug) {
		s.opts.log.Debug("request", "method", c.r.Method, "op", c.op.name, "status", c.status, "took", took,
			"addr", c.r.RemoteAddr, "principal", c.who.Name, "req_id", c.id)
	}
}

// recoverPanics logs a panic, and responds with nothing but the request id.
func recoverPanics(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			if p := recover(); p != nil {
				callOf(w).panicked(p)
			}
		}()
		next.ServeHTTP(w, r)
	})
}

func (c *call) panicked(p any) {
	if p == http.ErrAbortHandler {
		panic(p)
	}
	c.srv.opts.log.Error("panic in a request", "req_id", c.id, "err", p, "stack", string(debug.Stack()))
	c.srv.metrics.panics.Inc()
	if c.status != 0 {
		panic(http.ErrAbortHandler) // the response is incomplete: close the connection
	}
	c.fail(&problem{code: "internal-error"})
}

// limitBodyTime sets the deadline for the body of a caller who is not known yet. That is needed even if the handler
// ignores the body, because net/http reads the rest of it before the next request.
func limitBodyTime(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c := callOf(w); r.ContentLength != 0 {
			_ = c.bodyDeadline(c.began.Add(c.srv.opts.limits.anonymousBodyTimeout)) // not supported by httptest.ResponseRecorder
			c.setWriteDeadline()                                                    // for 100 Continue
		}
		next.ServeHTTP(w, r)
	})
}

// require returns middleware that checks the host name, the origin and the credential, and admits callers with at
// least this role. Every route but the probes has it, by With or in a Group, so that it runs after routing.
func require(role auth.Role) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler { return &roleGuard{role: role, next: next} }
}

type roleGuard struct {
	role auth.Role
	next http.Handler
}

func (g *roleGuard) describe(o *operation) { o.Role = g.role }

func (g *roleGuard) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c := callOf(w)
	c.routed(r)
	if err := c.admit(g.role); err != nil {
		c.fail(err)
		return
	}
	g.next.ServeHTTP(w, r)
}

func (c *call) admit(role auth.Role) error {
	if err := c.srv.checkOrigin(c.r); err != nil {
		return err
	}
	if err := c.identify(); err != nil {
		return err
	}
	if c.known() {
		httpconn.Known(c.r.Context())
		if c.r.ContentLength != 0 {
			_ = c.bodyDeadline(c.began.Add(c.srv.opts.limits.bodyTimeout)) // as in limitBodyTime
		}
	}
	return c.authorize(role)
}

// writes returns middleware for an operation that changes something. The action names it in the audit log and the
// history, and If-Match is compared with the target's version.
func writes(action string, target versionFunc) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler { return &write{action: action, target: target, next: next} }
}

type write struct {
	action string
	target versionFunc
	next   http.Handler
}

func (m *write) describe(o *operation) { o.action = m.action }

func (m *write) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c := callOf(w)
	if delay := c.srv.opts.limits.writeDelay; delay != nil {
		if err := rateLimited(delay(c)); err != nil {
			c.fail(err)
			return
		}
	}
	c.target = m.target
	m.next.ServeHTTP(w, r)
}
