package registry

// Heartbeat postpones the expiry (renews the lease) of the member that registered as (cluster, addr), and reports
// whether the member exists. h is the heartbeat's connection. Heartbeat creates no revision, and takes no lock unless h
// is a new connection.
//
// If h is not nil and name is the member's broker name, the lease is also bound to h. The member then stays until
// both h and the connection of its registration have closed. h does not replace the registration's connection,
// because another program may have sent the heartbeat. Members registered over REST are never bound to a connection.
func (r *Registry) Heartbeat(cluster, addr, name string, h Holder) bool {
	l := r.Snapshot().Live(cluster, addr)
	return l != nil && r.renew(l, name, h)
}

func (r *Registry) renew(l *Live, name string, h Holder) bool {
	return l.lease.touch(r.now()) &&
		(h == nil || l.Name != name || l.Source == FromREST || l.lease.isLatestHolder(h) || r.attachConnection(l, h, false))
}

// attachConnection binds l's lease to h after a repeated registration or a heartbeat. It returns false if the lease
// has ended. For a registration, it also returns false if the member has just become [Live.Unconfirmed], because only
// Register can confirm a member.
func (r *Registry) attachConnection(l *Live, h Holder, isRegistration bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if cur := r.Snapshot().liveMembers.get(l.liveKey); cur == nil || cur.lease != l.lease || isRegistration && cur.Unconfirmed() {
		return false
	}
	if holders := l.lease.loadHolders(); !isRegistration && len(holders) > 0 && holders[0] != h {
		r.setLeaseHolders(l.liveKey, l.lease, holders[0], h)
	} else {
		r.setLeaseHolders(l.liveKey, l.lease, h)
	}
	return true
}

// Probe serves QUERY_DATA_VERSION: it renews the lease like Heartbeat, and compares v with the stored data version.
// It is unrelated to the health probes of [ProbeStatus].
//
// stored is the stored data version. changed tells the broker to register again. It is true if:
//   - the member is unknown or [Live.Unconfirmed];
//   - v is nil or differs from stored; or
//   - the latest registration may have contained only some of the broker's topics.
func (r *Registry) Probe(cluster, addr, name string, v *DataVersion, h Holder) (stored DataVersion, isRegistered, changed bool) {
	l := r.Snapshot().Live(cluster, addr)
	if l == nil || !r.renew(l, name, h) {
		return DataVersion{}, false, true
	}
	return l.Version, true, v == nil || *v != l.Version || l.needsFullCompare
}

// Renew renews the lease of a member registered over REST. It fails with:
//   - NotFound if the member is unknown, or has not registered since a warm restart;
//   - Conflict "member-taken-over" if another broker has since registered the id;
//   - Conflict "member-held-by-other" if the member belongs to a principal that the claim does not cover.
func (r *Registry) Renew(name string, id int64, claim Claim) (*Live, error) {
	l := r.Snapshot().Member(name, id)
	err := claim.check(l, codeTakenOver)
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
	i, ok := g.indexOfID(id)
	if !ok {
		return nil
	}
	return s.LiveOf(g.Members[i])
}
