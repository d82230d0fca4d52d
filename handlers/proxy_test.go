package handlers

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fingerpost/internal/auth"
)

func TestAddressesFollowTheCallersPrefix(t *testing.T) {
	const external = "https://ops.example:8443/ns1"
	e := newEnv(t, func(d *Deps) {
		d.Site.ExternalURL = external + "/"
		d.Dashboard, d.OpenAPI = http.NotFoundHandler(), http.NotFoundHandler()
	})
	for _, c := range []struct{ host, forwardedHost, base, prefix, cookiePath string }{
		{host: "ops.example:8443", base: external, prefix: "/ns1", cookiePath: "/ns1"},
		{host: "OPS.example", base: external, prefix: "/ns1", cookiePath: "/ns1"},
		{host: "localhost", forwardedHost: "ops.example:8443", base: external, prefix: "/ns1", cookiePath: "/ns1"},
		{host: "ops.example:8876", cookiePath: "/"},
		{host: "localhost:8876", cookiePath: "/"},
	} {
		for _, path := range []string{"/", "/ui"} {
			r, w := httptest.NewRequest(http.MethodGet, "http://"+c.host+path, nil), httptest.NewRecorder()
			r.Header = http.Header{"Accept": {"text/html"}, "X-Forwarded-Host": {c.forwardedHost}}
			e.h.ServeHTTP(w, r)
			expectEqual(t, c.host+path, w.Header().Get("Location"), c.base+"/ui/")
		}
		via := []string{"Host", c.host, "X-Forwarded-Host", c.forwardedHost}
		for path, want := range map[string]string{
			"/swagger/doc.json": `"basePath":"` + c.prefix + `/"`,
			"/":                 " " + c.prefix + "/api/v1/topics",
		} {
			if !strings.Contains(string(e.get(path, via...).body), want) {
				t.Errorf("%s%s lacks %s", c.host, path, want)
			}
		}
		signedIn := e.do("POST", v1+"/session", `{"token":"`+e.token+`"}`, via...).wantStatus(t, 200)
		expectEqual(t, "the cookie's path at "+c.host, signedIn.Cookies()[0].Path, c.cookiePath)
	}
}

func sessionCookieOf(e *env, headers ...string) string {
	cookie := e.do("POST", v1+"/session", `{"token":"`+e.token+`"}`, headers...).wantStatus(e.t, 200).Cookies()[0]
	return cookie.Name + "=" + cookie.Value
}

func TestSignOutEndsTheSessionOfAnEarlierPath(t *testing.T) {
	e := newEnv(t)
	earlier := sessionCookieOf(e)
	e.do("DELETE", v1+"/session", "", "Cookie", sessionCookieOf(e)+"; "+earlier).wantStatus(t, 204)
	e.do("PUT", v1+"/kv/n/k", `{"value":"v"}`, "Cookie", earlier).wantProblem(t, 401, "unauthenticated")
}

func TestPasswordOfAProxy(t *testing.T) {
	const password = "Basic c3RhZmY6bWFkZS11cA=="
	trusting := func(d *Deps) { d.Site.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")} }
	e := newEnv(t, trusting)
	put := func(headers ...string) *testResponse { return e.do("PUT", v1+"/kv/n/k", `{"value":"v"}`, headers...) }
	session := sessionCookieOf(e, "Authorization", password)
	put("Authorization", password).wantProblem(t, 401, "unauthenticated")
	put("Authorization", "Bearer wrong", "Cookie", session).wantProblem(t, 401, "unauthenticated")
	put("Authorization", password, "Cookie", session).wantStatus(t, 201)

	users := filepath.Join(t.TempDir(), "users")
	if err := os.WriteFile(users, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	authenticator, err := auth.New(auth.Options{UsersFile: users, AnonymousRole: auth.Viewer})
	if err != nil {
		t.Fatal(err)
	}
	for name, e := range map[string]*env{
		"an unlisted proxy":       newEnv(t),
		"a server with passwords": newEnv(t, trusting, func(d *Deps) { d.Auth = authenticator }),
	} {
		p := e.get(v1+"/topics", "Authorization", password, "X-Forwarded-For", "127.0.0.2").wantProblem(t, 401, "unauthenticated")
		if !strings.Contains(p.Detail, "proxy") {
			t.Errorf("%s: %s, want a mention of the proxy", name, p.Detail)
		}
	}
}

// The manual's nginx configuration relies on this: it asks for no password if such a request has any token.
func TestWholeAPIRefusesAWrongToken(t *testing.T) {
	e := newEnv(t)
	names := strings.NewReplacer("{", "", "}", "")
	for _, op := range e.h.server.Operations() {
		if strings.HasPrefix(op.Pattern, "/api/") {
			e.do(op.Method, names.Replace(op.Pattern), "", "Authorization", "Bearer wrong").wantProblem(t, 401, "unauthenticated")
		}
	}
}

func TestProbesAnswerOutsideTheBasePath(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Site.BasePath = "/mq" })
	for _, path := range []string{"/livez", "/readyz", "/mq/livez", "/mq/readyz"} {
		e.get(path).wantStatus(t, 200)
	}
}

func TestSpellingsOfAllowedHosts(t *testing.T) {
	for entry, host := range map[string]string{
		"ops.example:8443":        "ops.example:8443",
		"https://Ops.example/ns1": "ops.example",
		"[2001:db8::1]:8443":      "[2001:db8::1]:8443",
		"2001:db8::1":             "[2001:db8::1]",
	} {
		e := newEnv(t, func(d *Deps) { d.Site.AllowedHosts = []string{entry} })
		e.get(v1+"/topics", "Host", host).wantStatus(t, 200)
		e.get(v1+"/topics", "Host", "other.example:8443").wantProblem(t, 403, "host-not-allowed")
	}
}

func TestSpellingsOfOrigins(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		d.Site.CORSOrigins = []string{"https://Portal.example:443"}
		d.Site.ExternalURL = "https://Ops.example:443/ns1"
	})
	for origin, status := range map[string]int{"https://portal.example": 204, "https://ops.example": 204, "https://portal.example:8443": 403} {
		e.do("DELETE", v1+"/session", "", "Origin", origin, "Sec-Fetch-Site", "cross-site").wantStatus(t, status)
	}
	preflight := e.do("OPTIONS", v1+"/topics", "", "Origin", "https://portal.example").wantStatus(t, 204)
	if allowed := preflight.Header.Get("Access-Control-Allow-Headers"); !strings.HasSuffix(allowed, ", *") {
		t.Errorf("a listed origin may send only %s, want * too", allowed)
	}
}
