package overview

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// diagnosisFacts is the input from which the cluster's problems (findings) are detected. Nothing
// changes it after it has been gathered.
type diagnosisFacts struct {
	*convert.View
	stats *topicStats
	// brokerSets are all broker sets that are registered or are remembered from earlier, sorted by
	// name.
	sets []*brokerSet
	// lostTopics maps a topic to the names of the offline brokers that had it. missingTopics maps a
	// topic to the names of the brokers that came back online without it.
	lostTopics, missingTopics map[string][]string
	// findingStartTimes has the start times of the previous findings, by finding ID.
	findingStarts map[string]time.Time
	// sightings records when each problem found by polling brokers was first and last seen, by
	// finding ID. It preserves the start times while polling is paused.
	sightings map[string]sighting

	server Server
	// traffic holds the brokers' statistics. It is nil unless brokers were polled recently.
	traffic *Traffic
	node
}

// node describes how this server relates to its peers, the other name servers.
type node struct {
	hasPeers bool
	// isCatchingUpWithPeers is true if peers may have brokers that this server lacks. routeSourcePeer is the peer
	// whose routes this server relays to clients, or "".
	isCatchingUpWithPeers bool
	routeSourcePeer       string
	// isMirror is true if this process runs as a standalone console. Brokers do not register with it;
	// it copies its registry from nameServers.
	isMirror    bool
	nameServers []api.NameServer
	// brokersAwaitedByMirror have not registered again since an outage of all name servers.
	awaitedByMirror []string
	reports         NodeReports
}

// brokerSet is a master and its slaves (the members). It combines their state in the registry with
// the set's [lossRecord], which remembers the members and topics that the set has lost.
type brokerSet struct {
	name, cluster string
	group         *registry.Group // nil if no member is registered
	// offline lists the offline members whose broker ID no other member has taken, sorted by ID.
	offline []Left
	// awaitsMaster is true if this server has just restarted and the master has yet to register.
	awaitsMaster     bool
	formerTopicCount int
	unwritableSince  time.Time
}

func (s *brokerSet) hasMaster() bool { return s.group != nil && s.group.HasMaster() }

// brokerSetsOf returns every broker set that is registered or has a loss record, sorted by name.
func brokerSetsOf(rs lossRecords, s *registry.Snapshot) []*brokerSet {
	sets := make(map[string]*brokerSet)
	for _, g := range s.Groups() {
		sets[g.Name] = &brokerSet{name: g.Name, cluster: g.Cluster, group: g}
	}
	for name, r := range rs {
		x := cmp.Or(sets[name], &brokerSet{name: name, cluster: r.cluster})
		x.offline = slices.DeleteFunc(slices.Clone(r.offline), func(l Left) bool { return s.Member(name, l.ID) != nil })
		slices.SortFunc(x.offline, func(a, b Left) int { return cmp.Compare(a.ID, b.ID) })
		x.awaitsMaster = slices.ContainsFunc(r.awaited, func(m registry.MemberInfo) bool { return m.ID == 0 })
		x.formerTopicCount, x.unwritableSince = len(r.topics), r.unwritableSince
		sets[name] = x
	}
	return slices.SortedFunc(maps.Values(sets), func(a, b *brokerSet) int { return cmp.Compare(a.name, b.name) })
}

// brokerSetNamed returns a broker set, which is empty if nothing is known of it.
func (f *diagnosisFacts) brokerSetNamed(name string) *brokerSet {
	if i, found := slices.BinarySearchFunc(f.sets, name, func(s *brokerSet, name string) int { return cmp.Compare(s.name, name) }); found {
		return f.sets[i]
	}
	return &brokerSet{name: name}
}

// hasLateHeartbeat reports whether a member has sent no heartbeat for a long time.
func (f *diagnosisFacts) hasLateHeartbeat(l *registry.Live) bool {
	_, isLate := f.heartbeatTimesOf(l)
	return isLate
}

// heartbeatTimesOf returns when a member was last seen, when it expires, and whether its heartbeat
// is late. A standalone console receives no heartbeats, so it uses what its name servers report.
func (f *diagnosisFacts) heartbeatTimesOf(l *registry.Live) (s Silence, isLate bool) {
	if s, isLate = f.reports.Late[l.Addr]; isLate {
		return s, true
	}
	state, _ := f.State(l)
	return Silence{LastSeen: l.LastSeen(), ExpiresAt: l.ExpiresAt()}, state == convert.StateLate
}
