package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	_ "net/http/pprof" //nolint:gosec // served to admins only, if http.pprof is on
	"net/netip"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/config"
	"fingerpost/handlers"
	"fingerpost/internal/admission/httpconn"
	"fingerpost/internal/auth"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/text/lang"
	"fingerpost/openapi"
	"fingerpost/static"
	"fingerpost/web"
)

// Limits of HTTP connections. Those of requests are in package httpapi.
const (
	maxHeaderBytes = 16 << 10
	// maxStreams lets one HTTP/2 connection carry long polls for 200 topics, and heartbeats beside them.
	maxStreams = 256
	// http2Memory is what an HTTP/2 connection needs for each of its places if it reads none of its responses.
	http2Memory = 320 << 10
)

// newHTTPConns returns the places for HTTP connections.
func newHTTPConns(cfg *config.Config) *httpconn.Pool {
	_, places := connectionLimits(cfg, maxFiles())
	pool := &httpconn.Pool{Places: places, Proxies: prefixes(cfg.HTTP.TrustedProxies)}
	if cfg.HTTP.CertFile != "" {
		pool.Others = int(min(int64(places), debug.SetMemoryLimit(-1)/4/http2Memory))
	}
	return pool
}

// httpService serves the REST API and the dashboard.
type httpService struct {
	handler *handlers.Handler
	feed    *web.Feed
	server  *http.Server
	ln      net.Listener
	addr    string // http.listen with the real port
	url     string // for a browser on this machine
}

// openHTTPPort opens the HTTP port, unless the settings switch HTTP off, or would open it to the network
// without authentication: that is logged as an error, and the remoting port works without it.
func (n *node) openHTTPPort() (err error) {
	cfg := n.store.Current()
	n.httpConns = newHTTPConns(cfg)
	switch {
	case cfg.HTTP.Listen == "":
		n.log.Info("HTTP is off", "setting", "http.listen")
	case openToNetwork(cfg):
		n.log.Error("HTTP is not served: it would be open to the network without authentication; set auth.tokensFile or auth.usersFile, or choose the role of anonymous requests with auth.anonymousRole",
			"listen", cfg.HTTP.Listen)
	default:
		n.httpPort, err = n.listen(cfg.HTTP.Listen, "http.listen")
	}
	return err
}

// serveHTTP serves the HTTP port, if it is open.
func (n *node) serveHTTP() (err error) {
	if n.httpPort == nil {
		return nil
	}
	if n.http, err = n.newHTTP(n.store.Current(), n.httpPort); err != nil {
		return err
	}
	n.startService("HTTP", n.http.serve, n.http.shutdown)
	return nil
}

// httpServer returns a server without a handler, for connections of n.httpConns.
func (n *node) httpServer(listener string) *http.Server {
	return &http.Server{
		ReadHeaderTimeout: n.tuning.headerTimeout, IdleTimeout: n.tuning.idleTimeout,
		MaxHeaderBytes: maxHeaderBytes, ConnContext: httpconn.Context,
		// The defaults allow a connection megabytes of memory before anything is known about the caller.
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams:          maxStreams,
			MaxReadFrameSize:              16 << 10,
			MaxReceiveBufferPerConnection: 64 << 10,
			MaxReceiveBufferPerStream:     64 << 10,
		},
		ErrorLog: slog.NewLogLogger(n.log.With("face", listener).Handler(), slog.LevelDebug),
	}
}

// newHTTP creates the HTTP service for a listener: the API, the dashboard and its feed. All three
// authenticate requests through the API.
func (n *node) newHTTP(cfg *config.Config, ln net.Listener) (*httpService, error) {
	real := *cfg
	real.HTTP.Listen = bound(cfg.HTTP.Listen, ln)
	w := &httpService{
		ln:     n.httpConns.Listen(ln),
		addr:   real.HTTP.Listen,
		url:    cmp.Or(strings.TrimSuffix(cfg.HTTP.ExternalURL, "/"), URL(&real)),
		server: n.httpServer("rest"),
	}
	if cfg.HTTP.CertFile != "" {
		base := &tls.Config{MinVersion: tlsVersions[cfg.HTTP.MinVersion], NextProtos: []string{"h2", "http/1.1"}}
		if n.tuning.clientCAFile != "" {
			base.ClientAuth = tls.VerifyClientCertIfGiven
		}
		c, err := newCertificate("rest", n.log, base, cfg.HTTP.CertFile, cfg.HTTP.KeyFile, n.tuning.clientCAFile)
		if err != nil {
			return nil, fmt.Errorf("TLS for HTTP: %w", err)
		}
		n.certificates = append(n.certificates, c)
		w.server.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS12, GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			return c.files.Get(), httpconn.AcquireSlot(hello.Conn)
		}}
	}
	keeper, err := n.credentials(cfg)
	if err != nil {
		return nil, err
	}
	dashboard := web.NewDashboard(static.FS, lang.Files)
	o := n.tuning.feed
	o.Registry, o.Behind = n.registry, n.peers.Behind
	o.Version, o.Assets = n.opts.Version.Version, dashboard.Version()
	o.Log = n.log.With("face", "dashboard")
	o.Origins = originPatterns(cfg.HTTP.ExternalURL)
	o.Authenticate = func(r *http.Request) (string, bool) { return w.handler.Authenticate(r) }
	d := n.deps(cfg, keeper, w.addr)
	o.Registerer = d.Registerer
	w.feed = web.NewFeed(o)
	d.LinkCommand = linkCommand(&real)
	d.Dashboard, d.Feed, d.OpenAPI = dashboard, w.feed, httpapi.ForPathPrefix(openapi.Handler)
	_, port, _ := net.SplitHostPort(w.addr) // servers may share the directory
	d.SessionsFile = filepath.Join(cfg.DataDir, "sessions-"+port+".json")
	if w.handler, err = handlers.New(d); err != nil {
		w.feed.Close()
		return nil, err
	}
	w.server.Handler = w.handler
	if w.server.TLSConfig != nil {
		if err := limitHTTP2Streams(w.server); err != nil {
			w.handler.Close()
			w.feed.Close()
			return nil, fmt.Errorf("HTTP/2: %w", err)
		}
	}
	return w, nil
}

