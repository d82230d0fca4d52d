package registry

import (
	"errors"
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
}

// Image returns the snapshot as plain data, which must not be changed.
func (s *Snapshot) Image() *Image {
	img := new(Image)
	known := make(map[*Listed]uint32, s.topics.len())
	for _, g := range s.Groups() {
		for _, m := range g.Members {
			x := ImageMember{MemberInfo: s.LiveOf(m).MemberInfo, Filters: m.Filters}
			if tab := s.tables.get(g.Name); tab != nil && m.ID == g.smallest() {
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

// Restore registers the members of an image, so that routes are available before the brokers
// register again. Restored members expire after at most two minutes without a heartbeat. Their
// data versions are not restored, so brokers that ask are told to register again; over REST the first
// heartbeat says so.
func (r *Registry) Restore(img *Image, cause Cause) error {
	for _, m := range img.Members {
		reg := Registration{MemberInfo: m.MemberInfo, Filters: m.Filters, HasFilters: true, Mappings: m.Mappings, Takeover: true, Saved: true}
		reg.Timeout = min(reg.Timeout, restoredTimeout)
		reg.Version = DataVersion{State: m.Version.State}
		reg.Topics = slices.Grow(reg.Topics, len(m.Topics))
		for _, i := range m.Topics {
			if int(i) >= len(img.Topics) {
				return errors.New("a broker refers to a missing topic")
			}
			reg.Topics.Add(img.Topics[i].Name, img.Topics[i].Config)
		}
		// A refused member is added by the broker's next registration.
		_, _ = r.Register(reg, nil, cause)
	}
	r.restored.Store(len(img.Members) > 0)
	return nil
}

// Unconfirmed reports whether the member was restored and has not registered since.
func (l *Live) Unconfirmed() bool { return l.saved }
