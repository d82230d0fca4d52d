package registry

import (
	"slices"
	"strings"
	"time"
)

// Swept is the result of a sweep.
type Swept struct {
	// Expired are the members whose heartbeats stopped, sorted by cluster and address.
	// Registrations without a place in a group are removed but not included.
	Expired []MemberInfo
	// Paused is for how long the process did not run since the last sweep.
	Paused time.Duration
}

// Sweep removes the members whose heartbeats stopped, and evicts connections without other
// members. next is the time until the next call of Sweep or [Registry.Running].
func (r *Registry) Sweep(next time.Duration, cause Cause) Swept {
	now := r.now()
	var out Swept
	r.update(cause, func(d *draft) {
		r.notePause(now)
		out = Swept{Paused: r.paused, Expired: d.expire(now)}
		r.paused, r.due = 0, now.Add(next)
	})
	return out
}

// KeepExpired sets whether Sweep keeps the members whose heartbeats stopped, except unconfirmed ones.
func (r *Registry) KeepExpired(keep bool) { r.pauses.keepExpired.Store(keep) }

// Suspect reports whether the member has expired and stays because of [Registry.KeepExpired].
func (l *Live) Suspect(now time.Time) bool {
	return l.lease.keepExpired.Load() && !l.Unconfirmed() && now.After(l.ExpiresAt())
}

// expire removes the registrations that have expired, and returns those that were members of a
// group.
func (d *draft) expire(now time.Time) (gone []MemberInfo) {
	var dead []*Live
	for l := range d.next.lives.all() {
		kept := l.Suspect(now) && d.next.Placed(l)
		if !kept && l.expire(now) {
			d.undo = append(d.undo, l.lease.resume)
			dead = append(dead, l)
		}
	}
	slices.SortFunc(dead, func(a, b *Live) int { return strings.Compare(a.k, b.k) })
	for _, l := range dead {
		held := l.lease.held()
		if d.removeLive(l, OpExpired, l.ID) {
			gone = append(gone, l.MemberInfo)
		}
		for _, h := range held {
			if len(d.reg.holders[h]) == 0 {
				d.evicted[h] = "expired: no heartbeat for " + l.Timeout.String()
			}
		}
	}
	return gone
}
