package registry

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"time"
)

// maxRestoredMemberTimeout is the maximum timeout of restored members.
const maxRestoredMemberTimeout = 2 * time.Minute

// Image holds the brokers and topics of a snapshot as plain data. It is saved for a warm restart, and passed to
// [Registry.Restore] by the next process.
type Image struct {
	// Topics has one entry for each distinct pair of topic name and configuration.
	Topics []*Listed
	// Members are sorted by broker name and id.
	Members []ImageMember
}

// ImageMember is one member's registration.
type ImageMember struct {
	MemberInfo
	Filters []string
	// Topics are indexes into Image.Topics. The topics of a group (broker set) are saved only with its master or,
	// without a master, with the slave that has the lowest id.
	Topics   []uint32
	Mappings []*Mapping
	// Overrides holds the queues that were changed on this name server, and so differ from what the broker
	// registered. It is keyed by topic name. Wipe is nil unless the group's write permission is wiped.
	Overrides map[string]QueueSpec
	Wipe      *Wipe
	// Grace, if it is not zero, is the timeout of the restored member.
	Grace time.Duration
	// From is the IP address that sent the registration. The next process needs it to probe the member. From is unset
	// for a member that could not be probed.
	From netip.Addr
	// RequestNumber is the request number of the member's latest registration, or 0: see [Holder].
	RequestNumber uint32
}

// Image returns the snapshot as plain data, which must not be changed.
func (s *Snapshot) Image() *Image {
	img := new(Image)
	topicIndexes := make(map[*Listed]uint32, s.topics.len())
	for _, g := range s.Groups() {
		for _, m := range g.Members {
			x := s.LiveOf(m).toImageMember()
			x.Filters = m.Filters
			if tab := s.topicTables.get(g.Name); tab != nil && m.ID == g.minID() {
				x.Wipe, x.Overrides = tab.wipe, s.queueOverrides(tab)
				for l := range tab.topics.all() {
					i, ok := topicIndexes[l]
					if !ok {
						i = uint32(len(img.Topics)) //nolint:gosec // bounded by the number of topics
						topicIndexes[l] = i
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

// toImageMember converts a registration. The caller adds the filter servers and the group's topics.
func (l *Live) toImageMember() ImageMember {
	x := ImageMember{MemberInfo: l.MemberInfo, RequestNumber: l.lease.lastRegistration.requestNumber.Load()}
	x.Probe, x.Version = ProbeStatus{}, l.lastVersion()
	if l.Probe.State != ProbeUnreachable {
		x.From = l.From
	}
	return x
}

// queueOverrides returns [ImageMember.Overrides] for a broker's table.
func (s *Snapshot) queueOverrides(tab *topicTable) map[string]QueueSpec {
	out := make(map[string]QueueSpec)
	for l := range tab.topics.all() {
		if _, inRoute := s.topicOnBroker(l, tab); inRoute != l.Config.QueueSpec {
			out[l.Name] = inRoute
		}
	}
	return out
}

// Restore registers the members of an image, so that routes are available before the brokers register again.
// Restored members are [Live.Unconfirmed] until they register, and expire after at most two minutes without a
// heartbeat. Their data versions are not restored, so QUERY_DATA_VERSION tells a broker to register again. A REST
// member is told the same in response to its first heartbeat.
func (r *Registry) Restore(img *Image, cause Cause) error {
	isOutOfRange := func(i uint32) bool { return uint64(i) >= uint64(len(img.Topics)) }
	for _, m := range img.Members {
		if slices.ContainsFunc(m.Topics, isOutOfRange) {
			return errors.New("a broker refers to a missing topic")
		}
	}
	for _, m := range img.Members {
		reg := Registration{
			MemberInfo: m.MemberInfo, From: m.From, Filters: m.Filters, HasFilters: true, Mappings: m.Mappings,
			Takeover: true, Saved: true, savedVersion: m.Version,
		}
		reg.Timeout = cmp.Or(m.Grace, min(reg.Timeout, maxRestoredMemberTimeout))
		reg.Version = DataVersion{State: m.Version.State}
		reg.Topics = slices.Grow(reg.Topics, len(m.Topics))
		for _, i := range m.Topics {
			reg.Topics.Add(img.Topics[i].Name, img.Topics[i].Config)
		}
		// If the member is refused, skip it: the broker's next registration will add it.
		if res, err := r.Register(reg, nil, cause); err == nil {
			res.Live.lease.lastRegistration.requestNumber.Store(m.RequestNumber)
			r.update(cause, func(d *draft) { d.restoreQueues(&m, reg.Topics) })
		}
	}
	r.hasRestoredMembers.Store(len(img.Members) > 0)
	return nil
}

// restoreQueues restores the state that Register does not: the overrides, the wipe, and the topics of a group that
// has only slaves left.
func (d *draft) restoreQueues(m *ImageMember, topics Topics) {
	if len(topics) == 0 || d.next.Group(m.Name) == nil {
		return
	}
	tab := d.mutableTable(m.Name)
	for _, l := range topics {
		l.keyHash = hashString(l.Name)
		queues, overridden := m.Overrides[l.Name]
		if !overridden {
			queues = l.Config.QueueSpec
		}
		if overridden || tab.topics.getHashed(l.Name, l.keyHash) == nil {
			d.setQueue(d.next.internListed(&l), tab, queues)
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
