package handlers

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// checkOrigin refuses requests that use another host name or come from a page of another origin.
func (h *Handler) checkOrigin(r *http.Request) error {
	if host := (&url.URL{Host: r.Host}).Hostname(); !h.isOwnHost(host) {
		return newProblem("host-not-allowed", "This server does not accept the host name {host}.", "host", strconv.Quote(host))
	}
	if h.origins.Check(r) != nil {
		return newProblem("cross-origin-blocked", "The browser sent this request for a page of another origin.")
	}
	return nil
}

// isOwnHost reports whether a host name belongs to this server. A page on the internet could
// resolve its own name to this server's address (DNS rebinding).
func (h *Handler) isOwnHost(host string) bool {
	s := &h.deps.Site
	if !s.Loopback && len(s.AllowedHosts) == 0 {
		return true
	}
	switch host {
	case "localhost", "127.0.0.1", "::1":
		return true
	}
	u, err := url.Parse(s.ExternalURL)
	return err == nil && host != "" && strings.EqualFold(u.Hostname(), host) ||
		slices.ContainsFunc(s.AllowedHosts, func(a string) bool { return strings.EqualFold(a, host) })
}

// crossOrigin returns the protection against changes by pages of other origins.
func (h *Handler) crossOrigin() (*http.CrossOriginProtection, error) {
	p := http.NewCrossOriginProtection()
	trusted := slices.Clone(h.deps.Site.CORSOrigins)
	if u, err := url.Parse(h.deps.Site.ExternalURL); err == nil && u.Host != "" {
		trusted = append(trusted, u.Scheme+"://"+u.Host)
	}
	for _, o := range trusted {
		if err := p.AddTrustedOrigin(o); err != nil {
			return nil, errors.Join(errors.New("http.corsOrigins or http.externalURL"), err)
		}
	}
	return p, nil
}

// allowOrigins is middleware that allows pages of the configured origins to call the API.
func (h *Handler) allowOrigins(next http.Handler) http.Handler {
	allowed := h.deps.Site.CORSOrigins
	if len(allowed) == 0 {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		hd, origin := w.Header(), r.Header.Get("Origin")
		hd.Add("Vary", "Origin")
		if !slices.Contains(allowed, origin) {
			next.ServeHTTP(w, r)
			return
		}
		hd.Set("Access-Control-Allow-Origin", origin)
		hd.Set("Access-Control-Expose-Headers", "ETag, Link, Location, Namesrv-Dry-Run, Namesrv-Epoch, Namesrv-Revision, Retry-After, X-Request-Id")
		if r.Method != http.MethodOptions {
			next.ServeHTTP(w, r)
			return
		}
		hd.Set("Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, PATCH, DELETE")
		hd.Set("Access-Control-Allow-Headers", "Authorization, Content-Type, If-Match, If-None-Match, Last-Event-ID, X-Request-Id")
		hd.Set("Access-Control-Max-Age", "600")
		w.WriteHeader(http.StatusNoContent)
	})
}
