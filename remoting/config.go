package remoting

import (
	"errors"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// Settings reads and changes the server's settings.
type Settings interface {
	// Text returns all settings as sorted lines of key=value, without secrets. The result is never
	// empty, because RocketMQ's admin tools fail on an empty response.
	Text() []byte
	// Update atomically applies text, which is in Java properties format. The warnings say what was
	// ignored. A refusal is a *registry.Error of one of these kinds:
	//   - Denied, if a key cannot be changed.
	//   - Invalid, if a value cannot be parsed.
	//   - Invalid with the code "malformed-properties", if the whole text cannot be parsed.
	Update(text []byte, cause registry.Cause) (warnings []string, err error)
}

// maxConfigBody limits the body of UPDATE_NAMESRV_CONFIG. mqadmin sends one setting, and all of them take a few KiB.
const maxConfigBody = 1 << 20

// updateConfig handles UPDATE_NAMESRV_CONFIG. Unlike the Java NameServer, it accepts changes only from the
// addresses that [Access.Settings] allows.
func (c *conn) updateConfig(req *wire.Command, resp *response) {
	if !isAllowedBy(c.srv.Access.Settings, c.remoteIP) {
		c.handleDisallowedAddr(Admins, "UPDATE_NAMESRV_CONFIG", false, resp)
		if c.srv.listensOnLocalhost.Load() {
			resp.Remark += "; on its own machine, use localhost as its address"
		}
		return
	}

	if req.Body == nil || refuseIfBodyExceeds(maxConfigBody, req, resp) {
		return
	}

	warnings, err := c.srv.Settings.Update(req.Body, c.changeCause("updateConfig"))
	for _, w := range warnings {
		c.srv.Log.Warn("part of a change of settings was ignored", "peer", c.remoteAddr, "why", w)
	}
	if err == nil {
		return
	}

	c.srv.Log.Warn("change of settings refused", "peer", c.remoteAddr, "err", err)
	e, ok := errors.AsType[*registry.Error](err)
	switch {
	case ok && e.Kind == registry.Denied && e.Field != "":
		resp.fail(wire.NoPermission, "Can not update config in black list.")
	case ok && e.Code == "malformed-properties":
		resp.fail(wire.SystemError, "string2Properties error")
	default:
		c.respondWithError(resp, err)
	}
}

// getConfig handles GET_NAMESRV_CONFIG.
func (c *conn) getConfig(req *wire.Command, resp *response) {
	resp.Body = c.srv.Settings.Text()
	if req.Ext.Text(wire.FieldDigests).Present {
		// The body has this setting only if the file does, so `fingerpost diff` could not tell "empty" from "unknown".
		rules := c.srv.Registry.Snapshot().Rules()
		resp.Body = []byte(string(resp.Body) + "advertise.addresses=" + rules.AdvertiseAddresses + "\n")
	}
}
