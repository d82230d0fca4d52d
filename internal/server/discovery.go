package server

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"

	"fingerpost/config"
)

// ownAddrs returns the addresses of this server, the one for clients first: the one in the
// settings, else the one that the remoting port binds to.
func ownAddrs(cfg *config.Config) (own []string) {
	if cfg.HTTP.NSAddrSelf != "" {
		own = append(own, cfg.HTTP.NSAddrSelf)
	}
	if ip, err := netip.ParseAddr(strings.Trim(cfg.BindAddress, "[]")); err != nil || !ip.IsUnspecified() {
		own = append(own, listenAddr(cfg))
	}
	return own
}

// nameServers returns the addresses of all name servers, separated by semicolons. A server that
// drains or stops does not name itself.
func (n *node) nameServers() string { return n.nameServersFor("") }

// nameServersFor is nameServers for the clients of a unit, which may be "".
func (n *node) nameServersFor(unit string) string {
	cfg := n.store.Current()
	own, list := ownAddrs(cfg), cfg.HTTP.NSAddrAddresses
	if len(own)+len(cfg.Peers) == 0 { // peers may name this server, in a way that only their list knows
		own = []string{addresses(cfg, "", "").Remote}
	}
	replaced := false
	if otherList := n.tuning.otherList; otherList != nil {
		if other, local, ok := otherList(unit); ok {
			list, own, replaced = other, append(own, local...), true
		}
	}
	isOwn := func(addr string) bool { return slices.Contains(own, addr) }
	if len(list) == 0 && !replaced {
		if list = n.network.Names.Expand(cfg.Peers); len(own) > 0 && !slices.ContainsFunc(list, isOwn) {
			list = append([]string{own[0]}, list...)
		}
	}
	if n.leaving.Load() {
		own = append(own, n.peers.OwnAddrs()...)
		list = slices.DeleteFunc(slices.Clone(list), isOwn)
	}
	return strings.Join(list, ";")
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
		list := n.nameServersFor(unit)
		if list == "" && n.tuning.refuseEmptyList {
			w.Header().Set("Retry-After", "10")
			http.Error(w, "no name server address is known", http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		w.Header().Set("Cache-Control", "no-store")
		_, _ = w.Write([]byte(list)) // some clients take a line break for a part of the last address
	})
	s := n.httpServer("nsaddr")
	s.Handler, s.ReadTimeout, s.WriteTimeout = mux, n.tuning.listTimeout, n.tuning.listTimeout
	n.startService("the name server list", func() error { return s.Serve(n.httpConns.Listen(ln)) }, s.Shutdown)
	n.log.Info("serving the list of name servers", "addr", bound(cfg.HTTP.NSAddrListen, ln), "path", "/rocketmq/nsaddr", "list", n.nameServers())
	return nil
}
