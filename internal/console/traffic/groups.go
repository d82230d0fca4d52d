package traffic

import (
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/convert"
)

// group is all that one view knows of a consumer group. It is built in three steps. Each step fills one of the
// unexported parts, and may use those before it.
type group struct {
	consumerList // 1. its clients, as last listed by a broker
	totals       // 2. its figures, which view.groups adds up topic by topic
	judgement    // 3. what view.judgeGroup concludes from them

	// ConsumerGroup is the result. Step 2 adds up Lag, Retrying, DeadLetters and Stale, and step 3 sets the rest.
	api.ConsumerGroup
}

// totals are the figures of a group over all its topics and brokers.
type totals struct {
	// Of the topics that it consumes, without its retry topics.
	topics         []string
	begun          bool    // whether its lag is known for any topic
	in, out        float64 // messages per second
	consumed       int64
	freshLag       int64   // the part of the lag whose consumer offsets are current
	lagAt          int64   // when the oldest part of the lag was read, in milliseconds since 1970
	lagIssues      issues  // why parts of the lag are stale or missing
	delay          float32 // the longest, in milliseconds
	resetAt        uint32  // when offsets last moved back, in seconds since 1970
	mayCommitLater bool    // whether it may be between two checkpoints

	// Of its retry topics and its DLQ.
	retries, deaths       float64 // arrivals per second in its retry topics and its DLQ
	lastDeath             uint32  // the last arrival in its DLQ, in seconds since 1970
	failures              failureCounts
	hasUnmeasuredFailures bool // whether many are stored there, and their rate of arrival is not known yet
	pop                   bool // whether it has retry topics of pop

	// Of both.
	tracks      []track
	queuesAhead int    // where the consumer offset is beyond the end
	at          int64  // when the oldest part was read, in milliseconds since 1970
	issues      issues // why parts are stale or missing; finish corrects those of slaves without offsets
}

// judgement is what follows from a group's totals, and from its incident so far.
type judgement struct {
	// Set by judgeGroup.
	withheldBy []string // brokers that respond, and yet leave out figures
	isDeleted  bool     // whether only its offsets are left
	incident   incident // without the parts that have recovered; recordIncident adds the new ones

	// Set by applyAssessment. The last three are cleared if the group's state or cause has no use for them.
	pace             pace
	fails            bool // whether it has started failing, and not recovered
	secondsToCatchUp float64
	backlogs         []backlog
	stuckClients     map[string]bool               // by ID
	stuckHolders     map[brokers.TopicQueue]string // the client ID of each stuck queue, "" if unknown

	// Set by explain.
	suspect suspect // what the masters are to inspect; its topics are nil if the group needs no inspection
}

// Groups returns all consumer groups, sorted by name. offlineByTopic has the names of each topic's offline brokers.
func (w *Watcher) Groups(ctx context.Context, offlineByTopic map[string][]string) []api.ConsumerGroup {
	groups := w.judge(w.viewWith(ctx, offlineByTopic), func(*sum, *consumption) {})
	out := make([]api.ConsumerGroup, 0, len(groups))
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		out = append(out, groups[name].ConsumerGroup)
	}
	return out
}

// Group returns the named consumer group with its offsets in each queue, and whether the group exists.
func (w *Watcher) Group(
	ctx context.Context, name string, offlineByTopic map[string][]string,
) (*api.ConsumerGroupDetail, bool) {
	d := &api.ConsumerGroupDetail{Topics: []api.ConsumedTopic{}, Consumers: []api.Consumer{}}
	v := w.viewWith(ctx, offlineByTopic)
	g := w.judge(v, func(t *sum, c *consumption) {
		if c.group == name && c.read {
			d.Topics = append(d.Topics, consumedTopic(t, c))
		}
	})[name]
	if g == nil {
		return nil, false
	}

	w.history.record(g)
	d.ConsumerGroup = g.ConsumerGroup
	d.LagHistory = w.history.of(name)
	for _, t := range d.Topics {
		for i, q := range t.Queues {
			id := brokers.TopicQueue{Topic: t.Topic, Queue: brokers.Queue{Broker: q.BrokerName, ID: q.QueueID}}
			t.Queues[i].ClientID, t.Queues[i].Stuck = g.stuckHolders[id]
		}
	}

	if g.conn != nil {
		for _, c := range g.conn.Clients {
			d.Consumers = append(d.Consumers, api.Consumer{
				ClientID:     c.ID,
				Address:      c.Addr,
				Language:     c.Language,
				Version:      c.Version,
				Stuck:        g.stuckClients[c.ID],
				Subscription: g.differences[c.ID],
			})
		}
	}
	return d, true
}

