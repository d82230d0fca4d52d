package handlers

import (
	"runtime/debug"
	"sync"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/legacy"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// withLegacyFields fills in the deprecated fields of a response body, which must not be shared.
func (c *call) withLegacyFields(body any) any {
	switch b := body.(type) {
	case api.BrokerSet:
		return c.legacyBrokerSet(b)
	case api.BrokerList:
		b.Items = mapped(b.Items, c.legacyBrokerSet)
		return b
	case api.Topic:
		b.TopicSummary = c.legacyTopics(b.TopicSummary)[0]
		return b
	case api.TopicList:
		b.Items = c.legacyTopics(b.Items...)
		return b
	case api.RouteList:
		digests := make(routeDigests)
		for i := range b.Items {
			b.Items[i].Digest = digests.of(c.snap, b.Items[i].Topic)
		}
	case api.Config:
		for i := range b.Items {
			b.Items[i].DocZH = lang.Chinese.Text(b.Items[i].Doc)
		}
	case api.Version:
		b.BuiltAt = commitTime()
		return b
	case api.TopicDeleted:
		b.Lasts = api.UntilNextChangedRegistration
		return b
	case api.WritePermChanged:
		if b.WritePerm == convert.Wiped {
			b.Lasts = api.UntilNextChangedRegistration
		} else {
			b.Mode = c.query.word("mode", "previous", "rw")
		}
		return b
	}
	return body
}

func (c *call) legacyBrokerSet(set api.BrokerSet) api.BrokerSet {
	g := c.snap.Group(set.BrokerName)
	if g == nil { // all members left
		set.Problems = []string{"no-master"}
		return set
	}
	set.Problems, set.Digest = c.view().GroupProblems(g), legacy.GroupDigest(c.snap, g)
	return set
}

func (c *call) legacyTopics(topics ...api.TopicSummary) []api.TopicSummary {
	names := make([]string, len(topics))
	for i := range topics {
		names[i] = topics[i].Topic
	}
	stale := legacy.StaleReasonsOf(c.h.deps.Registry, c.snap, names, time.Now())
	digests := make(routeDigests)
	for i := range topics {
		t := &topics[i]
		t.HasOrderConf = t.OrderConf != nil
		t.Stale = append([]string{}, stale[t.Topic]...)
		t.Digest = digests.of(c.snap, t.Topic)
	}
	return topics
}

// routeDigests caches digests within a response, because most topics share their route.
type routeDigests map[*registry.Route]string

// of returns the digest of a topic's route, or "" if it has none.
func (d routeDigests) of(s *registry.Snapshot, topic string) string {
	t := s.Topic(topic)
	if t == nil {
		return ""
	}
	route := s.RegisteredRoute(t)
	if d[route] == "" {
		d[route] = legacy.RouteDigest(route)
	}
	return d[route]
}

// commitTime returns the time of the commit from which the program was built, or nil.
var commitTime = sync.OnceValue(func() *api.Time {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	}
	for _, setting := range info.Settings {
		if setting.Key == "vcs.time" {
			at, _ := time.Parse(time.RFC3339, setting.Value) // the zero time is omitted
			return api.TimeOf(at)
		}
	}
	return nil
})
