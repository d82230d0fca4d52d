package registry

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"
)

// checkInvariants reports every violated invariant of the current state.
func checkInvariants(t rapid.TB, r *Registry) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.Snapshot()
	c := checker{TB: t, s: s}
	checkIndex(&c, "topics", s.topics)
	checkIndex(&c, "groups", s.groups)
	checkIndex(&c, "tables", s.topicTables)
	checkIndex(&c, "lives", s.liveMembers)
	c.groups()
	c.lives()
	c.tables()
	c.topics()
	c.holders(r)
	c.routes()
	c.views()
	c.history(r)
	if c.failed {
		t.Fatalf("the invariants above are violated in this state:\n%s", dumpOf(s))
	}
}

type checker struct {
	rapid.TB
	s      *Snapshot
	failed bool
}

func (c *checker) Errorf(format string, args ...any) {
	c.TB.Helper()
	c.failed = true
	c.TB.Errorf(format, args...)
}

// checkIndex checks that an index yields, counts and finds the same values, and that its nodes
// are as small as possible.
func checkIndex[V keyed](c *checker, what string, x index[V]) {
	n := 0
	for v := range x.all() {
		n++
		if v.hash() != hashString(v.key()) {
			c.Errorf("%s: %q has another key's hash", what, v.key())
		}
		if x.get(v.key()) != v || x.getBytes([]byte(v.key())) != v {
			c.Errorf("%s: %q is not found", what, v.key())
		}
	}
	if n != x.len() {
		c.Errorf("%s: %d of %d yielded", what, n, x.len())
	}
	if (x.root == nil) != (n == 0) {
		c.Errorf("%s: %d values, but the root is %v", what, n, x.root)
	}
}

// groups: each member has a registration, and appears only once.
func (c *checker) groups() {
	at := make(map[string]string)
	for g := range c.s.groups.all() {
		if len(g.Members) == 0 {
			c.Errorf("group %s has no members", g.Name)
			continue
		}
		if g.Revision > c.s.Revision {
			c.Errorf("group %s has revision %d, want at most %d", g.Name, g.Revision, c.s.Revision)
		}
		addrs, label := make(map[string]bool), false
		for i, m := range g.Members {
			if i > 0 && g.Members[i-1].ID >= m.ID {
				c.Errorf("group %s: ids out of order: %v", g.Name, g.Members)
			}
			if addrs[m.Addr] {
				c.Errorf("group %s has %s twice", g.Name, m.Addr)
			}
			addrs[m.Addr] = true
			label = label || m.Cluster == g.Cluster
			k := liveKey(m.Cluster, m.Addr)
			if at[k] != "" {
				c.Errorf("%q has a place in %s and in %s", k, at[k], g.Name)
			}
			at[k] = g.Name
			l := c.s.LiveOf(m)
			if l == nil {
				c.Errorf("group %s: nothing is registered for %v", g.Name, m)
			} else if l.Name != g.Name || l.ID != m.ID || l.Addr != m.Addr || l.Cluster != m.Cluster || l.Suspended() != m.Suspended {
				c.Errorf("group %s: %v registered as %+v", g.Name, m, l.MemberInfo)
			}
			if m.Filters != nil && len(m.Filters) == 0 {
				c.Errorf("group %s: %v has an empty list of filters", g.Name, m)
			}
		}
		if !label {
			c.Errorf("group %s stands in cluster %s, where nobody of it registered", g.Name, g.Cluster)
		}
	}
}

// lives: registrations are alive, and those with topics have a list.
func (c *checker) lives() {
	for l := range c.s.liveMembers.all() {
		if l.liveKey != liveKey(l.Cluster, l.Addr) {
			c.Errorf("%s %s has key %q, want %q", l.Cluster, l.Addr, l.liveKey, liveKey(l.Cluster, l.Addr))
		}
		if l.Revision > c.s.Revision {
			c.Errorf("%s %s has revision %d, want at most %d", l.Cluster, l.Addr, l.Revision, c.s.Revision)
		}
		if l.lease.lastSeen.Load() < 0 {
			c.Errorf("the lease of %s %s has ended", l.Cluster, l.Addr)
		}
		if l.definesGroupTopics && l.roundStart.IsZero() || l.latestTopicCount > l.roundTopicCount || l.roundTopicCount > len(l.topics) {
			c.Errorf("the list of %s %s is %+v, want a started round and ascending counts", l.Cluster, l.Addr, l.recentTopics)
		}
		if l.ID < 0 && l.definesGroupTopics {
			c.Errorf("the topics of %s %s count although its id is %d", l.Cluster, l.Addr, l.ID)
		}
		seen := make(map[string]bool)
		for _, x := range l.topics {
			if seen[x.Name] {
				c.Errorf("%s %s lists %s twice", l.Cluster, l.Addr, x.Name)
			}
			seen[x.Name] = true
		}
	}
}

