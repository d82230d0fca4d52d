package registry

import (
	"maps"
	"slices"
	"time"
)

// UnlistedAmong returns the subset of topics that are unlisted. A topic is unlisted if the registry
// still has its queues on a broker set whose registrations no longer include it: see
// [Snapshot.Unlisted].
func (s *Snapshot) UnlistedAmong(topics []string, now time.Time) map[string]bool {
	unlisted := make(map[string]bool)
	for _, g := range s.Groups() {
		if !s.registersAllStoredTopics(g) {
			maps.Copy(unlisted, s.unlistedTopicsInBrokerSet(g, topics, now))
		}
	}
	return unlisted
}

// registersAllStoredTopics reports whether a broker of the set g sent exactly the set's stored
// topics in its latest registration. This is the usual case, and is detected without iterating over
// the topics.
func (s *Snapshot) registersAllStoredTopics(g *Group) bool {
	table := s.topicTableOf(g.Name)
	return slices.ContainsFunc(g.Members, func(m Member) bool {
		l := s.LiveOf(m)
		return l.definesGroupTopics && l.inputsAfterApply.table == table && l.latestTopicCount == table.topics.len()
	})
}

func (s *Snapshot) unlistedTopicsInBrokerSet(g *Group, topics []string, now time.Time) map[string]bool {
	candidates := make(map[string]bool)
	for _, name := range topics {
		if t := s.Topic(name); t != nil {
			if _, has := t.Queue(g.Name); has {
				candidates[name] = true
			}
		}
	}
	var newestTopicList *recentTopics
	for _, m := range g.Members {
		l := s.LiveOf(m)
		if !l.definesGroupTopics {
			continue
		}
		for i := 0; i < len(l.topics) && len(candidates) > 0; i++ {
			delete(candidates, l.topics[i].Name)
		}
		if newestTopicList == nil || l.prevRoundStart.After(newestTopicList.prevRoundStart) {
			newestTopicList = &l.recentTopics
		}
	}
	// The remaining candidates are in no recent registration. Drop those for which it is too early
	// to conclude that the broker has deleted them.
	maps.DeleteFunc(candidates, func(name string, _ bool) bool {
		return newestTopicList == nil || !s.absenceProvesDeletion(newestTopicList, s.Topic(name), now)
	})
	return candidates
}
