package peers

import (
	"maps"
	"slices"
	"time"
)

// This file decides what the lists of peers prove: which peers belong to this cluster, and which
// members are gone although a server still lists them.

// sortOutForeign returns the peers that have members and belong to this server's cluster, and the
// addresses of those that belong to another.
func (j *judge) sortOutForeign(inventories []*inventory) (related []*inventory, foreign []string) {
	candidates := slices.DeleteFunc(slices.Clone(inventories), func(in *inventory) bool { return in == nil || len(in.members) == 0 })
	known := maps.Clone(j.own)
	for key, d := range j.departures {
		known[key] = d.listing
	}
	// Peers that share a member with this server vouch for the others. If there are none, any peer does.
	witnesses := slices.DeleteFunc(slices.Clone(candidates), func(in *inventory) bool { return !in.members.overlaps(known) })
	direct := len(witnesses) > 0
	if !direct {
		witnesses = candidates
	}
	nothingToShare := len(candidates) == 1 && j.own.count(isBroker) == 0
	for _, in := range candidates {
		vouches := func(other *inventory) bool { return (direct || other != in) && other.members.overlaps(in.members) }
		if nothingToShare || slices.ContainsFunc(witnesses, vouches) {
			related = append(related, in)
		} else {
			foreign = append(foreign, in.addr)
		}
	}
	return related, foreign
}

// withoutOutdated leaves out the last lists of failed peers, provided that a peer with registered brokers responds.
// A peer that is gone for good would otherwise keep this server waiting for brokers that no longer exist.
func withoutOutdated(related []*inventory) []*inventory {
	isCurrent := func(in *inventory) bool { return in.link != nil && in.members.count(isConfirmedBroker) > 0 }
	if !slices.ContainsFunc(related, isCurrent) {
		return related
	}
	isDown := func(in *inventory) bool { return in.failed && !in.busy && !in.reconnecting }
	return slices.DeleteFunc(slices.Clone(related), isDown)
}

func isConfirmedBroker(l listing) bool { return isConfirmed(l) && isBroker(l) }

// sameLoss is the time within which members that leave before the last one count as lost with it.
const sameLoss = 5 * time.Second

// goneMembers returns the members that no relayed answer may have.
func (j *judge) goneMembers(related []*inventory) map[memberKey]bool {
	isMissed := func(key memberKey, l listing) bool {
		return slices.ContainsFunc(related, func(in *inventory) bool {
			_, listed := in.members[key]
			return in.isComplete() && !listed && in.lists(l.Member)
		})
	}
	gone := make(map[memberKey]bool)
	for key, l := range j.own {
		hasConfirmed := func(in *inventory) bool { return in.link != nil && in.members[key].confirmed }
		if !l.confirmed && isMissed(key, l) && !slices.ContainsFunc(related, hasConfirmed) {
			gone[key] = true
		}
	}
	for key, d := range j.departures {
		// A member that leaves while others stay has probably stopped, and a peer that lists it has not
		// noticed. If all leave, it is probably this server that is cut off. Then it takes a second
		// server to declare one gone, and one of the last to leave is doubted only once another is back.
		leftAlone := d.at.After(j.emptiedAt)
		lostWithTheLast := j.empty && j.emptiedAt.Sub(d.at) < sameLoss
		if leftAlone && !j.empty || !lostWithTheLast && isMissed(key, d.listing) {
			gone[key] = true
		}
	}
	return gone
}
