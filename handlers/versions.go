package handlers

import (
	"crypto/sha256"
	"encoding/binary"

	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/httpapi/generic"
	"fingerpost/registry"
)

func digestOf(parts ...any) string { return convert.Digest(httpapi.EncodeJSON(parts)) }

func topicVersion(c *httpapi.Call, s *registry.Snapshot) httpapi.Version {
	t := s.Topic(c.Param("topic"))
	if t == nil {
		return httpapi.Version{}
	}
	registered := generic.Map(t.Queues(), func(q registry.QueueData) registry.TopicConfig {
		config, _ := s.Registered(q.Broker, t.Name)
		return config
	})
	return httpapi.Version{Digest: digestOf(t.Name, t.Queues(), registered, t.Mappings()), Revision: c.Revision(t.Revision)}
}

func memberVersion(c *httpapi.Call, s *registry.Snapshot) httpapi.Version {
	id, err := memberID(c)
	m := s.Member(c.Param("brokerName"), id)
	if m == nil || err != nil {
		return httpapi.Version{}
	}
	return httpapi.Version{Digest: digestOf(stableRegistration(m), hashOfTopics(s, m.Name))}
}

func brokerVersion(c *httpapi.Call, s *registry.Snapshot) httpapi.Version {
	g := s.Group(c.Param("brokerName"))
	if g == nil {
		return httpapi.Version{}
	}
	registrations := generic.Map(g.Members, func(m registry.Member) registry.MemberInfo { return stableRegistration(s.LiveOf(m)) })
	isWiped := s.Wiped(g.Name) != nil
	return httpapi.Version{Digest: digestOf(g.Members, registrations, isWiped, hashOfTopics(s, g.Name))}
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

func keyVersion(c *httpapi.Call, s *registry.Snapshot) httpapi.Version {
	if e, ok := s.KV(c.Param("namespace"), c.Param("key")); ok {
		return httpapi.Version{Digest: versionOfValue(c, e.Value), Revision: c.Revision(e.Revision)}
	}
	return httpapi.Version{}
}

func versionOfValue(c *httpapi.Call, value string) string {
	return convert.Digest([]byte(c.Param("namespace") + "\x00" + c.Param("key") + "\x00" + value))
}

// configVersion is a revision, because each server has settings of its own.
func (h *Handler) configVersion(c *httpapi.Call, _ *registry.Snapshot) httpapi.Version {
	return httpapi.Version{Digest: c.Revision(h.deps.Settings.Version())}
}
