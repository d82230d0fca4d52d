package registry

import (
	"cmp"
	"slices"
	"time"
)

// What a registration does to the topics of its broker:
//
//	it names a topic                              the broker has it from now on
//	 … as the broker registered it before         nothing, whatever its data version is
//	 … that somebody has wiped or changed here    the same: that stays until the broker registers it otherwise
//	 … and the group ever allowed acting masters  a new data version sets its write permission, unless it is wiped
//	 … and the broker has just come or returned   its word counts, not what was here
//	it does not name a topic                      the broker still has it: this may be a part of its list
//	 … and none has named it for a full round     it has left, and is removed if it is unconfirmed or the rules say so
//	 … and the sender is a service over REST      it leaves at once
//	it is a slave whose master is registered      nothing

// plan is the effect of a registration on a state. It remains valid while the state that it
// depends on is unchanged.
type plan struct {
	reg    *Registration
	before basis  // state before the registration
	key    string // key of live
	// live is the last registration of the address in its cluster. otherGroup is the same if
	// it belongs to another broker name, from which it is removed.
	live, otherGroup *Live
	// own is the member of the group with the same address, rival the one with the same id.
	own, rival *Live

	refusal *Error // the fields below are then unset
	clash   Error  // with another broker, if the registration is accepted nevertheless
	group   *Group // group after the registration

	recentTopics recentTopics
	topics       []*Listed      // registered topics, each once
	counts       bool           // whether the topics are those of the group
	readOnly     bool           // whether the member acts as master
	table        index[*Listed] // the broker's topics, if it had none before
	changed      []*Listed      // new and changed topics
	removed      []*Listed      // topics removed from the broker
	unconfirmed  index[*Listed] // the broker's topics that stay unconfirmed
	// isReturn is whether the member has just come or changed its role, while the broker already had topics here.
	isReturn bool
}

// plan returns the effect of a registration.
func (s *Snapshot) plan(sent *Registration, now time.Time) *plan {
	reg := new(*sent) // a plan changes the data version, and may have to be made again
	p := &plan{
		reg: reg, key: liveKey(reg.Cluster, reg.Addr),
		before: basis{group: s.groups.get(reg.Name), table: s.tables.get(reg.Name), rules: s.rules},
	}
	p.live = s.lives.get(p.key)
	p.buildGroup(s)
	p.keepVersion()
	if p.refusal = p.checkConflicts(); p.refusal != nil {
		return p
	}
	p.findConflict()
	last := cmp.Or(p.own, new(Live))
	if !last.Unconfirmed() { // else its first round begins
		p.recentTopics = last.recentTopics
	}
	p.unconfirmed = s.table(reg.Name).unconfirmed
	if reg.Topics == nil {
		p.counts = last.counts && last.ID == reg.ID
		p.recentTopics.latest = 0
		return p
	}
	acts := reg.ID > 0 && reg.Acting != ActingUnset && p.group.smallest() == reg.ID
	p.counts = reg.ID == 0 || acts
	p.readOnly = acts && p.group.Acting
	p.compareTopics(s, last, now)
	p.increaseVersion(now)
	return p
}

// stillValid reports whether the plan would be the same for s.
func (p *plan) stillValid(s *Snapshot) bool {
	stands := func(l *Live) bool { return l == nil || l == s.lives.get(l.k) }
	return p.before == (basis{group: s.groups.get(p.reg.Name), table: s.tables.get(p.reg.Name), rules: s.rules}) &&
		p.live == s.lives.get(p.key) && p.otherGroup == nil && stands(p.own) && stands(p.rival)
}

