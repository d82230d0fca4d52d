package handlers

import (
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/crypto/bcrypt"

	"fingerpost/api"
	"fingerpost/internal/auth"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
)

// Every operation returns the status in its row for each role, and nothing can be changed
// without credentials.
func TestRoleMatrix(t *testing.T) {
	nstest.Slow(t, "starts a server for each operation and role")
	t.Parallel()
	rows := make(map[string]*Operation)
	for _, o := range Operations() {
		rows[o.Method+" "+o.Pattern] = o
	}
	for _, x := range examples {
		for _, who := range []string{"", "viewer", "registrar", "admin"} {
			t.Run(x.op+" as "+who, func(t *testing.T) {
				role, _ := auth.ParseRole(who)
				e := newPopulatedEnv(t, func(d *Deps) {
					d.Auth = newAuthenticator(auth.Options{}, "viewer viewer", "registrar registrar bridge-*", "admin admin")
				})
				before := e.reg.Snapshot().Revision
				a := e.sendExample(x, who)
				want := x.status
				if want == 0 {
					want = 200
				}
				switch need := rows[x.op].Role; {
				case role >= need:
				case who == "":
					want = 401
				default:
					want = 403
				}
				if a.StatusCode != want {
					t.Errorf("%s %s as %q: %s, want %d", x.op, x.path, who, a, want)
				}
				if want >= 400 {
					a.wantProblem(t, want, map[int]string{401: "unauthenticated", 403: "forbidden"}[want])
				}
				if (who == "" || want >= 400) && e.reg.Snapshot().Revision != before {
					t.Errorf("%s as %q changed the registry", x.op, who)
				}
				if want == 401 && a.Header.Get("WWW-Authenticate") == "" {
					t.Errorf("%s: no challenge", x.op)
				}
			})
		}
	}
}

// TestRoleMatrix takes each role from its route, so the roles that the manual promises are stated here.
func TestRoutesRequireThePromisedRoles(t *testing.T) {
	for _, o := range Operations() {
		path, inAPI := strings.CutPrefix(o.Pattern, v1)
		isRead := o.Method == http.MethodGet
		want := auth.Admin
		switch {
		case path == "/export":
		case path == "/routes/query", path == "/session/link":
			want = auth.Viewer
		case path == "/session", path == "/whoami", isRead && !inAPI:
			want = auth.None
		case isRead:
			want = auth.Viewer
		case path == "/heartbeats", strings.Contains(path, "/members/"):
			want = auth.Registrar
		}
		if o.Role < want {
			t.Errorf("%s %s requires the role %s, want %s", o.Method, o.Pattern, o.Role, want)
		}
	}
}

func TestNobodyNeedsACredentialInALaboratory(t *testing.T) {
	k, err := auth.New(auth.Options{AnonymousRole: auth.Admin})
	if err != nil {
		t.Fatal(err)
	}
	e := newEnv(t, func(d *Deps) { d.Auth = k })
	a := e.do("PUT", "/api/v1/brokers/b/members/0", bridge).wantStatus(t, 201)
	if !strings.Contains(string(a.body), `"owner":"anonymous"`) {
		t.Errorf("got %s, want the owner anonymous", a)
	}
}

// A process that keeps sending an old token does not lock out other callers at its address.
func TestWrongTokensLockNobodyOut(t *testing.T) {
	e := newEnv(t)
	for range 10 {
		for _, header := range []string{"Bearer nonsense", "Basic eDp5", "Digest x", "Bearer", "Bearer fp_wrong"} {
			e.get("/api/v1/whoami", "Authorization", header).wantProblem(t, 401, "unauthenticated")
		}
	}
	e.get("/api/v1/topics", "Authorization", "Bearer "+e.token).wantStatus(t, 200)
	if log := e.log.String(); strings.Contains(log, "nonsense") || strings.Contains(log, e.token) || strings.Contains(log, "fp_wrong") || !strings.Contains(log, "invalid credential") {
		t.Error("the log contains a credential, or does not mention the failure")
	}
}

