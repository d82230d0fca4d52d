package registry

import "time"

// UnlistedTopics returns the topics of a broker for which [Snapshot.Unlisted] is true, each with a
// time since which the broker has not registered it.
func (s *Snapshot) UnlistedTopics(broker string, now time.Time) map[string]time.Time {
	g := s.Group(broker)
	if g == nil || s.listsAllTopics(g) {
		return nil
	}
	var newest *recentTopics
	listed := make(map[string]bool, s.BrokerTopicCount(broker))
	for _, m := range g.Members {
		l := s.LiveOf(m)
		if !l.counts {
			continue
		}
		for _, t := range l.topics {
			listed[t.Name] = true
		}
		if newest == nil || l.since.After(newest.since) {
			newest = &l.recentTopics
		}
	}
	if newest == nil {
		return nil
	}
	unlisted := make(map[string]time.Time)
	for t := range s.BrokerTopics(broker) {
		if !listed[t.Name] && s.complete(newest, t, now) {
			unlisted[t.Name] = latest(newest.since, time.UnixMilli(t.ChangedMillis))
		}
	}
	return unlisted
}

// DeleteUnlisted deletes topics, given by broker, in one change, and returns those that it deleted.
// Topics that are not unlisted at that moment stay.
func (r *Registry) DeleteUnlisted(topics map[string][]string, cause Cause) map[string][]string {
	deleted := make(map[string][]string)
	r.update(cause, func(d *draft) {
		before := r.Snapshot() // in the draft, a deletion from one broker makes the topic look new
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
