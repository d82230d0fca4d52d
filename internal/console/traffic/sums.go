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
	"fingerpost/registry"
)

// view is what is known at one moment.
type view struct {
	snapshot  *registry.Snapshot
	now       time.Time
	masters   map[string]*master
	statuses  map[string]*status
	consumers map[string]consumerList
	holdings  map[holder]holding
	incidents map[string]*incident

	offlineByTopic map[string][]string // the names of offline brokers
}

func (w *Watcher) view() *view {
	v := &view{snapshot: w.opts.Registry.Snapshot(), now: time.Now()}
	w.mu.Lock()
	v.masters = w.masters
	v.consumers = maps.Clone(w.consumers)
	v.holdings = maps.Clone(w.holdings)
	v.offlineByTopic = w.offlineByTopic
	v.incidents = w.incidents
	w.mu.Unlock()

	v.statuses = make(map[string]*status, len(v.masters))
	for name, m := range v.masters {
		v.statuses[name] = new(m.report().current(v.snapshot.Group(name)))
	}
	return v
}

// viewWith waits for the first round and returns a view with the offline brokers by topic.
func (w *Watcher) viewWith(ctx context.Context, offlineByTopic map[string][]string) *view {
	w.want(ctx)
	w.mu.Lock()
	w.offlineByTopic = offlineByTopic
	w.mu.Unlock()
	return w.view()
}

// sum is what brokers say of a topic.
type sum struct {
	name, kind string
	at         int64   // of the oldest reading
	kept       int64   // messages on all brokers
	in         float64 // without stale parts
	failures   failureCounts
	last       uint32
	stale      bool
	parts      []part // by broker
	issues     issues
	groups     []consumption // sorted
}

// part is the reading of one broker.
type part struct {
	*reading
	broker string
	stale  bool
}

// consumption is how far a group is with a topic on all brokers.
type consumption struct {
	group         string
	read          bool // whether any broker has a part in it
	stale         bool
	lag, consumed int64
	delay         float32
	resetAt       uint32
	issues        issues // beyond those of the topic

	// Without stale parts.
	freshLag int64
	out      float64

	mayCommitLater bool
}

// oldest returns the age of the oldest waiting message, 0 if it is unknown.
func (c *consumption) oldest() time.Duration { return time.Duration(c.delay) * time.Millisecond }

// sums calls f for each topic that brokers are asked about, sorted by name. f must not keep the
// groups and parts of a sum.
func (v *view) sums(f func(*sum)) {
	types := convert.View{Snapshot: v.snapshot}
	gone := v.offlineTopics()
	pushed := v.pushSubscriptions()
	names := slices.AppendSeq(slices.Clone(v.snapshot.TopicNames()), maps.Keys(gone))
	slices.Sort(names)

	var t sum
	for _, name := range slices.Compact(names) {
		t = sum{name: name, kind: types.TopicType(name), groups: t.groups[:0], parts: t.parts[:0]}
		absent := false
		if topic := v.snapshot.Topic(name); topic != nil {
			for _, q := range topic.Queues() {
				absent = !v.addBroker(&t, q.Broker) || absent
			}
		}
		for _, broker := range gone[name] {
			v.addBroker(&t, broker)
		}

		deleted := absent && len(t.parts)+len(t.issues) == 0
		if deleted || (t.kind == convert.TypeSystem && len(t.groups) == 0) {
			continue
		}

		for _, group := range pushed[name] {
			t.addGroup(group)
		}
		t.groups = slices.DeleteFunc(t.groups, func(c consumption) bool {
			return !v.consumers[c.group].consumes(name) && !t.isConsumedBy(c.group)
		})
		for i := range t.groups {
			v.sumGroup(&t, &t.groups[i])
		}
		f(&t)
	}
}

// offlineTopics returns, by topic, the sorted brokers that had it and are no longer in the routes.
func (v *view) offlineTopics() map[string][]string {
	gone := make(map[string][]string)
	inRoutes := func(broker string) bool { return v.snapshot.BrokerTopicCount(broker) > 0 }
	for topic, names := range v.offlineByTopic {
		if names = slices.DeleteFunc(slices.Clone(names), inRoutes); len(names) > 0 {
			gone[topic] = names
		}
	}

	for name, m := range v.masters {
		if inRoutes(name) {
			continue
		}
		m.mu.Lock()
		for topic := range m.topics {
			gone[topic] = append(gone[topic], name)
		}
		m.mu.Unlock()
	}

	for topic, names := range gone {
		slices.Sort(names)
		gone[topic] = slices.Compact(names)
	}
	return gone
}

// pushSubscriptions returns the groups with push consumers by topic. They commit offsets unless they
// hang, whereas pull consumers may keep theirs elsewhere.
func (v *view) pushSubscriptions() map[string][]string {
	groups := make(map[string][]string)
	for group, c := range v.consumers {
		if c.conn != nil && c.conn.Push {
			for _, topic := range c.conn.Topics {
				groups[topic] = append(groups[topic], group)
			}
		}
	}
	return groups
}

