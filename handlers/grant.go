package handlers

import (
	"slices"
	"strings"
	"sync"
	"weak"

	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

// checkRegistrationGrant checks a registration against the caller's grant, the patterns of the topics that it may
// register. A caller whose topics are restricted may register only a master.
func checkRegistrationGrant(c *httpapi.Call, reg *registry.Registration) error {
	if c.Who.MayServeAll() {
		return nil
	}
	if reg.ID != 0 {
		return slaveForbiddenError(c)
	}
	for i := range reg.Topics {
		if topic := reg.Topics[i].Name; !c.Who.MayServe(topic) {
			return topicForbiddenError(c, topic)
		}
	}
	return nil
}

// checkExistingTopicsGrant checks that the caller's grant covers the topics that the broker name already has, because
// clients would send the messages of these topics to the new address too.
func checkExistingTopicsGrant(c *httpapi.Call, s *registry.Snapshot, broker string) error {
	if c.Who.MayServeAll() {
		return nil
	}
	for t := range s.BrokerTopics(broker) {
		if !c.Who.MayServe(t.Name) {
			return topicForbiddenError(c, t.Name)
		}
	}
	return nil
}

// checkHeartbeatGrant checks the caller's registration again on a heartbeat, because the grant may have been narrowed.
// Only the topics in the registration are checked; otherwise another user could make the registration expire by adding a
// topic to the broker. A member that is missing or has another owner passes here, because the registry refuses its
// heartbeat.
func checkHeartbeatGrant(c *httpapi.Call, member *registry.Live) error {
	if c.Who.MayServeAll() || member == nil || member.Owner != c.Who.Name {
		return nil
	}
	if member.ID != 0 {
		return slaveForbiddenError(c)
	}
	passedChecks := registry.Derived(c.Snap.GroupsMemo(), passedGrantChecksKey{}, func() *sync.Map { return new(sync.Map) })
	current := passedGrantCheck{registration: weak.Make(member), patterns: c.Who.Topics}
	if last, ok := passedChecks.Load(member.Name); ok && current.equals(last.(passedGrantCheck)) {
		return nil
	}
	for topic := range member.ListedTopics() {
		if !c.Who.MayServe(topic) {
			return topicForbiddenError(c, topic)
		}
	}
	passedChecks.Store(member.Name, current)
	return nil
}

// passedGrantCheck records that a list of topic patterns allows a registration. Registrations and pattern
// lists are immutable, so a heartbeat repeats the check only if either was replaced.
type passedGrantCheck struct {
	registration weak.Pointer[registry.Live]
	patterns     []string
}

// passedGrantChecksKey is the cache key of the latest passedGrantCheck of each broker name. The cache is cleared when
// a broker is added or removed.
type passedGrantChecksKey struct{}

func (a passedGrantCheck) equals(b passedGrantCheck) bool {
	return a.registration == b.registration && slices.Equal(a.patterns, b.patterns)
}

// slaveForbiddenError returns the error for a caller with restricted topics who registers a slave. A slave would appear in
// the route of any topic that its master registers later.
func slaveForbiddenError(c *httpapi.Call) error {
	return httpapi.NewProblem("forbidden", "{user} may register the topics {allowed}, and therefore only the id 0.",
		"user", c.Who.Name, "allowed", strings.Join(c.Who.Topics, ", "))
}

func topicForbiddenError(c *httpapi.Call, topic string) error {
	return httpapi.NewProblem("forbidden", "{user} may register the topics {allowed}, not {topic}.",
		"user", c.Who.Name, "allowed", strings.Join(c.Who.Topics, ", "), "topic", topic)
}
