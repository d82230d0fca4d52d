package handlers

import (
	"reflect"
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
)

// An ETag is "[VERSION-]DIGEST[-text-LANGUAGE]". Reads compare all of it. Writes compare only the version, so the
// ETag of any form of a resource serves in If-Match. Both parts depend on content alone, so that a caller can take
// an ETag from one server to another.

// tag returns the strong ETag of a resource of this process, whose content changes only with this revision.
func (c *call) tag(revision uint64) string { return `"` + c.revision(revision) + `"` }

// keyTag returns the ETag of the key that the request names, when it has this value.
func (c *call) keyTag(value string) string { return `W/"` + c.versionOfValue(value) + `"` }

// contentTag returns the ETag of a response body. It is weak, because it ignores what differs while the resource is
// the same. A resource that cannot be written has no version.
func (c *call) contentTag(version string, body any) string {
	digest := convert.Digest(encodeJSON(c.stableState(body)))
	if version == "" {
		return `W/"` + digest + `"`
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

// stableState returns a copy of a response body without what each server has of its own: revisions, and the times at
// which it learned something.
func (c *call) stableState(body any) any {
	switch b := body.(type) {
	case api.Member:
		return c.stableMember(b)
	case api.BrokerSet:
		return c.stableBrokerSet(b)
	case api.BrokerList:
		b.Items = mapped(b.Items, c.stableBrokerSet)
		body = b
	case api.Topic:
		b.TopicSummary = stableTopic(b.TopicSummary)
		return b
	case api.TopicList:
		b.Items = mapped(b.Items, stableTopic)
		body = b
	case api.Explanation:
		b.Brokers = slices.Clone(b.Brokers)
		for i := range b.Brokers {
			b.Brokers[i].Members = mapped(b.Brokers[i].Members, c.stableMember)
		}
		body = b
	}
	return withoutRevision(body)
}

func (c *call) stableMember(m api.Member) api.Member {
	m.LastUpdateTimestamp, m.ExpiresAt, m.LeftMillis = 0, nil, 0
	m.Revision, m.RegisteredAt, m.GoneSince = "", nil, nil
	if m.Probe != nil {
		m.Probe = &api.Probe{State: m.Probe.State, Code: m.Probe.Code, Reason: m.Probe.Reason}
	}
	if l := c.snap.Live(m.ClusterName, m.BrokerAddr); l == nil || l.KeepsVersion() {
		m.DataVersion = api.DataVersion{StateVersion: m.DataVersion.StateVersion}
	}
	return m
}

func (c *call) stableBrokerSet(s api.BrokerSet) api.BrokerSet {
	s.Digest = "" // it covers data versions that this server has counted
	s.Revision, s.Members = "", mapped(s.Members, c.stableMember)
	return s
}

func stableTopic(t api.TopicSummary) api.TopicSummary {
	t.Revision, t.UpdatedAt = "", nil
	return t
}

// withoutRevision returns a copy of a body without its field Revision, or the body if it has none.
func withoutRevision(body any) any {
	v := reflect.ValueOf(body)
	if v.Kind() != reflect.Struct || !v.FieldByName("Revision").IsValid() {
		return body
	}
	stable := reflect.New(v.Type()).Elem()
	stable.Set(v)
	stable.FieldByName("Revision").SetZero()
	return stable.Interface()
}

func mapped[T, U any](all []T, f func(T) U) []U {
	out := make([]U, len(all))
	for i, x := range all {
		out[i] = f(x)
	}
	return out
}