// addBroker adds a broker's part of a topic, or why there is none. It returns false if the broker says
// that it does not have the topic.
func (v *view) addBroker(t *sum, broker string) bool {
	m := v.masters[broker]
	s := v.statuses[broker]
	if m == nil {
		if g := v.snapshot.Group(broker); g == nil {
			t.issues.add(api.BrokerIssue{
				BrokerName: broker,
				Source:     fromNowhere,
				Cause:      offline,
				Error:      errOffline.Error(),
			})
		} else if slices.ContainsFunc(g.Members, isBroker) {
			t.issues.add(api.BrokerIssue{BrokerName: broker, Source: fromNowhere, Cause: waiting})
		}
		return true
	}

	r := m.reading(t.name)
	if r == nil {
		if t.kind == convert.TypeSystem && s.readAt != 0 {
			return true // nobody consumes it there
		}
		r = &reading{}
	}
	if r.outcome == topicAbsent {
		return false
	}

	for _, p := range r.groups {
		if !p.implied {
			t.addGroup(p.group.Value())
		}
	}
	if r.at == 0 {
		t.issues.add(s.topicIssue(broker, fromNowhere, r))
		return true
	}

	late := v.now.Sub(time.Unix(int64(r.next), 0))
	overdue := late > windowLength || (late > staleAfter && !s.onlyAwaitsTurn(r))
	stale := s.failed ||
		overdue ||
		r.outcome != topicRead ||
		(s.onSlave && !r.onSlave)
	b := part{reading: r, broker: broker, stale: stale}
	t.parts = append(t.parts, b)
	t.failures.add(b.failureCounts())
	t.kept += int64(r.kept)
	t.last = max(t.last, r.last)
	t.at = older(t.at, r.at)

	if stale {
		t.stale = true
		t.issues.add(s.topicIssue(broker, fromLastRead, r))
		return true
	}
	t.in += r.in
	if r.onSlave {
		t.issues.add(s.topicIssue(broker, fromSlave, r))
	}
	return true
}

func (t *sum) addGroup(name string) {
	i, found := slices.BinarySearchFunc(t.groups, name, func(c consumption, name string) int {
		return strings.Compare(c.group, name)
	})
	if !found {
		t.groups = slices.Insert(t.groups, i, consumption{group: name})
	}
}

// sumGroup adds up a group's parts of a topic.
func (v *view) sumGroup(t *sum, c *consumption) {
	for _, b := range t.parts {
		p, ok := b.progressOf(c.group)
		if !ok {
			if b.kept > 0 {
				c.issues.add(v.statuses[b.broker].topicIssue(b.broker, fromNowhere, &reading{}))
			}
			continue
		}

		c.read = true
		c.lag += p.lag
		c.consumed += p.consumed
		c.delay = max(c.delay, p.delay)
		c.resetAt = max(c.resetAt, p.resetAt)
		if !b.stale && !p.oldOffset {
			c.freshLag += p.lag
		}
		if !p.stale {
			c.out += p.out
			continue
		}
		c.stale = true
		if s := v.statuses[b.broker]; !b.stale { // a slave is read, but offsets or messages are the master's last
			c.issues.add(s.topicIssue(b.broker, fromLastRead, &reading{at: s.masterReadAt}))
		}
	}
	c.mayCommitLater = v.mayCommitLater(t, c)
}

// progressOf returns how far a group that consumes the topic is on this broker. If a master has no
// offset of it, all messages wait; if a slave has none, nothing is known.
func (b part) progressOf(group string) (p progress, ok bool) {
	switch i, found := b.find(group); {
	case found:
		p = b.groups[i]
	case b.kept == 0 || b.onSlave || len(b.groups) == b.maxGroups():
		return p, false
	default:
		p = b.newProgress(brokers.GroupPositions{Group: group})
	}
	if p.stale = p.stale || b.stale; p.stale {
		p.out = unknown
	}
	return p, true
}

// isConsumedBy reports whether a group's offsets have just moved. That overrules the broker's list, which
// has only the topics and the mode of the client with the latest heartbeat.
func (t *sum) isConsumedBy(group string) bool {
	return slices.ContainsFunc(t.parts, func(b part) bool {
		p, ok := b.progressOf(group)
		return ok && !p.stale && p.window.last(commitTime).total().out > 0
	})
}

// consumes reports whether the offsets of a group in a topic count. They remain when it no longer
// subscribes to the topic, or has begun to broadcast.
func (c consumerList) consumes(topic string) bool {
	if c.conn == nil {
		return true
	}
	subscribes := len(c.conn.Topics) == 0 ||
		strings.HasPrefix(topic, convert.RetryPrefix) ||
		slices.Contains(c.conn.Topics, topic)
	if c.differences != nil { // the broker lists only the topics of the last heartbeat
		for _, s := range c.subscribers {
			subscribes = subscribes || s.topics[topic] != ""
		}
	}
	return subscribes && !c.conn.Broadcasting
}

// older returns the smaller of two times, ignoring a time that is 0 (unknown).
func older(a, b int64) int64 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// known returns a rate, or nil for an unknown one.
func known(rate float64) *float64 {
	if math.IsNaN(rate) {
		return nil
	}
	return &rate
}

// knownPart returns a sum of rates like [known]. If stale parts were left out, the sum is only a lower
// bound, so a sum of 0 becomes nil.
func knownPart(rate float64, stale bool) *float64 {
	if stale && rate == 0 {
		return nil
	}
	return known(rate)
}

// withholding returns the brokers that respond, and yet leave out figures. A master that cannot be
// read at all is reported once, not for each of its groups.
func (v *view) withholding(all issues) (names []string) {
	for _, issue := range all {
		s := v.statuses[issue.BrokerName]
		if s != nil &&
			s.readsMaster() &&
			issue.Source != fromSlave &&
			issue.Cause != waiting {
			names = append(names, issue.BrokerName)
		}
	}
	return names
}

// ifPositive returns a number, or nil unless it is above 0.
func ifPositive(n int64) *int64 {
	if n <= 0 {
		return nil
	}
	return &n
}

// timeOf returns a time in milliseconds since 1970, or nil for 0 and for those after the year 6000.
func timeOf(ms int64) *api.Time {
	if ms == 0 || ms >= 1<<47 {
		return nil
	}
	return api.TimeOf(time.UnixMilli(ms))
}
