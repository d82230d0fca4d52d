package registry

import (
	"hash/maphash"
	"net/netip"
	"slices"
	"strconv"
	"time"
)

// DefaultTimeout is the timeout of a broker that sends none: the time of four registrations,
// which come every 30 s.
const DefaultTimeout = 120 * time.Second

// Registration is a broker's registration.
type Registration struct {
	MemberInfo
	// From is the host that sent a registration over remoting. Print must depend on it.
	From netip.Addr
	// Topics is nil for a registration that does not change the topics.
	Topics Topics
	// Replace removes all other topics from the broker at once.
	Replace bool
	// Mappings are the mappings of static topics.
	Mappings []*Mapping
	// Filters are the broker's filter servers; without HasFilters they are unchanged.
	Filters    []string
	HasFilters bool
	// Print is the hash of the registration for [Registry.Reaffirm].
	Print Fingerprint
	// Saved is whether an earlier process saved the registration, which may have changed since.
	Saved bool
	// Takeover allows a registration over REST to replace that of another owner or name.
	Takeover bool
	// KeepVersion keeps the data version of the replaced registration, and increases it when
	// the topics change.
	KeepVersion bool

	savedVersion DataVersion // of a Saved registration, whose Version is unset
}

// Registered is the result of a registration.
type Registered struct {
	// Created is whether the member is new, Changed whether anything visible changed.
	// Revision contains the registration.
	Created, Changed bool
	Revision         uint64
	// MasterAddr and MasterHAAddr are the addresses of the confirmed master, for slaves only.
	// MasterHasHA is whether the master has sent an HA address.
	MasterAddr, MasterHAAddr string
	MasterHasHA              bool
	// Order is the order configuration, nil if there is none or if the rules exclude it.
	Order *OrderConfig
	// Live is the new registration.
	Live *Live
	// NewTopics, ChangedTopics, RemovedTopics and SameTopics count the effect on the broker's topics.
	// TopicsIgnored is whether a slave sent topics, which have no effect.
	NewTopics, ChangedTopics, RemovedTopics, SameTopics int
	TopicsIgnored                                       bool
}

// Register applies a registration as one change, or refuses it. A missing name, cluster or
// address is Invalid. Conflict has the code "stale-state-version" if a live broker with a higher
// state has the id, "single-topic" if a new broker registers exactly one topic over remoting,
// which would hide its full registration, and other codes for conflicts of registrations over
// REST. The result of a refused registration contains only the order configuration. h is nil for
// a member without a connection.
func (r *Registry) Register(reg Registration, h Holder, cause Cause) (res Registered, err error) {
	return r.If(nil).Register(reg, h, cause)
}

// Register is [Registry.Register] with the precondition.
func (c Conditional) Register(reg Registration, h Holder, cause Cause) (res Registered, err error) {
	r := c.reg
	if err := reg.MemberInfo.check(); err != nil {
		return res, err
	}
	// The comparison, which takes long for a long list, is made without the lock.
	// What it was made of is compared by identity once the lock is held.
	s := r.Snapshot()
	p := s.plan(&reg, r.now())
	after, err := r.transact(c.check, cause, func(d *draft) error {
		if cur := r.Snapshot(); cur != s && !p.stillValid(cur) {
			p = cur.plan(&reg, r.now())
		}
		if p.refusal != nil {
			r.reportRefusal(&p.reg.MemberInfo, p.refusal, cause)
			d.next.addOrderConfig(&res)
			return p.refusal
		}
		res = d.register(p, h)
		res.Live.lease.sender.note(h)
		if h == nil {
			d.bind(p.key, res.Live.lease)
		} else {
			d.bind(p.key, res.Live.lease, h)
		}
		return nil
	})
	if err != nil {
		return res, err
	}
	res.Revision = after.Revision
	return res, nil
}

// refusalInterval is how often the same refusal is reported. Brokers register every 30 s.
const refusalInterval = time.Minute

// maxRefusals bounds the number of refusals that are remembered.
const maxRefusals = 10_000

// reportRefusal counts a refused registration, and reports it unless it was reported recently.
// Registry.mu must be held.
func (r *Registry) reportRefusal(m *MemberInfo, why *Error, cause Cause) {
	r.counts.Refusals[Ended{m.Source, why.Code}]++
	now := r.now()
	key := maphash.Comparable(seed, [...]string{m.Cluster, m.Name, strconv.FormatInt(m.ID, 10), m.Addr, why.Code})
	if now.Sub(r.refusals[key]) < refusalInterval {
		return
	}
	if len(r.refusals) >= maxRefusals {
		clear(r.refusals)
	}
	r.refusals[key] = now
	r.report(Change{Cause: cause, Members: []MemberChange{{
		Op: OpRejected, Broker: m.Name, ID: m.ID, After: new(*m), Code: why.Code, Detail: why.Message, Args: why.Args,
	}}})
}

