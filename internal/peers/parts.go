package peers

import (
	"slices"

	"fingerpost/registry"
)

// A broker with enableSplitRegistration sends its topics in parts, and nothing marks the first or the last. A server
// that has just started can therefore only tell from a peer that it lacks some.

// TopicCounts returns how many topics each master registers at least, by broker name. A count that is too high would
// make a peer wait in vain.
func TopicCounts(s *registry.Snapshot) map[string]int {
	counts := make(map[string]int)
	var listed []string
	for _, g := range s.Groups() {
		if master := masterThatMaySplit(s, g.Name); master != nil {
			listed = slices.AppendSeq(listed[:0], master.ListedTopics())
			counts[g.Name] = min(countWithoutDropped(s, g.Name, listed), s.BrokerTopicCount(g.Name))
		}
	}
	return counts
}

// countWithoutDropped counts the topics of a master's recent registrations, which are ordered from the latest to the
// oldest. Those that the master has dropped are therefore at the end: deleted topics, and retry and DLQ topics, of whose
// deletion no name server may be told.
func countWithoutDropped(s *registry.Snapshot, broker string, listed []string) int {
	for i, name := range slices.Backward(listed) {
		t := s.Topic(name)
		if t == nil || isRetryOrDLQ(name) {
			continue
		}
		if _, isOnBroker := t.Queue(broker); isOnBroker {
			return i + 1
		}
	}
	return 0
}

// partlyRegistered returns the names of the broker sets whose master has sent the peer more topics than this server.
func partlyRegistered(s *registry.Snapshot, inv *inventory) map[string]bool {
	names := make(map[string]bool)
	for name, peerCount := range inv.topicCounts {
		master := masterThatMaySplit(s, name)
		isSameMaster := master != nil && inv.members[memberKey{broker: name, addr: master.Addr}].rank() == confirmedMaster
		if isSameMaster && s.BrokerTopicCount(name) < peerCount && listedTopicCount(master) < peerCount {
			names[name] = true
		}
	}
	return names
}

// masterThatMaySplit returns the set's master if it is confirmed and registers over remoting, and otherwise nil.
func masterThatMaySplit(s *registry.Snapshot, broker string) *registry.Live {
	master := s.Member(broker, 0)
	if master == nil || master.Source != registry.FromRemoting || master.Unconfirmed() {
		return nil
	}
	return master
}

func listedTopicCount(master *registry.Live) (n int) {
	for range master.ListedTopics() {
		n++
	}
	return n
}
