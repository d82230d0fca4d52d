package overview

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

const (
	// maxOfflineMembers limits how many offline members (masters and slaves) are remembered.
	maxOfflineMembers = 2000
	// registerGracePeriod is how long brokers have to register again after this server starts. It
	// is longer than their registration interval (at most a minute), and shorter than the lifetime
	// of registrations restored from disk.
	registerGracePeriod = 75 * time.Second
)

// OfflineMember is a member (a master or slave) that went offline and has not registered again.
type OfflineMember struct {
	registry.MemberInfo
	At     time.Time
	Reason api.Sentence
	// LastSeen is the time of its last heartbeat, or zero if that is not known.
	LastSeen time.Time
}

// newOfflineMember describes the member that a change removed.
func newOfflineMember(c *registry.Change, m *registry.MemberChange) OfflineMember {
	offline := OfflineMember{MemberInfo: *m.Before, At: c.Time, Reason: headline.RemovalReason(m, c.Cause)}
	// A mirrored change was found by polling other name servers, so the last heartbeat is unknown.
	if c.Cause.Action != headline.ActionMirror {
		offline.LastSeen = m.LastSeen
	}
	return offline
}

// ToAPI converts the last known values of the member to the API type.
func (m *OfflineMember) ToAPI(v *convert.View) api.Member {
	out := v.GoneMember(&m.MemberInfo, m.At, m.Reason)
	if !m.LastSeen.IsZero() {
		out.LastUpdateTimestamp = m.LastSeen.UnixMilli()
	}
	return out
}

// lossRecord tracks what a broker set has lost: members, topics or the ability to accept writes. The set's current state is
// in the registry. A healthy set has no record.
type lossRecord struct {
	cluster string
	offline []OfflineMember
	// newSlaveCount counts the new slaves that registered while the master was offline. If a slave is
	// later promoted to master, a new slave fills its place; see [lossRecord.applyIDChange].
	newSlaveCount int
	// awaited lists the members that were registered before this server restarted, and have not
	// registered again. After registerGracePeriod they count as offline.
	awaited []registry.MemberInfo
	// formerTopics holds the topics that the set had when its master or its last member left.
	formerTopics map[string]formerTopic
	// unwritableSince is when the set stopped accepting writes, or zero if it accepts them.
	unwritableSince time.Time
}

// lossRecords maps broker names to their records. Watcher.mu guards the map.
type lossRecords map[string]*lossRecord

func (rs lossRecords) getOrCreate(broker, cluster string) *lossRecord {
	if rs[broker] == nil {
		rs[broker] = &lossRecord{formerTopics: make(map[string]formerTopic)}
	}
	rs[broker].cluster = cmp.Or(cluster, rs[broker].cluster)
	return rs[broker]
}

// applyChange updates the records for the registry change c. The two snapshots show the registry
// before and after c.
func (rs lossRecords) applyChange(c *registry.Change, before, after *registry.Snapshot) {
	rs.forgetDeletedTopics(c, after)
	formerIDs := make(map[string]int64) // the former broker ID of each address whose ID has changed
	for i := range c.Members {
		m := &c.Members[i]
		if m.Op == registry.OpRejected || m.OfProbe() {
			continue
		}
		rs.rememberFormerTopics(m, c, before, after)
		unregisteredOverREST := m.Op == registry.OpDeleted && m.Code == "" && m.Before.Source == registry.FromREST
		switch {
		case m.After != nil:
			rs.applyRegistration(m, formerIDs, c.Time)
		case m.Code == "address-moved":
			formerIDs[m.Before.Addr] = m.ID
		case !unregisteredOverREST: // a member that unregisters itself over REST does not count as offline
			rs.addOffline(newOfflineMember(c, m))
		case rs[m.Broker] != nil:
			r := rs[m.Broker]
			r.awaited = slices.DeleteFunc(r.awaited, func(awaited registry.MemberInfo) bool { return awaited.ID == m.ID })
		}
	}
}

func (rs lossRecords) addOffline(offline OfflineMember) {
	r := rs.getOrCreate(offline.Name, offline.Cluster)
	r.offline = slices.DeleteFunc(r.offline, func(x OfflineMember) bool { return x.ID == offline.ID || x.Addr == offline.Addr })
	r.offline = append(r.offline, offline)
	r.awaited = slices.DeleteFunc(r.awaited, func(m registry.MemberInfo) bool { return m.Addr == offline.Addr })
}

// applyRegistration updates the offline members after a registration.
func (rs lossRecords) applyRegistration(m *registry.MemberChange, formerIDs map[string]int64, at time.Time) {
	after, before := m.After, m.Before
	formerID, hasChangedID := formerIDs[after.Addr]
	if before != nil && before.Addr == after.Addr && before.ID != after.ID {
		formerID, hasChangedID = before.ID, true
	}
	if r := rs[after.Name]; r != nil && hasChangedID {
		r.applyIDChange(after, formerID)
	} else if r != nil {
		r.removeReplaced(after, before == nil)
	}
	if hasChangedID && before != nil && before.Addr != after.Addr {
		// The two members swap IDs. For example, if slave 1 replaces the master, ID 1 becomes
		// vacant, so the old master is recorded as offline slave 1.
		displaced := OfflineMember{MemberInfo: *before, At: at, Reason: lang.Say("replaced by another broker")}
		displaced.ID = formerID
		rs.addOffline(displaced)
	}
}

