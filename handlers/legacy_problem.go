package handlers

import (
	"cmp"
	"fmt"

	"fingerpost/api"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// remotingCode returns the response code of the same error over remoting, or nil if it exists only over HTTP.
func (p *problem) remotingCode() *int {
	code := p.code
	if p.kind != "" {
		code = kinds[p.kind]
	}
	switch code {
	case "topic-not-found":
		return new(int(wire.TopicNotExist))
	case "not-found", "broker-not-found", "member-not-found", "cluster-not-found", "kv-not-found":
		return new(int(wire.QueryNotFound))
	case "name-server-not-ready", "listing-disabled":
		return new(int(wire.SystemError))
	}
	if p.kind == "" || p.kind == registry.Internal {
		return nil
	}
	if p.kind == registry.Denied {
		return new(int(wire.NoPermission))
	}
	return new(int(wire.SystemError))
}

// setLegacyType makes the type of a problem, which may be nil, a link to its page.
func (c *call) setLegacyType(p *api.Problem) {
	if p != nil {
		p.Type = c.linkBase() + "/problems/" + p.Code
	}
}

// sendLegacyProblem writes a problem under legacy.forms. Accept: text/plain does not select the text form, because
// the command line sends it and expects JSON.
func (c *call) sendLegacyProblem(p *api.Problem) {
	if c.r.URL.Query().Get("format") != "text" {
		c.setLegacyType(p)
		c.send(p.Status, typeError, indented(reply{body: p}).raw)
		return
	}
	body := fmt.Appendf(nil, "error: %s\n", p.Error())
	for _, e := range p.Errors {
		body = fmt.Appendf(body, "error: %s: %s: %s\n", cmp.Or(valueOr(e.Pointer, e.Parameter), "body"), e.Code, e.Detail)
	}
	for _, name := range p.Suggestions {
		body = fmt.Appendf(body, "hint: %s\n", name)
	}
	c.send(p.Status, typeText, body)
}
