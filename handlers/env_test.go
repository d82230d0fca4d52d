package handlers

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"fingerpost/api"
	"fingerpost/internal/auth"
	"fingerpost/internal/console/consolehttp"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/overview"
	"fingerpost/registry"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // the live heap is so small that the collector would run almost constantly
	goleak.VerifyTestMain(m)
}

const v1 = httpapi.Prefix

// env is a server on a loopback port with its registry, log and credentials.
type env struct {
	t        testing.TB
	reg      *registry.Registry
	h        *Handler
	srv      *httptest.Server
	settings *fakeSettings
	token    string // of an admin
	log      *logBuffer
}

// option changes the configuration of the server.
type option func(*Deps)

func newEnv(t testing.TB, opts ...option) *env {
	t.Helper()
	e := &env{t: t, reg: registry.New(registry.Options{}), settings: newFakeSettings(), log: new(logBuffer)}
	file := filepath.Join(t.TempDir(), "admin-token")
	e.token = auth.NewToken() // faster than letting the server create a token and write it to disk
	if err := os.WriteFile(file, []byte(e.token), 0o600); err != nil {
		t.Fatal(err)
	}
	authenticator, err := auth.New(auth.Options{AdminTokenFile: file, AnonymousRole: auth.Viewer})
	if err != nil {
		t.Fatal(err)
	}
	d := Deps{
		Registry: e.reg, Auth: authenticator, Settings: e.settings,
		Log:     slog.New(slog.NewJSONHandler(e.log, &slog.HandlerOptions{Level: slog.LevelDebug})),
		Site:    Site{Loopback: true},
		Version: api.Version{Name: "fingerpost", Version: "test", Compatibility: "5.5.0"},
	}
	for _, o := range opts {
		o(&d)
	}
	e.reg = d.Registry
	fillDefaultDeps(t, &d)
	if e.h, err = New(d); err != nil {
		t.Fatal(err)
	}
	e.srv = httptest.NewServer(e.h)
	t.Cleanup(func() {
		e.h.Close()
		e.srv.Close()
	})
	return e
}

// fillDefaultDeps fills in what a server always has, unless the test has set it.
func fillDefaultDeps(t testing.TB, d *Deps) {
	if d.Overview == nil {
		w := overview.New(d.Registry)
		ctx, cancel := context.WithCancel(context.Background())
		var wg sync.WaitGroup
		wg.Go(func() { w.Run(ctx) })
		t.Cleanup(func() { cancel(); wg.Wait() })
		d.Overview = w
	}
	if source, ok := d.Console.(consolehttp.Source); ok {
		d.Console = struct {
			Console
			*consolehttp.API
		}{Console: d.Console, API: &consolehttp.API{Source: source, Overview: d.Overview}}
	}
	if d.MaxWatchers == 0 {
		d.MaxWatchers = 2000
	}
	if d.Registerer == nil {
		d.Registerer = prometheus.NewRegistry()
	}
	if d.HasRoom == nil {
		d.HasRoom = func(int, func() bool) bool { return true }
	}
	if d.Connections == nil {
		d.Connections = func() []api.Connection { return nil }
	}
	if d.Environment == nil {
		d.Environment = func() string { return "" }
	}
	if d.Addresses == nil {
		d.Addresses = func(string) api.Addresses { return api.Addresses{Local: "localhost:9876"} }
	}
}

// testResponse is the response to a request.
type testResponse struct {
	*http.Response
	body []byte
}

func (a *testResponse) String() string { return a.Status + "\n" + string(a.body) }

// decode reads the body into v.
func (a *testResponse) decode(t testing.TB, v any) {
	t.Helper()
	if err := json.Unmarshal(a.body, v); err != nil {
		t.Fatalf("%v in %s", err, a)
	}
}

// wantProblem decodes the body as a problem, and checks its status and code.
func (a *testResponse) wantProblem(t testing.TB, status int, code string) *api.Problem {
	t.Helper()
	if a.StatusCode != status || a.Header.Get("Content-Type") != "application/problem+json" {
		t.Fatalf("got %s with %q, want %d %s", a, a.Header.Get("Content-Type"), status, code)
	}
	var p api.Problem
	a.decode(t, &p)
	if p.Code != code || p.Status != status {
		t.Fatalf("got %s, want the code %s", a, code)
	}
	return &p
}

// wantStatus fails the test if the response has another status.
func (a *testResponse) wantStatus(t testing.TB, status int) *testResponse {
	t.Helper()
	if a.StatusCode != status {
		t.Fatalf("got %s, want %d", a, status)
	}
	return a
}

// get sends a GET request without credentials. headers are alternating names and values.
func (e *env) get(path string, headers ...string) *testResponse {
	e.t.Helper()
	return e.do("GET", path, "", headers...)
}

// admin sends a request with the admin's token, and the body as JSON.
func (e *env) admin(method, path, body string, headers ...string) *testResponse {
	e.t.Helper()
	return e.do(method, path, body, append([]string{"Authorization", "Bearer " + e.token}, headers...)...)
}

func (e *env) do(method, path, body string, headers ...string) *testResponse {
	e.t.Helper()
	var in io.Reader
	if body != "" {
		in = strings.NewReader(body)
	}
	req, err := http.NewRequestWithContext(e.t.Context(), method, e.srv.URL+path, in)
	if err != nil {
		e.t.Fatal(err)
	}
	if body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i+1 < len(headers); i += 2 {
		if headers[i] == "Host" {
			req.Host = headers[i+1]
			continue
		}
		req.Header.Set(headers[i], headers[i+1])
	}
	return e.send(req)
}