// tables: each is exactly the reverse of the queue data of the topics.
func (c *checker) tables() {
	parts := 0
	for tab := range c.s.topicTables.all() {
		if c.s.Group(tab.broker) == nil {
			c.Errorf("broker %s serves topics but has no group", tab.broker)
		}
		for l := range tab.topics.all() {
			parts++
			t := c.s.Topic(l.Name)
			if t == nil {
				c.Errorf("broker %s serves topic %s, which is not there", tab.broker, l.Name)
			} else if _, ok := t.Queue(tab.broker); !ok {
				c.Errorf("broker %s serves topic %s, which does not know it", tab.broker, l.Name)
			}
		}
		checkIndex(c, "table of "+tab.broker, tab.topics)
	}
	for t := range c.s.topics.all() {
		parts -= len(t.layout.queues)
	}
	if parts != 0 {
		c.Errorf("the brokers' tables have %d parts more than the topics", parts)
	}
}

// topics: topics without brokers are removed, equal queue data share a layout, sums are right.
func (c *checker) topics() {
	layouts := make(map[string]*queueLayout)
	for t := range c.s.topics.all() {
		if t.Revision > c.s.Revision {
			c.Errorf("topic %s has revision %d, want at most %d", t.Name, t.Revision, c.s.Revision)
		}
		if len(t.layout.queues) == 0 {
			c.Errorf("topic %s has no queues", t.Name)
		}
		var sum uint64
		for i, q := range t.layout.queues {
			sum += hashQueue(q)
			if i > 0 && t.layout.queues[i-1].Broker >= q.Broker {
				c.Errorf("topic %s: brokers out of order", t.Name)
			}
			if c.s.Group(q.Broker) == nil {
				c.Errorf("topic %s names %s, which has no address", t.Name, q.Broker)
			}
		}
		if sum != t.layout.queuesHash {
			c.Errorf("topic %s: the sum of its layout is wrong", t.Name)
		}
		text := fmt.Sprint(t.layout.queues)
		if l := layouts[text]; l != nil && l != t.layout {
			c.Errorf("topic %s has a second layout of the same content", t.Name)
		}
		layouts[text] = t.layout
		if t.mappings != nil && len(t.Mappings()) == 0 {
			c.Errorf("topic %s has an empty list of mappings", t.Name)
		}
		if t.lastRegistered == nil || t.lastRegistered.Name != t.Name {
			c.Errorf("topic %s refers to the configuration of another one", t.Name)
		}
		for _, q := range t.Queues() {
			config, _ := c.s.Registered(q.Broker, t.Name)
			if !t.propertiesMayDiffer && !config.hasPropertiesOf(t.lastRegistered.Config) {
				c.Errorf("topic %s hides its properties on %s", t.Name, q.Broker)
			}
		}
		for i, m := range t.Mappings() {
			if _, ok := t.Queue(m.Broker); !ok || m.Topic != t.Name || i > 0 && t.Mappings()[i-1].Broker >= m.Broker {
				c.Errorf("topic %s: mapping of %s out of place", t.Name, m.Broker)
			}
		}
	}
}

// holders: connections and leases refer to each other.
func (c *checker) holders(r *Registry) {
	held := make(map[string]int)
	for h, leases := range r.leasesByConn {
		if len(leases) == 0 {
			c.Errorf("a connection that holds nothing is kept")
		}
		for k, lease := range leases {
			l := c.s.liveMembers.get(k)
			if l == nil || l.lease != lease || !slices.Contains(lease.loadHolders(), h) {
				c.Errorf("a connection holds %q, which does not know it", k)
			}
			held[k]++
		}
	}
	for l := range c.s.liveMembers.all() {
		if named := len(l.lease.loadHolders()); named != held[l.liveKey] {
			c.Errorf("%q names %d connections, %d hold it", l.liveKey, named, held[l.liveKey])
		}
	}
}