// Reaffirm recognizes a registration with exactly the same bytes as the last one of the address,
// which has no effect because nothing that it depends on has changed. It renews the lease, binds
// it to h, and returns the result of Register. If ok is false, the registration must be decoded
// and passed to Register.
func (r *Registry) Reaffirm(cluster, addr string, print Fingerprint, h Holder) (res Registered, ok bool) {
	s := r.Snapshot()
	l := s.Live(cluster, addr)
	if l == nil || print == (Fingerprint{}) || l.print != print || l.owes || !s.unchanged(l) || !l.lease.touch(r.now()) {
		return res, false
	}
	if l.hasRestarted(h, l.Version) && s.Wiped(l.Name) != nil {
		return res, false
	}
	if h != nil && !slices.Equal(l.lease.held(), []Holder{h}) && !r.rebind(l, h, true) {
		return res, false
	}
	l.lease.sender.note(h)
	res = Registered{Revision: s.Revision, Live: l, TopicsIgnored: !l.counts && l.latest > 0}
	if l.counts {
		res.SameTopics = l.latest
	}
	s.addMaster(&res)
	return res, true
}

// unchanged reports whether everything that l's registration depends on is unchanged since it was
// last compared. A suspension changes the group, so the next registration is not a repeat.
func (s *Snapshot) unchanged(l *Live) bool {
	b, g := l.basis, s.groups.get(l.Name)
	return b.rules == s.rules && g != nil && g.Revision == l.group && (!l.counts || b.table == s.tables.get(l.Name))
}

// addMaster adds the order configuration and, for a slave, the master's addresses to a result.
func (s *Snapshot) addMaster(res *Registered) {
	l := res.Live
	s.addOrderConfig(res)
	if l.ID == 0 {
		return
	}
	if m := s.Live(l.Cluster, s.groups.get(l.Name).Addr(0)); m != nil && !m.Unconfirmed() {
		res.MasterAddr, res.MasterHAAddr, res.MasterHasHA = m.Addr, m.HAAddr, m.HasHA
	}
}

// addOrderConfig adds the order configuration to a result if the rules allow it.
func (s *Snapshot) addOrderConfig(res *Registered) {
	if s.rules.ReturnOrderTopicConfigToBroker {
		res.Order = s.kv.order
	}
}

// maxName is the maximum length in bytes of what identifies a broker. Others remember it long after
// the broker has left.
const maxName = 512

func (m *MemberInfo) check() error {
	for _, x := range [...]struct{ field, text string }{
		{"clusterName", m.Cluster}, {"brokerName", m.Name}, {"brokerAddr", m.Addr}, {"haServerAddr", m.HAAddr}, {"zoneName", m.Zone},
	} {
		if len(x.text) > maxName {
			return InvalidField(x.field, "must not be longer than {n} bytes", "n", maxName)
		}
	}
	switch "" {
	case m.Cluster:
		return InvalidField("clusterName", "must be given")
	case m.Name:
		return InvalidField("brokerName", "must be given")
	case m.Addr:
		return InvalidField("brokerAddr", "must be given")
	}
	return nil
}

