package registry

import "slices"

// transact calls change with a draft of the next snapshot, and publishes the draft. It is the only way to change the
// snapshot. precondition may be nil. If either function fails or panics, the registry stays as it was. transact
// returns the snapshot that is current at the end of the transaction.
func (r *Registry) transact(check func(*Snapshot) error, cause Cause, change func(*draft) error) (*Snapshot, error) {
	var evicted map[Holder]string
	defer func() { // runs after the unlock, because Evict may call the registry
		for h, reason := range evicted {
			h.Evict(reason)
		}
	}()
	r.mu.Lock()
	defer r.mu.Unlock()

	if check != nil {
		if err := check(r.Snapshot()); err != nil {
			return r.Snapshot(), err
		}
	}
	d := r.newDraft(cause)
	defer d.rollBack()
	if err := change(d); err != nil {
		return r.Snapshot(), err
	}
	d.commit()
	evicted = d.evictReasons
	return r.Snapshot(), nil
}

// update is like transact, for a change that has no precondition and cannot fail.
func (r *Registry) update(cause Cause, change func(*draft)) {
	_, _ = r.transact(nil, cause, func(d *draft) error {
		change(d)
		return nil
	})
}

// commit publishes the draft if anything changed.
func (d *draft) commit() {
	d.updateShrunkGroups()
	n, last := d.next, d.reg.Snapshot()
	viewChanged := n.groups != last.groups || n.rules != last.rules || n.kv.order != last.kv.order
	if !viewChanged && d.change.empty() {
		// Nothing visible changed, so there is no new revision.
		d.undo = nil
		if n.lives != last.lives {
			d.reg.snap.Store(n)
		}
		return
	}
	n.Revision, n.At = d.revision(), d.reg.now()
	if viewChanged {
		n.view = newView()
	}
	if d.topicNamesChanged {
		n.names = new(topicNameCache)
	}
	if len(d.change.Topics) > 0 {
		n.digest = new(topicsDigest)
	}
	d.change.Revision, d.change.Step, d.change.Time = n.Revision, true, n.At
	d.change.recordPlacements(last, n)
	d.undo = nil
	d.reg.snap.Store(n)
	d.reg.emit(d.change)
}

// rollBack undoes the draft's changes to mutable state, such as the leases that it shares with the current snapshot.
// Lease renewals are not undone, because the member has shown that it is alive. After commit, rollBack does nothing.
func (d *draft) rollBack() {
	for _, undo := range slices.Backward(d.undo) {
		undo()
	}
}

// setLeaseHolders sets the connections (holders) that keep a broker's registration (lease) alive, and records how to
// undo that in a rollback.
func (d *draft) bind(key string, l *lease, holders ...Holder) {
	before := l.loadHolders()
	d.undo = append(d.undo, func() { d.reg.bind(key, l, before...) })
	d.reg.bind(key, l, holders...)
}
