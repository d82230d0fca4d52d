package traffic

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/internal/input/addrlist"
)

const (
	// maxHolders bounds the clients that are asked for their queues in one inspection.
	maxHolders = 50
	// maxHoldingAge is how long a client's response counts.
	maxHoldingAge = 5 * inspectInterval
	// settledReports is how often in a row all clients must report the same queues until a queue that none of
	// them holds is unassigned. Clients take up to 50 s to read a new route and to rebalance.
	settledReports = 3
	// silentReports is how often in a row a client must fail to respond until it is silent.
	silentReports = 2
	// unknownCount stands for the fetched messages of a client that does not tell.
	unknownCount = -1
)

// holder is a client of a group.
type holder struct{ group, clientID string }

// holding is what a client said about its queues.
type holding struct {
	asked   time.Time
	reports int // how often in a row it has said the same; 0 before the first request has ended
	silent  bool
	// complete is whether the client holds no other queues than these.
	complete bool
	queues   brokers.Assignment
}

// askHolders asks the clients of a group which queues they hold. The broker waits for the client, so
// neither a slow response nor a timeout says anything about the broker.
func (m *master) askHolders(ctx context.Context, group string, s suspect, conn *brokers.Connections) error {
	clients := askable(conn.Clients)
	if len(clients) == 0 {
		return nil
	}
	began := time.Now()
	for range maxHolders {
		client, ok := m.w.claimHolder(group, clients)
		if !ok {
			return nil
		}
		h, err := m.askHolder(ctx, group, client, s.topics)
		if brokers.Busy(err) {
			return err
		}
		h.complete = h.complete && conn.Push // pull consumers may choose their own queues
		m.w.keepHolding(holder{group: group, clientID: client.ID}, h)
		if time.Since(began) > maxRound {
			return nil
		}
	}
	return nil
}

// askHolder asks one client. If the broker denies that, it asks in which queues of the topics the client has
// an offset.
func (m *master) askHolder(ctx context.Context, group string, client brokers.Client, topics []string) (holding, error) {
	queues, err := m.conn.Assignment(ctx, group, client.ID)
	if !brokers.Denied(err) {
		complete := err == nil && len(queues) < brokers.MaxAssigned
		return holding{queues: queues, silent: brokers.ClientSilent(err), complete: complete}, err
	}
	h := holding{queues: brokers.Assignment{}}
	for _, topic := range topics {
		held, err := m.conn.HeldQueues(ctx, topic, group, client.ID)
		if err != nil {
			return h, err
		}
		for _, q := range held {
			h.queues[brokers.TopicQueue{Topic: topic, Queue: q}] = unknownCount
		}
	}
	return h, nil
}

// claimHolder returns the client that was asked longest ago if it is due, and notes it as asked.
func (w *Watcher) claimHolder(group string, clients []brokers.Client) (brokers.Client, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	askedAt := func(c brokers.Client) time.Time { return w.holdings[holder{group: group, clientID: c.ID}].asked }
	client := slices.MinFunc(clients, func(a, b brokers.Client) int { return askedAt(a).Compare(askedAt(b)) })
	key := holder{group: group, clientID: client.ID}
	last := w.holdings[key]
	if time.Since(last.asked) < inspectInterval {
		return client, false
	}
	last.asked = time.Now()
	w.holdings[key] = last
	return client, true
}

func (w *Watcher) keepHolding(key holder, h holding) {
	w.mu.Lock()
	defer w.mu.Unlock()
	last := w.holdings[key]
	h.asked, h.reports = last.asked, 1
	if h.silent == last.silent && maps.EqualFunc(h.queues, last.queues, func(_, _ int64) bool { return true }) {
		h.reports += last.reports
	}
	w.holdings[key] = h
}

// forgetHoldings forgets what the clients of a group have said. The caller holds w.mu.
func (w *Watcher) forgetHoldings(group string, conn *brokers.Connections) {
	if conn == nil {
		return
	}
	for _, client := range conn.Clients {
		delete(w.holdings, holder{group: group, clientID: client.ID})
	}
}

// unfinished returns how many messages of a topic on a broker the clients of a group have lately reported as
// fetched and not finished. isKnown is false if a client may not be asked, or holds a queue there and does not tell.
func (w *Watcher) unfinished(group, topic, broker string, clients []brokers.Client) (total int64, isKnown bool) {
	if len(askable(clients)) < len(clients) {
		return 0, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, client := range clients {
		for q, count := range w.holdings[holder{group: group, clientID: client.ID}].queues {
			if q.Topic != topic || q.Broker != broker {
				continue
			}
			if count == unknownCount {
				return 0, false
			}
			total += count
		}
	}
	return total, true
}

// owners is what the clients of a group have said about their queues.
type owners struct {
	clients  []brokers.Client
	holdings []holding // of the clients
}

func (v *view) owners(group string) (o owners) {
	if conn := v.consumers[group].conn; conn != nil {
		o.clients = conn.Clients
	}
	for _, client := range o.clients {
		o.holdings = append(o.holdings, v.holdings[holder{group: group, clientID: client.ID}])
	}
	return o
}

// of returns the client that says that it holds a queue, with its unfinished messages there.
func (o owners) of(q brokers.TopicQueue) (client brokers.Client, unfinished int64, ok bool) {
	for i, h := range o.holdings {
		if unfinished, ok := h.queues[q]; ok {
			return o.clients[i], unfinished, true
		}
	}
	return client, 0, false
}

// silent returns the clients that do not respond, and whether all others have listed their queues
// at least that often in a row.
func (o owners) silent(reports int) (clients []brokers.Client, othersAreKnown bool) {
	othersAreKnown = len(o.clients) > 0
	for i, h := range o.holdings {
		if h.silent && h.reports >= silentReports {
			clients = append(clients, o.clients[i])
		} else if !h.complete || h.reports < reports {
			othersAreKnown = false
		}
	}
	return clients, othersAreKnown
}

// holderOf returns the client that is known to hold a queue: it says so, or it is the only one that does not
// respond, and all others hold different queues.
func (o owners) holderOf(q brokers.TopicQueue) (brokers.Client, bool) {
	if client, _, ok := o.of(q); ok {
		return client, true
	}
	if silent, othersAreKnown := o.silent(1); len(silent) == 1 && othersAreKnown {
		return silent[0], true
	}
	return brokers.Client{}, false
}

// hostOf returns the host of a client. Its ID has the address before any NAT.
func hostOf(c brokers.Client) string {
	if host, _, ok := strings.Cut(c.ID, "@"); ok && host != "" {
		return host
	}
	return addrlist.Host(c.Addr)
}
