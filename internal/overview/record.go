package overview

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

const (
	// maxLeft is the maximum number of members that left and are remembered.
	maxLeft = 2000
	// returnTime is how long after a start brokers have to register again. They do so once a minute
	// at least. Those of a restored registry expire later.
	returnTime = 75 * time.Second
)

// Left is a member that left and has not come back.
type Left struct {
	registry.MemberInfo
	At     time.Time
	Reason api.Sentence
	// LastSeen is the time of its last heartbeat, or zero if that is not known.
	LastSeen time.Time
}

// leftBy returns the member that a change removed.
func leftBy(c *registry.Change, m *registry.MemberChange) Left {
	l := Left{MemberInfo: *m.Before, At: c.Time, Reason: headline.Departure(m, c.Cause)}
	if c.Cause.Action != headline.ActionMirror { // a console gets no heartbeats
		l.LastSeen = m.LastSeen
	}
	return l
}

// Member returns the last known values of the member.
func (l *Left) Member(v *convert.View) api.Member {
	out := v.GoneMember(&l.MemberInfo, l.At, l.Reason)
	if !l.LastSeen.IsZero() {
		out.LastUpdateTimestamp = l.LastSeen.UnixMilli()
	}
	return out
}

// record is what a broker set had and lacks now. What it has now is in the registry. A set that lacks nothing
// has no record.
type record struct {
	cluster string
	left    []Left
	// newcomers counts the members that arrived while another was missing, and replaced nobody.
	newcomers int
	// awaited were registered when the last process ended, and still have time to register again.
	awaited []registry.MemberInfo
	topics  map[string]formerTopic
	// since is since when the set has taken no messages without a break, or zero if it takes them.
	since time.Time
}

// records are by broker name. Watcher.mu guards them.
type records map[string]*record

// of returns the record of a broker set, which it creates if necessary.
func (rs records) of(broker, cluster string) *record {
	if rs[broker] == nil {
		rs[broker] = &record{topics: make(map[string]formerTopic)}
	}
	rs[broker].cluster = cmp.Or(cluster, rs[broker].cluster)
	return rs[broker]
}

// add takes in a change. before is an earlier state, s the one after the change or a later one.
func (rs records) add(c *registry.Change, before, s *registry.Snapshot) {
	rs.noteDeletedTopics(c, s)
	vacated := make(map[string]int64) // old ids of addresses that have a new one
	for i := range c.Members {
		m := &c.Members[i]
		if m.Op == registry.OpRejected || m.OfProbe() {
			continue
		}
		rs.noteFormerTopics(m, c, before, s)
		isServiceEnding := m.Op == registry.OpDeleted && m.Code == "" && m.Before.Source == registry.FromREST
		switch {
		case m.After != nil:
			rs.arrive(m, vacated, c.Time)
		case m.Code == "address-moved":
			vacated[m.Before.Addr] = m.ID
		case !isServiceEnding: // nobody misses a service that unregisters
			rs.leave(leftBy(c, m))
		}
	}
}

func (rs records) leave(l Left) {
	r := rs.of(l.Name, l.Cluster)
	r.left = slices.DeleteFunc(r.left, func(x Left) bool { return x.ID == l.ID || x.Addr == l.Addr })
	r.left = append(r.left, l)
	r.awaited = slices.DeleteFunc(r.awaited, func(m registry.MemberInfo) bool { return m.Addr == l.Addr })
}

// arrive takes in a registration. A slave that becomes the master leaves its own id to the old master.
func (rs records) arrive(m *registry.MemberChange, vacated map[string]int64, at time.Time) {
	is, was := m.After, m.Before
	from, changedID := vacated[is.Addr]
	if was != nil && was.Addr == is.Addr && was.ID != is.ID {
		from, changedID = was.ID, true
	}
	if r := rs[is.Name]; r != nil && changedID {
		r.swapID(is, from)
	} else if r != nil {
		r.welcome(is, was == nil)
	}
	if changedID && was != nil && was.Addr != is.Addr {
		displaced := Left{MemberInfo: *was, At: at, Reason: lang.Say("replaced by another broker")}
		displaced.ID = from
		rs.leave(displaced)
	}
}

// welcome forgets the member that a registration brings back: the same address, or another one with its id.
// Slaves are alike, and so are members without a role yet, so a new one replaces any that left.
func (r *record) welcome(m *registry.MemberInfo, isNew bool) {
	switch {
	case r.forget(func(l Left) bool { return l.Addr == m.Addr }):
	case r.forget(func(l Left) bool { return l.ID == m.ID }):
	case !isNew || m.ID == 0:
	case r.forget(func(l Left) bool { return l.ID != 0 }):
	case len(r.left) > 0:
		r.newcomers++
	}
}

