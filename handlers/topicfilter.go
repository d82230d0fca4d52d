package handlers

import (
	"slices"
	"sort"
	"strings"

	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/overview"
	"fingerpost/registry"
)

// topicFilter is the query of a list of topics. It may visit every topic, so it computes only what the query asks about.
type topicFilter struct {
	view     *convert.View
	overview *overview.Watcher

	pattern                  string
	types, clusters, brokers []string
	// writable and readable are nil if the query lacks them.
	writable, readable *bool
	// lost has the brokers that left with each topic, and clusterOf their clusters.
	lost      map[string][]string
	clusterOf map[string]string
}

func (h *Handler) topicFilterOf(c *httpapi.Call) *topicFilter {
	optionalFlag := func(name string) *bool {
		if !c.Query.Has(name) {
			return nil
		}
		return new(c.Query.Flag(name))
	}
	f := &topicFilter{
		view:     h.view(c),
		overview: h.deps.Overview,
		pattern:  c.Query.One("match"),
		types:    c.Query.Words("type", convert.TopicTypes()...),
		clusters: c.Query.All("cluster"),
		brokers:  c.Query.All("broker"),
		writable: optionalFlag("writable"),
		readable: optionalFlag("readable"),
	}
	if f.asksForState() {
		f.lost, f.clusterOf = f.overview.Lost(), make(map[string]string)
		for _, l := range f.overview.Left() {
			f.clusterOf[l.Name] = l.Cluster
		}
		for _, g := range c.Snap.Groups() { // some came back without topics
			f.clusterOf[g.Name] = g.Cluster
		}
	}
	return f
}

// candidatesFor returns the sorted names that begin with the text before the first wildcard of a pattern.
func candidatesFor(pattern string, sorted []string) []string {
	prefix := pattern
	if wildcard := strings.IndexAny(pattern, "*?"); wildcard >= 0 {
		prefix = pattern[:wildcard]
	}
	first, _ := slices.BinarySearch(sorted, prefix)
	rest := sorted[first:]
	count := sort.Search(len(rest), func(i int) bool { return !strings.HasPrefix(rest[i], prefix) })
	return rest[:count]
}

func (f *topicFilter) asksForState() bool { return f.writable != nil || f.readable != nil }

func (f *topicFilter) selects(name string) bool {
	switch {
	case f.pattern != "" && !convert.Match(f.pattern, name):
		return false
	case len(f.types) > 0 && !slices.Contains(f.types, f.view.TopicType(name)):
		return false
	case !f.asksForState() && len(f.clusters) == 0 && len(f.brokers) == 0:
		return true
	}
	t := f.view.Snapshot.Topic(name)
	if !f.selectsState(t) {
		return false
	}
	had := slices.ContainsFunc(f.lost[name], func(broker string) bool { return f.selectsBroker(broker, f.clusterOf[broker]) })
	if t == nil {
		return had
	}
	// In the overview a topic counts for the clusters that still have it.
	isServed := func(q registry.QueueData) bool { return f.selectsBroker(q.Broker, f.view.Group(q.Broker).Cluster) }
	return had && len(f.clusters) == 0 || slices.ContainsFunc(t.Queues(), isServed)
}

// selectsState leaves out topics that were closed on purpose. t is nil for a topic whose brokers have all left.
func (f *topicFilter) selectsState(t *registry.Topic) bool {
	switch {
	case f.writable != nil && *f.writable != (t != nil && f.view.Writable(t)):
		return false
	case f.readable != nil && *f.readable != (t != nil && f.view.Readable(t)):
		return false
	case t == nil:
		return true
	case f.readable != nil && overview.WriteOnly(t):
		return false
	}
	isClosed := f.writable != nil && !*f.writable && f.lost[t.Name] == nil && f.overview.Closed(f.view, t)
	return !isClosed
}

func (f *topicFilter) selectsBroker(broker, cluster string) bool {
	return (len(f.brokers) == 0 || slices.Contains(f.brokers, broker)) && (len(f.clusters) == 0 || slices.Contains(f.clusters, cluster))
}
