package legacy

import (
	"slices"
	"time"

	"fingerpost/registry"
)

// StaleReasonsOf returns the reasons for which [StaleTopics] reports some topics, by name. It is much cheaper for a
// page of a long list.
func StaleReasonsOf(reg *registry.Registry, s *registry.Snapshot, names []string, now time.Time) map[string][]string {
	masterless := make(map[string]bool)
	for _, g := range s.Groups() {
		if !g.HasMaster() {
			masterless[g.Name] = now.Sub(masterlessSince(reg.Tail().Changes, g, now)) > masterGrace
		}
	}
	unlisted := s.UnlistedAmong(names, now)
	reasons := make(map[string][]string)
	for _, name := range names {
		t := s.Topic(name)
		if t == nil {
			continue
		}
		if unlisted[name] {
			reasons[name] = append(reasons[name], staleUnlisted)
		}
		if slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool { return masterless[q.Broker] }) {
			reasons[name] = append(reasons[name], staleNoMaster)
		}
		if isReadOnly(s, t) {
			reasons[name] = append(reasons[name], staleReadOnly)
		}
	}
	return reasons
}
