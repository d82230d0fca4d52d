package handlers

import (
	"net"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// legacyRegistered returns the deprecated fields of the response to a registration. timeout is the requested one.
func (c *call) legacyRegistered(reg *registry.Registration, timeout time.Duration, res registry.Registered) api.Registered {
	out := api.Registered{
		MasterAddr:         res.MasterAddr,
		MasterHAServerAddr: res.MasterHAAddr,
		Warnings:           c.registrationWarnings(reg, timeout),
		Topics: api.TopicCounts{
			Created: res.NewTopics, Changed: res.ChangedTopics, Removed: res.RemovedTopics, Unchanged: res.SameTopics,
		},
	}
	if res.Order != nil {
		out.OrderTopicConfig = res.Order.Topics
	}
	out.Warnings = c.noteIf(out.Warnings, res.TopicsIgnored,
		"slave-topics-ignored", "The topics of a slave are ignored; those of its master apply.")
	return out
}

func (c *call) registrationWarnings(reg *registry.Registration, timeout time.Duration) []api.Note {
	host, _, _ := net.SplitHostPort(reg.Addr) // validated
	notes := c.noteIf([]api.Note{}, timeout != reg.Timeout,
		"ttl-clamped", "heartbeatTimeoutMillis is out of range; {value} is used.", "value", reg.Timeout.Milliseconds())
	notes = c.noteIf(notes, host == "localhost" || net.ParseIP(host).IsLoopback(),
		"loopback-address", "{addr} can be reached only from its own host.", "addr", reg.Addr)
	v := c.view()
	for i := range reg.Topics {
		if name := reg.Topics[i].Name; v.TopicType(name) == convert.TypeSystem {
			notes = c.noteIf(notes, len(notes) < maxErrors, "topic-name-reserved", "{topic} is the name of a system topic.",
				"topic", name)
		}
	}
	return notes
}
