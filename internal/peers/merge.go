package peers

import (
	"slices"
	"strings"

	"fingerpost/registry"
)

// routeSource is a peer (another name server) to fetch routes from, with the rules for merging its
// routes with local routes. It is immutable.
//
// A member is a master or slave of a broker set. A member that was restored from disk, or has lost
// its connection, is "unconfirmed" until it registers again. All others are "confirmed".
//
// The merge takes each broker set from one server, the set's "preferred server". The local server
// is preferred, unless the peer has a confirmed member that outranks all local members of the set
// (see [memberEntry.rank]). For example, the peer is preferred if it has the confirmed master and
// the local server has only a slave. A confirmed local broker stays in the route even if the peer
// lacks it.
type routeSource struct {
	// inventory is the peer's latest broker list and connection status.
	*inventory
	// locallyMissingCount is the number of members that are confirmed on the peer, but missing or unconfirmed locally.
	locallyMissingCount int
	// prefersLocal holds the names of the broker sets that are taken from this server. All others are
	// taken from the peer.
	prefersLocal map[string]bool
	// extraMembers holds, by broker name, the confirmed members that the preferred server lacks and the other server has.
	extraMembers map[string][]registry.Member
	// goneMembers are believed to have stopped. They are left out even if a server still lists them.
	goneMembers map[memberKey]bool
	// mergedBrokerSets are the broker sets of both servers, sorted by name.
	mergedBrokerSets []*registry.Group
}

// The ranks of members, lowest first. Masters outrank slaves because the master's registration defines a broker's topics.
const (
	noMember = iota
	unconfirmedSlave
	confirmedSlave
	unconfirmedMaster
	confirmedMaster
)

func (m memberEntry) rank() int {
	switch {
	case m.ID == 0 && m.confirmed:
		return confirmedMaster
	case m.ID == 0:
		return unconfirmedMaster
	case m.confirmed:
		return confirmedSlave
	}
	return unconfirmedSlave
}

func newRouteSource(inv *inventory, locallyMissingCount int, s *registry.Snapshot, localMembers memberSet, gone map[memberKey]bool) *routeSource {
	src := &routeSource{
		inventory: inv, locallyMissingCount: locallyMissingCount, goneMembers: gone, mergedBrokerSets: []*registry.Group{},
		prefersLocal: make(map[string]bool), extraMembers: make(map[string][]registry.Member),
	}
	localRank, peerRank := make(map[string]int), make(map[string]int)
	for key, m := range localMembers {
		if !gone[key] {
			localRank[key.broker] = max(localRank[key.broker], m.rank())
		}
	}
	for key, m := range inv.members {
		if m.confirmed && !gone[key] { // the peer's unconfirmed members never outrank local members
			peerRank[key.broker] = max(peerRank[key.broker], m.rank())
		}
	}
	for _, g := range s.Groups() {
		if localRank[g.Name] > noMember && localRank[g.Name] >= peerRank[g.Name] {
			src.prefersLocal[g.Name] = true
			src.addBrokerSet(g, brokerSetNamed(inv.brokerSets, g.Name), inv.members)
		}
	}
	for _, g := range inv.brokerSets {
		if !src.prefersLocal[g.Name] {
			src.addBrokerSet(g, s.Group(g.Name), localMembers)
		}
	}
	slices.SortFunc(src.mergedBrokerSets, func(a, b *registry.Group) int { return strings.Compare(a.Name, b.Name) })
	return src
}

// addBrokerSet adds a broker set to mergedBrokerSets, and records its extraMembers. preferredSet is
// the set as the preferred server lists it. otherSet is the same set on the other server, or nil.
func (src *routeSource) addBrokerSet(preferredSet, otherSet *registry.Group, otherServerMembers memberSet) {
	if otherSet != nil {
		for _, m := range otherSet.Members {
			key := memberKeyOf(preferredSet.Name, m)
			isInPreferredSet := slices.ContainsFunc(preferredSet.Members, func(x registry.Member) bool { return x.Addr == m.Addr })
			if otherServerMembers[key].confirmed && !isInPreferredSet && !src.goneMembers[key] {
				src.extraMembers[preferredSet.Name] = append(src.extraMembers[preferredSet.Name], m)
			}
		}
	}
	merged := *preferredSet
	if merged.Members, _ = src.mergeMembers(preferredSet.Name, preferredSet.Members); len(merged.Members) > 0 {
		src.mergedBrokerSets = append(src.mergedBrokerSets, &merged)
	}
}

