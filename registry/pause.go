package registry

import (
	"sync/atomic"
	"time"
)

// While this process is stopped, or its machine sleeps, it reads no requests. Brokers time out, close their
// connections and register again. After the pause, this backlog is read at once and in any order, so it
// shows neither that a broker is alive nor that it is dead. A connection that ends with the backlog therefore
// removes no member, and members that have been silent since get a short time to register: see [Live.ExpiresAt].

const (
	// maxDelay is how late a sign of the process may be before it counts as paused.
	maxDelay = 5 * time.Second
	// backlogTime is the time after a pause in which the backlog is read.
	backlogTime = 5 * time.Second
	// round is the default time between two registrations of a broker.
	round = 30 * time.Second
	// longestRound is the longest such time that RocketMQ allows.
	longestRound = time.Minute
)

// pauses is what all leases know of pauses.
type pauses struct {
	start time.Time // the registry's start, with its monotonic reading
	// excused is the time, in nanoseconds since start, at which the backlog of the last pause has been read.
	// It is 0 if there was no pause.
	excused atomic.Int64
	// keepExpired is set by [Registry.KeepExpired].
	keepExpired atomic.Bool
}

func (p *pauses) excusedUntil() time.Time { return p.start.Add(time.Duration(p.excused.Load())) }

// Running tells the registry that the process is running. If the next call, or the next Sweep, comes
// much later than next, the process was paused.
func (r *Registry) Running(next time.Duration) {
	now := r.now()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.notePause(now)
	r.due = now.Add(next)
}

// SilentSince returns from when a peer is silent that was last heard of at the given time. This is
// later if the process was paused.
func (r *Registry) SilentSince(heard time.Time) time.Time {
	now := r.now()
	r.mu.Lock()
	defer r.mu.Unlock()
	return latest(heard, r.notePause(now))
}

// notePause checks whether the process was paused, and returns from when silence counts. Registry.mu
// must be held.
func (r *Registry) notePause(now time.Time) time.Time {
	// While a machine sleeps, its monotonic clock may stand still.
	late := max(now.Sub(r.due), now.Round(0).Sub(r.due.Round(0)))
	if late > maxDelay && !r.due.IsZero() {
		// Frequent short pauses must not extend each other, or a dead member would never expire.
		if late > round || now.Sub(r.lastPause) > fullRound {
			r.pauses.excused.Store(int64(now.Add(backlogTime).Sub(r.started)))
		}
		r.paused += late
		r.due, r.lastPause = now, now
	}
	return r.pauses.excusedUntil()
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
