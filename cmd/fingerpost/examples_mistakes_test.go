package main

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// The packages name the cause of a newcomer's mistakes. The scripts have the cases.
func TestPackagesExplainMistakes(t *testing.T) {
	t.Parallel()
	// The server is both a reverse proxy that asks for a password and a forward proxy that fails.
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.IsAbs() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		w.WriteHeader(http.StatusUnauthorized)
	}))
	t.Cleanup(proxy.Close)
	runPackageScripts(t, "mistakes", proxy.URL)
}
