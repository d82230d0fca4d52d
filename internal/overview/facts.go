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

// facts is everything that findings are derived from. Nothing changes it after it has been gathered.
type facts struct {
	*convert.View
	stats *topicStats
	// sets are all broker sets that are registered or have a record, sorted by name.
	sets []*set
	// lost and missed have, by topic, the brokers that left with it or came back without it.
	lost, missed map[string][]string
	// starts is when the previous findings began, by ID.
	starts map[string]time.Time

	server  Server
	traffic *Traffic // nil unless the console has read brokers recently
	node
}

// node is the state of this server among the name servers.
type node struct {
	hasPeers bool
	// isBehind is whether peers may have brokers that it lacks, and routeSource the peer whose routes
	// clients get, or "".
	isBehind    bool
	routeSource string
	// isMirror is whether the registry is a copy of nameServers. mirrorAwaits are then the brokers that have
	// not registered again since an outage of them all.
	isMirror     bool
	nameServers  []api.NameServer
	mirrorAwaits []string
	reports      NodeReports
}

// set is a broker set with what it has now, and a copy of what its record says.
type set struct {
	name, cluster string
	group         *registry.Group // nil if no member is registered
	// left are its offline members whose ids are free, sorted by id.
	left         []Left
	awaitsMaster bool
	formerTopics int
	since        time.Time
}

func (s *set) hasMaster() bool { return s.group != nil && s.group.HasMaster() }

// setsOf joins the records and the registry.
func setsOf(rs records, s *registry.Snapshot) []*set {
	sets := make(map[string]*set)
	for _, g := range s.Groups() {
		sets[g.Name] = &set{name: g.Name, cluster: g.Cluster, group: g}
	}
	for name, r := range rs {
		x := cmp.Or(sets[name], &set{name: name, cluster: r.cluster})
		x.left = slices.DeleteFunc(slices.Clone(r.left), func(l Left) bool { return s.Member(name, l.ID) != nil })
		slices.SortFunc(x.left, func(a, b Left) int { return cmp.Compare(a.ID, b.ID) })
		x.awaitsMaster = slices.ContainsFunc(r.awaited, func(m registry.MemberInfo) bool { return m.ID == 0 })
		x.formerTopics, x.since = len(r.topics), r.since
		sets[name] = x
	}
	return slices.SortedFunc(maps.Values(sets), func(a, b *set) int { return cmp.Compare(a.name, b.name) })
}

// set returns a broker set, which is empty if nothing is known of it.
func (f *facts) set(name string) *set {
	if i, found := slices.BinarySearchFunc(f.sets, name, func(s *set, name string) int { return cmp.Compare(s.name, name) }); found {
		return f.sets[i]
	}
	return &set{name: name}
}

// isLate reports whether a member has sent no heartbeat for a long time.
func (f *facts) isLate(l *registry.Live) bool {
	_, isLate := f.silenceOf(l)
	return isLate
}

// silenceOf returns the times of a member that is late. A console gets no heartbeats, but its name servers do.
func (f *facts) silenceOf(l *registry.Live) (s Silence, isLate bool) {
	if s, isLate = f.reports.Late[l.Addr]; isLate {
		return s, true
	}
	state, _ := f.State(l)
	return Silence{LastSeen: l.LastSeen(), ExpiresAt: l.ExpiresAt()}, state == convert.StateLate
}