// groups sums up all groups, and calls visit for each of their topics.
func (v *view) groups(visit func(*sum, *consumption)) map[string]*group {
	groups := make(map[string]*group)

	// of returns the named group, which it creates if necessary, and adds the age and the issues of topic t to it.
	of := func(t *sum, name string) *group {
		g := groups[name]
		if g == nil {
			g = &group{consumerList: v.consumers[name], ConsumerGroup: api.ConsumerGroup{Group: name}}
			if !isSystem(name) {
				groups[name] = g
			}
		}

		g.at = older(g.at, t.at)
		g.Stale = g.Stale || t.stale
		g.issues.add(t.issues...)
		return g
	}

	var unclaimed []sum // retry topics without offsets, whose names alone are ambiguous
	v.sums(func(t *sum) {
		for i := range t.groups {
			c := &t.groups[i]
			g := of(t, c.group)
			g.add(t, c)
			g.addTracks(t, c)
			g.queuesAhead += t.queuesAhead(c.group)
			visit(t, c)
		}

		switch {
		case t.kind == convert.TypeDLQ:
			g := of(t, strings.TrimPrefix(t.name, convert.DLQPrefix))
			g.DeadLetters = t.kept
			g.deaths = t.in
			g.lastDeath = t.last
			g.addFailures(t)
		case t.kind == convert.TypeRetry && len(t.groups) == 0:
			unclaimed = append(unclaimed, t.unclaimed())
		}
	})

	hasOffsets := func(group, topic string) bool {
		return groups[group] != nil && slices.Contains(groups[group].topics, topic)
	}
	for i := range unclaimed {
		t := &unclaimed[i]
		name := strings.TrimPrefix(t.name, convert.RetryPrefix)
		if groups[name] == nil {
			name = retriedBy(t.name, hasOffsets)
		}
		if list := v.consumers[name]; groups[name] == nil && list.clientCount() == 0 && v.mayBePopRetryTopic(t) {
			continue // brokers keep it when its group is deleted
		}
		if g := of(t, name); v.consumers[name].consumes(t.name) {
			g.add(t, &consumption{lag: t.kept})
		}
	}

	for name, c := range v.consumers {
		if c.conn != nil && c.conn.Broadcasting {
			of(&sum{}, name) // it need not have a retry topic
		}
	}

	for _, g := range groups {
		v.judgeGroup(g)
	}
	return groups
}

// mayBePopRetryTopic reports whether a retry topic without offsets may be one of pop: %RETRY%GROUP+TOPIC, or
// %RETRY%GROUP_TOPIC. A group's name can have "_" too, so the second form counts only if TOPIC exists, or if the retry
// topic holds messages. An ordinary retry topic with messages would have a consumer offset.
func (v *view) mayBePopRetryTopic(t *sum) bool {
	for i, c := range t.name {
		if c == '+' || (c == '_' && (v.snapshot.Topic(t.name[i+1:]) != nil || t.kept > 0)) {
			return true
		}
	}
	return false
}

// unclaimed returns a copy of the sum of a retry topic without offsets. Unlike t, the copy may be kept. Messages on
// slaves do not count as waiting, because a slave may just lack the offsets.
func (t *sum) unclaimed() sum {
	c := *t
	c.parts, c.groups = nil, nil
	for _, b := range t.parts {
		if b.onSlave {
			c.kept -= int64(b.kept)
		}
	}
	return c
}

// queuesAhead counts the queues in which a group's offset is beyond the end, as after the topic was
// created anew. A slave does not count, because it may get offsets sooner than messages.
func (t *sum) queuesAhead(group string) (n int) {
	for _, b := range t.parts {
		at, found := b.find(group)
		if !found || b.onSlave {
			continue
		}
		for i, position := range b.groups[at].positions {
			if position > b.queues[i].end {
				n++
			}
		}
	}
	return n
}

// add adds the group's lag and rates on one topic to its totals. The lag on a retry topic counts as Retrying.
func (g *group) add(t *sum, c *consumption) {
	g.Stale = g.Stale || c.stale
	g.issues.add(c.issues...)
	if t.kind == convert.TypeRetry {
		g.Retrying += c.lag
		g.retries += t.in
		g.addFailures(t)
		g.pop = g.pop || t.name != convert.RetryPrefix+g.Group
		return
	}

	g.topics = append(g.topics, t.name)
	g.lagIssues.add(t.issues...)
	g.lagIssues.add(c.issues...)
	g.freshLag += c.freshLag
	g.lagAt = older(g.lagAt, t.at)
	g.begun = g.begun || c.read
	g.Lag += c.lag
	g.consumed += c.consumed
	g.in += t.in
	g.out += c.out
	g.delay = max(g.delay, c.delay)
	g.resetAt = max(g.resetAt, c.resetAt)
	g.mayCommitLater = g.mayCommitLater || c.mayCommitLater
}

