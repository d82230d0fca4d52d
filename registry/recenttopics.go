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
func (r recentTopics) withRegistration(s *Snapshot, incoming Topics, now time.Time) recentTopics {
	switch {
	case r.roundStart.IsZero():
		r.prevRoundStart, r.roundStart = now, now
	case now.Sub(laterOf(r.roundStart, s.reg.expiryDelays.backlogEnd())) >= registrationRound:
		r.topics, r.roundTopicCount, r.prevRoundStart, r.roundStart = r.topics[:r.roundTopicCount], 0, r.roundStart, now
	}
	if len(incoming) == 1 && !r.contains(incoming[0].Name) {
		return r.withNewTopic(s, incoming[0])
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
	return r
}

// contains does a linear search. It compares hashes first, so that it need not read the names.
func (r recentTopics) contains(topic string) bool {
	keyHash := hashString(topic)
	return slices.ContainsFunc(r.topics, func(t *Listed) bool { return t.keyHash == keyHash && t.Name == topic })
}

// withNewTopic is a shortcut of withChangedTopicList, for a topic that the broker has just created.
func (r recentTopics) withNewTopic(s *Snapshot, t Listed) recentTopics {
	t.keyHash = hashString(t.Name)
	r.topics = slices.Concat([]*Listed{s.internListed(&t)}, r.topics)
	r.latestTopicCount = 1
	r.roundTopicCount++
	r.lastListCount++
	r.currentTopicCount = min(r.currentTopicCount+1, len(r.topics)) // a new round may have dropped topics
	return r
}

// withChangedTopicList is the slow path of withRegistration, for incoming topics whose names or
// order have changed. It moves them to the front, and reuses those of knownTopics that are unchanged.
func (r recentTopics) withChangedTopicList(s *Snapshot, incoming Topics, knownTopics []*Listed) recentTopics {
	positions := newTopicPositions(incoming)
	incoming = positions.topics
	topics := make([]*Listed, len(incoming), max(len(incoming), len(knownTopics)))
	isRepeated := make([]bool, len(knownTopics))
	roundTopicCount := r.roundTopicCount + len(incoming)
	// Search from the end, where the next part of a split list is, and stop when all its topics are found.
	searchedFrom := len(knownTopics)
	for missing := len(incoming); missing > 0 && searchedFrom > 0; {
		searchedFrom--
		if at, ok := positions.find(knownTopics[searchedFrom]); ok {
			topics[at], isRepeated[searchedFrom] = knownTopics[searchedFrom], true
			missing--
		}
	}
	topics = append(topics, knownTopics[:searchedFrom]...)
	for i := searchedFrom; i < len(knownTopics); i++ {
		if !isRepeated[i] {
			topics = append(topics, knownTopics[i])
		} else if i < r.roundTopicCount {
			roundTopicCount-- // it was counted twice
		}
	}
	for i := range incoming {
		if known := topics[i]; known == nil || known.Config != incoming[i].Config {
			topics[i] = s.internListed(&incoming[i])
		}
	}
	r.currentTopicCount, r.lastListCount = r.countsAfter(len(incoming), isRepeated)
	r.topics, r.latestTopicCount, r.roundTopicCount = topics, len(incoming), roundTopicCount
	return r
}

// countsAfter returns currentTopicCount and lastListCount after a registration of incomingCount topics. isRepeated
// tells which of r.topics are among them.
func (r recentTopics) countsAfter(incomingCount int, isRepeated []bool) (current, lastList int) {
	current = incomingCount
	repeated, repeatedFromLastList, upToOldestRepeated := 0, 0, 0
	for i := range min(r.currentTopicCount, len(r.topics)) {
		if !isRepeated[i] {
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
	case incomingCount <= 1:
		return current, r.lastListCount + incomingCount - repeatedFromLastList
	case repeatedFromLastList > min(incomingCount, r.lastListCount)/2: // consecutive parts of a split list would not overlap
		current = incomingCount
	case repeated > incomingCount/2: // this part has come round again, so any older topic would have been in a part since
		current = upToOldestRepeated
	}
	return current, incomingCount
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
