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

// diagnosisFacts is everything that findings are derived from. Nothing changes it after it has been gathered.
type diagnosisFacts struct {
	*convert.View
	stats *topicStats
	// sets are all broker sets that are registered or have a record, sorted by name.
	sets []*brokerSet
	// Both map a topic to broker names: lostTopics to the brokers that had the topic and are offline, missingTopics to the
	// brokers that came back online without it.
	lostTopics, missingTopics map[string][]string
	// findingStarts has the start times of the previous findings, by finding ID.
	findingStarts map[string]time.Time
	// sightings keeps the start times of the console's findings across pauses in polling, by finding ID.
	sightings map[string]sighting

	server  Server
	traffic *Traffic // nil unless the console has read brokers recently
	node
}

// node is the state of this server among the name servers.
type node struct {
	hasPeers bool
	// isCatchingUpWithPeers is true if peers may have brokers that this server lacks. routeSourcePeer is the peer
	// whose routes this server relays to clients, or "".
	isCatchingUpWithPeers bool
	routeSourcePeer       string
	// isMirror is true in a console, whose registry is a copy read from nameServers.
	// awaitedByMirror lists the brokers that have not registered again since an outage of all name servers.
	isMirror        bool
	nameServers     []api.NameServer
	awaitedByMirror []string
	reports         NodeReports
}

// brokerSet is a master and its slaves. It combines their state in the registry with a copy of their [record].
type brokerSet struct {
	name, cluster string
	group         *registry.Group // nil if no member is registered
	// offline lists the offline members whose broker ID no other member has taken, sorted by ID.
	offline          []Left
	awaitsMaster     bool
	formerTopicCount int
	unwritableSince  time.Time
}

func (s *brokerSet) hasMaster() bool { return s.group != nil && s.group.HasMaster() }

// brokerSetsOf joins the records and the registry.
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

// heartbeatTimesOf returns a member's heartbeat times, and whether its heartbeat is late. A console receives no heartbeats, so
// it relies on the reports of its name servers.
func (f *diagnosisFacts) heartbeatTimesOf(l *registry.Live) (s Silence, isLate bool) {
	if s, isLate = f.reports.Late[l.Addr]; isLate {
		return s, true
	}
	state, _ := f.State(l)
	return Silence{LastSeen: l.LastSeen(), ExpiresAt: l.ExpiresAt()}, state == convert.StateLate
}
