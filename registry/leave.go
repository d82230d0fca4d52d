package registry

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// Unregister removes the member (a master or slave) with this broker name and address, and reports
// whether it existed. The other members of its group (broker set) remain.
//
// As in Java, the member is removed even if id is wrong. id matters only for
// NOTIFY_MIN_BROKER_ID_CHANGE, which is triggered if id is the lowest broker id in the group.
func (r *Registry) Unregister(cluster, name, addr string, id int64, cause Cause) (removed bool, err error) {
	if err := (&MemberInfo{Cluster: cluster, Name: name, Addr: addr}).validate(); err != nil {
		return false, err
	}
	r.update(cause, func(d *draft) {
		if l := d.next.findRegistration(cluster, name, addr); l != nil {
			d.removeMember(l, OpDeleted, id)
			removed = true
		}
	})
	return removed, nil
}

// findRegistration returns the registration with this broker name and address, or nil.
func (s *Snapshot) findRegistration(cluster, name, addr string) *Live {
	if l := s.Live(cluster, addr); l != nil && l.Name == name {
		return l
	}
	// The member may have registered with another cluster name, so search its group by address.
	if g := s.groups.get(name); g != nil {
		if i := slices.IndexFunc(g.Members, func(m Member) bool { return m.Addr == addr }); i >= 0 {
			return s.LiveOf(g.Members[i])
		}
	}
	return nil
}

// Release removes the members that were registered over the connection h, and returns how many it
// removed. It must be called when h has closed. A member stays if:
//   - it has another open connection, which carried a registration or its last heartbeat;
//   - this process was frozen until just now (in a suspended VM, for example), which can make
//     healthy brokers disconnect; or
//   - a health probe will decide whether it is alive: see [Registry.KeepDisconnected].
func (r *Registry) Release(h Holder, cause Cause) int {
	if !r.Holds(h) { // most connections belong to clients, not brokers
		return 0
	}

	now := r.now()
	removedCount := 0
	r.update(cause, func(d *draft) {
		wasPaused := now.Before(r.detectPause(now))
		for _, key := range slices.Sorted(maps.Keys(r.leasesByConn[h])) {
			l := d.next.liveMembers.get(key)
			if len(l.lease.loadHolders()) > 1 || wasPaused || d.shouldKeepUntilProbed(l) {
				d.keepAfterDisconnect(l, h, cause)
			} else if d.removeMember(l, OpDisconnected, l.ID) {
				removedCount++
			}
		}
	})

	r.signalProber()
	return removedCount
}

// Unbind detaches the members from the closed connection h without removing them. Call it instead
// of Release if they are known to be alive. They are marked [Live.Unconfirmed] until they register
// again, expire or fail a health probe.
func (r *Registry) Unbind(h Holder) {
	cause := Cause{Face: "remoting", Action: "connectionClosed"}
	r.update(cause, func(d *draft) {
		for key := range r.leasesByConn[h] {
			d.keepAfterDisconnect(d.next.liveMembers.get(key), h, cause)
		}
	})
	r.signalProber()
}

// Held returns the members that use the connection h, sorted by name and id. A member uses the
// connection that carried its latest registration or heartbeat.
func (r *Registry) Held(h Holder) []MemberInfo {
	r.mu.Lock()
	defer r.mu.Unlock()

	s := r.Snapshot()
	out := make([]MemberInfo, 0, len(r.leasesByConn[h]))
	for key := range r.leasesByConn[h] {
		if l := s.liveMembers.get(key); l.lease.isLatestHolder(h) {
			out = append(out, l.MemberInfo)
		}
	}

	slices.SortFunc(out, func(a, b MemberInfo) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	return out
}

// removeMember removes the broker l from the registry and from its group. It returns false if l was
// no longer in the group, because a broker at another address had taken its broker id.
//
// requestBrokerID is the broker id in the UNREGISTER_BROKER request, or l.ID for any other removal.
func (d *draft) removeMember(l *Live, op Op, requestBrokerID int64) (wasInGroup bool) {
	wasInGroup = d.next.Placed(l)
	if wasInGroup {
		d.removeFromGroup(l, requestBrokerID)
	}
	d.dropRegistration(l)
	if wasInGroup {
		d.recordMemberRemoval(l, op, "", "")
	}
	return wasInGroup
}

// removeFromGroup removes a member from its group. Removing the last member also removes the group
// and its topics.
func (d *draft) removeFromGroup(member *Live, requestBrokerID int64) {
	old := d.next.groups.get(member.Name)
	i := old.indexOfAddr(member.Cluster, member.Addr)
	if len(old.Members) == 1 {
		d.dropGroup(old)
		return
	}

	g := new(*old)
	g.Members = slices.Delete(slices.Clone(old.Members), i, i+1)
	g.chooseCluster(old.Cluster)
	d.putGroup(old, g)

	// Queue the group for updateShrunkGroups. If the removed member had the lowest broker id, also
	// record its address.
	offlineAddr := d.groupsThatLostBrokers[g.Name]
	if d.hadLowestBrokerID(member, old, requestBrokerID) {
		offlineAddr = member.Addr
	}
	d.groupsThatLostBrokers[g.Name] = offlineAddr
}

// updateShrunkGroups handles the groups that have lost a member. In a group with enableActingMaster:
//   - the topics become read-only if the master is gone;
//   - the members are notified if the lowest broker id is gone.
//
// It runs at the end of the transaction, because one closed connection may remove all members of a group.
func (d *draft) updateShrunkGroups() {
	for _, broker := range slices.Sorted(maps.Keys(d.groupsThatLostBrokers)) {
		g := d.next.groups.get(broker)
		if g == nil {
			continue
		}

		if g.Acting && g.minID() > 0 {
			d.setPerms(broker, withoutWritePerm)
		}
		if offlineAddr := d.groupsThatLostBrokers[broker]; g.Acting && offlineAddr != "" {
			d.notifyLostMinID(g, offlineAddr)
		}
		d.unconfirmOrphanedTopics(broker)
	}
}
