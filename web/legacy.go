package web

import (
	"net/http"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/registry"
)

// requiresSubscribe reports whether a client receives only the hello message until it subscribes. The dashboard is
// exempt, because it never subscribes.
func (f *Feed) requiresSubscribe(r *http.Request) bool {
	return f.opts.RequireSubscribe && !r.URL.Query().Has("dashboard")
}

// view is [viewOf] with [FeedOptions.LegacyForms] applied.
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
