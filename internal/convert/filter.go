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
	// Watching is for clients that keep a copy of what matches: a member that begins or ceases to
	// match is reported as created or deleted.
	Watching bool

	// Topics, as prepareTopics arranges them. A service may list hundreds of names.
	topicNames    map[string]bool
	topicPatterns []string
	sortedTopics  []string

	counts        map[string]int // see topicCounts
	countedAt     uint64         // their revision
	countedHidden bool           // HideTopics at that time

	gained    map[string]int // the last result of topicsGained
	gainedFor gainedKey
}

// IsEmpty reports whether all lists are empty.
func (f *Filter) IsEmpty() bool {
	return len(f.Kinds)+len(f.Topics)+len(f.Brokers)+len(f.Clusters) == 0
}

// HasTopicPattern reports whether one of Topics contains a wildcard.
func (f *Filter) HasTopicPattern() bool {
	f.prepareTopics()
	return len(f.topicPatterns) > 0
}

func isPattern(name string) bool { return strings.ContainsAny(name, "*?") }

// MatchingMembers returns the members of a group that match, regardless of Kinds.
func (f *Filter) MatchingMembers(s *registry.Snapshot, g *registry.Group) []registry.Member {
	if !f.broker(g.Name) || !f.serves(s, g.Name) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(g.Members), func(m registry.Member) bool { return !f.cluster(m.Cluster) })
}

// WantsMembers reports whether Kinds includes members.
func (f *Filter) WantsMembers() bool { return f.WantsKind(api.KindMember) }

// MatchesWritePerm reports whether the write permission of a group matches. It never matches a filter on topics, which sees
// the permission in the topics' queues instead.
func (f *Filter) MatchesWritePerm(g *registry.Group) bool {
	return f.WantsKind(api.KindWritePerm) &&
		len(f.Topics) == 0 &&
		f.broker(g.Name) &&
		f.cluster(g.Cluster)
}

// MatchingQueues returns the queues that are on matching brokers.
func (f *Filter) MatchingQueues(s *registry.Snapshot, queues []registry.QueueData) []registry.QueueData {
	return slices.DeleteFunc(slices.Clone(queues), func(q registry.QueueData) bool { return !f.queue(s, q) })
}

func (f *Filter) queue(s *registry.Snapshot, q registry.QueueData) bool {
	return f.broker(q.Broker) && f.clusterOf(s, q.Broker)
}

// MatchingTopics yields the topics that match on at least one broker, sorted by name.
func (f *Filter) MatchingTopics(s *registry.Snapshot) iter.Seq[*registry.Topic] {
	onBroker := func(q registry.QueueData) bool { return f.queue(s, q) }
	return func(yield func(*registry.Topic) bool) {
		if !f.WantsKind(api.KindTopic) {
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
	f.prepareTopics()
	names := f.sortedTopics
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

// WantsKind reports whether changes of a kind can match.
func (f *Filter) WantsKind(kind string) bool {
	return len(f.Kinds) == 0 || slices.Contains(f.Kinds, kind)
}

func (f *Filter) topic(name string) bool {
	if len(f.Topics) == 0 {
		return !f.HideTopics
	}
	f.prepareTopics()
	if f.HideTopics {
		return f.topicNames[name]
	}
	return f.SelectsTopic(name)
}

// SelectsTopic reports whether a name matches Topics, regardless of HideTopics.
func (f *Filter) SelectsTopic(name string) bool {
	if len(f.Topics) == 0 {
		return true
	}
	f.prepareTopics()
	return f.topicNames[name] || (len(f.topicPatterns) > 0 && MatchAny(f.topicPatterns, name))
}

func (f *Filter) prepareTopics() {
	if f.topicNames != nil || len(f.Topics) == 0 {
		return
	}
	f.sortedTopics = slices.Clone(f.Topics)
	slices.Sort(f.sortedTopics)
	f.sortedTopics = slices.Compact(f.sortedTopics)

	f.topicNames = make(map[string]bool, len(f.Topics))
	for _, topic := range f.Topics {
		f.topicNames[topic] = true
		if isPattern(topic) {
			f.topicPatterns = append(f.topicPatterns, topic)
		}
	}
}

func (f *Filter) broker(name string) bool { return MatchAny(f.Brokers, name) }

func (f *Filter) cluster(name string) bool { return MatchAny(f.Clusters, name) }

// MatchAny reports whether a name matches one of the patterns, or there are none.
func MatchAny(patterns []string, name string) bool {
	return len(patterns) == 0 || slices.ContainsFunc(patterns, func(p string) bool { return Match(p, name) })
}

// clusterOf reports whether the cluster that a broker has in s matches Clusters.
func (f *Filter) clusterOf(s *registry.Snapshot, broker string) bool {
	if len(f.Clusters) == 0 {
		return true
	}
	g := s.Group(broker)
	return g != nil && f.cluster(g.Cluster)
}

// serves reports whether the broker has a topic that matches the filter.
func (f *Filter) serves(s *registry.Snapshot, broker string) bool {
	return len(f.Topics) == 0 || f.topicCounts(withoutHistory(s), s.Revision)[broker] > 0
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
			_, size := utf8.DecodeRuneInString(name[from:])
			from += size
			p, n = star+1, from
		default:
			return false
		}
	}
	return strings.Trim(pattern[p:], "*") == ""
}
