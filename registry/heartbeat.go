package registry

// Heartbeat renews the lease of the member that registered as (cluster, addr), and reports
// whether there is one. It changes no revision, and takes no lock unless h is a new connection.
//
// If name is the member's broker name, the lease is also bound to h, which may be nil: the end of
// the connection over which the member registered then does not remove it. Neither does the end
// of h while that connection is open, because the heartbeat may have been sent by another
// program. Members registered over REST have no connection.
func (r *Registry) Heartbeat(cluster, addr, name string, h Holder) bool {
	l := r.Snapshot().Live(cluster, addr)
	return l != nil && r.renew(l, name, h)
}

func (r *Registry) renew(l *Live, name string, h Holder) bool {
	return l.lease.touch(r.now()) &&
		(h == nil || l.Name != name || l.Source == FromREST || l.lease.heldBy(h) || r.rebind(l, h, false))
}

// rebind binds l's lease to h after a registration or a heartbeat, unless the lease has ended. It also
// refuses a repeated registration of a member that has just become unconfirmed, which only Register can confirm.
func (r *Registry) rebind(l *Live, h Holder, registered bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if cur := r.Snapshot().lives.get(l.k); cur == nil || cur.lease != l.lease || registered && cur.Unconfirmed() {
		return false
	}
	if held := l.lease.held(); !registered && len(held) > 0 && held[0] != h {
		r.bind(l.k, l.lease, held[0], h)
	} else {
		r.bind(l.k, l.lease, h)
	}
	return true
}

// Probe renews the lease like Heartbeat and compares data versions. known is whether the member
// is registered, stored is its version, and changed whether it should register again, because it
// is unknown, v is another version, or its last registration may have been a part of its list. v
// may be nil.
func (r *Registry) Probe(cluster, addr, name string, v *DataVersion, h Holder) (stored DataVersion, known, changed bool) {
	l := r.Snapshot().Live(cluster, addr)
	if l == nil || !r.renew(l, name, h) {
		return DataVersion{}, false, true
	}
	return l.Version, true, v == nil || *v != l.Version || l.owes
}

// Renew renews the lease of a member registered over REST. It fails with NotFound for an unknown
// member, or one that an earlier process registered; and with Conflict if another broker has since
// registered the id (code "member-taken-over"), or if it belongs to another principal
// ("member-held-by-other") and the claim does not allow that.
func (r *Registry) Renew(name string, id int64, by Claim) (*Live, error) {
	l := r.Snapshot().Member(name, id)
	err := by.check(l, takenOver)
	if l != nil && l.Unconfirmed() || err == nil && !r.renew(l, name, nil) {
		err = &Error{Kind: NotFound, Code: "member-not-found", Message: "the member must register again"}
	}
	if err != nil {
		return nil, err
	}
	return l, nil
}

// Member returns the registration with this broker name and id, or nil.
func (s *Snapshot) Member(name string, id int64) *Live {
	g := s.groups.get(name)
	if g == nil {
		return nil
	}
	i, ok := g.at(id)
	if !ok {
		return nil
	}
	return s.LiveOf(g.Members[i])
}
