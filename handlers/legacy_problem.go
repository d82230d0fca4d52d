package handlers

import (
	"cmp"
	"fmt"

	"fingerpost/api"
	"fingerpost/internal/httpapi/generic"
)

// setLegacyType makes the type of a problem, which may be nil, a link to its page.
func setLegacyType(c *call, p *api.Problem) {
	if p != nil {
		p.Type = c.linkBase() + "/problems/" + p.Code
	}
}

// formatLegacyProblem encodes a problem under legacy.forms. Accept: text/plain does not select the text form, because
// the command line sends it and expects JSON.
func formatLegacyProblem(c *call, p *api.Problem) (contentType string, body []byte) {
	if c.r.URL.Query().Get("format") != "text" {
		setLegacyType(c, p)
		return mediaProblem, indented(reply{body: p}).raw
	}
	body = fmt.Appendf(nil, "error: %s\n", p.Error())
	for _, e := range p.Errors {
		body = fmt.Appendf(body, "error: %s: %s: %s\n", cmp.Or(generic.ValueOr(e.Pointer, e.Parameter), "body"), e.Code, e.Detail)
	}
	for _, name := range p.Suggestions {
		body = fmt.Appendf(body, "hint: %s\n", name)
	}
	return mediaText, body
}