// addFailures adds the arrivals in a retry topic or DLQ. Until their rate is known, a recent arrival in a topic with
// more than a handful of messages may mean that the group is failing.
func (g *group) addFailures(t *sum) {
	g.failures.add(t.failures)
	if math.IsNaN(t.in) && t.kept > handful && time.Since(time.Unix(int64(t.last), 0)) < time.Minute {
		g.hasUnmeasuredFailures = true
	}
}

// finish fills in what depends on all topics.
func (g *group) finish() {
	readAt := g.at
	for i, issue := range g.issues {
		if issue.Source == fromSlave && !g.begun { // the slave has no offsets
			g.issues[i].Source = fromNowhere
		}
		if issue.ReadAt != nil {
			readAt = older(readAt, issue.ReadAt.UnixMilli())
		}
	}

	g.BrokerIssues = g.issues
	g.MissingBrokers = g.issues.brokers(fromNowhere)
	g.DelayMillis = ifPositive(int64(g.delay))
	g.ReadAt = timeOf(readAt)
	g.TopicCount = len(g.topics)
	g.LagUnknown = !g.begun
	g.LagReadAt = timeOf(g.lagAt)
	if g.DeadLetters > 0 {
		g.LastDeadLetterAt = timeOf(int64(g.lastDeath) * 1000)
	}
	if g.begun {
		g.InPerSecond = knownPart(g.in, g.Stale)
		g.OutPerSecond = knownPart(g.out, g.Stale)
		g.RetriesPerSecond = knownPart(g.retries, g.Stale)
		g.DeadLettersPerSecond = knownPart(g.deaths, g.Stale)
	}
	if reset := time.Unix(int64(g.resetAt), 0); time.Since(reset) < historyLength {
		g.OffsetsResetAt = api.TimeOf(reset)
	}

	if g.State = g.state(); g.State == paces[catchingUp] {
		g.CaughtUpInMillis = ifPositive(g.timeToCatchUp().Milliseconds())
	}
	if g.State != paces[stuck] {
		g.StuckQueues = 0
		g.stuckClients = nil
		g.stuckHolders = nil
	}
	if g.conn != nil && !g.awaitsConsumers() {
		g.Clients = new(len(g.conn.Clients))
		g.TopicCount = max(g.TopicCount, len(g.conn.Topics))
	}
}

// nameHolders sets the hosts of the clients that hold stuck queues, unless those clients are not to blame.
func (g *group) nameHolders() {
	if g.conn == nil || g.Cause == nil || !slices.Contains([]string{clientStuck, unproven}, g.Cause.Code) {
		g.stuckClients = nil
		return
	}
	for _, c := range g.conn.Clients {
		if g.stuckClients[c.ID] {
			g.StuckHosts = append(g.StuckHosts, hostOf(c))
		}
	}
	slices.Sort(g.StuckHosts)
	g.StuckHosts = slices.Compact(g.StuckHosts)
}

// consumedTopic returns a topic with a group's positions in all queues.
func consumedTopic(t *sum, c *consumption) api.ConsumedTopic {
	out := api.ConsumedTopic{
		Topic:       t.name,
		Type:        convert.TypeNormal,
		Lag:         c.lag,
		DelayMillis: ifPositive(int64(c.delay)),
		Queues:      []api.ConsumedQueue{},
	}

	stale := t.stale || c.stale
	out.InPerSecond = knownPart(t.in, stale)
	out.OutPerSecond = knownPart(c.out, stale)
	if t.kind == convert.TypeRetry {
		out.Type = t.kind
	}

	for _, b := range t.parts {
		p, ok := b.progressOf(c.group)
		if !ok {
			continue
		}
		for i, q := range b.queues {
			position := b.position(p, i)
			row := api.ConsumedQueue{
				BrokerName: b.broker, QueueID: q.id, End: q.end, Lag: q.lag(position), Stale: p.stale,
			}
			if position != noPosition {
				row.Position = &position
			}
			out.Queues = append(out.Queues, row)
		}
	}
	return out
}
