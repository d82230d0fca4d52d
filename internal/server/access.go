package server

import (
	"net/netip"

	"fingerpost/config"
	"fingerpost/internal/admission/share"
	"fingerpost/remoting"
)

// accessLists returns the allow lists of the remoting port. Settings can be changed only from this
// machine and from the addresses of administrators.
func accessLists(c *config.Access) remoting.Access {
	a := remoting.Access{LogOnly: c.Protection == "log", Settings: prefixes([]string{"127.0.0.0/8", "::1"})}
	if c.Protection == "off" {
		return a
	}
	admins := c.Admins
	if len(admins) == 0 {
		admins = c.Brokers // what administrators send can do more harm
	}
	a.Lists = map[remoting.Sender][]netip.Prefix{remoting.Brokers: prefixes(c.Brokers), remoting.Admins: prefixes(admins)}
	a.Settings = append(a.Settings, a.Lists[remoting.Admins]...)
	return a
}

func prefixes(texts []string) []netip.Prefix { return share.Prefixes(texts) }