// swapID gives a member's former id to the one that left with its new id. If a newcomer has made up the
// number of members meanwhile, nobody is missing any more.
func (r *record) swapID(m *registry.MemberInfo, former int64) {
	r.forget(func(l Left) bool { return l.Addr == m.Addr })
	switch i := slices.IndexFunc(r.left, func(l Left) bool { return l.ID == m.ID }); {
	case i < 0:
	case r.newcomers > 0:
		r.left = slices.Delete(r.left, i, i+1)
		r.newcomers--
	default:
		r.left[i].ID = former
	}
}

// forget removes the first member that left and matches, and reports whether there was one.
func (r *record) forget(matches func(Left) bool) bool {
	i := slices.IndexFunc(r.left, matches)
	if i >= 0 {
		r.left = slices.Delete(r.left, i, i+1)
	}
	return i >= 0
}

// settle brings the records up to date with a snapshot that has all changes that were taken in.
func (rs records) settle(s *registry.Snapshot, now time.Time) {
	oldest := now.Add(-dayLong)
	if all := rs.left(); len(all) > maxLeft {
		slices.SortFunc(all, func(a, b Left) int { return b.At.Compare(a.At) })
		oldest = all[maxLeft-1].At
	}
	for name, r := range rs {
		r.left = slices.DeleteFunc(r.left, func(l Left) bool { return l.At.Before(oldest) })
		r.awaited = slices.DeleteFunc(r.awaited, func(m registry.MemberInfo) bool { return hasReturned(s.Group(name), &m) })
		if len(r.left) == 0 {
			r.newcomers = 0
		}
	}
	rs.settleTopics(s)
	for _, g := range s.Groups() {
		if !g.HasMaster() || masterIsSuspended(g) || s.Wiped(g.Name) != nil {
			rs.of(g.Name, g.Cluster)
		}
	}
	for name, r := range rs {
		r.settleSince(s, name, now)
		if len(r.left)+len(r.awaited)+len(r.topics) == 0 && r.since.IsZero() {
			delete(rs, name)
		}
	}
}

func hasReturned(g *registry.Group, m *registry.MemberInfo) bool {
	return g != nil && slices.ContainsFunc(g.Members, func(x registry.Member) bool { return x.ID == m.ID || x.Addr == m.Addr })
}

// settleSince keeps the time at which the set stopped taking messages, even if the reason changes.
func (r *record) settleSince(s *registry.Snapshot, broker string, now time.Time) {
	master, wipe := s.Member(broker, 0), s.Wiped(broker)
	var began time.Time
	switch last := lastToLeave(r.left); {
	case wipe != nil:
		began = wipe.At
	case master != nil && master.Suspended():
		began = master.Probe.Since
	case master == nil && last != nil:
		began = last.At
	case master == nil && s.Group(broker) != nil && len(r.awaited) == 0:
		began = now // it has only slaves, and no master is known to have left
	case len(r.topics) > 0 || len(r.awaited) > 0:
		return // it is not all back yet
	default:
		r.since = time.Time{}
		return
	}
	r.since = cmp.Or(r.since, began)
}

// lastToLeave returns the master if it has left, else the member that left last, or nil.
func lastToLeave(left []Left) (last *Left) {
	for i := range left {
		if l := &left[i]; last == nil || last.ID != 0 && (l.ID == 0 || l.At.After(last.At)) {
			last = l
		}
	}
	return last
}

// giveUpWaiting counts the members as offline that have not registered since the last process ended.
func (rs records) giveUpWaiting(ended time.Time) {
	for _, r := range rs {
		for _, m := range slices.Clone(r.awaited) {
			rs.leave(Left{MemberInfo: m, At: ended, Reason: lang.Say("not registered since the name server restarted")})
		}
	}
}

// left returns the members that left and are not back, sorted by name and id.
func (rs records) left() (all []Left) {
	for r := range maps.Values(rs) {
		all = append(all, r.left...)
	}
	slices.SortFunc(all, func(a, b Left) int { return cmp.Or(strings.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
	return all
}

func masterIsSuspended(g *registry.Group) bool {
	return slices.ContainsFunc(g.Members, func(m registry.Member) bool { return m.ID == 0 && m.Suspended })
}