// mergeMembers removes goneMembers from members, and adds the extraMembers whose id and address are not in use.
func (src *routeSource) mergeMembers(broker string, members []registry.Member) (merged []registry.Member, changed bool) {
	merged = slices.DeleteFunc(slices.Clone(members), func(m registry.Member) bool { return src.goneMembers[memberKeyOf(broker, m)] })
	changed = len(merged) < len(members)
	for _, m := range src.extraMembers[broker] {
		if !slices.ContainsFunc(merged, func(x registry.Member) bool { return x.ID == m.ID || x.Addr == m.Addr }) {
			merged, changed = append(merged, m), true
		}
	}
	slices.SortFunc(merged, byID)
	return merged, changed
}

// merge combines the local route and the peer's route, either of which may be nil. It returns localRoute itself if the
// peer changes nothing, and nil if no broker remains.
func (src *routeSource) merge(localRoute, peerRoute *registry.Route) *registry.Route {
	merged := src.combinePreferredBrokers(localRoute, peerRoute)
	if merged != nil && localRoute != nil && !hasWritableMaster(merged) {
		// localRoute may show a master as read-only because it fails health probes. That is allowed
		// only while another master is writable, and now none is. So merge again with the
		// permissions that the brokers registered.
		return src.combinePreferredBrokers(localRoute.Registered(), peerRoute)
	}
	return merged
}

func (src *routeSource) combinePreferredBrokers(localRoute, peerRoute *registry.Route) *registry.Route {
	out := new(registry.Route)
	peerSetCount, isPeerRouteIntact := src.copyPreferredBrokers(out, peerRoute, false)
	localSetCount, isLocalRouteIntact := src.copyPreferredBrokers(out, localRoute, true)
	switch {
	case peerSetCount == 0 && isLocalRouteIntact:
		return localRoute
	case localSetCount == 0 && isPeerRouteIntact:
		return peerRoute
	case len(out.Brokers) == 0:
		return nil
	}
	slices.SortFunc(out.Brokers, func(a, b registry.RouteBroker) int { return strings.Compare(a.Name, b.Name) })
	slices.SortFunc(out.Queues, func(a, b registry.QueueData) int { return strings.Compare(a.Broker, b.Broker) })
	slices.SortFunc(out.Mappings, func(a, b *registry.Mapping) int { return strings.Compare(a.Broker, b.Broker) })
	return out
}

// copyPreferredBrokers copies broker sets from one server's route to out. It skips the sets for
// which the other server is preferred. isIntact reports whether the whole route was copied
// unchanged.
func (src *routeSource) copyPreferredBrokers(out, from *registry.Route, isLocal bool) (copiedSetCount int, isIntact bool) {
	if from == nil {
		return 0, false
	}
	if from.HasOrder {
		out.OrderConf, out.HasOrder = from.OrderConf, true
	}
	isIntact = true
	for i, b := range from.Brokers {
		addrs, changed := src.mergeMembers(b.Name, b.Addrs)
		if src.prefersLocal[b.Name] != isLocal || len(addrs) == 0 {
			isIntact = false
			continue
		}
		isIntact = isIntact && !changed
		b.Addrs = addrs
		out.Brokers = append(out.Brokers, b)
		out.Queues = append(out.Queues, from.Queues[i])
		for _, m := range from.Mappings {
			if m.Broker == b.Name {
				out.Mappings = append(out.Mappings, m)
			}
		}
		copiedSetCount++
	}
	return copiedSetCount, isIntact
}

func hasWritableMaster(rt *registry.Route) bool {
	isMaster := func(m registry.Member) bool { return m.ID == 0 }
	for i, b := range rt.Brokers {
		if rt.Queues[i].Writable() && slices.ContainsFunc(b.Addrs, isMaster) {
			return true
		}
	}
	return false
}
