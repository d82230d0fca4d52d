package registry

import "slices"

// setLeaseHolders sets the connections (holders) that keep a member registered, replacing the previous connections.
// key is the member's liveKey. Registry.mu must be held.
func (r *Registry) setLeaseHolders(key string, l *lease, holders ...Holder) {
	for _, h := range l.loadHolders() {
		delete(r.leasesByHolder[h], key)
		if len(r.leasesByHolder[h]) == 0 {
			delete(r.leasesByHolder, h)
		}
	}
	for _, h := range holders {
		if r.leasesByHolder[h] == nil {
			r.leasesByHolder[h] = make(map[string]*lease, 1)
		}
		r.leasesByHolder[h][key] = l
	}
	l.holders.Store(&holders)
}

// loadHolders returns up to two connections: the connection of the member's registration, then the connection of its
// last heartbeat if that differs. A heartbeat does not displace the registration's connection, because a tool may
// send a heartbeat for the broker and then disconnect. The member is removed when all its connections have closed.
func (l *lease) loadHolders() []Holder {
	if p := l.holders.Load(); p != nil {
		return *p
	}
	return nil
}

// isLatestHolder reports whether the last heartbeat or registration came over h.
func (l *lease) isLatestHolder(h Holder) bool {
	holders := l.loadHolders()
	return len(holders) > 0 && holders[len(holders)-1] == h
}

func (l *lease) holdersExcept(h Holder) []Holder {
	return slices.DeleteFunc(slices.Clone(l.loadHolders()), func(x Holder) bool { return x == h })
}

// Holds reports whether a member is registered over h.
func (r *Registry) Holds(h Holder) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.leasesByHolder[h]) > 0
}
