package handlers

import (
	"runtime"
	"time"

	"fingerpost/api"
	"fingerpost/registry"
)

// getVersion describes the running server.
//
//	@ID	getVersion
//	@Summary	The running version
//	@Tags	server
//	@Success	200	{object}	api.Version	"the version"
//	@Router	/api/v1/version [get]
func (h *Handler) getVersion(c *call) (reply, error) {
	out := h.serverVersion(c.snap)
	out.Addresses = h.deps.Addresses(c.r.Host)
	return reply{body: out}, nil
}

func (h *Handler) serverVersion(s *registry.Snapshot) api.Version {
	out := h.deps.Version
	out.Epoch, out.GoVersion, out.Environment = s.Epoch, runtime.Version(), h.deps.Environment()
	started := h.deps.Registry.Started()
	out.StartedAt, out.UptimeMillis = api.TimeOf(started), time.Since(started).Milliseconds()
	return out
}

// whoAmI describes the authenticated caller.
//
//	@ID	whoAmI
//	@Summary	The authenticated caller
//	@Tags	server
//	@Success	200	{object}	api.WhoAmI	"the caller"
//	@Router	/api/v1/whoami [get]
func (h *Handler) whoAmI(c *call) (reply, error) {
	out := api.WhoAmI{
		Principal:     c.who.Name,
		Role:          c.who.Role.String(),
		Brokers:       append([]string{}, c.who.Brokers...),
		Topics:        append([]string{}, c.who.Topics...),
		Method:        string(c.who.Method),
		SessionEndsAt: api.TimeOf(c.ends),
		Traffic:       h.deps.Console != nil,
		ReadOnly:      h.deps.Mirrored,
	}
	if c.address().IsLoopback() {
		out.TokenFile, out.LinkCommand = h.deps.AdminTokenFile, h.deps.LinkCommand
	}
	return reply{body: out}, nil
}