// register applies a valid plan. h is the connection of the registration, or nil.
func (d *draft) register(p *plan, h Holder) Registered {
	name := p.reg.Name
	if p.group != p.before.group {
		d.putGroup(p.before.group, p.group)
	}
	if p.otherGroup != nil {
		// After the new member is added, so that a cluster with one broker is not removed
		// and created again.
		d.removeFromGroup(p.otherGroup, p.otherGroup.ID)
		d.reportRemoved(p.otherGroup, OpDeleted, addressTaken, "its address registered as {broker}", "broker", name)
	}
	res := Registered{Created: p.own == nil}
	had := d.next.BrokerTopicCount(name)
	d.many = len(p.changed)
	if len(p.changed) > 0 {
		tab := d.table(name)
		if p.before.table == nil {
			tab.topics = p.table
		}
		for _, l := range p.changed {
			d.setQueue(l, tab, p.spec(l))
		}
	}
	for _, l := range p.removed {
		d.dropQueue(l.Name, name)
	}
	res.TopicsIgnored = !p.counts && len(p.topics) > 0
	if p.counts {
		res.RemovedTopics = len(p.removed)
		res.NewTopics = d.next.BrokerTopicCount(name) + res.RemovedTopics - had
		res.ChangedTopics = len(p.changed) - res.NewTopics
		res.SameTopics = len(p.topics) - len(p.changed)
		for _, m := range p.reg.Mappings {
			if d.setMapping(m); m.Broker != name {
				p.reg.Print = Fingerprint{} // the effect of a repeat depends on that broker too
			}
		}
	}
	d.endWipeAfterRegistration(p, h)
	switch {
	case p.reg.Saved && p.counts:
		d.unconfirmTopics(name)
	case p.unconfirmed.len() < d.next.table(name).unconfirmed.len():
		d.table(name).unconfirmed = p.unconfirmed
	}
	res.Live = d.newLive(p)
	d.next.lives.put(res.Live, d.owner)
	d.reportMember(res.Live, p)
	d.notifyNewMinID(p, res.Live)
	res.Changed = !d.change.empty()
	d.next.addMaster(&res)
	return res
}

// newLive returns the new registration.
func (d *draft) newLive(p *plan) *Live {
	now := d.reg.now()
	l := &Live{
		MemberInfo: p.reg.MemberInfo, Registered: now, Revision: d.revision(), print: p.reg.Print, k: p.key, h: hashString(p.key),
		recentTopics: p.recentTopics, counts: p.counts, keepsVersion: p.reg.KeepVersion, From: p.reg.From,
		basis: basis{table: d.next.tables.get(p.reg.Name), rules: d.next.rules}, group: d.next.groups.get(p.reg.Name).Revision,
		lease: &lease{pauses: d.reg.pauses}, unconfirmed: p.unconfirmedAfter(), savedVersion: p.reg.savedVersion,
	}
	l.Probe = ProbeStatus{}
	if p.live != nil {
		l.lease, l.Registered = p.live.lease, p.live.Registered
		l.Probe = p.live.probeStatusAfter(l, now)
		l.responded = p.live.hasResponded() && l.Continues(p.live)
		if p.live.same(l) && !p.live.Suspended() {
			l.Revision = p.live.Revision
		}
	}
	l.lease.touch(now)
	mayLoseTopics := d.next.rules.DeleteTopicWithBrokerRegistration || p.unconfirmed.len() > 0
	l.owes = l.Unconfirmed() || l.latest < len(l.topics) || l.counts && mayLoseTopics && l.latest < d.next.BrokerTopicCount(l.Name)
	return l
}

// reportRemoved reports a member that was removed.
func (d *draft) reportRemoved(l *Live, op Op, code, english string, args ...any) {
	removal := MemberChange{Op: op, Broker: l.Name, ID: l.ID, Before: new(l.MemberInfo), Code: code, Detail: english, Args: args}
	if !l.isSaved() {
		removal.LastSeen = l.LastSeen()
	}
	d.change.Members = append(d.change.Members, removal)
}

// reportMember reports the changed member. Removing Before and then adding After yields the
// current members.
func (d *draft) reportMember(l *Live, p *plan) {
	ch := MemberChange{Op: OpChanged, Broker: l.Name, ID: l.ID, After: new(l.MemberInfo), Code: p.clash.Code, Detail: p.clash.Message, Args: p.clash.Args}
	before := p.own
	if p.rival != nil {
		if p.own != nil {
			d.reportRemoved(p.own, OpDeleted, addressMoved, "its address registered with another id")
		}
		before = p.rival
	}
	switch {
	case before == nil:
		ch.Op = OpCreated
	case before.Owner != l.Owner:
		ch.Op = OpOwnerChanged
	case before.same(l) && before.Suspended():
		ch.Op = OpResumed
	case before.same(l) && p.group == p.before.group:
		return
	case before.same(l) && ch.Detail == "":
		// The last registration determines these, so members that disagree alternate.
		ch.Detail = "filter servers, zone or acting master flag changed"
	}
	if before != nil {
		ch.Before = new(before.MemberInfo)
	}
	d.change.Members = append(d.change.Members, ch)
}

// same reports whether two registrations say the same of the member. Their data versions may differ:
// some brokers send a new one with each registration.
func (l *Live) same(o *Live) bool {
	i := l.MemberInfo
	i.Version, i.Probe = o.Version, o.Probe
	return i == o.MemberInfo
}