// removeReplaced removes the offline member that m replaces. That is the first of:
//   - the member with the same address;
//   - the member with the same ID;
//   - any non-master, if m is a new non-master, because non-masters are interchangeable.
//
// If m is a new non-master and only the master is offline, m is counted in newSlaveCount instead.
func (r *lossRecord) removeReplaced(m *registry.MemberInfo, isNew bool) {
	switch {
	case r.removeOffline(func(offline OfflineMember) bool { return offline.Addr == m.Addr }):
	case r.removeOffline(func(offline OfflineMember) bool { return offline.ID == m.ID }):
	case !isNew || m.ID == 0:
	case r.removeOffline(func(offline OfflineMember) bool { return offline.ID != 0 }):
	case len(r.offline) > 0:
		r.newSlaveCount++
	}
}

// applyIDChange handles m taking the broker ID of an offline member, as in a failover. That leaves
// formerID vacant, so the offline member is recorded under formerID. If a new slave has filled the
// gap meanwhile, the offline member is forgotten instead.
func (r *lossRecord) applyIDChange(m *registry.MemberInfo, formerID int64) {
	r.removeOffline(func(offline OfflineMember) bool { return offline.Addr == m.Addr })
	switch i := slices.IndexFunc(r.offline, func(offline OfflineMember) bool { return offline.ID == m.ID }); {
	case i < 0:
	case r.newSlaveCount > 0:
		r.offline = slices.Delete(r.offline, i, i+1)
		r.newSlaveCount--
	default:
		r.offline[i].ID = formerID
	}
}

// removeOffline removes the first matching offline member, and reports whether there was one.
func (r *lossRecord) removeOffline(matches func(OfflineMember) bool) bool {
	i := slices.IndexFunc(r.offline, matches)
	if i >= 0 {
		r.offline = slices.Delete(r.offline, i, i+1)
	}
	return i >= 0
}

// reconcile brings the records up to date with s, and drops expired entries. s must include every
// change that was passed to applyChange.
func (rs lossRecords) reconcile(s *registry.Snapshot, now time.Time) {
	cutoff := now.Add(-historyRetention)
	if all := rs.offlineMembers(); len(all) > maxOfflineMembers {
		slices.SortFunc(all, func(a, b OfflineMember) int { return b.At.Compare(a.At) })
		cutoff = all[maxOfflineMembers-1].At
	}
	for name, r := range rs {
		r.offline = slices.DeleteFunc(r.offline, func(offline OfflineMember) bool { return offline.At.Before(cutoff) })
		r.awaited = slices.DeleteFunc(r.awaited, func(m registry.MemberInfo) bool { return isRegisteredAgain(s.Group(name), &m) })
		if len(r.offline) == 0 {
			r.newSlaveCount = 0
		}
	}
	rs.pruneFormerTopics(s)
	for _, g := range s.Groups() {
		if !g.HasMaster() || masterIsSuspended(g) || s.Wiped(g.Name) != nil {
			rs.getOrCreate(g.Name, g.Cluster)
		}
	}
	for name, r := range rs {
		r.updateUnwritableSince(s, name, now)
		if len(r.offline)+len(r.awaited)+len(r.formerTopics) == 0 && r.unwritableSince.IsZero() {
			delete(rs, name)
		}
	}
}

func isRegisteredAgain(g *registry.Group, m *registry.MemberInfo) bool {
	return g != nil && slices.ContainsFunc(g.Members, func(x registry.Member) bool { return x.ID == m.ID || x.Addr == m.Addr })
}

// updateUnwritableSince sets unwritableSince when the broker set stops accepting writes, and clears
// it when the set recovers. The time stays the same if only the reason changes.
func (r *lossRecord) updateUnwritableSince(s *registry.Snapshot, broker string, now time.Time) {
	master, wipe := s.Member(broker, 0), s.Wiped(broker)
	var began time.Time
	switch last := masterOrLastOffline(r.offline); {
	case wipe != nil:
		began = wipe.At
	case master != nil && master.Suspended():
		began = master.Probe.Since
	case master == nil && last != nil:
		began = last.At
	case master == nil && s.Group(broker) != nil && len(r.awaited) == 0:
		began = now // the set has only slaves, and it is unknown when the master left
	case len(r.formerTopics) > 0 || len(r.awaited) > 0:
		return // topics or members are still missing
	default:
		r.unwritableSince = time.Time{}
		return
	}
	r.unwritableSince = cmp.Or(r.unwritableSince, began)
}

// masterOrLastOffline returns the master if it is among the offline members, and otherwise the member that went offline last. It
// returns nil for an empty list.
func masterOrLastOffline(offline []OfflineMember) (last *OfflineMember) {
	for i := range offline {
		if member := &offline[i]; last == nil || last.ID != 0 && (member.ID == 0 || member.At.After(last.At)) {
			last = member
		}
	}
	return last
}

// markAwaitedOffline marks all awaited members as offline since this server's previous shutdown.
func (rs lossRecords) markAwaitedOffline(previousShutdown time.Time) {
	for _, r := range rs {
		for _, m := range slices.Clone(r.awaited) {
			rs.addOffline(OfflineMember{MemberInfo: m, At: previousShutdown, Reason: lang.Say("not registered since the name server restarted")})
		}
	}
}

// offlineMembers returns the offline members of all broker sets, sorted by name and ID.
func (rs lossRecords) offlineMembers() (all []OfflineMember) {
	for r := range maps.Values(rs) {
		all = append(all, r.offline...)
	}
	slices.SortFunc(all, func(a, b OfflineMember) int { return cmp.Or(strings.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
	return all
}

func masterIsSuspended(g *registry.Group) bool {
	return slices.ContainsFunc(g.Members, func(m registry.Member) bool { return m.ID == 0 && m.Suspended })
}
