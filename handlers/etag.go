package handlers

import (
	"hash/maphash"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// An ETag is "VERSION[-DIGEST][-text-LANGUAGE]". Reads compare all of it. Writes compare only the version, so the
// ETag of any form of a resource serves in If-Match.

// versionFunc returns the version of the resource that a request names, or "" if it does not exist. It may run under
// the registry's lock.
type versionFunc func(*call, *registry.Snapshot) string

func topicVersion(c *call, s *registry.Snapshot) string {
	if t := s.Topic(c.param("topic")); t != nil {
		return c.revision(t.Revision)
	}
	return ""
}

func memberVersion(c *call, s *registry.Snapshot) string {
	id, err := c.memberID()
	m := s.Member(c.param("brokerName"), id)
	if m == nil || err != nil {
		return ""
	}
	return c.versionWithTopics(s, m.Name, m.Revision, maphash.Comparable(tagSeed, m.Version))
}

// versionWithTopics returns a version of a revision, a hash and a broker's topics, which have revisions of their own.
func (c *call) versionWithTopics(s *registry.Snapshot, broker string, revision, hash uint64) string {
	type part struct {
		topic  string
		queues registry.QueueData
	}
	for t := range s.BrokerTopics(broker) { // in no particular order
		queues, _ := t.Queue(broker)
		hash += maphash.Comparable(tagSeed, part{topic: t.Name, queues: queues})
	}
	return c.revision(revision) + "." + strconv.FormatUint(hash, 36)
}

// tagSeed differs between processes, like the epoch in every version.
var tagSeed = maphash.MakeSeed()

func brokerVersion(c *call, s *registry.Snapshot) string {
	g := s.Group(c.param("brokerName"))
	if g == nil {
		return ""
	}
	revision := g.Revision
	for _, m := range g.Members {
		revision = max(revision, s.LiveOf(m).Revision)
	}
	if wipe := s.Wiped(g.Name); wipe != nil {
		revision = max(revision, wipe.Revision)
	}
	return c.versionWithTopics(s, g.Name, revision, 0)
}

func keyVersion(c *call, s *registry.Snapshot) string {
	if e, ok := s.KV(c.param("namespace"), c.param("key")); ok {
		return c.revision(e.Revision)
	}
	return ""
}

func configVersion(c *call, _ *registry.Snapshot) string {
	return c.revision(c.h.deps.Settings.Version())
}

// tag returns the strong ETag of a resource whose content changes only with this revision.
func (c *call) tag(revision uint64) string { return `"` + c.revision(revision) + `"` }

// contentTag returns the ETag of a response body. It is weak, because it ignores what changes while the resource stays
// the same. A resource that cannot be written has no version.
func (c *call) contentTag(version string, body any) string {
	digest := convert.Digest(encodeJSON(stableState(body)))
	if version == "" {
		return `W/"` + c.snap.Epoch + "." + digest + `"`
	}
	return `W/"` + version + "-" + digest + `"`
}

// tagged completes a reply, and gives that to a read an ETag, unless it has its own.
func (c *call) tagged(rep reply) reply {
	if !rep.complete {
		rep.body, rep.complete = c.withLegacyFields(rep.body), true
	}
	if rep.etag == "" && rep.body != nil && c.isRead() {
		rep.etag = c.contentTag(rep.version, rep.body)
	}
	return rep
}

// formTag returns the ETag of the form that the caller has requested, for that of the JSON form.
func (c *call) formTag(etag string) string {
	if etag != "" && c.wantsLines() {
		return strings.TrimSuffix(etag, `"`) + `-ndjson"`
	}
	if etag == "" || !c.text {
		return etag
	}
	return strings.TrimSuffix(etag, `"`) + "-text-" + language(c.r).String() + `"`
}

func isWeak(etag string) bool { return strings.HasPrefix(etag, "W/") }

// stableState returns a copy of a response body without the times of heartbeats and the revision of the whole registry.
func stableState(body any) any {
	switch b := body.(type) {
	case api.Member:
		return stableMember(b)
	case api.BrokerSet:
		return stableBrokerSet(b)
	case api.BrokerList:
		b.Revision, b.Items = "", mapped(b.Items, stableBrokerSet)
		return b
	case api.Explanation:
		b.Revision, b.Brokers = "", slices.Clone(b.Brokers)
		for i := range b.Brokers {
			b.Brokers[i].Members = mapped(b.Brokers[i].Members, stableMember)
		}
		return b
	case api.KVTable:
		return b.Table
	}
	return withoutPageRevision(body)
}

func stableMember(m api.Member) api.Member {
	m.LastUpdateTimestamp, m.ExpiresAt, m.LeftMillis = 0, nil, 0
	return m
}

func stableBrokerSet(s api.BrokerSet) api.BrokerSet {
	s.Members = mapped(s.Members, stableMember)
	return s
}

// withoutPageRevision returns a copy of a list without its revision, and any other body as it is.
func withoutPageRevision(body any) any {
	v := reflect.ValueOf(body)
	isList := v.Kind() == reflect.Struct && v.FieldByName("Items").IsValid() && v.FieldByName("Revision").IsValid()
	if !isList {
		return body
	}
	list := reflect.New(v.Type()).Elem()
	list.Set(v)
	list.FieldByName("Revision").SetZero()
	return list.Interface()
}

func mapped[T any](all []T, f func(T) T) []T {
	out := make([]T, len(all))
	for i, x := range all {
		out[i] = f(x)
	}
	return out
}
