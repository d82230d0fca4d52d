package mirror

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fingerpost/internal/headline"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// lease is the timeout of members. They leave when no name server has them any more, and must not
// expire while none answers.
const lease = 30 * 24 * time.Hour

// union returns merged brokers by name. Of members with the same id or address, the first
// counts.
func union(brokers []wire.BrokerData) map[string]*wire.BrokerData {
	out := make(map[string]*wire.BrokerData)
	taken := make(map[[2]string]bool)
	for _, b := range brokers {
		withoutAddrs := b
		withoutAddrs.Addrs = nil
		all := cmp.Or(out[b.Name], &withoutAddrs)
		for _, a := range b.Addrs {
			key := [2]string{all.Cluster, a.Addr}
			if !taken[key] && !slices.ContainsFunc(all.Addrs, func(o wire.BrokerAddr) bool { return o.ID == a.ID }) {
				taken[key] = true
				all.Addrs = append(all.Addrs, a)
				out[b.Name] = all
			}
		}
	}

	for _, b := range out {
		slices.SortFunc(b.Addrs, func(x, y wire.BrokerAddr) int { return cmp.Compare(x.ID, y.ID) })
	}
	return out
}

// master returns the member whose topics are those of the broker: without a master, the first slave.
func master(b *wire.BrokerData) wire.BrokerAddr {
	return b.Addrs[max(0, slices.IndexFunc(b.Addrs, func(a wire.BrokerAddr) bool { return a.ID >= 0 }))]
}

// topics holds the topics of one broker. list is nil if they are unknown.
type topics struct {
	list     registry.Topics
	mappings []*registry.Mapping
}

// cause returns the cause of all changes. What the first reading finds was there before, which is no
// news.
func (m *Mirror) cause() registry.Cause {
	if !m.complete {
		return registry.Cause{Face: "server", Action: "restore"}
	}
	return registry.Cause{Face: "server", Action: headline.ActionMirror}
}

// apply registers and unregisters members. read has the brokers whose topics were just read. New
// brokers and masters are registered only once their topics have been read, so that a broker and its topics appear
// together.
func (m *Mirror) apply(read map[string]*topics) {
	var members []registry.MemberInfo
	stays := make(map[[2]string]bool)
	waits := false
	for _, name := range slices.Sorted(maps.Keys(m.brokers)) {
		b := m.brokers[name]
		for _, a := range b.Addrs {
			x := registry.MemberInfo{
				Cluster: b.Cluster,
				Name:    name,
				ID:      a.ID,
				Addr:    a.Addr,
				Zone:    b.Zone,
				HasZone: b.HasZone,
				Acting:  registry.ActingOff,
				Timeout: lease,
			}
			if b.EnableActingMaster {
				x.Acting = registry.ActingOn
			}

			s := m.Registry.Snapshot()
			t := read[name]
			leads := a == master(b)
			switch g := s.Group(name); {
			case leads && t != nil:
				m.register(x, t)
			case g == nil || (leads && g.Addr(a.ID) == ""):
				waits = true
			case isRegistered(s, x):
				m.Registry.Heartbeat(x.Cluster, x.Addr, name, nil)
			default:
				m.register(x, new(topics))
			}
			members, stays[[2]string{x.Cluster, x.Addr}] = append(members, x), true
		}
	}

	for _, x := range slices.Backward(m.members) { // the master last, and its topics with it
		if !stays[[2]string{x.Cluster, x.Addr}] {
			_, _ = m.Registry.Unregister(x.Cluster, x.Name, x.Addr, x.ID, m.cause()) // invalid ones were never registered
		}
	}

	m.members = members
	m.applyProbes()
	m.complete = m.complete || !waits
}

// isRegistered reports whether the registry has the member as it is described.
func isRegistered(s *registry.Snapshot, x registry.MemberInfo) bool {
	l := s.Live(x.Cluster, x.Addr)
	if l == nil {
		return false
	}
	x.Probe = l.Probe
	return l.MemberInfo == x && s.Placed(l)
}

// hasTopics reports whether a broker has registered exactly these topics.
func hasTopics(s *registry.Snapshot, broker string, list registry.Topics) bool {
	differs := func(l registry.Listed) bool {
		c, known := s.Registered(broker, l.Name)
		return !known || c != l.Config
	}
	return s.BrokerTopicCount(broker) == len(list) && !slices.ContainsFunc(list, differs)
}

