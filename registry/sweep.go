package registry

import (
	"slices"
	"strings"
	"time"
)

// Swept is the result of [Registry.Sweep].
type Swept struct {
	// Expired are the members whose heartbeats stopped, sorted by cluster and address. Members that a broker at
	// another address had already replaced also expire, but are not listed.
	Expired []MemberInfo
	// Paused is how long the process was paused since the previous sweep.
	Paused time.Duration
}

// Sweep removes the members (masters and slaves) whose heartbeats stopped, and closes their connections unless other
// members still use them.
//
// untilNextCall is how soon the caller will call Sweep or [Registry.Running] again. If that call comes much later, the
// registry concludes that this process was paused.
func (r *Registry) Sweep(untilNextCall time.Duration, cause Cause) Swept {
	now := r.now()
	var out Swept
	r.update(cause, func(d *draft) {
		r.detectPause(now)
		out = Swept{Paused: r.pausedSinceSweep, Expired: d.expire(now)}
		r.pausedSinceSweep, r.nextTickDue = 0, now.Add(untilNextCall)
	})
	return out
}

// KeepExpired sets whether Sweep keeps the members whose heartbeats stopped. [Live.Unconfirmed] members always expire.
func (r *Registry) KeepExpired(keep bool) { r.pauses.keepExpired.Store(keep) }

// Suspect reports whether the member has expired and stays because of [Registry.KeepExpired].
func (l *Live) Suspect(now time.Time) bool {
	return l.lease.keepExpired.Load() && !l.Unconfirmed() && now.After(l.ExpiresAt())
}

// expire removes the registrations that have expired, and returns the list for [Swept.Expired].
func (d *draft) expire(now time.Time) (removed []MemberInfo) {
	var expired []*Live
	for l := range d.next.liveMembers.all() {
		shouldKeep := l.Suspect(now) && d.next.Placed(l)
		if !shouldKeep && l.expireIfDue(now) {
			d.undo = append(d.undo, l.lease.undoEnd)
			expired = append(expired, l)
		}
	}
	slices.SortFunc(expired, func(a, b *Live) int { return strings.Compare(a.liveKey, b.liveKey) })
	for _, l := range expired {
		holders := l.lease.loadHolders()
		if d.removeMember(l, OpExpired, l.ID) {
			removed = append(removed, l.MemberInfo)
		}
		for _, h := range holders {
			if len(d.reg.leasesByHolder[h]) == 0 {
				d.evictReasons[h] = "expired: no heartbeat for " + l.Timeout.String()
			}
		}
	}
	return removed
}