func TestPasswords(t *testing.T) {
	hash, err := bcrypt.GenerateFromPassword([]byte("s3cret"), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "users")
	if err := os.WriteFile(file, fmt.Appendf(nil, "# people\nops admin %s\n", hash), 0o600); err != nil {
		t.Fatal(err)
	}
	k, err := auth.New(auth.Options{UsersFile: file})
	if err != nil {
		t.Fatal(err)
	}
	e := newEnv(t, func(d *Deps) { d.Auth = k })
	ask := func(name, password string) *testResponse {
		req, _ := http.NewRequestWithContext(t.Context(), "GET", e.srv.URL+"/api/v1/whoami", nil)
		req.SetBasicAuth(name, password)
		return e.send(req)
	}
	for range 2 { // the second check uses the cached result
		if a := ask("ops", "s3cret").wantStatus(t, 200); string(a.body) != `{"principal":"user:ops","role":"admin","brokers":[],"topics":[],"method":"basic"}`+"\n" {
			t.Errorf("got %s, want user:ops as admin, by the method basic", a)
		}
	}
	ask("nobody", "s3cret").wantProblem(t, 401, "unauthenticated")
	for i := range 5 {
		ask("ops", fmt.Sprint("wrong", i)).wantProblem(t, 401, "unauthenticated")
	}
	a := ask("ops", "another")
	a.wantProblem(t, 429, "rate-limited")
	if a.Header.Get("Retry-After") != "12" {
		t.Errorf("Retry-After is %q, want 12", a.Header.Get("Retry-After"))
	}
	e.do("POST", "/api/v1/session", `{"name":"ops","password":"yet another"}`).wantProblem(t, 429, "rate-limited")
	ask("ops", "s3cret").wantProblem(t, 429, "rate-limited") // else the status would reveal the right password
}

func TestSessions(t *testing.T) {
	e := newEnv(t, withTokens("ops admin"))
	e.do("POST", "/api/v1/session", `{"token":"wrong"}`).wantProblem(t, 401, "unauthenticated")
	e.do("POST", "/api/v1/session", `{}`).wantProblem(t, 400, "validation-failed")
	a := e.do("POST", "/api/v1/session", `{"token":"`+tokenOf("ops")+`"}`).wantStatus(t, 200)
	var who api.WhoAmI
	a.decode(t, &who)
	if who.Method != "session" || who.Role != "admin" || who.Principal != "token:ops" || who.SessionEndsAt == nil {
		t.Errorf("got %s, want an admin session of token:ops with an end time", a)
	}
	cookie := a.Header.Get("Set-Cookie")
	for _, want := range []string{"HttpOnly", "SameSite=Strict", "Path=/"} {
		if !strings.Contains(cookie, want) {
			t.Errorf("the cookie %q is not %s", cookie, want)
		}
	}
	name, _, _ := strings.Cut(cookie, ";")
	if strings.Contains(e.log.String(), strings.TrimPrefix(name, sessionCookie+"=")) {
		t.Error("the log tells the session's secret")
	}
	e.get("/api/v1/whoami", "Cookie", name).wantStatus(t, 200).decode(t, &who)
	if who.Method != "session" {
		t.Errorf("got %+v, want the method session", who)
	}
	// The page must send the version of the settings that it has shown.
	e.do("PATCH", "/api/v1/config", `{"scanNotActiveBrokerInterval":1}`, "Cookie", name).wantProblem(t, 428, "precondition-required")
	e.do("PUT", "/api/v1/kv/n/k", `{"value":"v"}`, "Cookie", name).wantStatus(t, 201)
	changes, _ := e.reg.History()
	if c := changes[len(changes)-1].Cause; c.Face != "dashboard" || c.Actor != "token:ops" {
		t.Errorf("the cause is %+v, want token:ops on the dashboard", c)
	}
	if role, ok := e.h.Authenticate(requestWith("Cookie", strings.Replace(name, name[:strings.Index(name, "=")], sessionCookie, 1))); role != "admin" || !ok {
		t.Errorf("Authenticate returned %s, %v, want admin, true", role, ok)
	}
	e.do("DELETE", "/api/v1/session", "", "Cookie", name).wantStatus(t, 204)
	e.get("/api/v1/whoami", "Cookie", name).wantStatus(t, 200).decode(t, &who)
	if who.Method != "anonymous" {
		t.Errorf("after the end: %+v, want the method anonymous", who)
	}
	if _, ok := e.h.Authenticate(requestWith("Authorization", "Bearer wrong")); ok {
		t.Error("Authenticate accepts a wrong token")
	}
}

func requestWith(name, value string) *http.Request {
	r, _ := http.NewRequest("GET", "http://localhost/ws", nil)
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set(name, value)
	return r
}

func TestForeignHostsAreRefused(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		d.Site.AllowedHosts = []string{"names.example"}
		d.Site.ExternalURL = "https://mq.example/names"
	})
	for host, ok := range map[string]bool{
		"localhost": true, "127.0.0.1:1234": true, "[::1]:8876": true, "names.example": true, "NAMES.example:80": true, "mq.example": true,
		"rebound.attacker.example": false, "127.0.0.1.attacker.example": false, "attacker.example:8876": false,
	} {
		a := e.get("/api/v1/topics", "Host", host)
		if ok {
			a.wantStatus(t, 200)
		} else {
			a.wantProblem(t, 403, "host-not-allowed")
			e.do("POST", "/api/v1/topics", "", "Host", host).wantProblem(t, 403, "host-not-allowed") // not 405
		}
	}
	open := newEnv(t, func(d *Deps) { d.Site.Loopback = false })
	open.get("/api/v1/topics", "Host", "anything.example").wantStatus(t, 200)
}

