package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestPackagesAdviseHTTPS(t *testing.T) {
	t.Parallel()
	secure := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(secure.Close)
	other := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(other.Close)
	runPackageScripts(t, "plainhttp", strings.Replace(secure.URL, "https:", "http:", 1), other.URL)
}
