package legacyhttp

import (
	"net"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

// registered adds the deprecated fields to the response to a registration.
func (a *API) registered(c *httpapi.Call, out api.Registered, applied convert.Applied) api.Registered {
	res := &applied.Result
	out.MasterAddr, out.MasterHAServerAddr = res.MasterAddr, res.MasterHAAddr
	out.Warnings = append(a.registrationWarnings(c, &applied.Request, res.Live.Timeout), out.Warnings...)
	out.Topics = api.TopicCounts{
		Created: res.NewTopics, Changed: res.ChangedTopics, Removed: res.RemovedTopics, Unchanged: res.SameTopics,
	}
	if res.Order != nil {
		out.OrderTopicConfig = res.Order.Topics
	}
	out.Warnings = c.AppendNoteIf(out.Warnings, res.TopicsIgnored,
		"slave-topics-ignored", "The topics of a slave are ignored; those of its master apply.")
	return out
}

// registrationWarnings returns the warnings about a request. timeout is the one that applies.
func (a *API) registrationWarnings(c *httpapi.Call, reg *registry.Registration, timeout time.Duration) []api.Note {
	host, _, _ := net.SplitHostPort(reg.Addr) // validated
	notes := c.AppendNoteIf([]api.Note{}, timeout != reg.Timeout,
		"ttl-clamped", "heartbeatTimeoutMillis is out of range; {value} is used.", "value", timeout.Milliseconds())
	notes = c.AppendNoteIf(notes, host == "localhost" || net.ParseIP(host).IsLoopback(),
		"loopback-address", "{addr} can be reached only from its own host.", "addr", reg.Addr)
	v := a.View(c)
	for i := range reg.Topics {
		if name := reg.Topics[i].Name; v.TopicType(name) == convert.TypeSystem {
			notes = c.AppendNoteIf(notes, len(notes) < httpapi.MaxFieldErrors, "topic-name-reserved", "{topic} is the name of a system topic.",
				"topic", name)
		}
	}
	return notes
}
