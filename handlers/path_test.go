package handlers

import (
	"net/http/httptest"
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
			e.admin("PUT", prefix+escaped, `{"value":"v"}`).ok(t, 201).into(t, &got)
			if got.Key != want {
				t.Errorf("%s%s names the key %q, want %q", prefix, escaped, got.Key, want)
			}
		}
	}
}

// An unset shell variable must not turn a request into one for something larger.
func TestEmptySegmentsNameNothing(t *testing.T) {
	e := newEnv(t, withConsole)
	for _, path := range []string{"/kv//k", "/kv/n/", "/kv/n/k/", "/topics/T/", "/topics/T/brokers/", "/topics//brokers"} {
		e.admin("DELETE", v1+path, "").problem(t, 404, "no-such-endpoint")
	}
	e.admin("DELETE", v1+"/", "").problem(t, 405, "method-not-allowed")
}

func TestInsideAnotherRouter(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Site.BasePath = "/mq" })
	outer := chi.NewRouter()
	outer.Mount("/mq", e.h)
	w := httptest.NewRecorder()
	outer.ServeHTTP(w, httptest.NewRequest("HEAD", "http://localhost/mq/api/v1/topics", nil))
	if w.Code != 200 {
		t.Errorf("status %d", w.Code)
	}
}
