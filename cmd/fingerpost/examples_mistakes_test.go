package main

import (
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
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
	for _, file := range []string{"mistakes.py", "mistakes.mjs"} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			c := exec.CommandContext(t.Context(), requireInterpreter(t, file), filepath.Join("testdata", file), proxy.URL)
			c.Env = append(c.Environ(), "PYTHONPATH=../../api/python")
			if out, err := c.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}
