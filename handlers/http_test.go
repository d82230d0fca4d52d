package handlers

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/auth"
	"fingerpost/internal/text/shell"
	"fingerpost/registry"
)

func TestForms(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	for _, x := range []struct{ query, accept, want string }{
		{"", "", "application/json"},
		{"", "*/*", "application/json"},
		{"", "text/html,application/xhtml+xml,*/*;q=0.8", "application/json"},
		{"", "text/plain", "text/plain; charset=utf-8"},
		{"", "image/png", "application/json"}, // an unsupported type falls back to JSON
		{"?format=text", "application/json", "text/plain; charset=utf-8"},
		{"?format=json", "text/plain", "application/json"},
	} {
		if got := e.get("/api/v1/topics"+x.query, "Accept", x.accept).wantStatus(t, 200).Header.Get("Content-Type"); got != x.want {
			t.Errorf("%s with Accept %q is %s, want %s", x.query, x.accept, got, x.want)
		}
	}
	e.get("/api/v1/topics?format=xml").wantProblem(t, 400, "validation-failed")
}

// The sentences in a text table are in the caller's language.
func TestNotesOfTables(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	for target, want := range map[string]string{
		"DELETE /api/v1/brokers/broker-a/write-perm": "\n# Broker 重启或上报 Topic 的新配置后，停写失效。未开启重启保留路由时，NameServer 重启也会使该 NameServer 上的停写失效。如需长期停写，请在 Broker 上设置 brokerPermission=4。\n",
		"DELETE /api/v1/topics/T":                    "\n# 如需同时从 Broker 上删除（全部消息将丢失）：" + shell.Local().Mqadmin("deleteTopic"),
		"GET /api/v1/peers":                          "\n# 未配置其他 NameServer",
	} {
		method, path, _ := strings.Cut(target, " ")
		if text := string(e.admin(method, path, "", "Accept", "text/plain", "Accept-Language", "zh").wantStatus(t, 200).body); !strings.Contains(text, want) {
			t.Errorf("%s: no %q in\n%s", target, want, text)
		}
	}
}

func TestMethods(t *testing.T) {
	e := newEnv(t)
	a := e.do("POST", "/api/v1/topics", "{}")
	a.wantProblem(t, 405, "method-not-allowed")
	if a.Header.Get("Allow") != "GET, HEAD" {
		t.Errorf("Allow is %q, want GET, HEAD", a.Header.Get("Allow"))
	}
	a = e.do("OPTIONS", "/api/v1/brokers/x%2Dy/members/0", "")
	a.wantProblem(t, 405, "method-not-allowed")
	if a.Header.Get("Allow") != "DELETE, GET, HEAD, PATCH, PUT" {
		t.Errorf("Allow is %q, want DELETE, GET, HEAD, PATCH, PUT", a.Header.Get("Allow"))
	}
	for _, o := range Operations() {
		if o.Method != http.MethodGet || strings.Contains(o.Pattern, "{") {
			continue
		}
		path := o.Pattern
		if g, h := e.get(path), e.do("HEAD", path, ""); h.StatusCode != g.StatusCode || len(h.body) != 0 || h.Header.Get("Content-Type") != g.Header.Get("Content-Type") {
			t.Errorf("HEAD %s: %s %v, GET %s, want the same status and content type, and no body", path, h.Status, h.Header, g.Status)
		}
	}
	e.get("/api/v2/topics").wantProblem(t, 404, "no-such-endpoint")
	e.get("/api/v1/topics/").wantProblem(t, 404, "no-such-endpoint")
	e.do("OPTIONS", "/nothing", "").wantProblem(t, 404, "no-such-endpoint")
}

