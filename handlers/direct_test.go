package handlers

import (
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"fingerpost/internal/auth"
	"fingerpost/registry"
)

// newDirectEnv returns a server without a port, which can run in simulated time.
func newDirectEnv(t *testing.T, credentials *auth.Authenticator) *env {
	t.Helper()
	deps := Deps{
		Registry: registry.New(registry.Options{}),
		Auth:     credentials,
		Settings: newFakeSettings(),
		Log:      slog.New(slog.DiscardHandler),
	}
	fillDefaultDeps(t, &deps)
	h := must(New(deps))(t)
	t.Cleanup(h.Close)
	return &env{t: t, reg: deps.Registry, h: h}
}

// direct calls the handler without a socket.
func (e *env) direct(method, path string, body io.Reader, changes ...func(*http.Request)) *testResponse {
	r, w := httptest.NewRequest(method, "http://localhost"+path, body), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/json")
	for _, change := range changes {
		change(r)
	}
	e.h.ServeHTTP(w, r)
	return &testResponse{Response: w.Result(), body: w.Body.Bytes()}
}

func sendingToken(token string) func(*http.Request) {
	return func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+token) }
}

// slowBody returns a chunked body that runs a callback before it delivers its last byte.
func slowBody(text string, happen func()) io.Reader {
	last := len(text) - 1
	return io.MultiReader(strings.NewReader(text[:last]), interruption(happen), strings.NewReader(text[last:]))
}

type interruption func()

func (happen interruption) Read([]byte) (int, error) {
	happen()
	return 0, io.EOF
}