func TestPagesOfOtherOriginsChangeNothing(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		d.Auth, _ = auth.New(auth.Options{AnonymousRole: auth.Admin})
		d.Site.CORSOrigins = []string{"https://friend.example"}
		d.Site.ExternalURL = "https://mq.example"
	})
	put := func(headers ...string) *testResponse {
		return e.do("PUT", "/api/v1/kv/n/k", `{"value":"v"}`, headers...)
	}
	put("Origin", "https://attacker.example", "Sec-Fetch-Site", "cross-site").wantProblem(t, 403, "cross-origin-blocked")
	put("Origin", "https://attacker.example").wantProblem(t, 403, "cross-origin-blocked")
	put("Origin", "null", "Sec-Fetch-Site", "same-site").wantProblem(t, 403, "cross-origin-blocked")
	if e.reg.Snapshot().Revision != 0 {
		t.Fatal("a cross-origin request changed the registry")
	}
	put("Origin", "https://mq.example", "Sec-Fetch-Site", "cross-site").wantStatus(t, 201) // behind a proxy that changes Host
	a := put("Origin", "https://friend.example", "Sec-Fetch-Site", "cross-site").wantStatus(t, 200)
	if a.Header.Get("Access-Control-Allow-Origin") != "https://friend.example" || a.Header.Get("Access-Control-Allow-Credentials") != "" {
		t.Errorf("headers %v, want the origin allowed, without credentials", a.Header)
	}
	put().wantStatus(t, 200) // no browser at all
	// Otherwise a cache would return a response for another origin.
	if v := e.get("/api/v1/topics", "Origin", "https://attacker.example").Header.Get("Vary"); v != "Origin" {
		t.Errorf("the answer varies by %q, want Origin", v)
	}
	if h := e.get("/api/v1/topics", "Origin", "https://attacker.example").wantStatus(t, 200).Header; h.Get("Access-Control-Allow-Origin") != "" {
		t.Errorf("headers for a stranger: %v, want no Access-Control-Allow-Origin", h)
	}
	pre := e.do("OPTIONS", "/api/v1/kv/n/k", "", "Origin", "https://friend.example", "Access-Control-Request-Method", "PUT").wantStatus(t, 204)
	if !strings.Contains(pre.Header.Get("Access-Control-Allow-Methods"), "PUT") || !strings.Contains(pre.Header.Get("Access-Control-Allow-Headers"), "Authorization") {
		t.Errorf("preflight %v, want PUT and Authorization allowed", pre.Header)
	}
	e.do("OPTIONS", "/api/v1/kv/n/k", "", "Origin", "https://attacker.example", "Access-Control-Request-Method", "PUT").wantProblem(t, 405, "method-not-allowed")
	// A form can send text/plain, but only with POST, and there is no such operation.
	e.do("POST", "/api/v1/kv/n/k", "v", "Content-Type", "text/plain").wantProblem(t, 405, "method-not-allowed")
}

func TestClientAddressBehindAProxy(t *testing.T) {
	e := newEnv(t, withTokens("ops admin"), func(d *Deps) { d.Site.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} })
	for i, x := range []struct{ header, want string }{
		{"6.6.6.6, 203.0.113.7", "203.0.113.7"},
		{"6.6.6.6, 203.0.113.8 , ::ffff:127.0.0.9", "203.0.113.8"}, // two proxies
		{"6.6.6.6, nonsense", "127.0.0.1"},
	} {
		e.do("PUT", "/api/v1/kv/n/k"+strconv.Itoa(i), `{"value":"v"}`, "Authorization", "Bearer "+tokenOf("ops"), "X-Forwarded-For", x.header).wantStatus(t, 201)
		if log := e.log.String(); !strings.Contains(log, `"addr":"`+x.want+`"`) || strings.Contains(log, "6.6.6.6") {
			t.Errorf("%s: the log is %s, want the address %s and not 6.6.6.6", x.header, log, x.want)
		}
	}
	plain := newEnv(t)
	plain.admin("PUT", "/api/v1/kv/n/k", `{"value":"v"}`, "X-Forwarded-For", "203.0.113.7").wantStatus(t, 201)
	if strings.Contains(plain.log.String(), "203.0.113.7") {
		t.Error("the forwarded address was logged although no proxy is trusted")
	}
}

