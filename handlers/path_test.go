package handlers

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/go-chi/chi/v5"

	"fingerpost/api"
)

func TestNamesAreDecodedOnce(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Site.BasePath = "/mq" })
	for escaped, want := range map[string]string{
		"%25RETRY%25g": "%RETRY%g", "a%2Fb": "a/b", "a%252Fb": "a%2Fb", "%2541%2f": "%41/", "%2E%2E": "..",
		"%E4%BD%A0": "你", "+": "+", "%7B%7D": "{}", "*": "*", "%6b": "k",
	} {
		for _, prefix := range []string{"/mq/api/v1/kv/a/", "/mq/api/v1/%6bv/b/"} {
			var got api.KVSet
			e.admin("PUT", prefix+escaped, `{"value":"v"}`).wantStatus(t, 201).decode(t, &got)
			if got.Key != want {
				t.Errorf("%s%s names the key %q, want %q", prefix, escaped, got.Key, want)
			}
		}
	}
}

// An unset shell variable in a path must not make the request apply to the parent resource.
func TestEmptySegmentsNameNothing(t *testing.T) {
	e := newEnv(t, withConsole)
	for _, path := range []string{"/kv//k", "/kv/n/", "/kv/n/k/", "/topics/T/", "/topics/T/brokers/", "/topics//brokers"} {
		e.admin("DELETE", v1+path, "").wantProblem(t, 404, "no-such-endpoint")
	}
	e.admin("DELETE", v1+"/", "").wantProblem(t, 405, "method-not-allowed")
}

func TestInsideAnotherRouter(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Site.BasePath = "/mq" })
	outer := chi.NewRouter()
	outer.Mount("/mq", e.h)
	w := httptest.NewRecorder()
	outer.ServeHTTP(w, httptest.NewRequest("HEAD", "http://localhost/mq/api/v1/topics", nil))
	if w.Code != 200 {
		t.Errorf("status %d, want 200", w.Code)
	}
}

func TestBrowsersGetTheIndexAtTheRootOfTheAPI(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Site.BasePath, d.Dashboard = "/mq", http.NotFoundHandler() })
	browse := func(path string) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "http://localhost"+path, nil)
		r.Header.Set("Accept", "text/html,*/*;q=0.8")
		e.h.ServeHTTP(w, r)
		return w
	}
	expectEqual(t, "the redirect of the start page", browse("/mq/").Header().Get("Location"), "/mq/ui/")
	for _, path := range []string{"/mq/api/v1", "/mq/api/v1/"} {
		if w := browse(path); w.Code != 200 || !strings.Contains(w.Body.String(), "/mq/api/v1/topics") {
			t.Errorf("%s: %d %s, want 200 with the list of endpoints", path, w.Code, w.Body)
		}
	}
}

func TestTheListenAddressIsAcceptedAsHost(t *testing.T) {
	e := newEnv(t)
	for _, c := range []struct {
		local, host string
		status      int
	}{
		{local: "127.0.0.21", host: "127.0.0.21:8876", status: 200},
		{local: "fd00::1", host: "[fd00:0::1]:8876", status: 200},
		{local: "127.0.0.21", host: "127.0.0.22:8876", status: 403},
		{local: "127.0.0.21", host: "127.0.0.21.example", status: 403},
	} {
		ctx := context.WithValue(t.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP(c.local), Port: 8876})
		w := httptest.NewRecorder()
		e.h.ServeHTTP(w, httptest.NewRequestWithContext(ctx, "GET", "http://"+c.host+v1+"/topics", nil))
		expectEqual(t, c.host, w.Code, c.status)
	}
}
