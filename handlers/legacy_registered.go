package handlers

import (
	"net"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// legacyRegistered returns the deprecated fields of the response to a registration, which led from the snapshot
// before to that of the call. timeout is the requested one.
func (c *call) legacyRegistered(before *registry.Snapshot, reg *registry.Registration, timeout time.Duration, res registry.Registered) api.Registered {
	out := api.Registered{
		MasterAddr:         res.MasterAddr,
		MasterHAServerAddr: res.MasterHAAddr,
		Warnings:           c.registrationWarnings(reg, timeout),
	}
	if res.Order != nil {
		out.OrderTopicConfig = res.Order.Topics
	}
	g := c.snap.Group(reg.Name)
	speaksForGroup := reg.ID == 0 || reg.Acting == registry.ActingOn && g != nil && g.Members[0].ID == reg.ID
	if speaksForGroup {
		out.Topics = countTopicChanges(before, c.snap, reg)
	}
	out.Warnings = c.noteIf(out.Warnings, !speaksForGroup && len(reg.Topics) > 0,
		"slave-topics-ignored", "The topics of a slave are ignored; those of its master apply.")
	return out
}

func (c *call) registrationWarnings(reg *registry.Registration, timeout time.Duration) []api.Note {
	host, _, _ := net.SplitHostPort(reg.Addr) // validated
	notes := c.noteIf([]api.Note{}, timeout != reg.Timeout,
		"ttl-clamped", "heartbeatTimeoutMillis is out of range; %d is used.", reg.Timeout.Milliseconds())
	notes = c.noteIf(notes, host == "localhost" || net.ParseIP(host).IsLoopback(),
		"loopback-address", "%s can be reached only from its own host.", reg.Addr)
	v := c.view()
	for i := range reg.Topics {
		if name := reg.Topics[i].Name; v.TopicType(name) == convert.TypeSystem {
			notes = c.noteIf(notes, len(notes) < maxErrors, "topic-name-reserved", "%s is the name of a system topic.", name)
		}
	}
	return notes
}

func countTopicChanges(before, after *registry.Snapshot, reg *registry.Registration) (counts api.TopicCounts) {
	for i := range reg.Topics {
		old, existed := before.Registered(reg.Name, reg.Topics[i].Name)
		switch current, _ := after.Registered(reg.Name, reg.Topics[i].Name); {
		case !existed:
			counts.Created++
		case old != current:
			counts.Changed++
		default:
			counts.Unchanged++
		}
	}
	counts.Removed = max(0, before.BrokerTopicCount(reg.Name)+counts.Created-after.BrokerTopicCount(reg.Name))
	return counts
}
