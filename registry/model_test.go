package registry

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// model is a simple implementation of the registry: maps that are changed in place, without
// sharing or caches. It has no revisions.
type model struct {
	rules      Rules
	now        time.Duration // all times are measured from the start
	due        time.Duration // when the next sweep is expected, 0 before the first
	lastPause  time.Duration // of the process
	backlogEnd time.Duration // end of the last pause plus backlogReadTime
	lives      map[liveID]*modelLive
	groups     map[string]*modelGroup
	topics     map[string]map[string]modelPart // topic, broker
	mappings   map[string]map[string]*Mapping  // topic, broker
	changed    map[string]time.Duration        // last change of each topic, as the registry says
	wiped      map[string]bool
	// unconfirmed has the topics of each broker that it has not named since it lost its connection.
	unconfirmed map[string][]string
	kv          KV

	// The groups that lost a member in the current transaction, and the address of each lost member that had the
	// smallest id.
	reduced []string
	minGone map[string]string
}

type liveID struct{ cluster, addr string }

type modelLive struct {
	info   MemberInfo
	listed map[string]modelListed
	round  int
	// since is the start of the previous round of registrations, and began is the start of the current round.
	since, began                 time.Duration
	needsFullCompare, ownsTopics bool
	unconfirmed                  bool
	responded                    bool // whether it is known to respond to probes
	seen                         time.Duration
	conn                         string // connection of the last registration or heartbeat, "" for none
	// earlier is the connection of the registration, if it differs from conn and is still open.
	earlier string
}

// modelListed is a topic as a broker registered it, and in which round.
type modelListed struct {
	config TopicConfig
	round  int
}

type modelGroup struct {
	everActing      bool
	cluster, zone   string
	hasZone, acting bool
	members         map[int64]modelMember
}

type modelMember struct {
	addr, cluster string
	filters       []string
}

// modelPart is the entry of one broker in a topic: the data for clients and the registered
// data.
type modelPart struct {
	spec       QueueSpec
	registered TopicConfig
}

func newModel() *model {
	return &model{
		rules: DefaultRules(), lives: map[liveID]*modelLive{}, groups: map[string]*modelGroup{},
		lastPause: -time.Hour, topics: map[string]map[string]modelPart{},
		mappings: map[string]map[string]*Mapping{}, wiped: map[string]bool{}, kv: KV{},
		unconfirmed: map[string][]string{},
	}
}

func (g *modelGroup) idOf(addr string) (int64, bool) {
	for id, m := range g.members {
		if m.addr == addr {
			return id, true
		}
	}
	return 0, false
}

// smallest returns the smallest id; ok is false without members.
func (g *modelGroup) smallest() (id int64, ok bool) {
	if len(g.members) == 0 {
		return 0, false
	}
	return slices.Min(slices.Collect(maps.Keys(g.members))), true
}

// smallestConfirmed is like smallest, but skips unconfirmed members unless their address equals except.
func (m *model) smallestConfirmed(g *modelGroup, except string) (id int64, ok bool) {
	known := modelGroup{members: maps.Clone(g.members)}
	maps.DeleteFunc(known.members, func(_ int64, x modelMember) bool {
		return x.addr != except && m.lives[liveID{x.cluster, x.addr}].unconfirmed
	})
	return known.smallest()
}

// acts returns the id of the member that replaces a missing master: the smallest above 0.
func (g *modelGroup) acts() (id int64, ok bool) {
	if _, master := g.members[0]; master {
		return 0, false
	}
	for i := range g.members {
		if i > 0 && (!ok || i < id) {
			id, ok = i, true
		}
	}
	return id, ok
}

// chooseCluster sets the group's cluster. The cluster stays while any member is registered in it. Otherwise the group
// takes the cluster of the member with the smallest id.
func (g *modelGroup) chooseCluster() {
	for _, m := range g.members {
		if m.cluster == g.cluster {
			return
		}
	}
	id, _ := g.smallest()
	g.cluster = g.members[id].cluster
}

// placed reports whether a registration is still a member of its group.
func (m *model) placed(l *modelLive) bool {
	g := m.groups[l.info.Name]
	if g == nil {
		return false
	}
	x, ok := g.members[l.info.ID]
	return ok && x.addr == l.info.Addr && x.cluster == l.info.Cluster
}

func (m *model) begin() { m.reduced, m.minGone = nil, map[string]string{} }

