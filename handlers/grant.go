package handlers

import (
	"slices"
	"strings"
	"sync"
	"weak"

	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

// mayRegister checks the id and the topics of a registration against the caller's topic patterns.
func mayRegister(c *httpapi.Call, reg *registry.Registration) error {
	if c.Who.MayServeAll() {
		return nil
	}
	if reg.ID != 0 {
		return forbiddenSlave(c)
	}
	for i := range reg.Topics {
		if topic := reg.Topics[i].Name; !c.Who.MayServe(topic) {
			return forbiddenTopic(c, topic)
		}
	}
	return nil
}

// mayJoin checks the topics that a broker name already has: clients would send their messages to the registered
// address too.
func mayJoin(c *httpapi.Call, s *registry.Snapshot, broker string) error {
	if c.Who.MayServeAll() {
		return nil
	}
	for t := range s.BrokerTopics(broker) {
		if !c.Who.MayServe(t.Name) {
			return forbiddenTopic(c, t.Name)
		}
	}
	return nil
}

// mayRenew checks what the caller has registered, since its patterns may have been narrowed. Topics that others have
// added to the broker do not make it expire. The registry refuses a member that is missing or has another owner.
func mayRenew(c *httpapi.Call, member *registry.Live) error {
	if c.Who.MayServeAll() || member == nil || member.Owner != c.Who.Name {
		return nil
	}
	if member.ID != 0 {
		return forbiddenSlave(c)
	}
	approvals := registry.Derived(c.Snap.GroupsMemo(), approvalsKey{}, func() *sync.Map { return new(sync.Map) })
	current := approval{registration: weak.Make(member), patterns: c.Who.Topics}
	if last, ok := approvals.Load(member.Name); ok && current.equals(last.(approval)) {
		return nil
	}
	for topic := range member.ListedTopics() {
		if !c.Who.MayServe(topic) {
			return forbiddenTopic(c, topic)
		}
	}
	approvals.Store(member.Name, current)
	return nil
}

// approval says that patterns allow all topics of a registration. Both are immutable, so a heartbeat repeats the check
// only if one of them was replaced.
type approval struct {
	registration weak.Pointer[registry.Live]
	patterns     []string
}

// approvalsKey is the key of the last approval of each broker name. They are dropped when a broker comes or goes.
type approvalsKey struct{}

func (a approval) equals(b approval) bool {
	return a.registration == b.registration && slices.Equal(a.patterns, b.patterns)
}

// forbiddenSlave refuses a slave, which would get into the routes of all topics that its master registers later.
func forbiddenSlave(c *httpapi.Call) error {
	return httpapi.NewProblem("forbidden", "{user} may register the topics {allowed}, and therefore only the id 0.",
		"user", c.Who.Name, "allowed", strings.Join(c.Who.Topics, ", "))
}

func forbiddenTopic(c *httpapi.Call, topic string) error {
	return httpapi.NewProblem("forbidden", "{user} may register the topics {allowed}, not {topic}.",
		"user", c.Who.Name, "allowed", strings.Join(c.Who.Topics, ", "), "topic", topic)
}
