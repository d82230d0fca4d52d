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
	// locallyMissingCount is the number of members that are confirmed on the peer, but missing, unconfirmed or partly
	// registered locally.
	locallyMissingCount int
	// partialSets holds the names of the broker sets that are [partlyRegistered]. The peer supplies their other topics.
	partialSets map[string]bool
	// peerWinsTies prefers the peer at equal rank. It is set during a drain, when wipes and deletions reach only the peer.
	peerWinsTies bool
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

// chooseServers completes a new routeSource: it sets prefersLocal, extraMembers and mergedBrokerSets.
func (src *routeSource) chooseServers(s *registry.Snapshot, localMembers memberSet) {
	inv := src.inventory
	gone := src.goneMembers
	src.prefersLocal = make(map[string]bool)
	src.extraMembers = make(map[string][]registry.Member)
	src.mergedBrokerSets = []*registry.Group{}

	localRank := make(map[string]int)
	peerRank := make(map[string]int)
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
		isTie := localRank[g.Name] > noMember && localRank[g.Name] == peerRank[g.Name]
		if localRank[g.Name] > peerRank[g.Name] || (isTie && !src.peerWinsTies) {
			src.prefersLocal[g.Name] = true
			src.addBrokerSet(g, brokerSetNamed(inv.brokerSets, g.Name), inv.members)
		}
	}

	for _, g := range inv.brokerSets {
		if !src.prefersLocal[g.Name] {
			src.addBrokerSet(g, s.Group(g.Name), localMembers)
		} else if src.partialSets[g.Name] {
			src.addExtraMembers(g, s.Group(g.Name), localMembers)
		}
	}

	slices.SortFunc(src.mergedBrokerSets, func(a, b *registry.Group) int { return strings.Compare(a.Name, b.Name) })
}

// addBrokerSet adds a broker set to mergedBrokerSets, and records its extraMembers. preferredSet is
// the set as the preferred server lists it. otherSet is the same set on the other server, or nil.
func (src *routeSource) addBrokerSet(preferredSet, otherSet *registry.Group, otherServerMembers memberSet) {
	if otherSet != nil {
		src.addExtraMembers(preferredSet, otherSet, otherServerMembers)
	}

	merged := *preferredSet
	if merged.Members, _ = src.mergeMembers(preferredSet.Name, preferredSet.Members); len(merged.Members) > 0 {
		src.mergedBrokerSets = append(src.mergedBrokerSets, &merged)
	}
}

// addExtraMembers records the confirmed members of otherSet that set lacks.
func (src *routeSource) addExtraMembers(set, otherSet *registry.Group, otherServerMembers memberSet) {
	for _, m := range otherSet.Members {
		key := memberKeyOf(set.Name, m)
		isInSet := slices.ContainsFunc(set.Members, func(x registry.Member) bool { return x.Addr == m.Addr })
		if otherServerMembers[key].confirmed && !isInSet && !src.goneMembers[key] {
			src.extraMembers[set.Name] = append(src.extraMembers[set.Name], m)
		}
	}
}

// mergeMembers removes goneMembers from members, and adds the extraMembers whose id and address are not in use.
func (src *routeSource) mergeMembers(broker string, members []registry.Member) (merged []registry.Member, changed bool) {
	merged = slices.DeleteFunc(slices.Clone(members), func(m registry.Member) bool {
		return src.goneMembers[memberKeyOf(broker, m)]
	})
	changed = len(merged) < len(members)

	for _, m := range src.extraMembers[broker] {
		if !slices.ContainsFunc(merged, func(x registry.Member) bool { return x.ID == m.ID || x.Addr == m.Addr }) {
			merged = append(merged, m)
			changed = true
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
	isFromLocal := func(broker string) bool { return src.prefersLocal[broker] }
	isFromPeer := func(broker string) bool {
		return !src.prefersLocal[broker] || (src.partialSets[broker] && !hasBrokerSet(localRoute, broker))
	}

	peerSetCount, isPeerRouteIntact := src.copyPreferredBrokers(out, peerRoute, isFromPeer)
	localSetCount, isLocalRouteIntact := src.copyPreferredBrokers(out, localRoute, isFromLocal)
	if src.peerWinsTies && peerRoute != nil {
		out.OrderConf = peerRoute.OrderConf
		out.HasOrder = peerRoute.HasOrder
	}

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
func (src *routeSource) copyPreferredBrokers(
	out, from *registry.Route, isPreferred func(broker string) bool,
) (copiedSetCount int, isIntact bool) {
	if from == nil {
		return 0, false
	}
	if from.HasOrder {
		out.OrderConf = from.OrderConf
		out.HasOrder = true
	}

	mappings := make(map[string][]*registry.Mapping)
	for _, m := range from.Mappings {
		mappings[m.Broker] = append(mappings[m.Broker], m)
	}

	isIntact = true
	for i, b := range from.Brokers {
		addrs, changed := src.mergeMembers(b.Name, b.Addrs)
		if !isPreferred(b.Name) || len(addrs) == 0 {
			isIntact = false
			continue
		}

		isIntact = isIntact && !changed
		b.Addrs = addrs
		out.Brokers = append(out.Brokers, b)
		out.Queues = append(out.Queues, from.Queues[i])
		out.Mappings = append(out.Mappings, mappings[b.Name]...)
		copiedSetCount++
	}
	return copiedSetCount, isIntact
}

func hasBrokerSet(rt *registry.Route, broker string) bool {
	return rt != nil && slices.ContainsFunc(rt.Brokers, func(b registry.RouteBroker) bool { return b.Name == broker })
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
