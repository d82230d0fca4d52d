package traffic

import (
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/convert"
)

// track is how far a group is with a topic on one broker.
type track struct {
	progress
	part           part
	topic          string
	isRetry        bool
	mayCommitLater bool
}

// addTracks adds the parts of a topic, except those where nothing waits or happens.
func (g *group) addTracks(t *sum, c *consumption) {
	for _, b := range t.parts {
		if p, ok := b.progressOf(c.group); ok && (p.lag > 0 || p.window != nil) {
			g.tracks = append(g.tracks, track{
				progress: p, part: b, topic: t.name, isRetry: t.kind == convert.TypeRetry, mayCommitLater: c.mayCommitLater,
			})
		}
	}
}

// applyAssessment sets the group's pace, and the backlogs whose cause is to be found.
func (g *group) applyAssessment(o owners, last trouble) {
	a := assess(g.tracks, g.failed, g.conn != nil && g.conn.Push, last)
	if g.fails = a.fails; a.mayFail {
		g.pace = max(g.pace, unsure)
	}
	hasNoClients := g.conn != nil && len(g.conn.Clients) == 0
	for i, t := range g.tracks {
		is := a.paces[i]
		if g.pace = max(g.pace, is); is == catchingUp {
			g.left = max(g.left, float64(t.lag)/t.gain())
		}
		if is == stuck {
			g.addStuck(t.backlog(a.idleLimit), o)
		} else if t.lag > 0 && (is >= unsure || t.stale || t.mayCommitLater || hasNoClients) && !t.isRetry {
			g.backlogs = append(g.backlogs, t.backlog(0))
		}
	}
}

func (g *group) addStuck(b backlog, o owners) {
	g.backlogs = append(g.backlogs, b)
	g.StuckQueues += len(b.queues)
	if g.stuckClients == nil {
		g.stuckClients, g.stuckHolders = make(map[string]bool), make(map[brokers.TopicQueue]string)
	}
	for _, q := range b.queues {
		client, _, isHeld := o.of(q)
		g.stuckHolders[q], g.stuckClients[client.ID] = client.ID, isHeld
	}
}