// client neither follows redirects nor requests compression.
var client = &http.Client{
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	Transport:     &http.Transport{DisableCompression: true, DisableKeepAlives: true},
}

func (e *env) send(req *http.Request) *testResponse {
	e.t.Helper()
	resp, err := client.Do(req)
	if err != nil {
		e.t.Fatal(err)
	}
	defer resp.Body.Close()
	read := io.ReadAll
	if isStream := resp.Header.Get("X-Accel-Buffering") != ""; isStream && req.Method == http.MethodGet {
		read = func(r io.Reader) ([]byte, error) { return bufio.NewReader(r).ReadBytes('\n') }
	}
	body, err := read(resp.Body)
	if err != nil {
		e.t.Fatal(err)
	}
	a := &testResponse{resp, body}
	e.checkAgainstOpenAPI(req, a)
	return a
}

// broker registers a broker with topics of 8 queues, as over remoting.
func (e *env) broker(name string, id int64, addr string, topics ...string) registry.Registered {
	e.t.Helper()
	return e.register(registry.MemberInfo{Cluster: "DefaultCluster", Name: name, ID: id, Addr: addr, Timeout: 120 * time.Second}, topics...)
}

func (e *env) register(m registry.MemberInfo, topics ...string) registry.Registered {
	e.t.Helper()
	reg := registry.Registration{MemberInfo: m}
	if len(topics) > 0 {
		reg.Topics = registry.Topics{}
		reg.Topics.Add("TBW102", registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 8, WriteQueues: 8, Perm: 7}})
		for _, t := range topics {
			reg.Topics.Add(t, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 8, WriteQueues: 8, Perm: 6}})
		}
	}
	res, err := e.reg.Register(reg, nil, registry.Cause{Face: "remoting", Action: "registerBroker", Actor: m.Addr})
	if err != nil {
		e.t.Fatal(err)
	}
	return res
}

// fakeSettings has two settings, one of them protected.
type fakeSettings struct {
	mu      sync.Mutex
	values  map[string]string
	version uint64
}

func newFakeSettings() *fakeSettings {
	return &fakeSettings{values: map[string]string{"scanNotActiveBrokerInterval": "5000", "kvConfigPath": "/var/lib/kv.json"}, version: 1}
}

func (s *fakeSettings) Items() []api.ConfigItem {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []api.ConfigItem
	for _, k := range slices.Sorted(maps.Keys(s.values)) {
		out = append(out, api.ConfigItem{Key: k, Value: s.values[k], Source: "default", Type: "string", Mutable: k != "kvConfigPath", Doc: "a setting"})
	}
	return out
}

func (s *fakeSettings) Version() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.version
}

func (s *fakeSettings) Patch(values map[string]*string, version uint64, dry bool, cause registry.Cause) (api.ConfigUpdate, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := api.ConfigUpdate{Applied: []string{}, Unchanged: []string{}, Overridden: []string{}}
	if version != 0 && version != s.version {
		return out, &registry.Error{Kind: registry.Conflict, Code: "precondition-failed", Message: "the settings have changed since they were read"}
	}
	for _, k := range slices.Sorted(maps.Keys(values)) {
		v := values[k]
		switch old, ok := s.values[k]; {
		case !ok:
			return out, &registry.Error{Kind: registry.Invalid, Code: "bad-config-value", Field: k, Message: k + " is not a setting of this server"}
		case k == "kvConfigPath":
			return out, &registry.Error{Kind: registry.Denied, Code: "config-key-protected", Field: k, Message: k + " cannot be changed while running"}
		case v == nil || *v == old:
			out.Unchanged = append(out.Unchanged, k)
		default:
			out.Applied = append(out.Applied, k)
			if !dry {
				s.values[k] = *v
				s.version++
			}
		}
	}
	return out, nil
}

// logBuffer collects the log.
type logBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// tokenOf returns the token of a principal of [withTokens].
func tokenOf(name string) string { return "fp_token-of-" + name + "-for-tests" }

// withTokens creates a tokens file from lines of the form "name role [brokers [topics]]". Each token is tokenOf(name).
func withTokens(grants ...string) option {
	return func(d *Deps) { d.Auth = newAuthenticator(auth.Options{AnonymousRole: auth.Viewer}, grants...) }
}

// newAuthenticator returns an authenticator for grants in the format of [withTokens].
func newAuthenticator(o auth.Options, grants ...string) *auth.Authenticator {
	var b strings.Builder
	for _, g := range grants {
		f := strings.Fields(g)
		var brokers, topics []string
		if len(f) > 2 {
			brokers, topics = f[2:3], append(f[3:], "*")[:1]
		}
		line, err := auth.TokenLine(tokenOf(f[0]), f[0], f[1], brokers, topics)
		if err != nil {
			panic(err)
		}
		b.WriteString(line + "\n")
	}
	dir, err := os.MkdirTemp("", "tokens")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	o.TokensFile = filepath.Join(dir, "tokens")
	if err := os.WriteFile(o.TokensFile, []byte(b.String()), 0o600); err != nil {
		panic(err)
	}
	k, err := auth.New(o)
	if err != nil {
		panic(err)
	}
	return k
}

// Names and limits that API clients rely on.
const (
	ifMatch       = "If-Match"
	ifNoneMatch   = "If-None-Match"
	sessionCookie = "fingerpost_session"
	// minRecheck is how soon a long poll notices a change that is caused only by the passing of time.
	minRecheck = time.Second
)

// withoutLog formats the log at the default level, and discards it.
//
//nolint:sloglint // benchmarks and fuzz tests must run the formatting too
func withoutLog(d *Deps) { d.Log = slog.New(slog.NewJSONHandler(io.Discard, nil)) }
