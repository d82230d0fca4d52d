package registry

import (
	"iter"
	"slices"
	"strings"
	"time"
)

// Topics are the topics of a registration. If a name occurs twice, the last entry wins.
type Topics []Listed

// Add appends a topic.
func (ts *Topics) Add(name string, c TopicConfig) {
	*ts = append(*ts, Listed{Name: name, Config: c})
}

// isSingleTopic reports whether the list has exactly one distinct topic name.
func (ts Topics) isSingleTopic() bool {
	return len(ts) > 0 && !slices.ContainsFunc(ts, func(l Listed) bool { return l.Name != ts[0].Name })
}

// registrationRound is the period (a "round") in which a broker registers each of its topics at least once. Brokers
// register every 10 to 60 s. A single registration may be incomplete: a new topic is registered on its own, and a
// long topic list may be split into parts.
const registrationRound = 3 * defaultRegisterPeriod

// recentTopics holds the topics that a member has registered in the current round or the previous round. Any other
// topic no longer exists on the broker.
type recentTopics struct {
	// topics has no duplicates. It starts with the topics of the latest registration, continues with the rest of the
	// current round, and ends with the rest of the previous round.
	topics                            []*Listed
	latestTopicCount, roundTopicCount int // in the latest registration and in the current round
	prevRoundStart, roundStart        time.Time
}

// withRegistration returns l updated with ts, the topics of a new registration.
//
// The second result is ts indexed by name, for the caller to reuse. It is empty in the usual case, which needs no
// index: l already starts with the names in ts, in the same order.
func (l recentTopics) withRegistration(s *Snapshot, ts Topics, now time.Time) (recentTopics, index[*Listed]) {
	switch {
	case l.roundStart.IsZero():
		l.prevRoundStart, l.roundStart = now, now
	case now.Sub(laterOf(l.roundStart, s.reg.pauses.backlogEnd())) >= registrationRound:
		l.topics, l.roundTopicCount, l.prevRoundStart, l.roundStart = l.topics[:l.roundTopicCount], 0, l.roundStart, now
	}
	before := l.topics
	for i := range ts {
		t := &ts[i]
		if i == len(before) || t.Name != before[i].Name {
			return l.withReorderedTopics(s, ts, before)
		}
		if t.Config != before[i].Config {
			if &l.topics[0] == &before[0] { // copy on the first write
				l.topics = slices.Clone(before)
			}
			l.topics[i] = s.internListed(&Listed{Name: before[i].Name, Config: t.Config, keyHash: before[i].keyHash})
		}
	}
	l.latestTopicCount, l.roundTopicCount = len(ts), max(l.roundTopicCount, len(ts))
	return l, index[*Listed]{}
}

// withReorderedTopics is the slow path of withRegistration, used when the list does not start with the names of ts.
func (l recentTopics) withReorderedTopics(s *Snapshot, ts Topics, before []*Listed) (recentTopics, index[*Listed]) {
	var byName index[*Listed]
	token, topics := new(editToken), make([]*Listed, len(ts))
	for i := range ts {
		ts[i].keyHash = hashString(ts[i].Name)
	}
	for _, i := range trieOrder(ts) {
		topics[i] = s.internListed(&ts[i])
		byName.put(topics[i], token)
	}
	if byName.len() < len(ts) { // a name was repeated
		topics = slices.AppendSeq(topics[:0], byName.all())
	}
	oldRoundTopicCount := l.roundTopicCount
	l.latestTopicCount, l.roundTopicCount = len(topics), len(topics)
	for i, t := range before {
		if byName.getHashed(t.Name, t.keyHash) == nil {
			topics = append(topics, t)
			if i < oldRoundTopicCount {
				l.roundTopicCount++
			}
		}
	}
	l.topics = topics
	return l, byName
}

// spansFullRound reports whether l has collected registrations for at least a registrationRound without a pause of
// this process.
func (s *Snapshot) spansFullRound(l *recentTopics, now time.Time) bool {
	return now.Sub(laterOf(l.prevRoundStart, s.reg.pauses.backlogEnd())) >= registrationRound
}

// absenceProvesDeletion reports whether the absence of t from l would prove that the broker has deleted t. For that, l
// must span a full round, and t must have been unchanged for a full round.
func (s *Snapshot) absenceProvesDeletion(l *recentTopics, t *Topic, now time.Time) bool {
	return s.spansFullRound(l, now) && now.Sub(time.UnixMilli(t.ChangedMillis)) >= registrationRound
}

// ListedTopics yields the topics for which [Live.Lists] is true.
func (l *Live) ListedTopics() iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, t := range l.topics {
			if !l.definesGroupTopics || !yield(t.Name) {
				return
			}
		}
	}
}

// Unlisted reports whether the registry still has a topic on a broker although the broker no longer registers the topic.
func (s *Snapshot) Unlisted(t *Topic, broker string, now time.Time) bool {
	hasTopicOwner := false
	for _, m := range s.Group(broker).Members {
		l := s.LiveOf(m)
		if l.definesGroupTopics && (l.Lists(t.Name) || !s.absenceProvesDeletion(&l.recentTopics, t, now)) {
			return false
		}
		hasTopicOwner = hasTopicOwner || l.definesGroupTopics
	}
	return hasTopicOwner
}

// trieOrder returns the positions in ts, sorted by each topic's slots in the first two levels of the hash trie.
// Lookups and insertions are faster in this order. It is a stable counting sort.
func trieOrder(ts []Listed) []int32 {
	bucket := func(t *Listed) uint64 { return t.keyHash&levelMask<<levelBits | t.keyHash>>levelBits&levelMask }
	var nextPosition [1 << (2 * levelBits)]int32 // for each bucket, the output position of its next topic
	for i := range ts {
		nextPosition[bucket(&ts[i])]++
	}
	sum := int32(0)
	for i, n := range nextPosition {
		nextPosition[i], sum = sum, sum+n
	}
	order := make([]int32, len(ts))
	for i := range ts {
		at := &nextPosition[bucket(&ts[i])]
		order[*at] = int32(i) //nolint:gosec // bounded by the size of a registration
		*at++
	}
	return order
}

// internListed returns a value equal to l that is safe to keep, because it shares no memory with the request. It
// reuses the topic's most recently registered value if possible, so that a topic on a hundred brokers is stored only
// once.
func (s *Snapshot) internListed(l *Listed) *Listed {
	t := s.topics.getHashed(l.Name, l.keyHash)
	switch {
	case t == nil:
		return &Listed{Name: strings.Clone(l.Name), Config: l.Config, keyHash: l.keyHash}
	case t.lastRegistered.Config == l.Config:
		return t.lastRegistered
	}
	return &Listed{Name: t.Name, Config: l.Config, keyHash: l.keyHash}
}
