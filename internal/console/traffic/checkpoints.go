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

// commitsLater reports whether a group may be between two checkpoints. A stream job reads with a pull
// consumer and commits its offsets minutes apart.
func (c *consumption) commitsLater(conn *brokers.Connections) bool {
	delay := time.Duration(c.delay) * time.Millisecond
	return conn != nil && conn.Pull && c.fetched > 0 && delay < maxCheckpointAge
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
		return false
	}
	fetching := paceOf(c.freshLag-c.fetched, in, c.fetchRate)
	return fetching < fallingBehind || fetching == fallingBehind && orZero(c.out) == 0
}
