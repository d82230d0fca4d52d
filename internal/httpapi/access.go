package httpapi

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fingerpost/internal/auth"
	"fingerpost/internal/diskwait"
)

// authenticate sets c.Caller from the Authorization header, the client certificate or the session cookie, in that order.
// An invalid Authorization header is an error even if the operation needs no credential. An unknown certificate or
// session is ignored. Without a credential, the caller is anonymous.
func (c *Call) authenticate() (err error) {
	if header := c.Request.Header["Authorization"]; len(header) > 0 && header[0] != "" && !c.isProxyPassword(header[0]) {
		c.Caller, err = c.authenticateHeader(header[0])
		return err
	}

	if c.Request.TLS != nil && len(c.Request.TLS.VerifiedChains) > 0 {
		if who, ok := c.srv.opts.Auth.Certificate(c.Request.TLS.PeerCertificates[0]); ok {
			c.Caller = who
			return nil
		}
	}

	if c.Request.Header["Cookie"] != nil {
		if cookie, err := c.Request.Cookie(cookieName(c.Request)); err == nil {
			var ok bool
			if c.Caller, c.SessionEndsAt, ok = c.srv.sessions.Lookup(cookie.Value); ok {
				return nil
			}
		}
	}

	c.Caller = c.srv.anonymousPrincipal
	return nil
}

