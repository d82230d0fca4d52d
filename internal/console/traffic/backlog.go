package traffic

import (
	"slices"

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

// addBacklogs adds the backlogs of a topic: its stuck queues if there are any, and otherwise those with lag.
func (g *group) addBacklogs(t *sum, c *consumption, stuckQueues []brokers.Queue) {
	for _, b := range t.parts {
		p, ok := b.progressOf(c.group)
		if !ok || p.lag == 0 {
			continue
		}
		x := backlog{
			topic: t.name, broker: b.broker, isStuck: stuckQueues != nil, isConsumed: p.out > 0,
			lacksMaster: b.stale || b.onSlave, oldRoute: b.outgrown,
		}
		for i, q := range b.queues {
			id, lag := brokers.Queue{Broker: b.broker, ID: q.id}, q.lag(b.position(p, i))
			if lag == 0 || x.isStuck && !slices.Contains(stuckQueues, id) {
				continue
			}
			x.queues = append(x.queues, brokers.TopicQueue{Topic: t.name, Queue: id})
			x.lag += lag
			if p.idleFor(i) == 0 {
				x.moving = append(x.moving, brokers.TopicQueue{Topic: t.name, Queue: id})
				x.movingLag += lag
			}
		}
		if x.queues != nil {
			g.backlogs = append(g.backlogs, x)
		}
	}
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
