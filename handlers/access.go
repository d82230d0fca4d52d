package handlers

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"fingerpost/internal/auth"
)

// identify authenticates the caller. An invalid credential is refused even if the operation needs
// none.
func (c *call) identify() (err error) {
	if header := c.r.Header["Authorization"]; len(header) > 0 && header[0] != "" {
		c.who, err = c.authorization(header[0])
		return err
	}
	if c.r.TLS != nil && len(c.r.TLS.VerifiedChains) > 0 {
		if who, ok := c.srv.opts.auth.Certificate(c.r.TLS.PeerCertificates[0]); ok {
			c.who = who
			return nil
		}
	}
	if c.r.Header["Cookie"] != nil {
		if cookie, err := c.r.Cookie(cookieName(c.r)); err == nil {
			var ok bool
			if c.who, c.ends, ok = c.srv.sessions.Lookup(cookie.Value); ok {
				return nil
			}
		}
	}
	c.who = c.srv.anonymous
	return nil
}

// authorization checks the credential in an Authorization header.
func (c *call) authorization(header string) (auth.Principal, error) {
	scheme, rest, _ := strings.Cut(header, " ")
	var who auth.Principal
	err := auth.ErrUnknown
	switch {
	case strings.EqualFold(scheme, "Bearer"):
		who, err = c.srv.opts.auth.Bearer(strings.TrimSpace(rest))
	case strings.EqualFold(scheme, "Basic"):
		if name, password, ok := c.r.BasicAuth(); ok {
			if err := c.checkLoginRate(false); err != nil {
				return who, err
			}
			who, err = c.srv.opts.auth.Password(c.r.Context(), c.address(), name, password)
		}
	}
	return who, c.credentialProblem(strings.ToLower(scheme), err)
}

// credentialProblem returns the problem for an error of authentication. It counts and logs invalid
// credentials.
func (c *call) credentialProblem(scheme string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, auth.ErrTooMany):
		p := newProblem("rate-limited", "This address has tried too many wrong passwords for this user.")
		p.retryAfter = auth.AttemptInterval
		return p
	case !errors.Is(err, auth.ErrUnknown): // the caller has gone
		return &problem{code: "overloaded", retryAfter: time.Second}
	}
	switch scheme {
	case "bearer", "basic", "session":
	default:
		scheme = "other"
	}
	c.srv.metrics.authFailures.WithLabelValues(scheme).Inc()
	c.srv.opts.log.Warn("invalid credential", "scheme", scheme, "addr", c.r.RemoteAddr, "req_id", c.id)
	if err := c.checkLoginRate(true); err != nil {
		return err
	}
	return newProblem("unauthenticated", "The token, or the name or password, is invalid.")
}

// checkLoginRate applies [limits.loginDelay]. Valid tokens are always accepted: they cannot be guessed, and nobody must
// be able to lock out others at the same address.
func (c *call) checkLoginRate(failed bool) error {
	delay := c.srv.opts.limits.loginDelay
	isRecheck := c.ResponseWriter == nil || c.waited // of a watch that is already open
	if delay == nil || isRecheck {
		return nil
	}
	return rateLimited(delay(c.address(), failed))
}

// Authenticate returns the role of a request's credential. ok is false if that is invalid or has no role.
func (s *server) Authenticate(r *http.Request) (role string, ok bool) {
	c := &call{srv: s, r: r}
	if err := c.identify(); err != nil || c.who.Role == auth.None {
		return "", false
	}
	return c.who.Role.String(), true
}

// authorize refuses callers whose role is not sufficient.
func (c *call) authorize(need auth.Role) error {
	switch {
	case c.who.Role >= need:
		return nil
	case c.who.Name == auth.AnonymousName:
		return newProblem("unauthenticated", "This operation requires the role {role}. Sign in or send a token.", "role", need)
	default:
		return newProblem("forbidden", "This operation requires the role {required}, and {user} has the role {role}.",
			"required", need, "user", c.who.Name, "role", c.who.Role)
	}
}

// audit logs an attempt to change something, whether it succeeded or not.
func (c *call) audit() {
	level := slog.LevelInfo
	if c.op.frequent {
		level = slog.LevelDebug
	}
	if !c.srv.opts.log.Enabled(context.Background(), level) {
		return
	}
	var named []string
	for _, value := range c.pathParams() {
		named = append(named, value)
	}
	c.srv.opts.log.LogAttrs(context.Background(), level, "audit",
		slog.String("action", c.op.action), slog.String("subject", cmp.Or(c.subject, strings.Join(named, "/"))),
		slog.String("result", cmp.Or(c.result, "ok")), slog.Int("status", c.status),
		slog.String("principal", c.who.Name), slog.String("role", c.who.Role.String()), slog.String("addr", c.address().String()),
		slog.String("revision", c.Header().Get("Namesrv-Revision")), slog.Bool("dry_run", c.dry), slog.String("req_id", c.id))
}
