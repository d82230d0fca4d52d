package server

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"

	"fingerpost/api"
	"fingerpost/config"
	"fingerpost/internal/peers"
)

// A request for the list waits for selfDetectionTimeout at most, because Java clients give up after three seconds.
const (
	selfDetectionTimeout      = time.Second
	selfDetectionPollInterval = 10 * time.Millisecond
)

// configuredSelfAddrs returns the addresses of this server, the one for clients first: the one in the
// settings, else the one that the remoting port binds to.
func configuredSelfAddrs(cfg *config.Config) (addrs []string) {
	if cfg.HTTP.NSAddrSelf != "" {
		addrs = append(addrs, cfg.HTTP.NSAddrSelf)
	}
	if ip, err := netip.ParseAddr(strings.Trim(cfg.BindAddress, "[]")); err != nil || !ip.IsUnspecified() {
		addrs = append(addrs, remotingListenAddr(cfg))
	}
	return addrs
}

// nameServers returns the addresses of all name servers, separated by semicolons. A server that
// drains or stops does not name itself.
func (n *node) nameServers() string { return n.nameServersFor("") }

// nameServersFor is nameServers for the clients of a unit, which may be "".
func (n *node) nameServersFor(unit string) string {
	cfg := n.store.Current()
	selfAddrs, list := configuredSelfAddrs(cfg), cfg.HTTP.NSAddrAddresses
	if len(selfAddrs)+len(cfg.Peers) == 0 { // peers may name this server, in a way that only their list knows
		selfAddrs = []string{remotingAddresses(cfg, "", "").Remote}
	}
	isOverridden := false
	if override := n.tuning.overrideAddressList; override != nil {
		if overrideAddrs, localAddrs, ok := override(unit); ok {
			list, selfAddrs, isOverridden = overrideAddrs, append(selfAddrs, localAddrs...), true
		}
	}
	var detectedSelfAddrs []string
	if n.started.Load() {
		detectedSelfAddrs = n.peers.OwnAddrs()
	}
	if len(list) == 0 && !isOverridden {
		list = defaultAddressList(n.network.Names.Expand(cfg.Peers), selfAddrs, detectedSelfAddrs, cfg.HTTP.NSAddrSelf)
	}
	if n.outOfService.Load() {
		list = slices.DeleteFunc(slices.Clone(list), isIn(slices.Concat(selfAddrs, detectedSelfAddrs)))
	}
	return strings.Join(list, ";")
}

// defaultAddressList returns this server and its peers. A broker connects once for each entry, so the server keeps only
// one of its addresses: own are those from its settings, and recognised are the peers that have turned out to be
// itself. self is http.nsaddr.self. Any other entry stays, because it may be another node.
func defaultAddressList(peerAddrs, selfAddrs, detectedSelfAddrs []string, preferredAddr string) (list []string) {
	if len(selfAddrs) > 0 && !slices.ContainsFunc(peerAddrs, isIn(selfAddrs)) {
		list = append(list, selfAddrs[0])
	}
	for _, addr := range peerAddrs {
		if !slices.Contains(list, addr) {
			list = append(list, addr)
		}
	}
	isThisServer := isIn(slices.Concat(selfAddrs, detectedSelfAddrs))
	rank := func(addr string) int {
		isInPeers := slices.Contains(peerAddrs, addr) // so the other servers are likely to list it too
		switch {
		case addr == preferredAddr:
			return 0
		case isInPeers && !isLoopback(addr):
			return 1
		case !isLoopback(addr):
			return 2
		case isInPeers:
			return 3
		}
		return 4
	}
	bestAddr := ""
	for _, addr := range list {
		if isThisServer(addr) && (bestAddr == "" || rank(addr) < rank(bestAddr)) {
			bestAddr = addr
		}
	}
	return slices.DeleteFunc(list, func(addr string) bool { return isThisServer(addr) && addr != bestAddr })
}

func isIn(addrs []string) func(string) bool {
	return func(addr string) bool { return slices.Contains(addrs, addr) }
}

// awaitNameServers is nameServersFor, but first gives the server a moment to recognise itself among its peers.
// A broker would keep a list that names the server twice for up to two minutes.
func (n *node) awaitNameServers(unit string) string {
	deadline := time.Now().Add(selfDetectionTimeout)
	for n.isSelfDetectionPending() && time.Now().Before(deadline) {
		if !sleep(n.ctx, selfDetectionPollInterval) {
			break
		}
	}
	return n.nameServersFor(unit)
}

// isSelfDetectionPending reports whether the list is made of peers of which one has not been tried yet.
func (n *node) isSelfDetectionPending() bool {
	cfg := n.store.Current()
	if len(cfg.Peers) == 0 || len(cfg.HTTP.NSAddrAddresses) > 0 {
		return false
	}
	isUntried := func(p api.Peer) bool { return p.State == peers.Unknown }
	return !n.started.Load() || slices.ContainsFunc(n.peers.List(), isUntried)
}

// serveAddressList serves the addresses of the name servers, without authentication, to brokers and
// clients that are configured with a domain. They ask every two minutes, and after an empty or
// failed response they keep the addresses that they have.
func (n *node) serveAddressList() error {
	cfg := n.store.Current()
	if cfg.HTTP.NSAddrListen == "" {
		return nil
	}
	ln, err := n.listen(cfg.HTTP.NSAddrListen, "http.nsaddr.listen")
	if err != nil {
		return err
	}
	mux := chi.NewRouter()
	mux.Use(middleware.GetHead)
	mux.Get("/rocketmq/{list}", func(w http.ResponseWriter, r *http.Request) { // nsaddr, or nsaddr-UNIT
		_, unit, _ := strings.Cut(chi.URLParam(r, "list"), "-")
		list := n.awaitNameServers(unit)
		if list == "" && n.tuning.refuseEmptyList {
			w.Header().Set("Retry-After", "10")
			http.Error(w, "no name server address is known", http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		w.Header().Set("Cache-Control", "no-store")
		_, _ = w.Write([]byte(list)) // some clients take a line break for a part of the last address
	})
	s := n.newHTTPServer("nsaddr")
	s.Handler, s.ReadTimeout, s.WriteTimeout = mux, n.tuning.addressListTimeout, n.tuning.addressListTimeout
	n.startService("the name server list", func() error { return s.Serve(n.httpConns.Listen(ln)) }, s.Shutdown)
	n.log.Info("serving the list of name servers", "addr", boundAddr(cfg.HTTP.NSAddrListen, ln), "path", "/rocketmq/nsaddr", "list", n.nameServers())
	return nil
}