// buildGroup determines the members of the group. Each address and each id is unique.
func (p *plan) buildGroup(s *Snapshot) {
	reg, old := p.reg, p.before.group
	if p.live != nil && p.live.Name != reg.Name && s.Placed(p.live) {
		p.otherGroup = p.live
	}
	p.group = &Group{Name: reg.Name, Cluster: reg.Cluster, Zone: reg.Zone, HasZone: reg.HasZone, Acting: reg.Acting == ActingOn}
	p.group.everActing = p.group.Acting || old != nil && old.everActing
	m := Member{ID: reg.ID, Addr: reg.Addr, Cluster: reg.Cluster, Service: reg.Service}
	if old != nil {
		for _, o := range old.Members {
			switch {
			case o.Addr == reg.Addr:
				p.own = s.LiveOf(o)
				if o.Cluster == reg.Cluster {
					m.Filters = o.Filters
				}
			case o.ID == reg.ID:
				p.rival = s.LiveOf(o)
			default:
				p.group.Members = append(p.group.Members, o)
			}
		}
	}
	if reg.HasFilters {
		m.Filters = reg.Filters
	}
	if len(m.Filters) == 0 {
		m.Filters = nil
	}
	p.group.Members = append(p.group.Members, m)
	slices.SortFunc(p.group.Members, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	if old != nil {
		p.group.chooseCluster(old.Cluster)
		if p.group.equal(old) {
			p.group = old
		}
	}
}

// maxMembers is the maximum number of members of a group. Each change of a group copies its members, so the
// end of a connection with ten thousand of them would hold up everybody for seconds.
const maxMembers = 256

// checkConflicts returns the first conflict because of which the registration is refused, or nil.
// Registrations over remoting always replace those over REST.
func (p *plan) checkConflicts() *Error {
	reg, group, rest := p.reg, p.before.group, p.reg.Source == FromREST
	switch {
	case len(p.group.Members) > maxMembers:
		return &Error{Kind: Invalid, Field: "brokerName", Message: "the broker name has {n} members already", Args: []any{"n", maxMembers}}

	case rest && !reg.Takeover && p.otherGroup != nil:
		return conflict(addressInUse, "brokerAddr", "the address belongs to broker {broker}", "broker", p.otherGroup.Name)

	case rest && p.group.Cluster != reg.Cluster:
		return conflict(inOtherCluster, "clusterName", "the broker name belongs to cluster {cluster}", "cluster", p.group.Cluster)

	case rest && !reg.Takeover && p.checkOwner() != nil:
		return p.checkOwner()

	case p.rival != nil && !p.rival.Unconfirmed() && p.rival.Cluster == reg.Cluster && p.rival.Version.State > reg.Version.State &&
		(rest || p.rival.Source == FromRemoting):
		return conflict(staleState, "", "the broker id is in use by {addr} with a higher state version", "addr", p.rival.Addr)

	case !rest && !reg.Saved && reg.Topics.single() && (group == nil || group.Addr(reg.ID) == ""):
		return conflict(singleTopic, "", "an unregistered broker cannot register a single topic")
	}
	return nil
}

func (p *plan) checkOwner() *Error {
	for _, l := range []*Live{p.own, p.rival} {
		if l != nil {
			if err := (Claim{Owner: p.reg.Owner}).check(l, heldByRemoting); err != nil {
				return err
			}
		}
	}
	return nil
}

// findConflict sets the conflict of a registration that is accepted.
func (p *plan) findConflict() {
	switch {
	case p.group.Cluster != p.reg.Cluster:
		p.clash = *conflict(inOtherCluster, "", "the broker name belongs to cluster {cluster}", "cluster", p.group.Cluster)
	case p.rival != nil && p.before.group.Cluster != p.reg.Cluster:
		p.clash = *conflict(inOtherCluster, "", "the broker name belonged to cluster {cluster}, and the id to {addr}", "cluster", p.before.group.Cluster, "addr", p.rival.Addr)
	case p.rival != nil && p.own == nil && p.reg.Source == FromRemoting: // otherwise a change of role, or requested by the owner
		p.clash = *conflict(placeTaken, "", "the broker id was in use by {addr}", "addr", p.rival.Addr)
	}
}

// compareTopics determines which topics are listed, changed and removed. last is the member's last
// registration.
func (p *plan) compareTopics(s *Snapshot, last *Live, now time.Time) {
	recent := p.recentTopics
	p.recentTopics, p.table = recent.add(s, p.reg.Topics, now)
	p.topics = p.recentTopics.topics[:p.recentTopics.latest]
	if p.reg.Replace {
		p.recentTopics.topics, p.recentTopics.recent = p.topics, p.recentTopics.latest
	}
	if !p.counts {
		return
	}
	if p.before.table == nil {
		// Insert in the order of the index of all topics, which is faster.
		if p.table.len() == 0 { // the sender listed the same before, but as a slave
			p.table = indexOf(p.topics)
		}
		p.changed = slices.AppendSeq(make([]*Listed, 0, len(p.topics)), p.table.all())
		return
	}
	p.isReturn = !last.counts || last.ID != p.reg.ID || last.Acting != p.reg.Acting
	// With a new data version, a slave that acts as master makes the topics that it names read-only. A master, or a
	// first slave without the acting flag, makes them writable again. Each part of a list has a new version.
	isNewVersion := last.Version != p.reg.Version
	closes := isNewVersion && p.readOnly
	opens := isNewVersion && !p.readOnly && p.group.everActing && p.before.table.wipe == nil
	// What was registered last is what the broker has here if nobody has changed that since.
	untouched := !p.isReturn && !closes && !opens && last.basis.table == p.before.table
	for i, l := range p.topics {
		if untouched && i < recent.latest && recent.topics[i] == l {
			continue
		}
		registered, seen := s.part(l, p.before.table)
		switchesPerm := closes && seen.Writable() || opens && !seen.Writable() && l.Config.Writable()
		if registered == nil || registered.Config != l.Config || switchesPerm || p.isReturn && seen != p.spec(l) {
			p.changed = append(p.changed, l)
		}
	}
	if p.reg.Replace || p.before.rules.DeleteTopicWithBrokerRegistration || p.unconfirmed.len() > 0 {
		p.sortOutUnlisted(s, now)
	}
}

// sortOutUnlisted determines which of the topics that the member has not named recently are removed, and which
// stay unconfirmed.
func (p *plan) sortOutUnlisted(s *Snapshot, now time.Time) {
	listed := make(map[string]bool, len(p.recentTopics.topics))
	for _, l := range p.recentTopics.topics {
		listed[l.Name] = true
	}
	var unconfirmed []*Listed
	for l := range p.before.table.topics.all() {
		if listed[l.Name] {
			continue
		}
		isUnconfirmed := p.unconfirmed.getHashed(l.Name, l.h) != nil
		hasLeft := isUnconfirmed && s.spansRound(&p.recentTopics, now) ||
			p.before.rules.DeleteTopicWithBrokerRegistration && s.complete(&p.recentTopics, s.topics.getHashed(l.Name, l.h), now)
		switch {
		case p.reg.Replace || hasLeft:
			p.removed = append(p.removed, l)
		case isUnconfirmed:
			unconfirmed = append(unconfirmed, l)
		}
	}
	p.unconfirmed = indexOf(unconfirmed)
}

// part returns the registered configuration of a topic in a broker's table and the queues that
// routes show.
func (s *Snapshot) part(l *Listed, tab *table) (registered *Listed, seen QueueSpec) {
	if registered = tab.topics.getHashed(l.Name, l.h); registered != nil {
		seen = s.topics.getHashed(l.Name, l.h).layout.find(tab.broker).QueueSpec
	}
	return registered, seen
}

// spec returns the queues that routes show for a listed topic.
func (p *plan) spec(l *Listed) QueueSpec {
	q := l.Config.QueueSpec
	if p.readOnly {
		q.Perm &^= PermWrite
	}
	return q
}

// keepVersion sets the data version of a registration without one to that of the member it
// replaces.
func (p *plan) keepVersion() {
	for _, l := range []*Live{p.rival, p.own} {
		if l != nil && p.reg.KeepVersion {
			p.reg.Version = l.Version
		}
	}
}

// increaseVersion increases this data version if the topics change.
func (p *plan) increaseVersion(now time.Time) {
	if p.reg.KeepVersion && len(p.changed)+len(p.removed) > 0 {
		p.reg.Version.Timestamp = now.UnixMilli()
		p.reg.Version.Counter++
	}
}
