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

// registrationRound is the length of a round: a period long enough for a broker to register each of
// its topics at least once. Brokers register every 10 to 60 s, but a single registration may be
// incomplete: a new topic is registered on its own, and a long topic list may be split into parts.
const registrationRound = 3 * defaultRegisterPeriod

// recentTopics holds the topics that a broker has registered in the current round or the previous
// round. Any other topic no longer exists on the broker.
type recentTopics struct {
	// topics holds each topic once, in three sections:
	//   - up to index latestTopicCount, the topics of the latest registration;
	//   - up to index roundTopicCount, the other topics of the current round;
	//   - after that, the topics seen only in the previous round.
	topics                            []*Listed
	latestTopicCount, roundTopicCount int
	// currentTopicCount is the number of leading topics that the broker may still have: it has registered again without
	// the others. lastListCount covers its latest registration of several topics, and the single topics since.
	currentTopicCount, lastListCount int
	prevRoundStart, roundStart       time.Time
}

// withRegistration returns a copy of r that includes the topics of a new registration.
//
// It also returns an index of the incoming topics by name, if it had to build one, so that the
// caller can reuse it. Usually a registration repeats the known names in the same order. Then no
// index is needed, and an empty one is returned.
func (r recentTopics) withRegistration(s *Snapshot, incoming Topics, now time.Time) (recentTopics, index[*Listed]) {
	switch {
	case r.roundStart.IsZero():
		r.prevRoundStart, r.roundStart = now, now
	case now.Sub(laterOf(r.roundStart, s.reg.expiryDelays.backlogEnd())) >= registrationRound:
		r.topics, r.roundTopicCount, r.prevRoundStart, r.roundStart = r.topics[:r.roundTopicCount], 0, r.roundStart, now
	}
	knownTopics := r.topics
	for i := range incoming {
		t := &incoming[i]
		if i == len(knownTopics) || t.Name != knownTopics[i].Name {
			return r.withChangedTopicList(s, incoming, knownTopics)
		}
		if t.Config != knownTopics[i].Config {
			if &r.topics[0] == &knownTopics[0] { // copy on the first write
				r.topics = slices.Clone(knownTopics)
			}
			r.topics[i] = s.internListed(&Listed{Name: knownTopics[i].Name, Config: t.Config, keyHash: knownTopics[i].keyHash})
		}
	}
	if hasDroppedTopics := len(incoming) > 1 && len(incoming) < r.lastListCount; hasDroppedTopics {
		r.currentTopicCount, r.lastListCount = 0, 0
	}
	r.currentTopicCount, r.lastListCount = max(r.currentTopicCount, len(incoming)), max(r.lastListCount, len(incoming))
	r.latestTopicCount, r.roundTopicCount = len(incoming), max(r.roundTopicCount, len(incoming))
	return r, index[*Listed]{}
}

// withChangedTopicList is the slow path of withRegistration, for incoming topics whose names or
// order have changed.
func (r recentTopics) withChangedTopicList(s *Snapshot, incoming Topics, knownTopics []*Listed) (recentTopics, index[*Listed]) {
	var byName index[*Listed]
	token, topics := new(editToken), make([]*Listed, len(incoming))
	for i := range incoming {
		incoming[i].keyHash = hashString(incoming[i].Name)
	}
	for _, i := range trieOrder(incoming) {
		topics[i] = s.internListed(&incoming[i])
		byName.put(topics[i], token)
	}
	if byName.len() < len(incoming) { // a name was repeated
		topics = slices.AppendSeq(topics[:0], byName.all())
	}
	r.currentTopicCount, r.lastListCount = r.countsAfter(byName)
	oldRoundTopicCount := r.roundTopicCount
	r.latestTopicCount, r.roundTopicCount = len(topics), len(topics)
	for i, t := range knownTopics {
		if byName.getHashed(t.Name, t.keyHash) == nil {
			topics = append(topics, t)
			if i < oldRoundTopicCount {
				r.roundTopicCount++
			}
		}
	}
	r.topics = topics
	return r, byName
}

