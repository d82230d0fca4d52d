package peers

import (
	"slices"
	"strings"

	"fingerpost/registry"
)

// source is a peer to ask, with the rules by which its answers and this server's are merged. Each
// broker is taken from the server that knows it better, so a peer that lacks a broker takes nothing
// away that is confirmed here. A source is immutable.
type source struct {
	*inventory
	// lacking is the number of members that are confirmed there but not here.
	lacking int
	// keepsOwn has the brokers for which this server's word counts. For all others the peer's does.
	keepsOwn map[string]bool
	// extra are, by broker, the members that only the server whose word does not count has confirmed.
	extra map[string][]registry.Member
	gone  map[memberKey]bool
	// merged are the brokers of both servers, sorted by name.
	merged []*registry.Group
}

// How well a server knows a broker. Its master decides about the topics.
const (
	unknown = iota
	unconfirmedSlave
	confirmedSlave
	unconfirmedMaster
	confirmedMaster
)

func (l listing) knowledge() int {
	switch {
	case l.ID == 0 && l.confirmed:
		return confirmedMaster
	case l.ID == 0:
		return unconfirmedMaster
	case l.confirmed:
		return confirmedSlave
	}
	return unconfirmedSlave
}

func newSource(in *inventory, lacking int, s *registry.Snapshot, own roster, gone map[memberKey]bool) *source {
	src := &source{
		inventory: in, lacking: lacking, gone: gone, merged: []*registry.Group{},
		keepsOwn: make(map[string]bool), extra: make(map[string][]registry.Member),
	}
	ours, theirs := make(map[string]int), make(map[string]int)
	for key, l := range own {
		if !gone[key] {
			ours[key.broker] = max(ours[key.broker], l.knowledge())
		}
	}
	for key, l := range in.members {
		if l.confirmed && !gone[key] { // its unconfirmed members only fill gaps
			theirs[key.broker] = max(theirs[key.broker], l.knowledge())
		}
	}
	for _, g := range s.Groups() {
		if ours[g.Name] > unknown && ours[g.Name] >= theirs[g.Name] {
			src.keepsOwn[g.Name] = true
			src.addGroup(g, groupNamed(in.groups, g.Name), in.members)
		}
	}
	for _, g := range in.groups {
		if !src.keepsOwn[g.Name] {
			src.addGroup(g, s.Group(g.Name), own)
		}
	}
	slices.SortFunc(src.merged, func(a, b *registry.Group) int { return strings.Compare(a.Name, b.Name) })
	return src
}

// addGroup adds a broker of the server whose word counts. other is the same broker on the other server,
// or nil, and others are that server's members.
func (src *source) addGroup(g, other *registry.Group, others roster) {
	if other != nil {
		for _, m := range other.Members {
			key := keyOf(g.Name, m)
			isListed := slices.ContainsFunc(g.Members, func(x registry.Member) bool { return x.Addr == m.Addr })
			if others[key].confirmed && !isListed && !src.gone[key] {
				src.extra[g.Name] = append(src.extra[g.Name], m)
			}
		}
	}
	merged := *g
	if merged.Members, _ = src.mergeMembers(g.Name, g.Members); len(merged.Members) > 0 {
		src.merged = append(src.merged, &merged)
	}
}

// mergeMembers removes the members that are gone, and adds the extra ones whose ids are free.
func (src *source) mergeMembers(broker string, members []registry.Member) (merged []registry.Member, changed bool) {
	merged = slices.DeleteFunc(slices.Clone(members), func(m registry.Member) bool { return src.gone[keyOf(broker, m)] })
	changed = len(merged) < len(members)
	for _, m := range src.extra[broker] {
		if !slices.ContainsFunc(merged, func(x registry.Member) bool { return x.ID == m.ID || x.Addr == m.Addr }) {
			merged, changed = append(merged, m), true
		}
	}
	slices.SortFunc(merged, byID)
	return merged, changed
}

// merge returns the route that results from this server's and the peer's, each of which may be nil.
// It returns own itself if the peer changes nothing, and nil if no broker remains.
func (src *source) merge(own, theirs *registry.Route) *registry.Route {
	merged := src.mergeRoutes(own, theirs)
	if merged != nil && own != nil && !hasWritableMaster(merged) {
		// A suspension here may have counted on a broker that is not in the result.
		return src.mergeRoutes(own.Registered(), theirs)
	}
	return merged
}

func (src *source) mergeRoutes(own, theirs *registry.Route) *registry.Route {
	out := new(registry.Route)
	fromPeer, allOfPeer := src.take(out, theirs, false)
	fromHere, allOfOwn := src.take(out, own, true)
	switch {
	case fromPeer == 0 && allOfOwn:
		return own
	case fromHere == 0 && allOfPeer:
		return theirs
	case len(out.Brokers) == 0:
		return nil
	}
	slices.SortFunc(out.Brokers, func(a, b registry.RouteBroker) int { return strings.Compare(a.Name, b.Name) })
	slices.SortFunc(out.Queues, func(a, b registry.QueueData) int { return strings.Compare(a.Broker, b.Broker) })
	slices.SortFunc(out.Mappings, func(a, b *registry.Mapping) int { return strings.Compare(a.Broker, b.Broker) })
	return out
}

// take adds those brokers of a server's route to out for which that server's word counts. It returns
// their number, and whether that is the whole route without a change.
func (src *source) take(out, from *registry.Route, isOwn bool) (taken int, whole bool) {
	if from == nil {
		return 0, false
	}
	if from.HasOrder {
		out.OrderConf, out.HasOrder = from.OrderConf, true
	}
	whole = true
	for i, b := range from.Brokers {
		addrs, changed := src.mergeMembers(b.Name, b.Addrs)
		if src.keepsOwn[b.Name] != isOwn || len(addrs) == 0 {
			whole = false
			continue
		}
		whole = whole && !changed
		b.Addrs = addrs
		out.Brokers = append(out.Brokers, b)
		out.Queues = append(out.Queues, from.Queues[i])
		for _, m := range from.Mappings {
			if m.Broker == b.Name {
				out.Mappings = append(out.Mappings, m)
			}
		}
		taken++
	}
	return taken, whole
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