func TestBelowAPath(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Site.BasePath = "/mq/" })
	e.broker("broker-a", 0, "10.0.0.1:10911", "T", "U")
	e.get("/mq/api/v1/topics/T/route").wantStatus(t, 200)
	e.get("/mq/api/v1/topics/%25x%5Fy/route").wantProblem(t, 404, "topic-not-found")
	e.get("/api/v1/topics/T/route").wantProblem(t, 404, "no-such-endpoint")
	e.get("/mqx").wantProblem(t, 404, "no-such-endpoint")
	if a := e.get("/mq"); a.StatusCode != 307 || a.Header.Get("Location") != "/mq/" {
		t.Errorf("got %s, want 307 to /mq/", a)
	}
	if p := e.get("/mq/api/v1/topics/x").wantProblem(t, 404, "topic-not-found"); p.Type != "urn:problem:topic-not-found" || p.Help == "" {
		t.Errorf("the type is %s, want urn:problem:topic-not-found with a help text", p.Type)
	}
	if c := e.do("POST", "/mq/api/v1/session", `{"token":"`+e.token+`"}`).Header.Get("Set-Cookie"); !strings.Contains(c, "Path=/mq;") {
		t.Errorf("the cookie is %s, want Path=/mq", c)
	}
}

func TestProbes(t *testing.T) {
	var bad error
	rules := registry.DefaultRules()
	rules.NeedWaitForService, rules.WaitForService = true, time.Hour
	e := newEnv(t, func(d *Deps) {
		d.Registry = registry.New(registry.Options{Rules: &rules})
		d.Checks = []Check{
			{"reaper", Live, func() error { return nil }},
			{"kv-loaded", Ready, func() error { return nil }},
			{"kv-persist", Healthy, func() error { return bad }},
		}
	})
	e.get("/livez").wantStatus(t, 200)
	a := e.get("/readyz").wantStatus(t, 503)
	if !strings.HasPrefix(string(a.body), "[-] warmed-up failed: routes are available in ") || a.Header.Get("Retry-After") == "" {
		t.Errorf("got %s, want warmed-up to fail, with Retry-After", a)
	}
	e.get("/api/v1/topics/x/route").wantProblem(t, 503, "name-server-not-ready")
	e.reg.SetRules(registry.DefaultRules(), nil, registry.Cause{})
	if a := e.get("/readyz").wantStatus(t, 200); string(a.body) != "ok\n" {
		t.Errorf("got %s, want ok", a)
	}
	bad = errors.New("the disk is full")
	if a := e.get("/healthz?verbose").wantStatus(t, 503); string(a.body) != "[+] serving ok\n[+] not-stopping ok\n[+] not-draining ok\n[+] warmed-up ok\n[+] has-brokers ok\n[+] reaper ok\n[+] kv-loaded ok\n[-] kv-persist failed: the disk is full\n[+] topics ok\n[+] brokers ok\nfailing\n" {
		t.Errorf("got %s, want all ten checks, with only kv-persist failing", a)
	}
	if a := e.get("/healthz").wantStatus(t, 503); string(a.body) != "[-] kv-persist failed: the disk is full\nfailing\n" {
		t.Errorf("got %s, want only the failure of kv-persist", a)
	}
	e.get("/readyz").wantStatus(t, 200)
	e.h.SetStopping()
	e.get("/readyz").wantStatus(t, 503)
	e.get("/livez").wantStatus(t, 200)
	e.get("/api/v1/topics").wantStatus(t, 200)
}

