package handlers

import (
	"crypto/sha256"
	"encoding/binary"

	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// A version is a hash of what the writes to a resource depend on, so servers with equal content have equal versions.

// versionFunc returns the version of the resource that a request names, or "" if it does not exist. It may run under
// the registry's lock.
type versionFunc func(*call, *registry.Snapshot) string

func digestOf(parts ...any) string { return convert.Digest(encodeJSON(parts)) }

func topicVersion(c *call, s *registry.Snapshot) string {
	t := s.Topic(c.param("topic"))
	if t == nil {
		return ""
	}
	registered := mapped(t.Queues(), func(q registry.QueueData) registry.TopicConfig {
		config, _ := s.Registered(q.Broker, t.Name)
		return config
	})
	return digestOf(t.Name, t.Queues(), registered, t.Mappings())
}

func memberVersion(c *call, s *registry.Snapshot) string {
	id, err := c.memberID()
	m := s.Member(c.param("brokerName"), id)
	if m == nil || err != nil {
		return ""
	}
	return digestOf(stableRegistration(m), hashOfTopics(s, m.Name))
}

func brokerVersion(c *call, s *registry.Snapshot) string {
	g := s.Group(c.param("brokerName"))
	if g == nil {
		return ""
	}
	registrations := mapped(g.Members, func(m registry.Member) registry.MemberInfo { return stableRegistration(s.LiveOf(m)) })
	isWiped := s.Wiped(g.Name) != nil
	return digestOf(g.Members, registrations, isWiped, hashOfTopics(s, g.Name))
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

func keyVersion(c *call, s *registry.Snapshot) string {
	if e, ok := s.KV(c.param("namespace"), c.param("key")); ok {
		return c.versionOfValue(e.Value)
	}
	return ""
}

func (c *call) versionOfValue(value string) string {
	return convert.Digest([]byte(c.param("namespace") + "\x00" + c.param("key") + "\x00" + value))
}

// configVersion is a revision, because each server has settings of its own.
func configVersion(c *call, _ *registry.Snapshot) string {
	return c.revision(c.h.deps.Settings.Version())
}

// targetRevision returns the revision of the key or topic that a request names, or "". In If-Match it is stricter than
// a version: it does not hold after a change that was undone.
func (c *call) targetRevision(s *registry.Snapshot) string {
	if e, ok := s.KV(c.param("namespace"), c.param("key")); ok && c.param("key") != "" {
		return c.revision(e.Revision)
	}
	if t := s.Topic(c.param("topic")); t != nil && c.param("topic") != "" {
		return c.revision(t.Revision)
	}
	return ""
}