// routes: cached routes equal newly built ones and are consistent.
func (c *checker) routes() {
	for t := range c.s.topics.all() {
		got, fresh := c.s.RouteOf(t), c.s.undoSteeringIfUnsafe(t, c.s.buildRoute(t, c.s.rules.SupportActingMaster))
		if d := cmp.Diff(fresh, got, cmpopts.IgnoreUnexported(Route{}), cmpopts.IgnoreFields(Route{}, "Memo")); d != "" {
			c.Errorf("topic %s: the remembered route differs (-fresh +remembered):\n%s", t.Name, d)
		}
		if err := checkRoute(got); err != nil {
			c.Errorf("topic %s: %v", t.Name, err)
		}
	}
}

// checkRoute returns the first inconsistency within a route.
func checkRoute(rt *Route) error {
	if len(rt.Queues) == 0 || len(rt.Queues) != len(rt.Brokers) {
		return fmt.Errorf("%d brokers for %d queue entries", len(rt.Brokers), len(rt.Queues))
	}
	for i, b := range rt.Brokers {
		if b.Name != rt.Queues[i].Broker {
			return fmt.Errorf("broker %s stands where the queues of %s are", b.Name, rt.Queues[i].Broker)
		}
		if len(b.Addrs) == 0 {
			return fmt.Errorf("broker %s has no address", b.Name)
		}
		if !slices.IsSortedFunc(b.Addrs, func(a, b Member) int { return int(a.ID - b.ID) }) {
			return fmt.Errorf("broker %s: ids out of order: %v", b.Name, b.Addrs)
		}
	}
	return nil
}

// views: cached lists belong to this state.
func (c *checker) views() {
	topics := make([]string, 0, c.s.TopicCount())
	for t := range c.s.topics.all() {
		topics = append(topics, t.Name)
	}
	slices.Sort(topics)
	if !slices.Equal(topics, c.s.TopicNames()) {
		c.Errorf("topic names are %v, want %v", c.s.TopicNames(), topics)
	}
	clusters := make(map[string][]string)
	for _, g := range slices.SortedFunc(c.s.groups.all(), func(a, b *Group) int { return strings.Compare(a.Name, b.Name) }) {
		clusters[g.Cluster] = append(clusters[g.Cluster], g.Name)
		if i := slices.Index(c.s.Groups(), g); i < 0 {
			c.Errorf("the list of groups misses the present %s", g.Name)
		}
	}
	if !maps.EqualFunc(clusters, c.s.Clusters(), slices.Equal) || len(c.s.Groups()) != c.s.groups.len() {
		c.Errorf("clusters are %v, want %v", c.s.Clusters(), clusters)
	}
	isUnindexed := func(cluster string) bool { return !c.s.HasCluster(cluster) }
	if c.s.ClusterCount() != len(clusters) || slices.ContainsFunc(c.s.ClusterNames(), isUnindexed) {
		c.Errorf("the index of clusters has %v, want %v", slices.Collect(c.s.clusters.all()), c.s.ClusterNames())
	}
	fresh := *c.s
	fresh.digest = new(topicsDigest)
	if got, want := c.s.TopicsDigest(), fresh.TopicsDigest(); got != want {
		c.Errorf("the remembered digest is %s, want %s", got, want)
	}
}

// history: revisions are consecutive up to the current one.
func (c *checker) history(r *Registry) {
	at := r.history.compactedRevision
	size := 0
	for _, ch := range r.history.changes {
		size += ch.estimateSize()
		switch {
		case ch.Step && ch.Revision != at+1:
			c.Errorf("revision %d follows %d, want consecutive revisions", ch.Revision, at)
		case !ch.Step && ch.Revision < at:
			c.Errorf("a report of revision %d follows %d", ch.Revision, at)
		}
		at = max(at, ch.Revision)
	}
	if at != c.s.Revision {
		c.Errorf("the history ends at %d, the registry is at %d", at, c.s.Revision)
	}
	if size != r.history.totalBytes {
		c.Errorf("the history counts %d bytes, want %d", r.history.totalBytes, size)
	}
	if c.s.allRoutesRevision > c.s.Revision {
		c.Errorf("the routes are of revision %d, the registry of %d", c.s.allRoutesRevision, c.s.Revision)
	}
}
