package registry

import "slices"

// A member is unconfirmed if it comes from the saved file or has lost its connection, until it registers again.
// Java would not have it at all, and another broker may have its address by now. So it only fills gaps in the routes
// of clients: the other members of its group are not told of it, and it keeps no other broker out. With probes, it
// stays while it responds, but only until it expires: a probe is no heartbeat.
//
// Java removes the topics of a group with its last member. So they become unconfirmed when no confirmed member remains,
// and stay so until the broker names them. A list may come in several parts, so they leave only after a full round:
// see recentTopics.

// bySavedFile is the value of Live.unconfirmed for a member that has not registered with this process.
var bySavedFile = new(Cause)

// Unconfirmed reports whether the member was restored or has lost its connection, and has not registered since.
func (l *Live) Unconfirmed() bool { return l.unconfirmed != nil }

func (l *Live) isSaved() bool { return l.unconfirmed == bySavedFile }

// confirmedMembers returns the members of a group, which may be nil, that brokers may be told of.
func (s *Snapshot) confirmedMembers(g *Group) []Member {
	if g == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(g.Members), func(m Member) bool { return s.LiveOf(m).Unconfirmed() })
}

// unconfirmedAfter returns Live.unconfirmed after the registration. As in Java, a single topic does not register
// a broker.
func (p *plan) unconfirmedAfter() *Cause {
	switch {
	case p.reg.Saved:
		return bySavedFile
	case p.own != nil && p.reg.Source == FromRemoting && p.reg.Topics.single():
		return p.own.unconfirmed
	}
	return nil
}

// outlast lets a member stay after one of its connections has ended. It is unconfirmed if that was the last one.
func (d *draft) outlast(l *Live, h Holder, closed Cause) {
	others := l.lease.heldWithout(h)
	d.bind(l.k, l.lease, others...)
	if len(others) > 0 || l.Unconfirmed() {
		return
	}
	next := new(*l)
	next.unconfirmed, next.owes = &closed, true
	d.next.lives.put(next, d.owner)
	if d.next.Placed(l) {
		d.unconfirmOrphanedTopics(l.Name)
	}
}

// unconfirmOrphanedTopics makes the topics of a broker unconfirmed if it has no confirmed member.
func (d *draft) unconfirmOrphanedTopics(broker string) {
	if d.next.BrokerTopicCount(broker) > 0 && len(d.next.confirmedMembers(d.next.groups.get(broker))) == 0 {
		d.unconfirmTopics(broker)
	}
}

// unconfirmTopics makes all topics of a broker unconfirmed. The transaction must not change them afterwards.
func (d *draft) unconfirmTopics(broker string) {
	tab := d.table(broker)
	tab.unconfirmed = tab.topics
}

// KeepDisconnected makes [Registry.Release] keep the members that have responded to probes: a firewall may have
// reset the connection. The caller must probe them, and call [Registry.RemoveDisconnected] for those that fail.
// wake is signalled, without blocking, when a member has lost its connection. nil ends all this.
func (r *Registry) KeepDisconnected(wake chan<- struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.wakeProber = wake
}

// Disconnected reports whether the member is unconfirmed, has no connection, and depends on its responses to probes.
func (l *Live) Disconnected() bool {
	canBeProbed := l.From.IsValid() && (l.isSaved() || l.hasResponded())
	return l.Unconfirmed() && len(l.lease.held()) == 0 && canBeProbed
}

// hasResponded reports whether the member is known to respond to probes when it is well.
func (l *Live) hasResponded() bool {
	state := l.Probe.State
	return state == ProbeResponding || state == ProbeSuspended || state == ProbePending && l.responded
}

// awaitsProbe reports whether a probe decides about a member that has lost its connection.
func (d *draft) awaitsProbe(l *Live) bool {
	return d.reg.wakeProber != nil && l.hasResponded() && d.next.Placed(l)
}

// signalProber wakes the caller of KeepDisconnected. It must be called after the transaction, whose result the
// caller reads.
func (r *Registry) signalProber() {
	r.mu.Lock()
	defer r.mu.Unlock()
	select {
	case r.wakeProber <- struct{}{}:
	default:
	}
}

// RemoveDisconnected removes a member that has failed a probe, if it is still [Live.Disconnected]. The cause
// of the change is the end of its connection, or the given one if it was restored.
func (r *Registry) RemoveDisconnected(probed *Live, cause Cause) {
	r.update(cause, func(d *draft) {
		l := d.next.lives.get(probed.k)
		if l == nil || !l.Continues(probed) || !l.Disconnected() {
			return
		}
		if !l.isSaved() {
			d.change.Cause = *l.unconfirmed
		}
		d.removeLive(l, OpDisconnected, l.ID)
	})
}
