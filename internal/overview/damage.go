package overview

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/orderconf"
	"fingerpost/registry"
)

// harm is what clients cannot do with a topic.
type harm uint8

const (
	unwritable harm = iota
	// misordered is unwritable because producers follow an order configuration.
	misordered
	// unsteered is unwritable because the route sends some producers to a suspended master.
	unsteered
	unreadable
	// unusable is neither writable nor readable.
	unusable
	// atRisk is writable until a late broker expires.
	atRisk
)

// outage is topics that suffer the same harm from the same brokers.
type outage struct {
	blocks []block
	harm   harm
	topics int
	names  firstNames
	// decisive are the blocks of which one is enough to make ordered topics unwritable. Other topics have none.
	decisive []block
}

// damage is which topics clients cannot use, and why.
type damage struct {
	outages map[string]*outage // by their blocks and harm
	// reach counts the topics by cluster, with "" for all. It includes those of brokers that left.
	reach map[string]*api.Reach
}

func (d *damage) add(blocks []block, h harm, topics int, names ...string) {
	o := &outage{blocks: blocks, harm: h}
	if h == misordered || h == unsteered {
		o.decisive = blocks
	}
	d.addTo(o, topics, names...)
}

// addTo adds topics to a new outage, or to an equal one that is already known.
func (d *damage) addTo(o *outage, topics int, names ...string) {
	key := fmt.Sprint(o.harm, o.blocks, o.decisive)
	if d.outages[key] == nil {
		d.outages[key] = o
	}
	d.outages[key].topics += topics
	d.outages[key].names.add(names...)
}

// correct changes the counts of some clusters, each once, and of all.
func (d *damage) correct(clusters []string, change func(*api.Reach)) {
	for _, cluster := range slices.Compact(slices.Sorted(slices.Values(append(clusters, "")))) {
		d.reach[cluster] = cmp.Or(d.reach[cluster], new(api.Reach))
		change(d.reach[cluster])
	}
}

func (d *damage) reachOf(cluster string) api.Reach { return *cmp.Or(d.reach[cluster], new(api.Reach)) }

// damage looks at the topics of the registry and of the records. While clients get the routes of a peer, they
// say nothing about clients.
func (f *facts) damage() *damage {
	d := &damage{outages: make(map[string]*outage), reach: make(map[string]*api.Reach)}
	if f.routeSource != "" {
		return d
	}
	d.reach[""] = new(f.stats.all)
	for cluster, r := range f.stats.clusters {
		d.reach[cluster] = new(*r)
	}
	counted := make(map[*alike]int)
	for topic, brokers := range f.lost {
		counted[f.addLost(d, topic, brokers)]++
	}
	for topic, brokers := range f.missed {
		if f.lost[topic] == nil {
			f.addMissed(d, topic, brokers)
		}
	}
	for _, a := range f.stats.alike {
		if rest := a.n - counted[a]; rest > 0 {
			f.addRegistered(d, a, rest)
		}
	}
	return d
}

// addLost adds a topic that brokers have left with. It returns the registered topics that it is one of, or nil.
func (f *facts) addLost(d *damage, topic string, brokers []string) *alike {
	t := f.Snapshot.Topic(topic)
	if t == nil {
		decisive := f.blocksOfAbsent(f.listedInOrder(topic, brokers))
		d.addTo(&outage{blocks: f.blocksOfAbsent(brokers), harm: unusable, decisive: decisive}, 1, topic)
		d.correct(f.clustersOf(brokers), func(r *api.Reach) { r.Topics++ })
		return nil
	}
	a := f.stats.alikeOf(f.View, t)
	switch {
	case a == nil:
	case len(a.blocks) == 0: // those who still have it have closed it, but it is not read-only on purpose
		d.add(f.blocksOfAbsent(brokers), unwritable, 1, topic)
		d.correct(f.TopicClusters(t), func(r *api.Reach) { r.ReadOnly-- })
	case a.hasOrderConf, isUnsteered(f.View, t): // only the brokers that producers still choose matter, and its blocks name those
		return nil
	default:
		d.add(slices.Concat(a.blocks, f.blocksOfAbsent(brokers)), unwritable, 1, topic)
	}
	return a
}

// listedInOrder returns those of the brokers to which the order configuration of a topic sends producers.
func (f *facts) listedInOrder(topic string, brokers []string) (listed []string) {
	order, hasOrder := f.KV(registry.OrderNamespace, topic)
	if !hasOrder || !f.Snapshot.Rules().OrderMessageEnable {
		return nil
	}
	for _, entry := range orderconf.Parse(order.Value) {
		if entry.Queues > 0 && slices.Contains(brokers, entry.Broker) {
			listed = append(listed, entry.Broker)
		}
	}
	return listed
}

