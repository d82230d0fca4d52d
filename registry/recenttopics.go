package registry

import (
	"iter"
	"slices"
	"strings"
	"time"
)

// Topics are the topics of a registration. For repeated names, the last one is used.
type Topics []Listed

// Add appends a topic.
func (ts *Topics) Add(name string, c TopicConfig) {
	*ts = append(*ts, Listed{Name: name, Config: c})
}

// single reports whether there is exactly one name.
func (ts Topics) single() bool {
	return len(ts) > 0 && !slices.ContainsFunc(ts, func(l Listed) bool { return l.Name != ts[0].Name })
}

// fullRound is the time in which a broker names each of its topics at least once. It registers every
// 10 to 60 s. A new topic comes alone, and a long list may come in several parts.
const fullRound = 3 * round

// recentTopics is the topics that a member has registered in this full round or in the last one. What it
// named in neither has left the broker.
type recentTopics struct {
	// topics has each topic once: first those of the latest registration, then the others of
	// this round, then the others of the last one.
	topics         []*Listed
	latest, recent int       // numbers of topics in the latest registration and in this round
	since, began   time.Time // start of the last round and of this one
}

// add returns the list after a registration, and an index of its topics. There is no index if
// the list began with the same names in the same order, as it usually does.
func (l recentTopics) add(s *Snapshot, ts Topics, now time.Time) (recentTopics, index[*Listed]) {
	switch {
	case l.began.IsZero():
		l.since, l.began = now, now
	case now.Sub(latest(l.began, s.reg.pauses.excusedUntil())) >= fullRound:
		l.topics, l.recent, l.since, l.began = l.topics[:l.recent], 0, l.began, now
	}
	before := l.topics
	for i := range ts {
		t := &ts[i]
		if i == len(before) || t.Name != before[i].Name {
			return l.reorder(s, ts, before)
		}
		if t.Config != before[i].Config {
			if &l.topics[0] == &before[0] {
				l.topics = slices.Clone(before)
			}
			l.topics[i] = s.share(&Listed{Name: before[i].Name, Config: t.Config, h: before[i].h})
		}
	}
	l.latest, l.recent = len(ts), max(l.recent, len(ts))
	return l, index[*Listed]{}
}

// reorder is add for other topics than those with which the list began.
func (l recentTopics) reorder(s *Snapshot, ts Topics, before []*Listed) (recentTopics, index[*Listed]) {
	var x index[*Listed]
	own, topics := new(owner), make([]*Listed, len(ts))
	for i := range ts {
		ts[i].h = hashString(ts[i].Name)
	}
	for _, i := range inOrder(ts) {
		topics[i] = s.share(&ts[i])
		x.put(topics[i], own)
	}
	if x.len() < len(ts) { // a name was repeated
		topics = slices.AppendSeq(topics[:0], x.all())
	}
	recent := l.recent
	l.latest, l.recent = len(topics), len(topics)
	for i, t := range before {
		if x.getHashed(t.Name, t.h) == nil {
			topics = append(topics, t)
			if i < recent {
				l.recent++
			}
		}
	}
	l.topics = topics
	return l, x
}

// spansRound reports whether the list has all topics that the broker had a full round ago.
func (s *Snapshot) spansRound(l *recentTopics, now time.Time) bool {
	return now.Sub(latest(l.since, s.reg.pauses.excusedUntil())) >= fullRound
}

// complete reports whether the list would have a topic that the broker has here, because neither of
// them is new.
func (s *Snapshot) complete(l *recentTopics, t *Topic, now time.Time) bool {
	return s.spansRound(l, now) && now.Sub(time.UnixMilli(t.ChangedMillis)) >= fullRound
}

// ListedTopics yields the topics for which [Live.Lists] is true.
func (l *Live) ListedTopics() iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, t := range l.topics {
			if !l.counts || !yield(t.Name) {
				return
			}
		}
	}
}

// Unlisted reports whether a broker no longer registers a topic that it still has here.
func (s *Snapshot) Unlisted(t *Topic, broker string, now time.Time) bool {
	counted := false
	for _, m := range s.Group(broker).Members {
		l := s.LiveOf(m)
		if l.counts && (l.Lists(t.Name) || !s.complete(&l.recentTopics, t, now)) {
			return false
		}
		counted = counted || l.counts
	}
	return counted
}

// inOrder returns the positions of topics in the order of the first two levels of an index, in
// which lookups and insertions are faster. Topics of the same name keep their order.
func inOrder(ts []Listed) []int32 {
	place := func(t *Listed) uint64 { return t.h&levelMask<<levelBits | t.h>>levelBits&levelMask }
	var next [1 << (2 * levelBits)]int32 // position in order of the next topic with this place
	for i := range ts {
		next[place(&ts[i])]++
	}
	sum := int32(0)
	for i, n := range next {
		next[i], sum = sum, sum+n
	}
	order := make([]int32, len(ts))
	for i := range ts {
		at := &next[place(&ts[i])]
		order[*at] = int32(i) //nolint:gosec // bounded by the size of a registration
		*at++
	}
	return order
}

// share returns the value of the broker that registered the topic last if it is equal, so that
// thousands of topics on a hundred brokers are stored once.
func (s *Snapshot) share(l *Listed) *Listed {
	t := s.topics.getHashed(l.Name, l.h)
	switch {
	case t == nil:
		return &Listed{Name: strings.Clone(l.Name), Config: l.Config, h: l.h}
	case t.listed.Config == l.Config:
		return t.listed
	}
	return &Listed{Name: t.Name, Config: l.Config, h: l.h}
}
