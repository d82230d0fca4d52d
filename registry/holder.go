package registry

import "slices"

// replaceLeaseConns sets the connections that keep a broker's registration (the lease l) alive.
// memberKey identifies the broker by cluster and address. Registry.mu must be held.
func (r *Registry) replaceLeaseConns(memberKey string, l *lease, holders ...Holder) {
	for _, h := range l.loadHolders() {
		delete(r.leasesByConn[h], memberKey)
		if len(r.leasesByConn[h]) == 0 {
			delete(r.leasesByConn, h)
		}
	}
	for _, h := range holders {
		if r.leasesByConn[h] == nil {
			r.leasesByConn[h] = make(map[string]*lease, 1)
		}
		r.leasesByConn[h][memberKey] = l
	}
	l.holders.Store(&holders)
}

// loadHolders returns up to two connections: first the one over which the broker registered, then
// the one of its last heartbeat, if that differs. The broker is removed when both have closed.
//
// Keeping only the latest would not do: a tool could send a heartbeat for the broker and then
// disconnect, which would remove the broker.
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

// Holds reports whether the connection h keeps any broker's registration alive.
func (r *Registry) Holds(h Holder) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.leasesByConn[h]) > 0
}