// addMissed adds a topic that brokers came back without, unless something else blocks it too.
func (f *facts) addMissed(d *damage, topic string, brokers []string) {
	var blocks []block
	for _, broker := range brokers {
		blocks = append(blocks, block{broker: broker, kind: missingTopics})
	}
	switch t := f.Snapshot.Topic(topic); {
	case t == nil:
		d.add(blocks, unusable, 1, topic)
		d.correct(f.clustersOf(brokers), func(r *api.Reach) { r.Topics++ })
	case f.Writable(t): // by its route, which a slave has kept
		d.correct(f.TopicClusters(t), func(r *api.Reach) { r.Writable-- })
		othersHaveIt := slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool { return !slices.Contains(brokers, q.Broker) })
		if othersHaveIt || !f.Readable(t) {
			d.add(blocks, unwritable, 1, topic)
			return
		}
		d.add(blocks, unusable, 1, topic)
		d.correct(f.TopicClusters(t), func(r *api.Reach) { r.Readable-- })
	case len(f.stats.blocksOf(f.View, t)) == 0: // closed by those who have it
		d.add(blocks, unwritable, 1, topic)
		d.correct(f.TopicClusters(t), func(r *api.Reach) { r.ReadOnly-- })
	}
}

// addRegistered adds a number of alike topics if clients cannot use them, or soon cannot.
func (f *facts) addRegistered(d *damage, a *alike, topics int) {
	blocks, h := slices.Clone(a.blocks), unwritable
	switch {
	case a.hasOrderConf && len(blocks) > 0:
		h = misordered
		for i, b := range blocks {
			if s := f.set(b.broker); !s.hasMaster() && len(s.left) > 0 { // which says more than that it is named
				blocks[i].kind = noMaster
			}
		}
	case isUnsteered(f.View, a.Topic):
		h = unsteered
	case len(blocks) > 0:
	case !f.Readable(a.Topic) && !WriteOnly(a.Topic):
		h = unreadable
		for _, q := range a.Queues() {
			if q.ReadableQueues() > 0 {
				blocks = append(blocks, block{broker: q.Broker, kind: suspended})
			}
		}
	case a.writable:
		blocks, h = f.lateBlocks(a), atRisk
	}
	if len(blocks) > 0 {
		d.add(blocks, h, topics, a.names...)
	}
}

// lateBlocks returns the late masters without which writable topics would not be, or nil.
func (f *facts) lateBlocks(a *alike) (late []block) {
	for _, q := range a.Queues() {
		switch {
		case f.WritableQueues(a.Topic, q) == 0:
		case f.isLate(f.Snapshot.Member(q.Broker, 0)):
			late = append(late, block{broker: q.Broker, kind: silent})
		case !a.hasOrderConf: // one master in time is enough, but an order configuration needs all
			return nil
		}
	}
	return late
}

func (f *facts) blocksOfAbsent(brokers []string) (blocks []block) {
	for _, broker := range brokers {
		blocks = append(blocks, block{broker: broker, kind: noMaster})
	}
	return blocks
}

func (f *facts) clustersOf(brokers []string) (clusters []string) {
	for _, broker := range brokers {
		clusters = append(clusters, f.set(broker).cluster)
	}
	return clusters
}

// byBlock returns the outages that each block takes part in.
func (d *damage) byBlock() map[block][]*outage {
	out := make(map[block][]*outage)
	for _, key := range slices.Sorted(maps.Keys(d.outages)) {
		for _, b := range d.outages[key].blocks {
			if o := d.outages[key]; !slices.Contains(out[b], o) {
				out[b] = append(out[b], o)
			}
		}
	}
	return out
}

// unwritableSince returns when the first topic became unwritable, or nil, and whether other topics
// did so later. starts are those of the findings.
func (f *facts) unwritableSince(d *damage, starts map[string]time.Time) (since *api.Time, othersLater bool) {
	var first time.Time
	for _, o := range d.outages {
		if o.harm == unreadable || o.harm == atRisk {
			continue
		}
		began := f.startOf(o, starts)
		othersLater = othersLater || !first.IsZero() && !began.Equal(first)
		if first.IsZero() || began.Before(first) {
			first = began
		}
	}
	return api.TimeOf(first), othersLater
}

// startOf returns when an outage began: with its first decisive block, or else with its last block.
func (f *facts) startOf(o *outage, starts map[string]time.Time) time.Time {
	var times []time.Time
	for _, b := range o.decisive {
		// Neither a wipe, with which the set's time may begin, nor a late heartbeat, with which the finding
		// may begin, makes an ordered topic unwritable.
		began := cmp.Or(starts[b.subject()], f.set(b.broker).since, f.Now)
		if since := f.set(b.broker).since; b.subject() == masterOf(b.broker) && since.After(began) {
			began = since
		}
		times = append(times, began)
	}
	if len(times) > 0 {
		return slices.MinFunc(times, time.Time.Compare)
	}
	var last time.Time
	for _, b := range o.blocks {
		if began := cmp.Or(f.set(b.broker).since, starts[b.subject()], f.Now); began.After(last) {
			last = began
		}
	}
	return last
}
