package peers

import (
	"slices"
	"strings"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
)

// memberKey identifies a member on all servers. Its id changes with its role, and its name alone is
// no proof: many clusters have a broker-a.
type memberKey struct{ broker, addr string }

func keyOf(broker string, m registry.Member) memberKey {
	return memberKey{broker: broker, addr: m.Addr}
}

// listing is what a server knows of a member.
type listing struct {
	registry.Member
	confirmed bool // see [registry.Live.Unconfirmed]
}

// roster is the members of a server.
type roster map[memberKey]listing

func rosterOf(s *registry.Snapshot) roster {
	r := make(roster)
	for _, g := range s.Groups() {
		for _, m := range g.Members {
			r[keyOf(g.Name, m)] = listing{Member: m, confirmed: !s.LiveOf(m).Unconfirmed()}
		}
	}
	return r
}

// count returns the number of members for which f returns true.
func (r roster) count(f func(listing) bool) (n int) {
	for _, l := range r {
		if f(l) {
			n++
		}
	}
	return n
}

func isConfirmed(l listing) bool { return l.confirmed }

// isBroker reports whether the member is a real broker. Services keep their registration in other ways,
// so they do not show that brokers can reach a server.
func isBroker(l listing) bool { return !l.Service }

// overlaps reports whether two servers have a member in common.
func (r roster) overlaps(other roster) bool {
	for key := range r {
		if _, both := other[key]; both {
			return true
		}
	}
	return false
}

// inventory is what a peer last said about its brokers. It is immutable. It outlasts the peer's
// answers: a server that is cut off from brokers and peers alike still knows that it is behind.
type inventory struct {
	addr      string
	groups    []*registry.Group // sorted by name
	members   roster
	confirmed int                        // number of confirmed members
	lists     func(registry.Member) bool // whether the peer would list a member of this server
	// warmingUp is whether the peer may lack running brokers.
	warmingUp bool

	// link is the connection over which the peer said this. It is nil if that has been closed.
	link *link
	// failed is whether the last poll failed, and busy whether the reason is that the peer is overloaded.
	failed, busy bool
	// reconnecting is whether only an established link has ended. A reset connection does not show that the peer is down.
	reconnecting bool
	// self is whether the address is this server's own.
	self bool
}

// inventoryOf converts a response to request 106. isListed reports whether tools get a member.
func inventoryOf(addr string, node *nsclient.Node, isListed func(memberKey) bool) *inventory {
	in := &inventory{
		addr: addr, groups: groupsOf(node.ClusterInfo), members: make(roster),
		lists: listedBy(node), warmingUp: node.WarmingUp,
	}
	unconfirmed := slices.Sorted(slices.Values(node.Unconfirmed))
	for _, g := range in.groups {
		for i := range g.Members {
			m := &g.Members[i]
			key := keyOf(g.Name, *m)
			m.Service = !isListed(key)
			_, isUnconfirmed := slices.BinarySearch(unconfirmed, m.Addr)
			in.members[key] = listing{Member: *m, confirmed: !isUnconfirmed}
		}
	}
	in.confirmed = in.members.count(isConfirmed)
	return in
}

// isComplete reports whether the absence of a member says that it is gone: the peer answers, and has
// had the time to hear from all brokers.
func (in *inventory) isComplete() bool { return in.link != nil && !in.warmingUp && in.confirmed > 0 }

// hasConfirmedMaster reports whether the master of a broker is confirmed on the peer.
func (in *inventory) hasConfirmedMaster(broker string) bool {
	g := groupNamed(in.groups, broker)
	return g != nil && in.members[memberKey{broker: broker, addr: g.Addr(0)}].confirmed
}

// zoneNamed returns a zone as the peer's brokers spell it, or "" if none is in it.
func (in *inventory) zoneNamed(zone string) string {
	for _, g := range in.groups {
		if g.HasZone && strings.EqualFold(g.Zone, zone) {
			return g.Zone
		}
	}
	return ""
}

// groupNamed returns one of the sorted groups, or nil.
func groupNamed(groups []*registry.Group, name string) *registry.Group {
	i, found := slices.BinarySearchFunc(groups, name, func(g *registry.Group, name string) int { return strings.Compare(g.Name, name) })
	if !found {
		return nil
	}
	return groups[i]
}