// selfTest is a topic that every broker registers with write permission.
const selfTest = "SELF_TEST_TOPIC"

// register registers a member with its topics, if they are known.
func (m *Mirror) register(x registry.MemberInfo, t *topics) {
	for _, text := range []*string{&x.Cluster, &x.Name, &x.Addr, &x.Zone} {
		*text = strings.Clone(*text) // it shares memory with a whole response
	}

	s := m.Registry.Snapshot()
	reg := registry.Registration{MemberInfo: x, Replace: true, Mappings: t.mappings}
	if len(t.list) == 1 && s.Member(x.Name, x.ID) == nil {
		// The registry refuses a new broker with a single topic, as a part of its list.
		_, _ = m.Registry.Register(reg, nil, m.cause()) // the registration below reports any error
	}

	// The writes to a broker are stopped if none of its topics is writable, except
	// those that it has changed since.
	open := slices.ContainsFunc(t.list, func(l registry.Listed) bool { return l.Config.Writable() })
	if i := slices.IndexFunc(t.list, func(l registry.Listed) bool { return l.Name == selfTest }); i >= 0 {
		open = t.list[i].Config.Writable()
	}
	for i := range t.list {
		// Register the topic as writable. The registry itself hides the permission while writes are stopped, or while a slave
		// acts as master.
		if c, known := s.Registered(x.Name, t.list[i].Name); !open && (!known || c.Writable()) {
			t.list[i].Config.Perm |= registry.PermWrite
		}
	}

	reg.Topics = t.list
	// A registration would end the suspension.
	staysSuspended := isRegistered(s, x) &&
		s.Live(x.Cluster, x.Addr).Suspended() &&
		(t.list == nil || hasTopics(s, x.Name, t.list))
	if !staysSuspended {
		if _, err := m.Registry.Register(reg, nil, m.cause()); err != nil {
			m.Log.Warn("a broker cannot be shown", "broker", x.Name, "addr", x.Addr, "err", err)
		}
	}

	switch acts := x.ID > 0 && x.Acting == registry.ActingOn; {
	case len(t.list) == 0 || acts || open == (m.Registry.Snapshot().Wiped(x.Name) == nil):
	case open:
		m.Registry.RestoreWritePerm(x.Name, m.cause())
	default:
		cause := m.cause()
		cause.Actor = "wipeWritePerm or brokerPermission" // routes do not show which
		m.Registry.WipeWritePerm(x.Name, cause)
	}
}

// setOrder copies the order configuration of topics.
func (m *Mirror) setOrder(entries []wire.Field) {
	// The first reading can have thousands of keys. Later changes stay separate, so that each can name its own cause.
	if !m.complete {
		values := make(map[string]string, len(entries))
		for _, e := range entries {
			values[strings.Clone(e.Name)] = strings.Clone(e.Value)
		}
		delete(values, "")
		m.Registry.RestoreKV(registry.OrderNamespace, values, m.cause())
	}

	old, _ := m.Registry.Snapshot().KVNamespace(registry.OrderNamespace) // nil if there is none
	for _, e := range entries {
		delete(old, e.Name)
		// Only an entry without a name fails.
		_, _, _ = m.Registry.PutKV(registry.OrderNamespace, strings.Clone(e.Name), strings.Clone(e.Value),
			registry.KVCondition{}, m.cause())
	}
	for key := range old {
		_, _ = m.Registry.DeleteKV(registry.OrderNamespace, key, registry.KVCondition{}, m.cause())
	}
}

// setRules copies the settings that decide what routes show, from lines of key=value.
func (m *Mirror) setRules(text string) {
	rules := m.Registry.Snapshot().Rules()
	copied := map[string]*bool{
		"orderMessageEnable":  &rules.OrderMessageEnable,
		"supportActingMaster": &rules.SupportActingMaster,
	}

	var changed []registry.ConfigChange
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		if on := copied[key]; on != nil && strconv.FormatBool(*on) != value {
			changed = append(changed, registry.ConfigChange{Key: key, Before: strconv.FormatBool(*on), After: value})
			*on = value == "true"
		}
	}

	if changed != nil {
		m.Registry.SetRules(rules, changed, m.cause())
	}
}
