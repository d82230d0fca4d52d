package traffic

import (
	"context"
	"strings"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/internal/input/addrlist"
)

const (
	// stuckAfter is how long messages wait at one offset until the queue is stuck, if the group keeps up
	// with its other queues. If not, it may just be slow to get there, and surelyStuckAfter applies.
	stuckAfter, surelyStuckAfter = 40 * time.Second, 4 * time.Minute
	// holderInterval is the time between two requests to a client about its queues.
	holderInterval = 2 * time.Minute
	// maxHolders bounds these requests in a round.
	maxHolders = 16
)

// holder is a client that may hold queues of a topic.
type holder struct{ topic, group, clientID string }

// holding is what a client said about its queues.
type holding struct {
	asked  time.Time
	done   bool // whether the request has ended
	queues []brokers.Queue
}

// askHolders asks the clients of groups with idle queues which queues they hold. The broker waits
// for the client, so neither a slow response nor a timeout says anything about the broker.
func (m *master) askHolders(ctx context.Context) error {
	asked := 0
	for topic, r := range m.topics {
		for _, p := range r.groups {
			if p.stale || p.lag <= handful || r.idleLag(p, stuckAfter) == 0 {
				continue
			}
			for {
				if asked == maxHolders || asked > 0 && time.Since(m.began) > maxRound {
					return nil
				}
				h, ok := m.w.nextHolder(topic, p.group.Value())
				if !ok {
					break
				}
				asked++
				queues, err := m.conn.HeldQueues(ctx, h.topic, h.group, h.clientID)
				m.w.mu.Lock()
				m.w.holdings[h] = holding{asked: time.Now(), done: !brokers.Answered(err), queues: queues}
				m.w.mu.Unlock()
				if brokers.Busy(err) {
					return err
				}
			}
		}
	}
	return nil
}

// nextHolder returns a client that is due to be asked, and notes it as asked.
func (w *Watcher) nextHolder(topic, group string) (holder, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	conn := w.consumers[group].conn
	if conn == nil || len(conn.Clients) < 2 || conn.Pop || !consumes(conn, topic) {
		return holder{}, false
	}
	for _, client := range conn.Clients {
		h := holder{topic: topic, group: group, clientID: client.ID}
		if last := w.holdings[h]; time.Since(last.asked) >= holderInterval {
			last.asked = time.Now()
			w.holdings[h] = last
			return h, true
		}
	}
	return holder{}, false
}

// idleLag returns the lag of the queues that have been idle for some time.
func (r *reading) idleLag(p progress, atLeast time.Duration) (lag int64) {
	for i := range p.idle {
		if p.idleFor(i) >= atLeast {
			lag += r.queues[i].lag(r.position(p, i))
		}
	}
	return lag
}

// stuckQueues returns the queues of a topic in which a group is stuck.
func (t *sum) stuckQueues(c *consumption) (queues []brokers.Queue) {
	if c.idleLag <= handful || c.awaitsCheckpoint(t.in) {
		return nil
	}
	limit := surelyStuckAfter
	if isUsual(c.freshLag-c.idleLag, t.in) {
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

// owners is who holds the queues of a topic for a group.
type owners struct {
	byQueue map[brokers.Queue][]string
	// others hold the remaining queues. A client reports only queues in which it has an offset, so
	// one that hangs from its first message reports none, as does one that is frozen.
	others []string
}

// of returns the IDs of the clients among which is the one that holds a queue.
func (o owners) of(q brokers.Queue) []string {
	if ids := o.byQueue[q]; ids != nil {
		return ids
	}
	return o.others
}

func (v *view) owners(t *sum, group string) owners {
	conn := v.consumers[group].conn
	if conn == nil {
		return owners{}
	}
	if len(conn.Clients) == 1 {
		return owners{others: []string{conn.Clients[0].ID}}
	}
	o := owners{byQueue: make(map[brokers.Queue][]string)}
	for _, client := range conn.Clients {
		h := v.holdings[holder{topic: t.name, group: group, clientID: client.ID}]
		if h.done && len(h.queues) == 0 {
			o.others = append(o.others, client.ID)
		}
		for _, q := range h.queues {
			o.byQueue[q] = append(o.byQueue[q], client.ID)
		}
	}
	queues := 0
	for _, b := range t.parts {
		queues += len(b.queues)
	}
	// Silence proves nothing if no client supports the request, or if some are spare.
	if len(o.byQueue) == 0 || len(conn.Clients) > queues {
		o.others = nil
	}
	return o
}

// hostOf returns the host of a client. Its ID has the address before any NAT.
func hostOf(c brokers.Client) string {
	if host, _, ok := strings.Cut(c.ID, "@"); ok && host != "" {
		return host
	}
	return addrlist.Host(c.Addr)
}
