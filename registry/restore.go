package registry

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"time"
)

// restoredTimeout is the maximum timeout of restored members.
const restoredTimeout = 2 * time.Minute

// Image is the brokers and topics of a snapshot as plain data, which can be saved and restored by
// another process.
type Image struct {
	// Topics are the registered topics, each different one once.
	Topics []*Listed
	// Members are sorted by broker name and id.
	Members []ImageMember
}

// ImageMember is one member's registration.
type ImageMember struct {
	MemberInfo
	Filters []string
	// Topics are indexes into Image.Topics. Only the member whose topics are those of the
	// group has any.
	Topics   []uint32
	Mappings []*Mapping
	// Overrides are the queues of those Topics that routes do not show as they were registered, and
	// Wipe is the group's wiped write permission, or nil.
	Overrides map[string]QueueSpec
	Wipe      *Wipe
	// Grace, if it is not zero, is the timeout of the restored member.
	Grace time.Duration
	// From is the host that registered the member, which allows the next process to probe it. It is unset
	// for a member that could not be probed.
	From netip.Addr
	// RequestNumber is that of the member's last registration, or 0: see [Holder].
	RequestNumber uint32
}

// Image returns the snapshot as plain data, which must not be changed.
func (s *Snapshot) Image() *Image {
	img := new(Image)
	known := make(map[*Listed]uint32, s.topics.len())
	for _, g := range s.Groups() {
		for _, m := range g.Members {
			x := s.LiveOf(m).image()
			x.Filters = m.Filters
			if tab := s.tables.get(g.Name); tab != nil && m.ID == g.smallest() {
				x.Wipe, x.Overrides = tab.wipe, s.overrides(tab)
				for l := range tab.topics.all() {
					i, ok := known[l]
					if !ok {
						i = uint32(len(img.Topics)) //nolint:gosec // bounded by the number of topics
						known[l] = i
						img.Topics = append(img.Topics, l)
					}
					x.Topics = append(x.Topics, i)
					for _, mapping := range s.topics.get(l.Name).Mappings() {
						if mapping.Broker == g.Name {
							x.Mappings = append(x.Mappings, mapping)
						}
					}
				}
			}
			img.Members = append(img.Members, x)
		}
	}
	return img
}

// image returns what is saved of a registration, apart from its group's data.
func (l *Live) image() ImageMember {
	x := ImageMember{MemberInfo: l.MemberInfo, RequestNumber: l.lease.sender.request.Load()}
	x.Probe, x.Version = ProbeStatus{}, l.lastVersion()
	if l.Probe.State != ProbeUnreachable {
		x.From = l.From
	}
	return x
}

// overrides returns the queues of a broker that routes do not show as they were registered.
func (s *Snapshot) overrides(tab *table) map[string]QueueSpec {
	out := make(map[string]QueueSpec)
	for l := range tab.topics.all() {
		if _, seen := s.part(l, tab); seen != l.Config.QueueSpec {
			out[l.Name] = seen
		}
	}
	return out
}

// Restore registers the members of an image, so that routes are available before the brokers
// register again. Restored members expire after at most two minutes without a heartbeat. Their
// data versions are not restored, so brokers that ask are told to register again; over REST the first
// heartbeat says so. Until then they are [Live.Unconfirmed].
func (r *Registry) Restore(img *Image, cause Cause) error {
	missing := func(i uint32) bool { return uint64(i) >= uint64(len(img.Topics)) }
	for _, m := range img.Members {
		if slices.ContainsFunc(m.Topics, missing) {
			return errors.New("a broker refers to a missing topic")
		}
	}
	for _, m := range img.Members {
		reg := Registration{
			MemberInfo: m.MemberInfo, From: m.From, Filters: m.Filters, HasFilters: true, Mappings: m.Mappings,
			Takeover: true, Saved: true, savedVersion: m.Version,
		}
		reg.Timeout = cmp.Or(m.Grace, min(reg.Timeout, restoredTimeout))
		reg.Version = DataVersion{State: m.Version.State}
		reg.Topics = slices.Grow(reg.Topics, len(m.Topics))
		for _, i := range m.Topics {
			reg.Topics.Add(img.Topics[i].Name, img.Topics[i].Config)
		}
		// A refused member is added by the broker's next registration.
		if res, err := r.Register(reg, nil, cause); err == nil {
			res.Live.lease.sender.request.Store(m.RequestNumber)
			r.update(cause, func(d *draft) { d.restoreQueues(&m, reg.Topics) })
		}
	}
	r.restored.Store(len(img.Members) > 0)
	return nil
}

// restoreQueues adds what the registration of a restored member does not: its overrides and wipe, and
// the topics that a master left to a slave.
func (d *draft) restoreQueues(m *ImageMember, topics Topics) {
	if len(topics) == 0 || d.next.Group(m.Name) == nil {
		return
	}
	tab := d.table(m.Name)
	for _, l := range topics {
		l.h = hashString(l.Name)
		queues, overridden := m.Overrides[l.Name]
		if !overridden {
			queues = l.Config.QueueSpec
		}
		if overridden || tab.topics.getHashed(l.Name, l.h) == nil {
			d.setQueue(d.next.share(&l), tab, queues)
		}
	}
	for _, mapping := range m.Mappings {
		d.setMapping(mapping)
	}
	if m.Wipe != nil {
		tab.wipe = new(*m.Wipe)
		tab.wipe.Revision = d.revision()
		d.change.WritePerms = append(d.change.WritePerms, WritePermChange{Op: OpWiped, Broker: m.Name, Topics: m.Wipe.Topics})
	}
	d.unconfirmTopics(m.Name)
}