// end completes a transaction after all its removals and returns the notices.
func (m *model) end() (notices []MinIDChange) {
	for _, name := range m.reduced {
		if m.groups[name] != nil {
			m.unconfirmOrphanedTopics(name)
		}
		if g := m.groups[name]; g != nil && g.acting {
			if _, acts := g.acts(); acts {
				m.eachPart(name, func(p *modelPart) { p.spec.Perm &^= PermWrite })
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.minGone)) {
		if g := m.groups[name]; g != nil && g.acting && m.rules.NotifyMinBrokerIDChanged {
			id, _ := m.smallestConfirmed(g, "")
			n := MinIDChange{Broker: name, MinID: id, MinAddr: g.members[id].addr, OfflineAddr: m.minGone[name]}
			notices = m.notify(notices, n, func(int64) bool { return true })
		}
	}
	return notices
}

// notify adds a notice for the wanted members of the group that are brokers.
func (m *model) notify(to []MinIDChange, n MinIDChange, want func(id int64) bool) []MinIDChange {
	g := m.groups[n.Broker]
	for _, id := range slices.Sorted(maps.Keys(g.members)) {
		x := g.members[id]
		if l := m.lives[liveID{x.cluster, x.addr}]; want(id) && !l.unconfirmed && l.info.Source != FromREST {
			n.NoticeToAddr = append(n.NoticeToAddr, x.addr)
		}
	}
	if n.NoticeToAddr == nil {
		return to
	}
	return append(to, n)
}

func (m *model) eachPart(broker string, f func(*modelPart)) (n int) {
	for _, parts := range m.topics {
		if p, ok := parts[broker]; ok {
			f(&p)
			parts[broker] = p
			n++
		}
	}
	return n
}

func (m *model) dropPart(topic, broker string) {
	delete(m.topics[topic], broker)
	if len(m.topics[topic]) == 0 {
		delete(m.topics, topic)
	}
	delete(m.mappings[topic], broker)
	if len(m.mappings[topic]) == 0 {
		delete(m.mappings, topic)
	}
}

func (m *model) topicsOf(broker string) (out []string) {
	for t, parts := range m.topics {
		if _, ok := parts[broker]; ok {
			out = append(out, t)
		}
	}
	slices.Sort(out)
	return out
}

// removeFromGroup removes a member from its group, and the group with the last member.
func (m *model) removeFromGroup(l *modelLive, idSaid int64) {
	name := l.info.Name
	g := m.groups[name]
	smallest, _ := m.smallestConfirmed(g, l.info.Addr)
	delete(g.members, l.info.ID)
	if len(g.members) == 0 {
		for _, t := range m.topicsOf(name) {
			m.dropPart(t, name)
		}
		delete(m.groups, name)
		delete(m.wiped, name)
		delete(m.unconfirmed, name)
		return
	}
	g.chooseCluster()
	m.reduced = append(m.reduced, name)
	if idSaid == smallest {
		m.minGone[name] = l.info.Addr
	}
}

func (m *model) leave(l *modelLive, idSaid int64) {
	if m.placed(l) {
		m.removeFromGroup(l, idSaid)
	}
	delete(m.lives, liveID{l.info.Cluster, l.info.Addr})
}

// sorted returns the registrations that match want, by cluster and address.
func (m *model) sorted(want func(*modelLive) bool) (out []*modelLive) {
	for _, l := range m.lives {
		if want(l) {
			out = append(out, l)
		}
	}
	slices.SortFunc(out, func(a, b *modelLive) int {
		return cmp.Or(cmp.Compare(a.info.Cluster, b.info.Cluster), cmp.Compare(a.info.Addr, b.info.Addr))
	})
	return out
}

func (m *model) unregister(cluster, name, addr string, id int64) (removed bool, notices []MinIDChange) {
	l := m.lives[liveID{cluster, addr}]
	if l == nil || l.info.Name != name {
		l = nil
		if g := m.groups[name]; g != nil {
			if i, ok := g.idOf(addr); ok {
				l = m.lives[liveID{g.members[i].cluster, addr}]
			}
		}
	}
	if l == nil {
		return false, nil
	}
	m.begin()
	m.leave(l, id)
	return true, m.end()
}

func (m *model) release(conn string) (left int, notices []MinIDChange) {
	m.begin()
	for _, l := range m.sorted(func(l *modelLive) bool { return l.conn == conn || l.earlier == conn }) {
		if l.earlier != "" {
			if l.conn == conn {
				l.conn = l.earlier
			}
			l.earlier = ""
			continue
		}
		if m.now < m.backlogEnd {
			wasConfirmed := !l.unconfirmed
			l.conn, l.unconfirmed, l.needsFullCompare = "", true, true
			if wasConfirmed && m.placed(l) {
				m.unconfirmOrphanedTopics(l.info.Name)
			}
			continue
		}
		if m.placed(l) {
			left++
		}
		m.leave(l, l.info.ID)
	}
	return left, m.end()
}

func (m *model) unconfirmOrphanedTopics(broker string) {
	for _, x := range m.groups[broker].members {
		if !m.lives[liveID{x.cluster, x.addr}].unconfirmed {
			return
		}
	}
	m.unconfirmed[broker] = m.topicsOf(broker)
}

func (m *model) hasExpired(l *modelLive) bool {
	timedOut := m.now-l.seen > l.info.Timeout
	if m.backlogEnd == 0 || l.seen > m.backlogEnd || l.info.Probe.State == ProbeSuspended {
		return timedOut
	}
	return m.now-m.backlogEnd > min(l.info.Timeout, time.Minute) && (timedOut || l.unconfirmed && !l.responded)
}

// sweep returns the expired registrations and the connections that have no members left.
func (m *model) sweep(next time.Duration) (expired []MemberInfo, evicted []string, notices []MinIDChange) {
	if late := m.now - m.due; m.due > 0 && late > 5*time.Second {
		if late > 30*time.Second || m.now-m.lastPause > 90*time.Second {
			m.backlogEnd = m.now + 5*time.Second
		}
		m.lastPause = m.now
	}
	m.due = m.now + next
	m.begin()
	conns := map[string]bool{}
	for _, l := range m.sorted(m.hasExpired) {
		if m.placed(l) {
			expired = append(expired, l.info)
		}
		m.leave(l, l.info.ID)
		conns[l.conn], conns[l.earlier] = true, true
	}
	delete(conns, "")
	for _, l := range m.lives {
		delete(conns, l.conn)
		delete(conns, l.earlier)
	}
	return expired, slices.Sorted(maps.Keys(conns)), m.end()
}

func (m *model) heartbeat(cluster, addr, name, conn string) bool {
	l := m.lives[liveID{cluster, addr}]
	if l == nil {
		return false
	}
	l.seen = m.now
	if conn != "" && l.info.Name == name && l.info.Source == FromRemoting {
		switch {
		case conn == l.conn:
			return true
		case conn == l.earlier:
			l.earlier = ""
		case l.earlier == "":
			l.earlier = l.conn
		}
		l.conn = conn
	}
	return true
}

func (m *model) wipe(broker string) (topics int, known bool) {
	if m.groups[broker] == nil {
		return 0, false
	}
	topics = m.eachPart(broker, func(p *modelPart) { p.spec.Perm &^= PermWrite })
	if topics > 0 {
		m.wiped[broker] = true
	}
	return topics, true
}

func (m *model) restore(broker string, perm func(modelPart) int32) (topics int, known bool) {
	if m.groups[broker] == nil {
		return 0, false
	}
	delete(m.wiped, broker)
	return m.eachPart(broker, func(p *modelPart) { p.spec.Perm = perm(*p) }), true
}

func (m *model) deleteTopic(topic string, from func(name string, g *modelGroup) bool) (out Deleted) {
	out.From, out.MayReturn = []string{}, []string{}
	for _, broker := range slices.Sorted(maps.Keys(m.topics[topic])) {
		g := m.groups[broker]
		if !from(broker, g) {
			continue
		}
		out.From = append(out.From, broker)
		for _, x := range g.members {
			l := m.lives[liveID{x.cluster, x.addr}]
			if _, lists := l.listed[topic]; lists && l.ownsTopics {
				out.MayReturn = append(out.MayReturn, broker)
				break
			}
		}
	}
	for _, broker := range out.From {
		m.dropPart(topic, broker)
	}
	return out
}

func (m *model) declare(topic string, queues []QueueData) (created, ok bool) {
	for _, q := range queues {
		if m.groups[q.Broker] == nil {
			return false, false
		}
	}
	for _, q := range queues {
		p, has := m.topics[topic][q.Broker]
		if p.spec = q.QueueSpec; !has {
			p.registered.QueueSpec = q.QueueSpec
		}
		m.put(topic, q.Broker, p)
		created = created || !has
	}
	return created, true
}

func (m *model) put(topic, broker string, p modelPart) {
	if m.topics[topic] == nil {
		m.topics[topic] = map[string]modelPart{}
	}
	m.topics[topic][broker] = p
}