// originPatterns returns the pattern for the header Origin of pages at a URL, or none if the URL
// is empty.
func originPatterns(externalURL string) []string {
	origin := httpapi.OriginOf(externalURL)
	if origin == "" {
		return nil
	}
	// The brackets of an IPv6 address would be a character class.
	return []string{strings.ReplaceAll(origin, "[", `\[`)}
}

// serve serves until shutdown.
func (w *httpService) serve() error {
	if w.server.TLSConfig != nil {
		return w.server.ServeTLS(w.ln, "", "")
	}
	return w.server.Serve(w.ln)
}

// shutdown ends waiting requests and watches, lets other requests finish, and closes the
// remaining connections when ctx ends.
func (w *httpService) shutdown(ctx context.Context) error {
	w.handler.Close()
	w.feed.Close()
	if err := w.server.Shutdown(ctx); err != nil {
		return errors.Join(fmt.Errorf("some requests were interrupted: %w", err), w.server.Close())
	}
	return nil
}

// openToNetwork reports whether HTTP would be open to the network although neither credentials
// nor a role for anonymous requests are configured.
func openToNetwork(c *config.Config) bool {
	return !loopback(c.HTTP.Listen) && !c.HTTP.InsecureNoAuth && !hasCredentials(c) && c.Auth.AnonymousRole == "auto"
}

// loopback reports whether only this machine can connect to a listen address.
func loopback(listen string) bool {
	host, _, _ := net.SplitHostPort(listen)
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.Unmap().IsLoopback()
}

// allowedHosts returns http.allowedHosts with the host of http.listen, which the commands use. An
// empty list stays empty, because on the network it allows every name.
func allowedHosts(c *config.Config) []string {
	host, _, _ := net.SplitHostPort(c.HTTP.Listen)
	if len(c.HTTP.AllowedHosts) == 0 || host == "" {
		return c.HTTP.AllowedHosts
	}
	return append(slices.Clone(c.HTTP.AllowedHosts), host)
}

// credentials opens the credential files. If the settings name none, it creates a token for
// administrators; if that fails, the server starts without one.
func (n *node) credentials(cfg *config.Config) (*auth.Authenticator, error) {
	o := auth.Options{
		TokensFile: cfg.Auth.TokensFile, UsersFile: cfg.Auth.UsersFile, CertRolesFile: n.tuning.certRolesFile,
		AdminTokenFile: AdminTokenFile(cfg), Log: n.log.With("face", "rest"),
	}
	if cfg.Auth.AnonymousRole == "viewer" || cfg.Auth.AnonymousRole == "auto" && loopback(cfg.HTTP.Listen) && !hasCredentials(cfg) {
		o.AnonymousRole = auth.Viewer
	}
	if cfg.HTTP.InsecureNoAuth {
		o.AnonymousRole = auth.Admin
		n.log.Warn("authentication over HTTP is off: everybody may change everything", "setting", "http.insecureNoAuth")
	}
	k, err := auth.New(o)
	if err != nil && o.AdminTokenFile != "" {
		n.log.Error("no administrator token could be created, so nothing can be changed over HTTP", "file", o.AdminTokenFile, "err", err)
		o.AdminTokenFile = ""
		k, err = auth.New(o)
	}
	return k, err
}

// deps returns what the REST API depends on. listen is http.listen with the real port.
func (n *node) deps(cfg *config.Config, keeper *auth.Authenticator, listen string) handlers.Deps {
	h := cfg.HTTP
	metrics, scrape := n.metrics()
	d := handlers.Deps{
		Registry: n.registry, Auth: keeper, AdminTokenFile: AdminTokenFile(cfg), Settings: n.store, Log: n.log,
		Connections: n.remoting.Connections, HasRoom: n.remoting.HasRoom, Checks: n.checks(), Overview: n.overview, Peers: n.peers,
		Metrics: scrape, MetricsNeedViewer: h.MetricsAuth, Registerer: metrics,
		Site: handlers.Site{
			BasePath: h.BasePath, ExternalURL: h.ExternalURL, Loopback: loopback(h.Listen), AllowedHosts: allowedHosts(cfg),
			CORSOrigins: h.CORSOrigins, TrustedProxies: prefixes(h.TrustedProxies),
			TLS: h.CertFile != "" || strings.HasPrefix(h.ExternalURL, "https://"),
		},
		MaxWatchers: h.MaxWatchers,
		Version:     n.opts.Version,
		Environment: func() string { return n.store.Current().ProductEnvName },
		Addresses:   func(host string) api.Addresses { return addresses(n.store.Current(), listen, host) },
	}
	for _, extend := range n.extendAPI {
		extend(&d)
	}
	if n.drainer != nil {
		d.Drain = n.drainer
	}
	if h.Pprof {
		d.Pprof = http.DefaultServeMux //nolint:forbidigo // where net/http/pprof registers
	}
	return d
}
