package traffic

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/internal/convert"
)

// consumerList is who consumes for a group. Consumers connect to every broker of their topics, so one
// broker is asked for each group.
type consumerList struct {
	conn  *brokers.Connections // without retry topics; nil if no broker has answered
	by    string               // the broker that answered
	asked time.Time
	size  int // number of consumers and topics
}

const (
	// consumersInterval is the time between two requests about a group that consumes.
	consumersInterval = time.Minute
	// maxConsumers is the number of consumers and their topics that are remembered of all groups together.
	maxConsumers = 200_000
)

// askConsumers asks who consumes for the groups of this broker whose turn it is.
func (m *master) askConsumers(ctx context.Context) error {
	asked := 0
	for group, moving := range m.groups() {
		if asked == maxConsumerLists {
			m.more = true
			break
		}
		if !m.w.takeTurn(group, m.name, moving) {
			continue
		}
		asked++
		conn, err := m.conn.Connections(ctx, group)
		if err == nil {
			conn.Topics = slices.DeleteFunc(conn.Topics, func(topic string) bool { return strings.HasPrefix(topic, convert.RetryPrefix) })
			m.w.keepConsumers(group, consumerList{conn: conn, by: m.name, asked: time.Now(), size: len(conn.Clients) + len(conn.Topics)})
		}
		if !m.mayContinue(err) {
			return err
		}
	}
	return nil
}

// keepConsumers remembers who consumes for a group, unless brokers have told of absurdly many.
func (w *Watcher) keepConsumers(group string, c consumerList) {
	w.mu.Lock()
	defer w.mu.Unlock()
	n := c.size - w.consumers[group].size
	for _, other := range w.consumers {
		n += other.size
	}
	if n <= maxConsumers {
		w.consumers[group] = c
	}
}

// groups returns the groups on this broker, and whether they consume something or should.
func (m *master) groups() map[string]bool {
	moving := make(map[string]bool)
	consumes := func(group, topic string) (ok bool) {
		if r := m.topics[topic]; r != nil {
			_, ok = r.find(group)
		}
		return ok
	}
	for topic, r := range m.topics {
		if strings.HasPrefix(topic, convert.RetryPrefix) && r.outcome != topicAbsent {
			name := retriedBy(topic, consumes)
			moving[name] = moving[name] || r.in != 0 // also those without positions
		}
		for _, p := range r.groups {
			name := p.group.Value()
			moving[name] = moving[name] || p.out != 0 || p.lag > handful
		}
	}
	maps.DeleteFunc(moving, func(name string, _ bool) bool { return isSystem(name) })
	return moving
}

// takeTurn reports whether a broker is to be asked about a group now. One that knew consumers is
// asked again; after one that knew none it is another's turn. Groups at rest are asked about rarely.
func (w *Watcher) takeTurn(group, broker string, moving bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	c, pause := w.consumers[group], maxPause
	if moving {
		pause = consumersInterval
	}
	if c.conn != nil && (c.by == broker) != (len(c.conn.Clients) > 0) {
		pause += consumersInterval
	}
	if time.Since(c.asked) < pause {
		return false
	}
	c.asked = time.Now()
	w.consumers[group] = c
	return true
}

// retriedBy returns the group whose messages wait for a retry in a topic. It is %RETRY%GROUP, and
// with pop %RETRY%GROUP_TOPIC or %RETRY%GROUP+TOPIC.
func retriedBy(topic string, consumes func(group, topic string) bool) string {
	name := strings.TrimPrefix(topic, convert.RetryPrefix)
	for i, c := range name {
		if c == '+' || c == '_' && consumes(name[:i], name[i+1:]) {
			return name[:i]
		}
	}
	return name
}

// isSystem reports whether brokers or tools use a group for themselves.
func isSystem(group string) bool {
	return slices.Contains([]string{"TOOLS_CONSUMER", "FILTERSRV_CONSUMER", "SELF_TEST_C_GROUP", "CID_ONS-HTTP-PROXY"}, group) ||
		strings.HasPrefix(group, "CID_ONSAPI_") || strings.HasPrefix(group, "CID_RMQ_SYS_")
}
