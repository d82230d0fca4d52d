package registry

import "slices"

// When the smallest id of a group changes, its members get a notice, after which a slave may act as master. A notice
// goes only to confirmed members and names only those, which are the members that Java would have.

// notifyNewMinID adds the notice after a registration with a smaller id. For the first member of a group this is
// only the case if its id is negative, as in Java.
func (d *draft) notifyNewMinID(p *plan, l *Live) {
	if !d.next.rules.NotifyMinBrokerIDChanged || l.Unconfirmed() {
		return
	}
	var smallest int64
	if before := d.reg.Snapshot().confirmedMembers(p.before.group); len(before) > 0 {
		smallest = before[0].ID
	}
	if l.ID >= smallest {
		return
	}
	members := d.next.confirmedMembers(p.group)
	n := MinIDChange{Broker: l.Name, MinID: members[0].ID, MinAddr: members[0].Addr, HAAddr: l.HAAddr, HasHA: l.HasHA}
	if len(members) > 1 {
		members = members[1:]
	}
	d.addNotice(n, members)
}

// isLossOfMinID reports whether the removal of l from its group causes a notice. That of a saved member does not:
// its broker may be well at another address.
func (d *draft) isLossOfMinID(l *Live, g *Group, idSent int64) bool {
	first := slices.IndexFunc(g.Members, func(m Member) bool { return m.Addr == l.Addr || !d.next.LiveOf(m).Unconfirmed() })
	return !l.isSaved() && idSent == g.Members[first].ID
}

// notifyLostMinID adds the notice after the member with the smallest id has left.
func (d *draft) notifyLostMinID(g *Group, offlineAddr string) {
	members := d.next.confirmedMembers(g)
	if d.next.rules.NotifyMinBrokerIDChanged && len(members) > 0 {
		d.addNotice(MinIDChange{Broker: g.Name, MinID: members[0].ID, MinAddr: members[0].Addr, OfflineAddr: offlineAddr}, members)
	}
}

// addNotice adds a notice to some members. Those registered over REST do not get it.
func (d *draft) addNotice(n MinIDChange, to []Member) {
	for _, m := range to {
		if d.next.LiveOf(m).Source != FromREST {
			n.NoticeToAddr = append(n.NoticeToAddr, m.Addr)
		}
	}
	if len(n.NoticeToAddr) > 0 {
		d.change.MinIDs = append(d.change.MinIDs, n)
	}
}
