package registry

import (
	"maps"
	"slices"
	"time"
)

// UnlistedAmong returns those of the topics for which [Snapshot.Unlisted] is true on some broker.
func (s *Snapshot) UnlistedAmong(topics []string, now time.Time) map[string]bool {
	unlisted := make(map[string]bool)
	for _, g := range s.Groups() {
		if !s.listsAllTopics(g) {
			maps.Copy(unlisted, s.unlistedIn(g, topics, now))
		}
	}
	return unlisted
}

// listsAllTopics recognizes the usual case without reading any topic: the broker has exactly the
// topics of a member's latest registration.
func (s *Snapshot) listsAllTopics(g *Group) bool {
	table := s.table(g.Name)
	return slices.ContainsFunc(g.Members, func(m Member) bool {
		l := s.LiveOf(m)
		return l.counts && l.basis.table == table && l.latest == table.topics.len()
	})
}

func (s *Snapshot) unlistedIn(g *Group, topics []string, now time.Time) map[string]bool {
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
		if !l.counts {
			continue
		}
		for i := 0; i < len(l.topics) && len(candidates) > 0; i++ {
			delete(candidates, l.topics[i].Name)
		}
		if newest == nil || l.since.After(newest.since) {
			newest = &l.recentTopics
		}
	}
	maps.DeleteFunc(candidates, func(name string, _ bool) bool {
		return newest == nil || !s.complete(newest, s.Topic(name), now)
	})
	return candidates
}
