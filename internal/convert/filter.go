package convert

import (
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"fingerpost/api"
	"fingerpost/registry"
)

// Filter selects changes. A change must match all non-empty lists, and one value of each. The
// zero value matches everything.
type Filter struct {
	// Kinds are values of api.Kinds.
	Kinds []string
	// Topics, Brokers and Clusters are names, which may contain * and ?. A filter on topics
	// also matches the brokers that have one of them.
	Topics, Brokers, Clusters []string
	// HideTopics is for callers who may not list topics. They see only those that Topics names
	// exactly, whose routes they can look up anyway.
	HideTopics bool
	// History is the tail that the changes are from. It tells which topics a broker had at the time.
	History registry.Tail

	serving  map[string]bool // brokers with one of the topics
	revision uint64          // at which they had it
}

// IsEmpty reports whether all lists are empty.
func (f *Filter) IsEmpty() bool {
	return len(f.Kinds)+len(f.Topics)+len(f.Brokers)+len(f.Clusters) == 0
}

// HasTopicPattern reports whether one of Topics contains a wildcard.
func (f *Filter) HasTopicPattern() bool {
	return slices.ContainsFunc(f.Topics, func(p string) bool { return strings.ContainsAny(p, "*?") })
}

// MatchesGroup reports whether the members or the write permission of a group match, depending on
// the kind.
func (f *Filter) MatchesGroup(s *registry.Snapshot, g *registry.Group, kind string) bool {
	return f.kind(kind) && f.broker(g.Name) && f.cluster(g.Cluster) && f.serves(s, g.Name)
}

// MatchingTopics yields the topics that match on at least one broker, sorted by name.
func (f *Filter) MatchingTopics(s *registry.Snapshot) iter.Seq[*registry.Topic] {
	onBroker := func(q registry.QueueData) bool {
		return f.broker(q.Broker) && f.clusterOf(s, nil, q.Broker)
	}
	return func(yield func(*registry.Topic) bool) {
		if !f.kind(api.KindTopic) {
			return
		}
		for t := range f.namedTopics(s) {
			if slices.ContainsFunc(t.Queues(), onBroker) && !yield(t) {
				return
			}
		}
	}
}

// namedTopics yields the topics whose names match, sorted. Exact names need no search.
func (f *Filter) namedTopics(s *registry.Snapshot) iter.Seq[*registry.Topic] {
	names := slices.Compact(slices.Sorted(slices.Values(f.Topics)))
	if len(names) == 0 || f.HasTopicPattern() {
		names = s.TopicNames()
	}
	return func(yield func(*registry.Topic) bool) {
		for _, name := range names {
			if !f.topic(name) {
				continue
			}
			if t := s.Topic(name); t != nil && !yield(t) {
				return
			}
		}
	}
}

func (f *Filter) kind(kind string) bool { return len(f.Kinds) == 0 || slices.Contains(f.Kinds, kind) }

func (f *Filter) topic(name string) bool {
	if f.HideTopics {
		return slices.Contains(f.Topics, name)
	}
	return matches(f.Topics, name)
}

func (f *Filter) broker(name string) bool { return matches(f.Brokers, name) }

func (f *Filter) cluster(name string) bool { return matches(f.Clusters, name) }

func matches(patterns []string, name string) bool {
	return len(patterns) == 0 || slices.ContainsFunc(patterns, func(p string) bool { return Match(p, name) })
}

// Headline reports whether a headline may tell of a matching change. It is all that is known of older
// change sets: not their clusters, and only the first names. If it counts more brokers than it names,
// each broker may be one of them.
func (f *Filter) Headline(h *api.Headline) bool {
	mentions := func(patterns []string, thing string) bool {
		return len(patterns) == 0 || slices.ContainsFunc(slices.Concat([]api.Sentence{h.What}, h.Detail), func(s api.Sentence) bool {
			switch v := s.Values[thing].(type) {
			case string:
				return matches(patterns, v)
			case api.Names:
				return v.More > 0 && thing == "broker" || slices.ContainsFunc(v.Names, func(n string) bool { return matches(patterns, n) })
			}
			return false
		})
	}
	for _, e := range events {
		if e.one == h.What.Template || e.many == h.What.Template {
			return f.mayShow(h) && f.kind(e.of) && mentions(f.Topics, "topic") && mentions(f.Brokers, "broker") && len(f.Clusters) == 0
		}
	}
	return false // of an earlier version
}

