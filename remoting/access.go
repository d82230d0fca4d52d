package remoting

import (
	"net/netip"
	"slices"

	"fingerpost/remoting/wire"
)

// Access restricts requests by address. The zero value accepts all.
type Access struct {
	// Lists are the addresses from which brokers and admins may send their requests. Behind a
	// trusted load balancer, the address in the PROXY header is checked. An empty list allows
	// every address.
	Lists map[Sender][]netip.Prefix
	// LogOnly logs and counts requests from other addresses but serves them.
	LogOnly bool
	// Settings are the addresses from which settings can be changed, whatever LogOnly is.
	Settings []netip.Prefix
	// Guard, unless nil, decides instead of Lists and LogOnly. Settings still applies.
	Guard Guard
}

// mayServe reports whether a request from this address can be served, so that its body is worth reading.
func (a *Access) mayServe(r *request, addr netip.Addr) bool {
	if a.Guard != nil {
		some, _ := a.Guard.Screen(r.code, addr)
		return some
	}
	if r.code == wire.UpdateNamesrvConfig && a.Settings != nil {
		return isIn(a.Settings, addr)
	}
	return a.LogOnly || a.lists(r.from, addr)
}

// ranksAsBroker reports whether an address is enough for the rank of brokers.
func (a *Access) ranksAsBroker(addr netip.Addr) bool {
	if a.Guard != nil {
		some, all := a.Guard.Screen(wire.RegisterBroker, addr)
		return all || some && a.namesBroker(addr)
	}
	return a.LogOnly || a.lists(Brokers, addr)
}

// namesBroker reports whether there is a list of brokers that has this address.
func (a *Access) namesBroker(addr netip.Addr) bool {
	return len(a.Lists[Brokers]) > 0 && a.lists(Brokers, addr)
}

func (a *Access) lists(from Sender, addr netip.Addr) bool { return isIn(a.Lists[from], addr) }

// isIn reports whether a list has an address. An empty list has every address.
func isIn(list []netip.Prefix, addr netip.Addr) bool {
	return len(list) == 0 || slices.ContainsFunc(list, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// allowed reports whether a request comes from an allowed address. If not, a is the response.
func (c *conn) allowed(r *request, a *answer) bool {
	access := &c.srv.Access
	if access.Guard != nil {
		return c.passesGuard(r, a)
	}
	settings := r.code == wire.UpdateNamesrvConfig && access.Settings != nil // updateConfig has a list for them
	return access.lists(r.from, c.addr) || settings || c.deny(r.from, r.name, access.LogOnly, a)
}

// deny logs and counts a request from an address that is not allowed, and refuses it unless
// logOnly is set, which it returns.
func (c *conn) deny(from Sender, request string, logOnly bool, a *answer) bool {
	c.srv.Stats.Denied[from].Add(1)
	if code := wire.RequestCode(c.cmd.Code); code == wire.UpdateNamesrvConfig || code == wire.GetNamesrvConfig {
		c.srv.Stats.DeniedSettings.Add(1)
	}
	setting := "remoting.access." + from.String() + "Addresses"
	c.warn("request from an address that is not allowed", "request", request, "setting", setting, "refused", !logOnly)
	if logOnly {
		return true
	}
	a.refuse(wire.NoPermission, "refused by the name server: your address is not in "+setting)
	return false
}