// isProxyPassword reports whether an Authorization header holds a password that was meant for a
// reverse proxy. That is assumed if a trusted proxy forwards Basic credentials although this server
// has no users with passwords. Such a header is ignored and grants nothing.
func (c *Call) isProxyPassword(header string) bool {
	scheme, _, _ := strings.Cut(header, " ")
	if !strings.EqualFold(scheme, "Basic") || c.srv.opts.Auth.HasPasswords() {
		return false
	}

	remote, _ := netip.ParseAddrPort(c.Request.RemoteAddr) // on error, the zero address matches no proxy
	addr := remote.Addr().Unmap().WithZone("")
	return slices.ContainsFunc(c.srv.opts.Site.TrustedProxies, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// authenticateHeader checks the credential in an Authorization header.
func (c *Call) authenticateHeader(header string) (auth.Principal, error) {
	scheme, credential, _ := strings.Cut(header, " ")
	var who auth.Principal
	err := auth.ErrUnknown
	switch {
	case strings.EqualFold(scheme, "Bearer"):
		who, err = c.srv.opts.Auth.Bearer(strings.TrimSpace(credential))
	case strings.EqualFold(scheme, "Basic"):
		if name, password, ok := c.Request.BasicAuth(); ok {
			if err := c.applyLoginRateLimit(false); err != nil {
				return who, err
			}
			who, err = c.srv.opts.Auth.Password(c.Request.Context(), c.ClientIP(), name, password)
		}
	}
	return who, c.reportAuthError(strings.ToLower(scheme), err)
}

// reportAuthError converts an authentication error to a [Problem], and returns nil for nil. It also
// counts and logs invalid credentials.
func (c *Call) reportAuthError(scheme string, err error) error {
	if errors.Is(err, auth.ErrUnknown) {
		if err := c.recordFailedLogin(scheme); err != nil {
			return err
		}
	}

	switch {
	case err == nil:
		return nil
	case errors.Is(err, auth.ErrTooMany):
		p := NewProblem("rate-limited", "This address has tried too many wrong passwords for this user.")
		p.RetryAfter = auth.AttemptInterval
		return p
	case errors.Is(err, diskwait.ErrHangs):
		p := NewProblem("overloaded", "The credential cannot be checked, because the server's disk does not respond.")
		p.RetryAfter = time.Second
		return p
	case !errors.Is(err, auth.ErrUnknown):
		// ErrUnknown means a wrong credential. Any other error means that the request was canceled
		// or timed out while it waited for its turn at the password check.
		return &Problem{Code: "overloaded", RetryAfter: time.Second}
	}

	if isIncomplete := len(strings.Fields(c.Request.Header.Get("Authorization"))) == 1; isIncomplete {
		return NewProblem("unauthenticated", "The Authorization header needs the word Bearer, a space and the token.")
	}

	site := &c.srv.opts.Site
	hasProxy := site.ExternalURL != "" ||
		len(site.TrustedProxies) > 0 ||
		c.Request.Header["X-Forwarded-For"] != nil
	if hasProxy && scheme != "session" {
		return NewProblem("unauthenticated",
			"The token, or the name or password, is invalid. If it was meant for a proxy, the proxy must remove the Authorization header.")
	}
	return NewProblem("unauthenticated", "The token, or the name or password, is invalid.")
}

// recordFailedLogin counts and logs an invalid credential. It returns an error if the caller's address has sent too many.
func (c *Call) recordFailedLogin(scheme string) error {
	switch scheme {
	case "bearer", "basic", "session":
	default:
		scheme = "other"
	}

	c.srv.metrics.authFailures.WithLabelValues(scheme).Inc()
	c.srv.opts.Log.Warn("invalid credential", "scheme", scheme, "addr", c.clientHostPort(), "req_id", c.RequestID)
	return c.applyLoginRateLimit(true)
}

// applyLoginRateLimit returns an error if the caller's address has had too many failed logins
// ([Limits.LoginRateLimiter]). Pass false before checking a password. Pass true after a failed
// login, to count that failure too.
//
// A valid token skips the limit, so that it still works when others at the same address fail to log
// in. Tokens need no rate limit, because they cannot be guessed.
func (c *Call) applyLoginRateLimit(loginFailed bool) error {
	retryAfterFor := c.srv.opts.Limits.LoginRateLimiter
	// A websocket, watch or long poll is authenticated repeatedly. Only the first time is a login.
	isRecheck := c.ResponseWriter == nil || c.isLongLived
	if retryAfterFor == nil || isRecheck {
		return nil
	}
	return RateLimitError(retryAfterFor(c.ClientIP(), loginFailed))
}

// Authenticate returns the role of a request's credential. ok is false if the credential is invalid or has no role.
func (s *Server) Authenticate(r *http.Request) (role string, ok bool) {
	c := &Call{srv: s, Request: r}
	if err := c.authenticate(); err != nil || c.Caller.Role == auth.None {
		return "", false
	}
	return c.Caller.Role.String(), true
}

// authorize refuses callers whose role is not sufficient.
func (c *Call) authorize(required auth.Role) error {
	switch {
	case c.Caller.Role >= required:
		return nil
	case c.Caller.Name == auth.AnonymousName:
		return NewProblem("unauthenticated", "This operation requires the role {role}. Sign in or send a token.", "role", required)
	default:
		return NewProblem("forbidden", "This operation requires the role {required}, and {user} has the role {role}.",
			"required", required, "user", c.Caller.Name, "role", c.Caller.Role)
	}
}

// audit logs an attempt to change something, whether it succeeded or not.
func (c *Call) audit() {
	level := slog.LevelInfo
	if c.Operation.isRoutineWrite {
		level = slog.LevelDebug
	}
	if !c.srv.opts.Log.Enabled(context.Background(), level) {
		return
	}

	var pathValues []string
	for _, value := range c.PathParams() {
		pathValues = append(pathValues, value)
	}

	c.srv.opts.Log.LogAttrs(context.Background(), level, "audit",
		slog.String("action", c.Operation.Action),
		slog.String("subject", cmp.Or(c.AuditSubject, strings.Join(pathValues, "/"))),
		slog.String("result", cmp.Or(c.problemCode, "ok")),
		slog.Int("status", c.status),
		slog.String("principal", c.Caller.Name),
		slog.String("role", c.Caller.Role.String()),
		slog.String("addr", c.ClientIP().String()),
		slog.String("revision", c.Header().Get("Namesrv-Revision")),
		slog.Bool("dry_run", c.DryRun),
		slog.String("req_id", c.RequestID))
}
