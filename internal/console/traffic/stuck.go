package traffic

import (
	"time"

	"fingerpost/internal/console/brokers"
)

// stuckAfter is how long messages wait at one offset until the queue is stuck, if the group keeps up
// with its other queues. If not, it may just be slow to get there, and surelyStuckAfter applies.
const stuckAfter, surelyStuckAfter = 40 * time.Second, 4 * time.Minute

// idleLag returns the lag of the queues that have been idle for some time.
func (r *reading) idleLag(p progress, atLeast time.Duration) (lag int64) {
	for i := range p.idle {
		if p.idleFor(i) >= atLeast {
			lag += r.queues[i].lag(r.position(p, i))
		}
	}
	return lag
}

// stuckQueues returns the queues of a topic in which a group is stuck. A handful of messages count only for
// push consumers: some pull consumers always commit one offset short.
func (v *view) stuckQueues(t *sum, c *consumption) (queues []brokers.Queue) {
	if c.idleLag == 0 || c.mayCommitLater {
		return nil
	}
	if conn := v.consumers[c.group].conn; c.idleLag <= handful && (conn == nil || !conn.Push) {
		return nil
	}
	limit := surelyStuckAfter
	if c.idleLag > handful && isUsual(c.freshLag-c.idleLag, t.in) {
		limit = stuckAfter
	}
	for _, b := range t.parts {
		p, _ := b.progressOf(c.group)
		for i := range p.idle {
			if !p.stale && p.idleFor(i) >= limit {
				queues = append(queues, brokers.Queue{Broker: b.broker, ID: b.queues[i].id})
			}
		}
	}
	return queues
}
