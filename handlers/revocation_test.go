package handlers

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/bcrypt"

	"fingerpost/internal/auth"
	"fingerpost/registry"
)

// withChangingToken runs a test in simulated time. The token of "ops" is an admin's until grant replaces its line.
func withChangingToken(t *testing.T, test func(t *testing.T, e *env, grant func(name, role string, topics ...string))) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "tokens")
		grant := func(name, role string, topics ...string) {
			line := must(auth.TokenLine(tokenOf(name), name, role, nil, topics))(t)
			if err := errors.Join(os.WriteFile(file, []byte(line), 0o600), os.Chtimes(file, time.Now(), time.Now())); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second) // until the file is read again
		}
		grant("ops", "admin")
		test(t, newDirectEnv(t, must(auth.New(auth.Options{TokensFile: file}))(t)), grant)
	})
}

func TestSlowBodyEndsWithItsCredential(t *testing.T) {
	ops := sendingToken(tokenOf("ops"))
	for request, body := range map[string]string{
		"PUT " + memberPath + "?takeover":   strings.Replace(bridge, `"T"`, `"U"`, 1),
		"PATCH " + memberPath:               `{"zoneName":"z"}`,
		"POST " + memberPath + "/heartbeat": `{"dataVersion":null}`,
		"POST " + v1 + "/heartbeats":        `{"members":[{"brokerName":"bridge-1","brokerId":0}]}`,
		"PUT " + v1 + "/kv/n/k":             `{"value":"v"}`,
		"PATCH " + v1 + "/config":           `{"scanNotActiveBrokerInterval":1}`,
	} {
		for change, remaining := range map[string]string{"revoked": "other", "demoted": "ops"} {
			t.Run(change+" during "+request, func(t *testing.T) {
				withChangingToken(t, func(t *testing.T, e *env, grant func(string, string, ...string)) {
					e.direct("PUT", memberPath, strings.NewReader(bridge), ops).wantStatus(t, 201)
					before := e.reg.Snapshot()
					method, path, _ := strings.Cut(request, " ")
					e.direct(method, path, slowBody(body, func() { grant(remaining, "registrar") }), ops).wantProblem(t, 401, "unauthenticated")
					if e.reg.Snapshot() != before {
						t.Error("the registry has changed")
					}
				})
			})
		}
	}
}

func TestHeartbeatsEndWithTheirGrant(t *testing.T) {
	withChangingToken(t, func(t *testing.T, e *env, grant func(string, string, ...string)) {
		const slavePath = v1 + "/brokers/bridge-1/members/1"
		ops := sendingToken(tokenOf("ops"))
		e.direct("PUT", memberPath, strings.NewReader(bridge), ops).wantStatus(t, 201)
		e.direct("PUT", slavePath, strings.NewReader(strings.Replace(bridge, "10911", "10912", 1)), ops).wantStatus(t, 201)
		grant("ops", "registrar", "T")
		e.direct("POST", memberPath+"/heartbeat", nil, ops).wantStatus(t, 200)
		e.direct("POST", slavePath+"/heartbeat", nil, ops).wantProblem(t, 403, "forbidden")
		grant("ops", "registrar", "Other")
		e.direct("POST", memberPath+"/heartbeat", nil, ops).wantProblem(t, 403, "forbidden")
	})
}

// startSession signs in, and returns a function that adds the session to a request.
func (e *env) startSession(login string) func(*http.Request) {
	cookie := e.direct("POST", v1+"/session", strings.NewReader(login)).wantStatus(e.t, 200).Cookies()[0]
	return func(r *http.Request) { r.AddCookie(cookie) }
}

func TestWaitEndsWithItsCredential(t *testing.T) {
	for path, status := range map[string]int{"/kv/n/k?wait=20s": 401, "/events?wait=20s&since=EPOCH.0": 401, "/watch": 200} {
		for _, end := range []string{"sign-out", "revocation"} {
			t.Run(end+" during "+path, func(t *testing.T) {
				withChangingToken(t, func(t *testing.T, e *env, grant func(string, string, ...string)) {
					session := e.startSession(`{"token":"` + tokenOf("ops") + `"}`)
					response := make(chan *testResponse)
					go func() { response <- e.direct("GET", v1+strings.Replace(path, "EPOCH", e.reg.Epoch(), 1), nil, session) }()
					synctest.Wait()
					if end == "sign-out" {
						e.direct("DELETE", v1+"/session", nil, session).wantStatus(t, 204)
					} else {
						grant("other", "admin")
					}
					e.reg.PutKV("n", "k", "written-later", registry.KVCondition{}, registry.Cause{})
					if a := (<-response).wantStatus(t, status); strings.Contains(a.String(), "written-later") {
						t.Errorf("got %s, want no data written after the revocation", a)
					}
				})
			})
		}
	}
}

func TestPasswordLimitHoldsAfterSignIn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "users")
		hash := must(bcrypt.GenerateFromPassword([]byte("pw20"), bcrypt.MinCost))(t)
		if err := os.WriteFile(file, fmt.Appendf(nil, "ops admin %s", hash), 0o600); err != nil {
			t.Fatal(err)
		}
		e := newDirectEnv(t, newAuthenticator(auth.Options{UsersFile: file}, "ops admin"))
		session := e.startSession(`{"name":"ops","password":"pw20"}`)
		password := func(n int) func(*http.Request) {
			return func(r *http.Request) { r.SetBasicAuth("ops", fmt.Sprint("pw", n)) }
		}
		for n := 1; n <= 5; n++ {
			e.direct("GET", v1+"/topics", nil, password(n)).wantStatus(t, 401)
		}
		for n := 6; n <= 20; n++ {
			e.direct("GET", v1+"/topics", nil, password(n)).wantStatus(t, 429)
		}
		e.direct("GET", v1+"/topics", nil, session).wantStatus(t, 200)
		e.direct("GET", v1+"/topics", nil, sendingToken(tokenOf("ops"))).wantStatus(t, 200)
		e.direct("GET", v1+"/topics", nil, password(20), func(r *http.Request) { r.RemoteAddr = "127.0.0.2:1" }).wantStatus(t, 200)
	})
}
