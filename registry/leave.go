package registry

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// Unregister removes the member with this broker name and address, and reports whether there was
// one. The id, which is not checked, determines whether the other members are notified, as in
// Java. A member that has registered the name from another address remains.
func (r *Registry) Unregister(cluster, name, addr string, id int64, cause Cause) (removed bool, err error) {
	if err := (&MemberInfo{Cluster: cluster, Name: name, Addr: addr}).check(); err != nil {
		return false, err
	}
	r.update(cause, func(d *draft) {
		if l := d.next.liveNamed(cluster, name, addr); l != nil {
			d.removeLive(l, OpDeleted, id)
			removed = true
		}
	})
	return removed, nil
}

// liveNamed returns the registration with this broker name and address, or nil.
func (s *Snapshot) liveNamed(cluster, name, addr string) *Live {
	if l := s.Live(cluster, addr); l != nil && l.Name == name {
		return l
	}
	// The cluster may have changed since, so search by name and address.
	if g := s.groups.get(name); g != nil {
		if i := slices.IndexFunc(g.Members, func(m Member) bool { return m.Addr == addr }); i >= 0 {
			return s.LiveOf(g.Members[i])
		}
	}
	return nil
}

// Release removes all members that have no holder except h, whose connection has ended, and
// returns their number. Members that registered over another connection are not affected. Members
// with heartbeats over another connection remain until that one has ended too. So do all members right after a
// pause of the process, and those that a probe decides about: see [Registry.KeepDisconnected].
func (r *Registry) Release(h Holder, cause Cause) int {
	if !r.Holds(h) { // most connections are those of clients
		return 0
	}
	now, n := r.now(), 0
	r.update(cause, func(d *draft) {
		wasPaused := now.Before(r.notePause(now))
		for _, key := range slices.Sorted(maps.Keys(r.holders[h])) {
			l := d.next.lives.get(key)
			if len(l.lease.held()) > 1 || wasPaused || d.awaitsProbe(l) {
				d.outlast(l, h, cause)
			} else if d.removeLive(l, OpDisconnected, l.ID) {
				n++
			}
		}
	})
	r.signalProber()
	return n
}

// Unbind is called instead of Release if the members are alive although their connection has ended.
// They stay unconfirmed until they register again, expire or fail a probe.
func (r *Registry) Unbind(h Holder) {
	closed := Cause{Face: "remoting", Action: "connectionClosed"}
	r.update(closed, func(d *draft) {
		for key := range r.holders[h] {
			d.outlast(d.next.lives.get(key), h, closed)
		}
	})
	r.signalProber()
}

// Held returns the members whose last heartbeat came over h, sorted by name and id.
func (r *Registry) Held(h Holder) []MemberInfo {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.Snapshot()
	out := make([]MemberInfo, 0, len(r.holders[h]))
	for key := range r.holders[h] {
		if l := s.lives.get(key); l.lease.heldBy(h) {
			out = append(out, l.MemberInfo)
		}
	}
	slices.SortFunc(out, func(a, b MemberInfo) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	return out
}

// removeLive removes a registration and its place in the group, and reports whether it had one.
func (d *draft) removeLive(l *Live, op Op, idSent int64) (placed bool) {
	placed = d.next.Placed(l)
	if placed {
		d.removeFromGroup(l, idSent)
	}
	d.dropLive(l)
	if placed {
		d.reportRemoved(l, op, "", "")
	}
	return placed
}

// removeFromGroup removes l from its group. The topics are removed with the last member.
func (d *draft) removeFromGroup(l *Live, idSent int64) {
	old := d.next.groups.get(l.Name)
	i := old.place(l.Cluster, l.Addr)
	if len(old.Members) == 1 {
		d.dropGroup(old)
		return
	}
	g := &Group{Name: old.Name, Zone: old.Zone, HasZone: old.HasZone, Acting: old.Acting, everActing: old.everActing}
	g.Members = slices.Delete(slices.Clone(old.Members), i, i+1)
	g.chooseCluster(old.Cluster)
	d.putGroup(old, g)
	smallest := d.reduced[g.Name]
	if d.isLossOfMinID(l, old, idSent) {
		smallest = l.Addr
	}
	d.reduced[g.Name] = smallest
}

// updateReduced makes the topics of groups read-only that have lost their master and may have an
// acting one, and tells the members of groups that have lost their smallest id. It is called at the
// end of the transaction, because a whole group may be removed with its connection.
func (d *draft) updateReduced() {
	for _, broker := range slices.Sorted(maps.Keys(d.reduced)) {
		g := d.next.groups.get(broker)
		if g == nil {
			continue
		}
		if g.Acting && g.smallest() > 0 {
			d.setPerms(broker, withoutWrite)
		}
		if removed := d.reduced[broker]; g.Acting && removed != "" {
			d.notifyLostMinID(g, removed)
		}
		d.unconfirmOrphanedTopics(broker)
	}
}
