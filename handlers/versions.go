package handlers

import (
	"crypto/sha256"
	"encoding/binary"
	"strconv"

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
	topics := convert.Cached(s, registeredHashKey{broker: m.Name}, func() uint64 { return hashOfTopics(s, m.Name, appendRegistered) })
	parts := []any{stableRegistration(m), topics}
	for _, member := range s.Group(m.Name).Members {
		if member.ID == id && len(member.Filters) > 0 {
			parts = append(parts, member.Filters)
		}
	}
	return httpapi.Version{Digest: digestOf(parts...)}
}

func brokerVersion(c *httpapi.Call, s *registry.Snapshot) httpapi.Version {
	g := s.Group(c.Param("brokerName"))
	if g == nil {
		return httpapi.Version{}
	}
	registrations := generic.Map(g.Members, func(m registry.Member) registry.MemberInfo { return stableRegistration(s.LiveOf(m)) })
	topics := convert.Cached(s, routedHashKey{broker: g.Name}, func() uint64 { return hashOfTopics(s, g.Name, appendRouted) })
	isWiped := s.Wiped(g.Name) != nil
	return httpapi.Version{Digest: digestOf(g.Members, registrations, isWiped, topics)}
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

// Keys of the cached results of hashOfTopics.
type (
	registeredHashKey struct{ broker string }
	routedHashKey     struct{ broker string }
)

// brokerTopic is a topic on one broker.
type brokerTopic struct {
	routed     registry.QueueData
	registered registry.TopicConfig
	mappings   []*registry.Mapping // of all brokers
}

// hashOfTopics returns a hash of what encode appends for each of a broker's topics. It is a sum, because topics come
// in no particular order.
func hashOfTopics(s *registry.Snapshot, broker string, encode func([]byte, brokerTopic) []byte) (sum uint64) {
	var entry []byte
	for t, config := range s.BrokerTopics(broker) {
		q, _ := t.Queue(broker)
		entry = append(entry[:0], t.Name...)
		entry = encode(entry, brokerTopic{routed: q, registered: config, mappings: t.Mappings()})
		hash := sha256.Sum256(entry)
		sum += binary.BigEndian.Uint64(hash[:])
	}
	return sum
}

// appendRouted appends the queues that routes show.
func appendRouted(entry []byte, t brokerTopic) []byte { return appendQueues(entry, t.routed.QueueSpec) }

// appendRegistered appends all that is stored of a topic. It adds nothing to the queues of a plain topic, whose hash
// is thus the same on nodes of earlier releases.
func appendRegistered(entry []byte, t brokerTopic) []byte {
	entry = appendRouted(entry, t)
	if plain := (registry.TopicConfig{QueueSpec: t.routed.QueueSpec}); t.registered != plain {
		entry = appendQueues(entry, t.registered.QueueSpec)
		entry = strconv.AppendBool(entry, t.registered.Order)
		entry = strconv.AppendBool(entry, t.registered.MultiTag)
		entry = append(entry, t.registered.Attributes...)
	}
	for _, mapping := range t.mappings {
		if mapping.Broker == t.routed.Broker {
			entry = append(entry, httpapi.EncodeJSON(mapping)...)
		}
	}
	return entry
}

func appendQueues(entry []byte, q registry.QueueSpec) []byte {
	for _, n := range [...]int32{q.ReadQueues, q.WriteQueues, q.Perm, q.SysFlag} {
		entry = binary.BigEndian.AppendUint32(entry, uint32(n)) //nolint:gosec // only the bits matter
	}
	return entry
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
