package web

import (
	"net/http"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// startsSilent reports whether a socket receives only hello until it subscribes. The dashboard never subscribes.
func (f *Feed) startsSilent(r *http.Request) bool {
	return f.opts.RequireSubscribe && !r.URL.Query().Has("dashboard")
}

// view is like [viewOf], in the configured forms.
func (f *Feed) view(s *registry.Snapshot) *convert.View {
	v := viewOf(s)
	v.LegacyForms = f.opts.LegacyForms
	return v
}

func (f *Feed) setProblemType(p *api.Problem) {
	if f.opts.LegacyForms {
		p.Type = "/problems/" + p.Code
	}
}