// Scripts that block addresses read this line, so the address always has a port.
func TestWrongTokenIsLoggedWithItsCaller(t *testing.T) {
	for _, x := range []struct{ proxies, header, want string }{
		{"127.0.0.0/8", "6.6.6.6, 203.0.113.7", `203\.0\.113\.7:0`},
		{"127.0.0.0/8", "2001:db8::7", `\[2001:db8::7\]:0`},
		{"127.0.0.0/8", "nonsense", `127\.0\.0\.1:[1-9]\d*`},
		{"10.0.0.0/8", "203.0.113.7", `127\.0\.0\.1:[1-9]\d*`},
	} {
		e := newEnv(t, func(d *Deps) { d.Site.TrustedProxies = []netip.Prefix{netip.MustParsePrefix(x.proxies)} })
		e.get(v1+"/topics", "Authorization", "Bearer fp_wrong", "X-Forwarded-For", x.header).wantProblem(t, 401, "unauthenticated")
		if log := e.log.String(); !regexp.MustCompile(`"invalid credential".*"addr":"` + x.want + `"`).MatchString(log) {
			t.Errorf("%s with the proxies %s: the log is %s, want the address %s", x.header, x.proxies, log, x.want)
		}
	}
}

// Each attempted change is logged in one line with the caller, the request and the result, but
// without values.
func TestAudit(t *testing.T) {
	e := newEnv(t, withTokens("ops admin", "looker viewer"))
	e.do("PUT", "/api/v1/kv/n/k", `{"value":"hunter2"}`, "Authorization", "Bearer "+tokenOf("ops"), "X-Request-Id", "r-1").wantStatus(t, 201)
	e.do("DELETE", "/api/v1/kv/n/k?dryRun=true", "", "Authorization", "Bearer "+tokenOf("ops")).wantStatus(t, 204)
	e.do("PUT", "/api/v1/kv/n/k", `{"value":"hunter3"}`, "Authorization", "Bearer "+tokenOf("looker")).wantProblem(t, 403, "forbidden")
	e.do("PATCH", "/api/v1/config", `{"kvConfigPath":"/secret"}`, "Authorization", "Bearer "+tokenOf("ops")).wantProblem(t, 403, "config-key-protected")
	var audits []string
	for line := range strings.Lines(e.log.String()) {
		if strings.Contains(line, `"msg":"audit"`) {
			audits = append(audits, line)
		}
	}
	for i, want := range [][]string{
		{`"action":"putKV"`, `"subject":"n/k"`, `"result":"ok"`, `"status":201`, `"principal":"token:ops"`, `"role":"admin"`, `"addr":"127.0.0.1"`, `"revision":"` + e.reg.Epoch() + `.1"`, `"dry_run":false`, `"req_id":"r-1"`},
		{`"action":"deleteKV"`, `"dry_run":true`, `"status":204`},
		{`"result":"forbidden"`, `"status":403`, `"principal":"token:looker"`},
		{`"action":"patchConfig"`, `"subject":"kvConfigPath"`, `"result":"config-key-protected"`},
	} {
		if i >= len(audits) {
			t.Fatalf("got %d audit lines, want at least %d", len(audits), i+1)
		}
		for _, w := range want {
			if !strings.Contains(audits[i], w) {
				t.Errorf("line %d has no %s: %s", i, w, audits[i])
			}
		}
	}
	if log := e.log.String(); strings.Contains(log, "hunter") || strings.Contains(log, "/secret") || strings.Contains(log, tokenOf("ops")) {
		t.Error("the log contains a secret value or token")
	}
}

func TestPanicsAreAnsweredAsNothing(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		d.Connections = func() []api.Connection { panic("secret detail") }
		d.Environment = func() string { panic(http.ErrAbortHandler) }
	})
	p := e.get("/api/v1/connections").wantProblem(t, 500, "internal-error")
	if strings.Contains(fmt.Sprint(p), "secret") || !strings.Contains(e.log.String(), "secret detail") || !strings.Contains(e.log.String(), strings.TrimPrefix(p.Instance, "urn:request:")) {
		t.Errorf("got %+v, want the panic's text only in the log, with the request id", p)
	}
	if e.get("/api/v1/connections"); !e.allSlotsFree() {
		t.Error("a slot was not released after the panic")
	}
}

// Every kind of registry error is in problemCodeByKind, and maps to an existing problem code.
func TestEveryKindOfRefusalHasACode(t *testing.T) {
	for _, k := range registry.Kinds() {
		if problemTypes[problemCodeByKind[k]].status == 0 {
			t.Errorf("%s has no code, or its code %q has no status", k, problemCodeByKind[k])
		}
	}
}
