package server

import (
	"cmp"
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

// openAdvertisedPort opens the second remoting port, if there is one.
func (n *node) openAdvertisedPort() (err error) {
	if cfg := n.store.Current(); cfg.Advertise.Listen != "" {
		n.advertisedPort, err = n.listen(advertiseAddr(cfg), "advertise.listen")
	}
	return err
}

// advertisedAt returns the address of the second remoting port, or "".
func (n *node) advertisedAt() string {
	if n.advertisedPort == nil {
		return ""
	}
	return bound(advertiseAddr(n.store.Current()), n.advertisedPort)
}

// warnOfAdvertise logs the warning about the advertise settings, if there is one, now and whenever
// the rules change.
func (n *node) warnOfAdvertise(warningFor func(*config.Config) string) {
	warn := func(cfg *config.Config) {
		if warning := warningFor(cfg); warning != "" {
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

func hasAdvertiseCallers(cfg *config.Config) bool {
	return cfg.Advertise.Listen != "" || len(cfg.Advertise.Clients) > 0
}

// advertiseWarning describes a combination of the advertise settings that has no effect, or returns "".
func advertiseWarning(cfg *config.Config) string {
	hasRules, hasCallers := cfg.AdvertiseAddresses != "", hasAdvertiseCallers(cfg)
	switch {
	case hasRules && !hasCallers:
		return "advertise.addresses applies only to REST requests with advertised=true: for RocketMQ clients, set advertise.listen or advertise.clients"
	case hasCallers && !hasRules:
		return "advertise.addresses is empty, so the callers of advertise.listen and advertise.clients get registered addresses"
	}
	return ""
}