// mayShow reports whether a headline is free of hidden topic names.
func (f *Filter) mayShow(h *api.Headline) bool {
	if !f.HideTopics {
		return true
	}
	if topic, ok := h.What.Values["topic"]; ok {
		name, isSingle := topic.(string)
		return isSingle && f.topic(name)
	}
	// The detail names what differs.
	return h.What.Template != peerDiffers.one
}

// clusterOf is like cluster for a broker. The cluster of one that no longer exists is taken from
// the changed members; if it is not among them, it matches.
func (f *Filter) clusterOf(s *registry.Snapshot, changed []registry.MemberChange, broker string) bool {
	if len(f.Clusters) == 0 {
		return true
	}
	if g := s.Group(broker); g != nil {
		return f.cluster(g.Cluster)
	}
	i := slices.IndexFunc(changed, func(m registry.MemberChange) bool { return m.Broker == broker })
	return i < 0 || f.cluster(memberCluster(&changed[i]))
}

// member reports whether the change of a member in a change set matches. A broker that has left
// has no topics any more, so those that the set changes count too.
func (f *Filter) member(s *registry.Snapshot, c *registry.Change, m *registry.MemberChange) bool {
	if !f.kind(api.KindMember) || !f.broker(m.Broker) || !f.cluster(memberCluster(m)) {
		return false
	}
	return f.serves(s, m.Broker) || slices.ContainsFunc(c.Topics, func(x *registry.TopicChange) bool {
		return x.Broker == m.Broker && slices.ContainsFunc(x.Topics, f.topic)
	})
}

// serves reports whether the broker has a topic that matches the filter. The history may name a broker
// thousands of times, so the topics are searched once for each revision.
func (f *Filter) serves(s *registry.Snapshot, broker string) bool {
	if len(f.Topics) == 0 {
		return true
	}
	if f.serving == nil || f.revision != s.Revision {
		f.serving, f.revision = make(map[string]bool), s.Revision
		for t := range f.namedTopics(s) {
			for _, q := range t.Queues() {
				f.serving[q.Broker] = true
			}
		}
	}
	return f.serving[broker]
}

// Match reports whether a name matches a pattern, in which * stands for any text and ? for any
// character. Its time is at most proportional to the product of the lengths.
func Match(pattern, name string) bool {
	p, n := 0, 0
	star, from := -1, 0 // position of the last *, and the end of its match in name
	for n < len(name) {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			star, from = p, n
			p++
		case p < len(pattern) && pattern[p] == '?':
			_, size := utf8.DecodeRuneInString(name[n:])
			p++
			n += size
		case p < len(pattern) && pattern[p] == name[n]:
			p++
			n++
		case star >= 0:
			from++
			p, n = star+1, from
		default:
			return false
		}
	}
	return strings.Trim(pattern[p:], "*") == ""
}

// narrow returns the change set with only the brokers that matched when it happened.
func (f *Filter) narrow(s *registry.Snapshot, c *registry.Change) *registry.Change {
	excludes := func(broker string) bool { return !f.broker(broker) || !f.clusterOf(s, c.Members, broker) }
	out := *c
	out.Members = slices.DeleteFunc(slices.Clone(c.Members), func(x registry.MemberChange) bool { return !f.member(s, c, &x) })
	out.Topics = slices.DeleteFunc(slices.Clone(c.Topics), func(x *registry.TopicChange) bool { return excludes(x.Broker) })
	out.WritePerms = slices.DeleteFunc(slices.Clone(c.WritePerms), func(x registry.WritePermChange) bool { return excludes(x.Broker) })
	return &out
}
