package traffic

import (
	"math"
	"time"

	"fingerpost/internal/console/brokers"
)

// maxCheckpointAge is how long a fetched message may stay uncommitted. Pull consumers also fetch ahead
// while their application hangs, so after this time only the consumer offsets count.
const maxCheckpointAge = 15 * time.Minute

// fetchedOf returns how many of the messages that wait for a group have been handed out to it.
func (r *reading) fetchedOf(p progress, g brokers.GroupPositions) uint32 {
	var fetched int64
	pulled := brokers.GroupPositions{Queues: g.Pulled}
	for i, q := range r.queues {
		if next, committed := validPosition(pulled, q.id), r.position(p, i); next > committed {
			fetched += q.lag(committed) - q.lag(next)
		}
	}
	return uint32(min(fetched, math.MaxUint32))
}

// mayCheckpoint reports whether a group's consumers decide themselves when to commit. A stream job reads
// with a pull consumer and commits minutes apart, and some jobs never tell brokers that they are connected.
func (c consumerList) mayCheckpoint() bool {
	return c.conn != nil && (c.conn.Pull || len(c.conn.Clients) == 0 && !c.vanished)
}

func (c *consumption) isWithinCheckpointAge() bool {
	return time.Duration(c.delay)*time.Millisecond < maxCheckpointAge
}

// commitsLater reports whether a group may be between two checkpoints.
func (c *consumption) commitsLater(list consumerList) bool {
	return list.mayCheckpoint() && c.fetched > 0 && c.isWithinCheckpointAge() && (list.conn.Pull || c.fetchRate > 0)
}

// mayFetchUnseen reports whether a group may be between two checkpoints on a broker that does not report
// what it has handed out. Such a broker only counts its deliveries of the last minute.
func (v *view) mayFetchUnseen(t *sum, c *consumption) bool {
	list := v.consumers[c.group]
	if c.freshLag == 0 || c.out > 0 || !list.mayCheckpoint() || !c.isWithinCheckpointAge() {
		return false
	}
	for _, b := range t.parts {
		p, ok := b.progressOf(c.group)
		if !ok || p.lag == 0 || p.seesFetch {
			continue
		}
		evidence := v.statuses[b.broker].evidence.groups[c.group]
		delivered, asked := evidence.delivered[t.name]
		// The broker's count takes ten seconds to show a first delivery, so one zero proves nothing.
		isTooEarly := !evidence.isRepeated && b.in > 0 && c.behindFor < stuckAfter
		leavesNewMessages := asked && delivered == 0 && b.in > 0
		if delivered > 0 || isTooEarly || list.conn.Pull && !leavesNewMessages {
			return true
		}
	}
	return false
}

// progressRate returns the lag and the rate by which a group's pace is judged. Between two checkpoints,
// they are those of fetching.
func (c *consumption) progressRate() (lag int64, perSecond float64) {
	if c.checkpoints && orZero(c.out) == 0 {
		return c.freshLag - c.fetched, c.fetchRate
	}
	return c.freshLag, c.out
}

// awaitsCheckpoint reports whether idle consumer offsets only wait for the group's next commit.
func (c *consumption) awaitsCheckpoint(in float64) bool {
	if !c.checkpoints {
		return c.unseen
	}
	fetching := paceOf(c.freshLag-c.fetched, in, c.fetchRate)
	return fetching < fallingBehind || fetching == fallingBehind && orZero(c.out) == 0
}
