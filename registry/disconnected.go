package registry

// A closed connection does not prove that a broker has ended: a firewall may have reset it. And a saved
// registration does not prove that the broker is still there. With probes, both kinds of member stay for as
// long as they respond.

// KeepDisconnected makes [Registry.Release] keep the members that have responded to probes. The caller must
// probe them, and call [Registry.RemoveDisconnected] for those that fail. wake is signalled, without
// blocking, when a member has lost its connection. nil ends all this.
func (r *Registry) KeepDisconnected(wake chan<- struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.disconnected = wake
}

// Disconnected reports whether the member has no connection, and depends on its responses to probes. It was
// either restored, or its connection ended after it had responded.
func (l *Live) Disconnected() bool {
	return len(l.lease.held()) == 0 && l.From.IsValid() && (l.saved || l.hasResponded())
}

// hasResponded reports whether the member is known to respond to probes when it is well.
func (l *Live) hasResponded() bool {
	state := l.Probe.State
	return state == ProbeResponding || state == ProbeSuspended || state == ProbePending && l.responded
}

// awaitsProbe reports whether a probe decides about a member that has lost its connection.
func (d *draft) awaitsProbe(l *Live) bool {
	return d.reg.disconnected != nil && l.hasResponded() && d.next.Placed(l)
}

// outlast notes that a member stays although one of its connections has ended. If probes keep it, its topics are
// only a stand-in from now on, like saved ones: Java would drop those that the broker no longer has.
// Registry.mu must be held.
func (r *Registry) outlast(l *lease, closed Cause) {
	l.closedBy = &closed
	if r.disconnected != nil && len(l.held()) == 0 {
		l.standsIn.Store(true)
	}
}

// signalDisconnected wakes the caller of KeepDisconnected. Registry.mu must be held.
func (r *Registry) signalDisconnected() {
	select {
	case r.disconnected <- struct{}{}:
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
		if closed := l.lease.closedBy; closed != nil {
			d.change.Cause = *closed
		}
		d.removeLive(l, OpDisconnected, l.ID)
	})
}
