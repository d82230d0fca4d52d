package traffic

import (
	"time"

	"fingerpost/internal/console/brokers"
)

// backlog is the messages of a topic that wait for a group on one broker, when they should not.
type backlog struct {
	topic, broker string
	queues        []brokers.TopicQueue
	moving        []brokers.TopicQueue // those whose offset has moved since the reading before
	lag           int64
	movingLag     int64 // the part of lag in those queues
	isStuck       bool  // whether the queues are stuck, rather than just behind
	isConsumed    bool  // whether the group's offsets move in any queue of the topic on this broker
	lacksMaster   bool  // whether the figures are not fresh from the master
	oldRoute      bool  // whether the route lacks queues that the broker lists, and so cannot tell what clients read
}

// backlog returns the queues in which messages have waited at one offset for a time, which may be 0.
func (t track) backlog(idleFor time.Duration) backlog {
	b := t.part
	x := backlog{
		topic: t.topic, broker: b.broker, isStuck: idleFor > 0, isConsumed: t.out > 0,
		lacksMaster: b.stale || b.onSlave, oldRoute: b.outgrown,
	}
	for i, q := range b.queues {
		lag := q.lag(b.position(t.progress, i))
		if lag == 0 || t.idleFor(i) < idleFor {
			continue
		}
		id := brokers.TopicQueue{Topic: t.topic, Queue: brokers.Queue{Broker: b.broker, ID: q.id}}
		x.queues, x.lag = append(x.queues, id), x.lag+lag
		if t.idleFor(i) == 0 {
			x.moving, x.movingLag = append(x.moving, id), x.movingLag+lag
		}
	}
	return x
}

// isMostlyMoving reports whether most of the waiting messages are in queues whose offsets move. Otherwise a
// client may be stuck while the others are only a little behind.
func (g *group) isMostlyMoving() bool {
	var moving, all int64
	for _, b := range g.backlogs {
		moving, all = moving+b.movingLag, all+b.lag
	}
	return 2*moving > all
}
