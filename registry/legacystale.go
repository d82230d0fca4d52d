package registry

import "time"

// UnlistedTopics returns the topics that a broker no longer registers: see [Snapshot.Unlisted]. The map's value is a
// time since which no registration of the broker has contained the topic.
func (s *Snapshot) UnlistedTopics(broker string, now time.Time) map[string]time.Time {
	g := s.Group(broker)
	if g == nil || s.listsAllTopics(g) {
		return nil
	}
	var newest *recentTopics
	listed := make(map[string]bool, s.BrokerTopicCount(broker))
	for _, m := range g.Members {
		l := s.LiveOf(m)
		if !l.definesGroupTopics {
			continue
		}
		for _, t := range l.topics {
			listed[t.Name] = true
		}
		if newest == nil || l.prevRoundStart.After(newest.prevRoundStart) {
			newest = &l.recentTopics
		}
	}
	if newest == nil {
		return nil
	}
	unlisted := make(map[string]time.Time)
	for t := range s.BrokerTopics(broker) {
		if !listed[t.Name] && s.absenceProvesDeletion(newest, t, now) {
			unlisted[t.Name] = laterOf(newest.prevRoundStart, time.UnixMilli(t.ChangedMillis))
		}
	}
	return unlisted
}

// DeleteUnlisted deletes topics in one change, and returns the deleted topics. Both maps are keyed by broker name. A
// topic is deleted only if it is still [Snapshot.Unlisted].
func (r *Registry) DeleteUnlisted(topics map[string][]string, cause Cause) map[string][]string {
	deleted := make(map[string][]string)
	r.update(cause, func(d *draft) {
		// Check against the snapshot from before this transaction. A recently changed topic never counts as unlisted,
		// so in the draft, deleting a topic from one broker would prevent its deletion from the others.
		before := r.Snapshot()
		for broker, names := range topics {
			unlisted := before.UnlistedTopics(broker, r.now())
			for _, name := range names {
				if _, ok := unlisted[name]; ok {
					delete(unlisted, name)
					d.dropQueue(name, broker)
					deleted[broker] = append(deleted[broker], name)
				}
			}
		}
	})
	return deleted
}
