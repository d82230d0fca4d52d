package handlers

import (
	"crypto/sha256"
	"encoding/binary"

	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi/generic"
	"fingerpost/registry"
)

func digestOf(parts ...any) string { return convert.Digest(encodeJSON(parts)) }

func topicVersion(c *call, s *registry.Snapshot) version {
	t := s.Topic(c.param("topic"))
	if t == nil {
		return version{}
	}
	registered := generic.Map(t.Queues(), func(q registry.QueueData) registry.TopicConfig {
		config, _ := s.Registered(q.Broker, t.Name)
		return config
	})
	return version{digest: digestOf(t.Name, t.Queues(), registered, t.Mappings()), revision: c.revision(t.Revision)}
}

func memberVersion(c *call, s *registry.Snapshot) version {
	id, err := memberID(c)
	m := s.Member(c.param("brokerName"), id)
	if m == nil || err != nil {
		return version{}
	}
	return version{digest: digestOf(stableRegistration(m), hashOfTopics(s, m.Name))}
}

func brokerVersion(c *call, s *registry.Snapshot) version {
	g := s.Group(c.param("brokerName"))
	if g == nil {
		return version{}
	}
	registrations := generic.Map(g.Members, func(m registry.Member) registry.MemberInfo { return stableRegistration(s.LiveOf(m)) })
	isWiped := s.Wiped(g.Name) != nil
	return version{digest: digestOf(g.Members, registrations, isWiped, hashOfTopics(s, g.Name))}
}

// stableRegistration returns a registration without what each server adds to it by itself.
func stableRegistration(l *registry.Live) registry.MemberInfo {
	info := l.MemberInfo
	info.Probe = registry.ProbeStatus{}
	if l.Suspended() {
		info.Probe.State = registry.ProbeSuspended
	}
	if l.KeepsVersion() {
		info.Version = registry.DataVersion{State: info.Version.State}
	}
	return info
}

// hashOfTopics returns a hash of a broker's queues. It is a sum, because topics come in no particular order.
func hashOfTopics(s *registry.Snapshot, broker string) (sum uint64) {
	var entry []byte
	for t := range s.BrokerTopics(broker) {
		q, _ := t.Queue(broker)
		entry = append(entry[:0], t.Name...)
		for _, n := range [...]int32{q.ReadQueues, q.WriteQueues, q.Perm, q.SysFlag} {
			entry = binary.BigEndian.AppendUint32(entry, uint32(n)) //nolint:gosec // only the bits matter
		}
		hash := sha256.Sum256(entry)
		sum += binary.BigEndian.Uint64(hash[:])
	}
	return sum
}

func keyVersion(c *call, s *registry.Snapshot) version {
	if e, ok := s.KV(c.param("namespace"), c.param("key")); ok {
		return version{digest: versionOfValue(c, e.Value), revision: c.revision(e.Revision)}
	}
	return version{}
}

func versionOfValue(c *call, value string) string {
	return convert.Digest([]byte(c.param("namespace") + "\x00" + c.param("key") + "\x00" + value))
}

// configVersion is a revision, because each server has settings of its own.
func (h *Handler) configVersion(c *call, _ *registry.Snapshot) version {
	return version{digest: c.revision(h.deps.Settings.Version())}
}
