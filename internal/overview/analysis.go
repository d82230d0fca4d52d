package overview

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// well is the state of a broker without trouble.
const well = "well"

// analysis holds the inputs and intermediate results of one overview.
type analysis struct {
	*convert.View
	stats  *topicStats
	left   []Left
	last   map[string]*Left    // of each broker: its master if that left, else who left last
	had    map[string]int      // number of topics of brokers that left
	gone   map[string][]string // see Watcher.missing
	missed map[string][]string // see expectedTopics.missed
	// before is since when brokers kept clients from some topic in the last analysis, began in this one.
	before, began map[string]time.Time
	// lost is the number of topics whose brokers all left, muted of those that now only consumers can
	// use; both by cluster, with "" for all.
	lost, muted map[string]int
	// notWritable and notReadable are, likewise, the topics whose routes promise more than their brokers have.
	notWritable, notReadable map[string]int
}

func newAnalysis(v *convert.View, c *topicStats, left []Left, topics goneTopics, missing map[string][]string, before map[string]time.Time) *analysis {
	p := &analysis{
		View: v, stats: c, left: left, last: make(map[string]*Left), had: make(map[string]int), gone: missing,
		before: before, began: make(map[string]time.Time), lost: make(map[string]int), muted: make(map[string]int),
		notWritable: make(map[string]int), notReadable: make(map[string]int),
	}
	for i := range left {
		l := &left[i]
		if last := p.last[l.Name]; last == nil || last.ID != 0 && l.At.After(last.At) {
			p.last[l.Name] = l
		}
	}
	for broker, names := range topics {
		p.had[broker] = len(names)
	}
	return p
}

// overview returns the overview without its revision and headlines.
func (p *analysis) overview() api.Overview {
	causes := p.causes()
	out := api.Overview{At: api.TimeOf(p.Now), Reach: p.reach("", &p.stats.all), Incidents: []api.Incident{}, Clusters: p.clusters()}
	told := make(map[string]bool) // brokers whose suspended master an incident names
	for _, c := range causes {
		x := p.incident(c)
		for broker, kind := range c.blocks {
			told[broker] = told[broker] || kind == suspended && x.Kind == suspended
		}
		out.Incidents = append(out.Incidents, x)
		if x.Level == bad {
			earliest(&out.Reach.UnwritableSince, x.Since)
		}
	}
	out.Incidents = append(out.Incidents, p.probeIncidents(told)...)
	slices.SortFunc(out.Incidents, func(a, b api.Incident) int {
		return cmp.Or(cmp.Compare(a.Level, b.Level), cmp.Compare(b.Topics, a.Topics), cmp.Compare(a.ID, b.ID)) // bad is before warn
	})
	out.Answer, out.Note = p.answer(&out)
	return out
}

// reach returns the counts of a cluster, or of all, with the topics of brokers that left.
func (p *analysis) reach(cluster string, registered *api.Reach) (r api.Reach) {
	if registered != nil {
		r = *registered
	}
	r.Topics += p.lost[cluster]
	r.ReadOnly -= p.muted[cluster]
	r.Writable -= p.notWritable[cluster]
	r.Readable -= p.notReadable[cluster]
	return r
}

func earliest(at **api.Time, other *api.Time) {
	if *at == nil || other != nil && other.Before((*at).Time) {
		*at = other
	}
}

// cause is brokers that together keep clients from some topics, or soon will.
type cause struct {
	blocks  map[string]string // kind by broker
	since   *api.Time         // when the first of the topics had no broker left
	topics  int
	names   firstNames // of the topics
	lost    int        // of these, topics that no registered broker has
	ordered int        // of these, topics with an order configuration
}

func (c *cause) count(topics, lost, ordered int, since *api.Time, names ...string) {
	c.names.add(names...)
	c.topics, c.lost, c.ordered = c.topics+topics, c.lost+lost, c.ordered+ordered
	earliest(&c.since, since)
}

