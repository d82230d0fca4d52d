package handlers

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fingerpost/internal/admission/httpconn"
	"fingerpost/internal/admission/share"
	"fingerpost/internal/auth"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// call is a request in progress. It wraps the response writer, so that middleware and handlers
// can share what they know without context values. It must not be used concurrently.
type call struct {
	http.ResponseWriter
	h *Handler
	r *http.Request
	*endpoint
	id    string
	began time.Time

	who     auth.Principal
	ends    time.Time // expiry of the session, if who has one
	snap    *registry.Snapshot
	query   query
	target  versionFunc // of what is changed, for If-Match
	subject string      // what is changed, for the audit log, if the path does not say it
	dry     bool        // dryRun was requested
	text    bool        // a text response was requested
	result  string      // code of the problem, if there was one

	confirmed bool // whether a peer has said what this server, which is behind, cannot know

	status int          // 0 until the header is written
	turn   *share.Queue // where it has a turn, see TakeTurn
	waited bool         // whether it was a watch or a long poll
}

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
		c.EndTurn()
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

// view returns the view from which the response is created.
func (c *call) view() *convert.View {
	return &convert.View{
		Snapshot:    c.snap,
		Now:         time.Now(),
		Language:    language(c.r),
		LegacyForms: c.h.deps.Legacy.Forms,
		Advertised:  c.wantsAdvertised(),
	}
}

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
		if err != nil || !slices.ContainsFunc(c.h.deps.Site.TrustedProxies, func(p netip.Prefix) bool { return p.Contains(addr) }) {
			break
		}
		addr = before.Unmap().WithZone("")
	}
	return addr
}

// cause returns the cause of a change for the registry.
func (c *call) cause() registry.Cause {
	face := faceREST
	if c.who.Method == auth.Session {
		face = "dashboard"
	}
	return registry.Cause{Face: face, Action: c.op.action, Actor: c.who.Name, RequestID: c.id}
}

func malformedPath(name, english string, args ...any) *problem {
	why := lang.Say(english, args...)
	p := newProblem("malformed-path", "The path parameter {name} {reason}.", "name", name, "reason", why)
	p.errors = []fieldError{{parameter: name, code: "malformed-path", detail: why}}
	return p
}