func TestIndexAndMounted(t *testing.T) {
	served := func(name string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, name+r.URL.Path) })
	}
	e := newEnv(t, withTokens("ops admin"), func(d *Deps) {
		d.Dashboard, d.Feed, d.OpenAPI, d.Metrics, d.Pprof = served("ui"), served("feed"), served("openapi"), served("metrics"), served("pprof")
	})
	if a := e.get("/", "Accept", "text/html,*/*;q=0.8"); a.StatusCode != 302 || a.Header.Get("Location") != "/ui/" {
		t.Errorf("a browser gets %s, want 302 to /ui/", a)
	}
	index := string(e.get("/").wantStatus(t, 200).body)
	for _, o := range e.h.server.Operations() {
		if !o.Deprecated && !strings.Contains(index, o.Pattern) {
			t.Errorf("the index has no %s", o.Pattern)
		}
	}
	for path, want := range map[string]string{
		"/ui/app.js?v=1": "ui/ui/app.js", "/ws": "feed/ws", "/openapi.json": "openapi/openapi.json", "/metrics": "metrics/metrics",
	} {
		if a := e.get(path).wantStatus(t, 200); string(a.body) != want {
			t.Errorf("%s: %s, want %q", path, a, want)
		}
	}
	e.get("/debug/pprof/heap").wantProblem(t, 401, "unauthenticated")
	e.do("GET", "/debug/pprof/heap", "", "Authorization", "Bearer "+tokenOf("ops")).wantStatus(t, 200)
	strict := newEnv(t, func(d *Deps) {
		d.Auth, d.Metrics, d.MetricsNeedViewer = newAuthenticator(auth.Options{AnonymousRole: auth.None}, "ops admin"), served("metrics"), true
	})
	strict.get("/metrics").wantProblem(t, 401, "unauthenticated")
	bare := newEnv(t)
	for _, path := range []string{"/ui/", "/ws", "/openapi.json", "/metrics", "/debug/pprof/"} {
		bare.get(path).wantProblem(t, 404, "no-such-endpoint")
	}
}

func TestRequestIDs(t *testing.T) {
	e := newEnv(t)
	seen := make(map[string]bool)
	for range 50 {
		id := e.get("/api/v1/version").Header.Get("X-Request-Id")
		if len(id) != 16 || seen[id] {
			t.Fatalf("the id is %q, want a new id of 16 characters", id)
		}
		seen[id] = true
	}
	for id, kept := range map[string]bool{"abc.DEF-1_2": true, strings.Repeat("x", 64): true, strings.Repeat("x", 65): false} {
		if got := e.get("/api/v1/version", "X-Request-Id", id).Header.Get("X-Request-Id"); (got == id) != kept {
			t.Errorf("%q became %q, want kept = %t", id, got, kept)
		}
	}
}

// A large response is compressed if the client accepts that. A small response is never compressed.
func TestLargeResponsesAreCompressed(t *testing.T) {
	e := newEnv(t)
	many := make([]string, 200)
	for i := range many {
		many[i] = fmt.Sprint("T", i)
	}
	e.broker("broker-a", 0, "10.0.0.1:10911", many...)
	for path, large := range map[string]bool{"/api/v1/topics": true, "/api/v1/topics/T1/route": false} {
		plain := e.get(path).wantStatus(t, http.StatusOK)
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, e.srv.URL+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Accept-Encoding", "gzip")
		resp, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if got := resp.Header.Get("Content-Encoding") == "gzip"; got != large {
			t.Fatalf("%s of %d bytes: compressed %v, want %v", path, len(plain.body), got, large)
		}
		if !large {
			continue
		}
		z, err := gzip.NewReader(resp.Body)
		if err != nil {
			t.Fatal(err)
		}
		if body, err := io.ReadAll(z); err != nil || !bytes.Equal(body, plain.body) {
			t.Errorf("%s: decompressing (error: %v) does not yield the uncompressed body", path, err)
		}
	}
}

func TestCachesStoreNoMetricsOrProfiles(t *testing.T) {
	plain := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	cached := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Cache-Control", "max-age=60") })
	e := newEnv(t, withTokens("ops admin"), func(d *Deps) { d.Dashboard, d.Metrics, d.Pprof = cached, plain, plain })
	for path, want := range map[string]string{"/metrics": "no-store", "/debug/pprof/heap": "no-store", "/ui/app.js": "max-age=60"} {
		response := e.get(path, "Authorization", "Bearer "+tokenOf("ops")).wantStatus(t, 200)
		expectEqual(t, path, response.Header.Values("Cache-Control"), []string{want})
	}
}
