package traffic

import (
	"math"
	"slices"
	"time"
)

// compare derives rates and counters from the reading before.
// Readings are not continuous across an outage or a failover, and then give no rates.
func (r *reading) compare(old *reading, continuous bool) {
	seconds := float64(r.at-old.at) / 1000
	sameQueues := slices.EqualFunc(r.queues, old.queues, func(a, b queue) bool {
		return a.id == b.id && a.end >= b.end
	})
	continuous = continuous && sameQueues && seconds > 0
	if continuous {
		r.in = float64(r.end-old.end) / seconds
	}

	for i := range r.groups {
		p := &r.groups[i]
		at, ok := old.find(p.group.Value())
		if !ok {
			continue
		}

		before := old.groups[at]
		p.consumed = before.consumed
		p.resetAt = before.resetAt
		p.window = before.window
		if !sameQueues {
			continue
		}

		forward, back := r.movement(*p, old, before)
		switch {
		case !continuous || p.stale || before.stale:
			p.consumed += max(0, forward-back)
			r.trackIdle(p, old, before, 0) // a stuck queue stays so, but an outage does not make one
		case isRewind(forward, back): // the rate stays unknown, and the backlog is a new one
			p.window = p.window.with(interval{seconds: float32(seconds)})
		default:
			p.consumed += forward
			p.out = float64(forward) / seconds
			r.trackIdle(p, old, before, seconds)
			p.window = p.window.with(interval{
				seconds: float32(seconds),
				in:      float32(r.end - old.end),
				out:     float32(forward),
				lag:     float32(before.lag),
			})
			r.carryDelay(p, old, before)
		}
	}
}

// movement returns by how many stored messages a group's offsets have moved in each direction.
func (r *reading) movement(p progress, old *reading, before progress) (forward, back int64) {
	for i, q := range old.queues {
		from, to := old.position(before, i), r.position(p, i)
		switch {
		case to == noPosition:
		case from == noPosition: // it may have started at the end
			forward += max(0, to-q.end)
		case to < from:
			back += from - to
		default:
			forward += max(0, to-max(from, q.end-int64(q.kept)))
		}
	}
	return forward, back
}

// trackIdle counts how long messages have waited in each queue without its offset moving.
func (r *reading) trackIdle(p *progress, old *reading, before progress, seconds float64) {
	for i, q := range old.queues {
		if from := old.position(before, i); max(0, from) == max(0, r.position(*p, i)) && q.lag(from) > 0 {
			if p.idle == nil {
				p.idle = make([]uint8, len(r.queues))
			}
			p.idle[i] = uint8(min(math.MaxUint8, math.Round(before.idleFor(i).Seconds()+seconds)))
		}
	}
}

// idleFor returns how long messages have waited at the same offset of a queue, by its index.
func (p progress) idleFor(i int) time.Duration {
	if p.idle == nil {
		return 0
	}
	return time.Duration(p.idle[i]) * time.Second
}

// idleLag returns the lag of the queues that are known to have been idle for some time.
func (r *reading) idleLag(p progress, atLeast time.Duration) (lag int64) {
	for i := range p.idle {
		if !p.stale && p.idleFor(i) >= atLeast {
			lag += r.queues[i].lag(r.position(p, i))
		}
	}
	return lag
}
