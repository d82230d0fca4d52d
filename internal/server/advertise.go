package server

import (
	"cmp"
	"context"
	"net"
	"strings"

	"fingerpost/config"
)

// advertiseAddr returns the listen address of the second remoting port. Without a host it has that
// of the main port, so that a restrictive bindAddress holds for both.
func advertiseAddr(cfg *config.Config) string {
	host, port, _ := net.SplitHostPort(cfg.Advertise.Listen)
	return net.JoinHostPort(cmp.Or(host, strings.Trim(cfg.BindAddress, "[]")), port)
}

// listenAdvertised opens the second remoting port. It returns nil if there is none.
func (n *node) listenAdvertised(ctx context.Context, cfg *config.Config) (ln net.Listener, err error) {
	if cfg.Advertise.Listen != "" && !n.mirrors() {
		ln, err = listen(ctx, advertiseAddr(cfg), "advertise.listen")
	}
	if ln != nil {
		n.advertisedAt = bound(advertiseAddr(cfg), ln)
	}
	return ln, err
}

// warnOfAdvertise logs a combination of the advertise settings that has no effect, now and
// whenever the rules change.
func (n *node) warnOfAdvertise() {
	warn := func(cfg *config.Config) {
		if warning := advertiseWarning(cfg, n.mirrors()); warning != "" {
			n.log.Warn(warning)
		}
	}
	warn(n.store.Current())
	n.store.Subscribe(func(c config.Change) {
		if c.New.AdvertiseAddresses != n.store.Current().AdvertiseAddresses {
			warn(c.New)
		}
	})
}

func advertiseWarning(cfg *config.Config, mirrors bool) string {
	hasRules := cfg.AdvertiseAddresses != ""
	hasCallers := cfg.Advertise.Listen != "" || len(cfg.Advertise.Clients) > 0
	switch {
	case mirrors && (hasRules || hasCallers):
		return "the advertise settings have no effect in a console, which serves no clients and connects to registered addresses"
	case hasRules && !hasCallers:
		return "advertise.addresses applies only to REST requests with advertised=true: for RocketMQ clients, set advertise.listen or advertise.clients"
	case hasCallers && !hasRules:
		return "advertise.addresses is empty, so the callers of advertise.listen and advertise.clients get registered addresses"
	}
	return ""
}
