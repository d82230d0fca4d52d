package handlers

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestUsualPathsLeadToTheAPIPage(t *testing.T) {
	const external = "https://ops.example/ns1"
	for _, c := range []struct{ externalURL, basePath, base, want string }{
		{base: "http://localhost", want: "/ui/#/api"},
		{basePath: "/mq", base: "http://localhost/mq", want: "/mq/ui/#/api"},
		{basePath: "/mq", base: "http://localhost", want: ""},
		{externalURL: external, base: "http://ops.example", want: external + "/ui/#/api"},
		{externalURL: external, base: "http://localhost", want: "/ui/#/api"},
	} {
		e := newEnv(t, func(d *Deps) {
			d.Site.ExternalURL, d.Site.BasePath = c.externalURL, c.basePath
			d.Dashboard, d.OpenAPI = http.NotFoundHandler(), http.NotFoundHandler()
		})
		for _, path := range []string{"/docs", "/docs/", "/swagger", "/swagger/", "/swagger/index.html"} {
			w := httptest.NewRecorder()
			e.h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, c.base+path, nil))
			expectEqual(t, c.base+path, w.Header().Get("Location"), c.want)
		}
	}
}
