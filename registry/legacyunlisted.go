package registry

import (
	"maps"
	"slices"
	"time"
)

// UnlistedAmong returns the subset of topics that at least one broker no longer registers: see [Snapshot.Unlisted].
func (s *Snapshot) UnlistedAmong(topics []string, now time.Time) map[string]bool {
	unlisted := make(map[string]bool)
	for _, g := range s.Groups() {
		if !s.listsAllTopics(g) {
			maps.Copy(unlisted, s.unlistedTopicsInGroup(g, topics, now))
		}
	}
	return unlisted
}

// listsAllTopics reports whether the stored topics of a broker set are exactly the topics in the latest registration of
// one of its brokers. This is the usual case, and is detected without reading any topic.
func (s *Snapshot) listsAllTopics(g *Group) bool {
	table := s.topicTableOf(g.Name)
	return slices.ContainsFunc(g.Members, func(m Member) bool {
		l := s.LiveOf(m)
		return l.definesGroupTopics && l.inputsAfterApply.table == table && l.latestTopicCount == table.topics.len()
	})
}

func (s *Snapshot) unlistedTopicsInGroup(g *Group, topics []string, now time.Time) map[string]bool {
	candidates := make(map[string]bool)
	for _, name := range topics {
		if t := s.Topic(name); t != nil {
			if _, has := t.Queue(g.Name); has {
				candidates[name] = true
			}
		}
	}
	var newest *recentTopics
	for _, m := range g.Members {
		l := s.LiveOf(m)
		if !l.definesGroupTopics {
			continue
		}
		for i := 0; i < len(l.topics) && len(candidates) > 0; i++ {
			delete(candidates, l.topics[i].Name)
		}
		if newest == nil || l.prevRoundStart.After(newest.prevRoundStart) {
			newest = &l.recentTopics
		}
	}
	maps.DeleteFunc(candidates, func(name string, _ bool) bool {
		return newest == nil || !s.absenceProvesDeletion(newest, s.Topic(name), now)
	})
	return candidates
}