// causes joins all blocks of a topic, and those of topics that have a broker in common. It counts the
// topics of brokers that left.
func (p *analysis) causes() (causes []*cause) {
	byBroker := make(map[string]*cause)
	join := func(blocks []block) *cause {
		c := byBroker[blocks[0].broker]
		if c == nil {
			c = &cause{blocks: make(map[string]string)}
		}
		var last time.Time // with which the topic was lost
		for _, b := range blocks {
			if at := p.beganAt(b); at.After(last) {
				last = at
			}
			if other := byBroker[b.broker]; other != nil && other != c {
				if len(other.blocks) > len(c.blocks) {
					c, other = other, c
				}
				for broker, kind := range other.blocks {
					c.blocks[broker], byBroker[broker] = kind, c
				}
				c.count(other.topics, other.lost, other.ordered, other.since, other.names...)
			}
			if byBroker[b.broker] = c; c.blocks[b.broker] == "" || b.kind != orderConf { // which says least
				c.blocks[b.broker] = b.kind
			}
		}
		earliest(&c.since, api.TimeOf(last))
		return c
	}
	var blocks []block
	var clusters []string
	also := make(map[*registry.QueueData]int) // how many topics with these queues are in p.gone
	for name, brokers := range p.gone {
		t := p.Snapshot.Topic(name)
		if t == nil {
			join(p.withGone(blocks[:0], name)).count(1, 1, 0, nil, name)
			clusters = clusters[:0]
			for _, b := range brokers {
				clusters = append(clusters, p.clusterOf(b))
			}
			addTopic(p.lost, clusters)
			continue
		}
		others := p.stats.blocksOf(p.View, t)
		c := join(p.withGone(others, name))
		if len(others) == 0 { // closed by those who still have it, otherwise counted below
			c.count(1, 0, 0, nil, name)
			addTopic(p.muted, p.TopicClusters(t))
		} else if p.Order(t) == "" {
			also[&t.Queues()[0]]++
		}
	}
	for _, a := range p.stats.alike {
		if len(a.blocks) == 0 {
			continue
		}
		blocks = append(blocks[:0], a.blocks...)
		if a.ordered == 1 || also[&a.Queues()[0]] == a.n { // else one of them was lost before those brokers left
			blocks = p.withGone(blocks, a.Name)
		}
		join(blocks).count(a.n, 0, a.ordered, nil, a.names...)
	}
	for _, b := range slices.Sorted(maps.Keys(byBroker)) {
		if c := byBroker[b]; c.topics > 0 && !slices.Contains(causes, c) {
			causes = append(causes, c)
		}
	}
	return together(slices.Concat(causes, p.returnedWithout(), p.silent()))
}

// addTopic counts a topic in each of its clusters, and in all.
func addTopic(counts map[string]int, clusters []string) {
	counts[""]++
	for i, c := range clusters {
		if !slices.Contains(clusters[:i], c) {
			counts[c]++
		}
	}
}

// withGone adds the brokers that left with a topic to the others that block it, but not those that its
// order configuration does without.
func (p *analysis) withGone(blocks []block, topic string) []block {
	others := blocks
	for _, b := range p.gone[topic] {
		if len(others) == 0 || p.Order(p.Snapshot.Topic(topic)) == "" || slices.ContainsFunc(others, func(x block) bool { return x.broker == b }) {
			kind := gone
			if p.Group(b) != nil {
				kind = noMaster
			}
			blocks = append(blocks, block{b, kind})
		}
	}
	return blocks
}

// beganAt returns since when a broker takes no messages, perhaps for other reasons at first.
func (p *analysis) beganAt(b block) time.Time {
	at, known := p.began[b.broker]
	if !known {
		at = cmp.Or(p.since(b.broker, b.kind), p.At)
		if old, known := p.before[b.broker]; known && old.Before(at) {
			at = old
		}
		p.began[b.broker] = at
	}
	return at
}

// maxAlike is the number of causes of one kind that are told one by one. Behind more of them is
// something that they have in common, such as a network.
const maxAlike = 5

// together joins causes of a kind if there are many.
func together(causes []*cause) (out []*cause) {
	kind := func(c *cause) string {
		return strings.Join(slices.Compact(slices.Sorted(maps.Values(c.blocks))), " ")
	}
	counts, first := make(map[string]int), make(map[string]*cause)
	for _, c := range causes {
		counts[kind(c)]++
	}
	for _, c := range causes {
		k := kind(c)
		if f := first[k]; f != nil && counts[k] > maxAlike {
			maps.Copy(f.blocks, c.blocks)
			f.count(c.topics, c.lost, c.ordered, c.since, c.names...)
			continue
		}
		first[k] = c
		out = append(out, c)
	}
	return out
}

// silent returns a cause for each broker whose master is late, if topics depend on it.
func (p *analysis) silent() (causes []*cause) {
	late := make(map[string]*cause)
	for _, g := range p.Groups() {
		if state, _ := p.State(p.LiveOf(g.Members[0])); state == convert.StateLate && g.HasMaster() {
			late[g.Name] = &cause{blocks: map[string]string{g.Name: silent}, since: api.TimeOf(p.since(g.Name, silent))}
			causes = append(causes, late[g.Name])
		}
	}
	for _, a := range p.stats.alike {
		if late := a.dependsOn(p.View, late); late != nil {
			late.topics += a.n
			late.names.add(a.names...)
		}
	}
	return slices.DeleteFunc(causes, func(c *cause) bool { return c.topics == 0 })
}

