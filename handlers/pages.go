package handlers

import (
	"bytes"
	"fmt"
	"net/http"

	"fingerpost/internal/text/negotiate"
)

// index redirects browsers to the dashboard and lists the operations for other clients.
//
//	@ID	index
//	@Summary	Operations
//	@Description	Redirects browsers to the dashboard.
//	@Tags	server
//	@Success	200	{string}	string	"the operations, one per line"
//	@Success	302	"to the dashboard, for browsers"
//	@Router	/ [get]
func (h *Handler) index(c *call) (reply, error) {
	if fromBrowser(c) && h.deps.Dashboard != nil {
		c.Header().Add("Vary", "Accept")
		http.Redirect(c, c.r, h.deps.Site.BasePath+"/ui/", http.StatusFound)
		return reply{sent: true}, nil
	}
	var b bytes.Buffer
	b.WriteString("Fingerpost, a NameServer compatible with Apache RocketMQ.\n\n")
	for _, o := range h.server.Operations() {
		if !o.deprecated {
			fmt.Fprintf(&b, "%-6s %s%s\n", o.Method, h.deps.Site.BasePath, o.Pattern)
		}
	}
	b.WriteString("\nSee /openapi.json for details.\n")
	return reply{raw: b.Bytes(), contentType: mediaText}, nil
}

// fromBrowser reports whether the caller prefers HTML.
func fromBrowser(c *call) bool {
	return c.query.one("format") == "html" || negotiate.ContentType(c.r, "text/plain", "text/html") == "text/html"
}