// countsAfter returns currentTopicCount and lastListCount after a registration of the incoming topics.
func (r recentTopics) countsAfter(incoming index[*Listed]) (current, lastList int) {
	current = incoming.len()
	repeated, repeatedFromLastList, upToOldestRepeated := 0, 0, 0
	for i, t := range r.topics[:min(r.currentTopicCount, len(r.topics))] {
		if incoming.getHashed(t.Name, t.keyHash) == nil {
			current++
			continue
		}
		repeated++
		upToOldestRepeated = current
		if i < r.lastListCount {
			repeatedFromLastList++
		}
	}
	switch {
	case incoming.len() <= 1:
		return current, r.lastListCount + incoming.len() - repeatedFromLastList
	case repeatedFromLastList > min(incoming.len(), r.lastListCount)/2: // consecutive parts of a split list would not overlap
		current = incoming.len()
	case repeated > incoming.len()/2: // this part has come round again, so any older topic would have been in a part since
		current = upToOldestRepeated
	}
	return current, incoming.len()
}

// spansFullRound reports whether a broker's topics have been collected for at least one round.
//
// While this process is paused (for example by SIGSTOP), it reads no registrations. So after a
// pause the round starts over, once the process has had a few seconds to read the backlog.
func (s *Snapshot) spansFullRound(recent *recentTopics, now time.Time) bool {
	return now.Sub(laterOf(recent.prevRoundStart, s.reg.expiryDelays.backlogEnd())) >= registrationRound
}

// absenceProvesDeletion reports whether t, which a broker's recent registrations do not list, must
// have been deleted on that broker. That is so if the registrations span a full round, and the last
// change to t was at least one round ago.
func (s *Snapshot) absenceProvesDeletion(recent *recentTopics, t *Topic, now time.Time) bool {
	return s.spansFullRound(recent, now) && now.Sub(time.UnixMilli(t.ChangedMillis)) >= registrationRound
}

// ListedTopics yields the topics of the broker's recent registrations. It yields nothing for a
// slave whose master is online, because such a slave's topics are ignored.
func (l *Live) ListedTopics() iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, t := range l.topics {
			if !l.definesGroupTopics || !yield(t.Name) {
				return
			}
		}
	}
}

// CurrentTopicCount returns how many of [Live.ListedTopics] the broker may still have.
func (l *Live) CurrentTopicCount() int {
	if !l.definesGroupTopics {
		return 0
	}
	return min(l.currentTopicCount, len(l.topics))
}

// Unlisted reports whether t is stale on a broker set: the registry still has it there, but the
// set's registrations no longer list it.
func (s *Snapshot) Unlisted(t *Topic, broker string, now time.Time) bool {
	anyMemberDefinesTopics := false
	for _, m := range s.Group(broker).Members {
		l := s.LiveOf(m)
		if l.definesGroupTopics && (l.Lists(t.Name) || !s.absenceProvesDeletion(&l.recentTopics, t, now)) {
			return false
		}
		anyMemberDefinesTopics = anyMemberDefinesTopics || l.definesGroupTopics
	}
	return anyMemberDefinesTopics
}

// trieOrder returns the positions of the topics in ts, ordered for fast access to an [index], which
// is a hash trie. It does a stable counting sort by the hash bits of the trie's first two levels.
func trieOrder(ts []Listed) []int32 {
	bucketOf := func(t *Listed) uint64 {
		return t.keyHash&levelMask<<hashBitsPerLevel | t.keyHash>>hashBitsPerLevel&levelMask
	}
	var nextPosition [1 << (2 * hashBitsPerLevel)]int32 // for each bucket, the output position of its next topic
	for i := range ts {
		nextPosition[bucketOf(&ts[i])]++
	}
	sum := int32(0)
	for i, n := range nextPosition {
		nextPosition[i], sum = sum, sum+n
	}
	order := make([]int32, len(ts))
	for i := range ts {
		at := &nextPosition[bucketOf(&ts[i])]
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