// dependsOn returns the last of the late brokers without which a topic is not writable, or nil.
func (a *alike) dependsOn(v *convert.View, late map[string]*cause) (last *cause) {
	if !a.writable || len(late) == 0 {
		return nil
	}
	for _, q := range a.Queues() {
		if v.WritableQueues(a.Topic, q) == 0 {
			continue
		}
		last = late[q.Broker]
		if (last != nil) == (a.ordered == 1) { // one broker in time is enough, but an ordered topic needs all
			return last
		}
	}
	return last
}

func (p *analysis) clusterOf(broker string) string {
	if g := p.Group(broker); g != nil {
		return g.Cluster
	}
	if l := p.last[broker]; l != nil {
		return l.Cluster
	}
	return ""
}

// since returns when a broker got into a state, or the zero time.
func (p *analysis) since(broker, kind string) time.Time {
	switch g, l := p.Group(broker), p.last[broker]; {
	case kind == stopped && p.Wiped(broker) != nil:
		return p.Wiped(broker).At
	case kind == suspended:
		return p.Snapshot.Member(broker, 0).Probe.Since
	case kind == silent && g != nil:
		return p.LiveOf(g.Members[0]).LastSeen()
	case l != nil && (kind == noMaster || kind == gone):
		return l.At
	}
	return time.Time{}
}

// clusters returns the map: the registered brokers and those that left.
func (p *analysis) clusters() []api.ClusterMap {
	sets := make(map[string][]api.BrokerMap)
	for _, g := range p.Groups() {
		sets[g.Cluster] = append(sets[g.Cluster], p.set(g))
	}
	for name, l := range p.last {
		if p.Group(name) == nil {
			sets[l.Cluster] = append(sets[l.Cluster], api.BrokerMap{
				BrokerName: name, State: gone, Since: api.TimeOf(l.At), Topics: p.had[name], Members: p.leftMembers(name),
			})
		}
	}
	out := []api.ClusterMap{}
	for _, name := range slices.Sorted(maps.Keys(sets)) {
		c := api.ClusterMap{ClusterName: name, Sets: sets[name], Reach: p.reach(name, p.stats.clusters[name])}
		slices.SortFunc(c.Sets, func(a, b api.BrokerMap) int { return cmp.Compare(a.BrokerName, b.BrokerName) })
		out = append(out, c)
	}
	return out
}

func (p *analysis) set(g *registry.Group) api.BrokerMap {
	out := api.BrokerMap{BrokerName: g.Name, State: well, Topics: p.stats.topics[g.Name], Members: p.leftMembers(g.Name)}
	for i, m := range g.Members {
		x := p.Member(g, m)
		on := onMap(&x)
		if x.State == convert.StateLate {
			on.ExpiresAt = x.ExpiresAt
			if i == 0 {
				out.State, out.Since = x.State, api.TimeOf(p.since(g.Name, silent))
			}
		}
		if x.Suspended {
			on.State, on.Since, on.Reason = suspended, x.Probe.Since, x.Probe.Reason
		}
		if x.Source == registry.FromREST.String() {
			on.Version = "REST"
		}
		out.Members = append(out.Members, on)
	}
	if p.Wiped(g.Name) != nil {
		out.State, out.Since = "stopped", api.TimeOf(p.since(g.Name, stopped))
	}
	if masterIsSuspended(g) {
		out.State, out.Since = suspended, api.TimeOf(p.since(g.Name, suspended))
	}
	if !g.HasMaster() {
		out.State, out.Since = noMaster, api.TimeOf(p.since(g.Name, noMaster))
	}
	slices.SortFunc(out.Members, func(a, b api.BrokerOnMap) int { return cmp.Compare(a.BrokerID, b.BrokerID) })
	return out
}

func onMap(m *api.Member) api.BrokerOnMap {
	return api.BrokerOnMap{BrokerID: m.BrokerID, BrokerAddr: m.BrokerAddr, Role: m.Role, State: m.State, Version: m.Version}
}

// leftMembers returns the members of a broker that left and whose place is free.
func (p *analysis) leftMembers(broker string) []api.BrokerOnMap {
	out := []api.BrokerOnMap{}
	g := p.Group(broker)
	for _, l := range p.left {
		if l.Name == broker && (g == nil || g.Addr(l.ID) == "") {
			m := p.GoneMember(&l.MemberInfo, l.At, l.Reason)
			on := onMap(&m)
			on.Since, on.Reason = m.GoneSince, m.Reason
			out = append(out, on)
		}
	}
	return out
}
