package registry

import (
	"reflect"
	"slices"
	"strings"
)

// draft is a transaction: the next snapshot and its changes. It shares everything with the
// current snapshot except what it changes. Registry.mu is held while a draft exists.
type draft struct {
	reg          *Registry
	next         *Snapshot
	owner        *owner
	change       *Change
	steps        map[layoutStep]stepped // most topics of a transaction take the same step
	lastStep     layoutStep
	last         stepped // result of lastStep
	many         int     // number of topics that probably change
	blank        []Topic // for the next ones
	namesChanged bool
	millis       int64
	evicted      map[Holder]string // why, of connections whose members expired
	reduced      map[string]string // groups that have lost a member; the address if it had the smallest id
	undo         []func()          // see rollBack
}

// newDraft returns a draft without changes. Registry.mu must be held.
func (r *Registry) newDraft(cause Cause) *draft {
	next := *r.Snapshot()
	return &draft{
		reg: r, next: &next, owner: new(owner), change: &Change{Cause: cause}, millis: r.now().UnixMilli(),
		steps: make(map[layoutStep]stepped), evicted: make(map[Holder]string), reduced: make(map[string]string),
	}
}

// revision returns the revision of the draft if it changes anything.
func (d *draft) revision() uint64 { return d.reg.Snapshot().Revision + 1 }

// table returns the broker's table for writing, creating it if necessary.
func (d *draft) table(broker string) *table {
	t := d.next.tables.get(broker)
	switch {
	case t == nil:
		t = &table{broker: broker, own: d.owner, h: hashString(broker)}
	case t.own == d.owner:
		return t
	default:
		t = &table{broker: broker, topics: t.topics, wipe: t.wipe, unconfirmed: t.unconfirmed, own: d.owner, h: t.h}
	}
	d.next.tables.put(t, d.owner)
	return t
}

// take returns the result of a step.
func (d *draft) take(s layoutStep) stepped {
	if s != d.lastStep {
		x, known := d.steps[s]
		if !known {
			x = d.reg.layouts.take(s)
			d.steps[s] = x
		}
		d.lastStep, d.last = s, x
	}
	return d.last
}

// setQueue sets a topic on the broker of tab, creating the topic if necessary. l is the
// registered configuration, spec what routes show.
func (d *draft) setQueue(l *Listed, tab *table, spec QueueSpec) {
	old, was := d.next.topics.getHashed(l.Name, l.h), tab.topics.getHashed(l.Name, l.h)
	if old == nil {
		old = &Topic{Name: l.Name, h: l.h, layout: emptyLayout}
		d.namesChanged = true
	}
	if was != nil && was.Config == l.Config {
		l = was
	}
	x := d.take(layoutStep{from: old.layout, q: QueueData{Broker: tab.broker, QueueSpec: spec}})
	if was != l {
		tab.topics.put(l, d.owner)
	} else if x.change.Op == OpChanged && x.change.Before == spec {
		return
	}
	d.putTopic(old, x).listed = l
}

// putTopic stores and reports a new version of a topic.
func (d *draft) putTopic(old *Topic, x stepped) *Topic {
	if len(d.blank) == 0 {
		// Topics allocated together are faster, but are only freed together.
		d.blank = make([]Topic, max(1, min(d.many, 32)))
	}
	t := &d.blank[0]
	d.blank = d.blank[1:]
	t.Name, t.h, t.Revision, t.ChangedMillis = old.Name, old.h, d.revision(), d.millis
	t.layout, t.mappings, t.listed = x.to, old.mappings, old.listed
	d.next.topics.put(t, d.owner)
	d.report(old.Name, x.change)
	return t
}

// report adds a topic to those with the same change.
func (d *draft) report(topic string, x *TopicChange) {
	switch len(x.Topics) {
	case 0:
		d.change.Topics = append(d.change.Topics, x)
	case 64: // probably it is the change of most of them
		x.Topics = slices.Grow(x.Topics, d.many)
	}
	x.Topics = append(x.Topics, topic)
}

// dropQueue removes a topic from a broker that has it.
func (d *draft) dropQueue(topic, broker string) {
	d.table(broker).topics.del(topic, d.owner)
	d.dropPart(d.next.topics.get(topic), broker)
}

// dropPart removes a broker and its mapping from a topic, but does not change the broker's table.
// A topic without brokers is removed.
func (d *draft) dropPart(old *Topic, broker string) {
	x := d.take(layoutStep{from: old.layout, q: QueueData{Broker: broker}, gone: true})
	if len(x.to.queues) == 0 {
		d.namesChanged = true
		d.next.topics.remove(old.Name, old.h, d.owner)
		d.report(old.Name, x.change)
		return
	}
	t := d.putTopic(old, x)
	t.setMappings(slices.DeleteFunc(slices.Clone(old.Mappings()), func(m *Mapping) bool { return m.Broker == broker }))
}

// setMapping stores the mapping of a static topic if the broker has the topic.
func (d *draft) setMapping(m *Mapping) {
	old := d.next.topics.get(m.Topic)
	if old == nil {
		return
	}
	q := old.layout.find(m.Broker)
	if q == nil {
		return // the mapping would never be removed
	}
	mappings := old.Mappings()
	i, found := slices.BinarySearchFunc(mappings, m.Broker, func(x *Mapping, b string) int { return strings.Compare(x.Broker, b) })
	if found && reflect.DeepEqual(mappings[i], m) {
		return
	}
	t := d.putTopic(old, stepped{old.layout, &TopicChange{Op: OpChanged, Mapping: true, Broker: m.Broker, Before: q.QueueSpec, After: q.QueueSpec}})
	if mappings = slices.Clone(mappings); !found {
		mappings = slices.Insert(mappings, i, m)
	}
	mappings[i] = m
	t.setMappings(mappings)
	d.table(m.Broker) // so that the broker's next registration is compared
}

// putGroup stores a new version of a group and reports created and removed clusters.
func (d *draft) putGroup(old, g *Group) {
	g.Revision = d.revision()
	g.h = hashString(g.Name)
	d.next.groups.put(g, d.owner)
	if old == nil || old.Cluster != g.Cluster {
		d.reportCluster(g.Cluster, OpCreated, g.Name)
		if old != nil {
			d.reportCluster(old.Cluster, OpDeleted, g.Name)
		}
	}
}

// dropGroup removes a group and its topics.
func (d *draft) dropGroup(g *Group) {
	if t := d.next.tables.get(g.Name); t != nil {
		d.many = t.topics.len()
		for l := range t.topics.all() {
			d.dropPart(d.next.topics.getHashed(l.Name, l.h), g.Name)
		}
		d.next.tables.del(g.Name, d.owner)
		if t.wipe != nil {
			d.rememberWipe(g.Name)
		}
	}
	d.next.groups.del(g.Name, d.owner)
	d.reportCluster(g.Cluster, OpDeleted, g.Name)
}

// reportCluster reports a cluster that was created with its first group or removed with its last
// one.
func (d *draft) reportCluster(cluster string, op Op, group string) {
	for g := range d.next.groups.all() {
		if g.Cluster == cluster && g.Name != group {
			return
		}
	}
	d.change.Clusters = append(d.change.Clusters, ClusterChange{Op: op, Cluster: cluster})
}

// dropLive removes a registration and releases its holders.
func (d *draft) dropLive(l *Live) {
	d.bind(l.k, l.lease)
	d.undo = append(d.undo, l.lease.resume)
	l.lease.end()
	d.next.lives.del(l.k, d.owner)
}
