package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"fingerpost/internal/testing/nstest"
)

// exchange is a request that an example must send, and the response that it gets.
type exchange struct {
	method   string
	token    string
	etag     string // in If-None-Match
	response http.HandlerFunc
}

func respondWith(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("ETag", `"tag"`)
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

func respondWithProblem(status int, code string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		respondWith(status, fmt.Sprintf(`{"type":"urn:problem:%s","status":%d,"code":%q}`, code, status, code))(w, r)
	}
}

func respondWithRoute(route string) http.HandlerFunc {
	return respondWith(http.StatusOK, fmt.Sprintf(`{"items":[{"topic":%q,"route":%s}],"notFound":[]}`, followedTopic, route))
}

func respondWithoutRoute() http.HandlerFunc {
	return respondWith(http.StatusOK, fmt.Sprintf(`{"items":[],"notFound":[%q]}`, followedTopic))
}

func respondCutOff(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Length", "100")
	io.WriteString(w, "{")
}

// rotateAndRefuse writes the token "new" to a file, and refuses the request.
func rotateAndRefuse(t *testing.T, file string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := os.WriteFile(file, []byte("new\n"), 0o600); err != nil {
			t.Error(err)
		}
		respondWithProblem(http.StatusUnauthorized, "unauthenticated")(w, r)
	}
}

// serveExchanges expects these requests in order, all with a name in their path or query. It counts them.
func serveExchanges(t *testing.T, name string, exchanges []exchange) (url string, served *atomic.Int32) {
	t.Helper()
	served = new(atomic.Int32)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n := int(served.Add(1))
		if n > len(exchanges) {
			t.Errorf("%s %s after the final refusal", r.Method, r.URL)
			return
		}
		want := exchanges[n-1]
		token, etag := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "), r.Header.Get("If-None-Match")
		hasName := strings.Contains(r.URL.Path, "/"+name+"/") || r.URL.Query().Get("topic") == name
		if r.Method != want.method || token != want.token || etag != want.etag || !hasName {
			t.Errorf("request %d is %s %s with token %q and ETag %q, want %+v", n, r.Method, r.URL, token, etag, want)
		}
		want.response(w, r)
	}))
	t.Cleanup(func() {
		server.Close()
		if int(served.Load()) < len(exchanges) {
			t.Errorf("only %d of %d requests were sent", served.Load(), len(exchanges))
		}
	})
	return server.URL, served
}

// runTogether runs subtests that mostly wait, without taking more places among the parallel tests.
func runTogether[V any](t *testing.T, cases map[string]V, test func(t *testing.T, name string)) {
	var all sync.WaitGroup
	for name := range cases {
		all.Go(func() { t.Run(name, func(t *testing.T) { test(t, name) }) })
	}
	all.Wait()
}

var retryDelay = regexp.MustCompile(`retrying in ([\d.]+) s`)

// The examples retry whatever is not a name server's final refusal, read a rotated token from the state
// directory, and do not wait for a silent server before they turn to another.
func TestRegisterExamplesRetry(t *testing.T) {
	t.Parallel()
	runTogether(t, registerExamples, func(t *testing.T, file string) {
		run, state := exampleCommand(t, file), t.TempDir()
		tokenFile := filepath.Join(state, "fingerpost", "admin-token")
		if err := os.Mkdir(filepath.Dir(tokenFile), 0o700); err != nil {
			t.Fatal(err)
		}
		put(t, tokenFile, "old\n")
		conflict := respondWithProblem(http.StatusConflict, "member-held-by-other")
		secondWasAsked := make(chan struct{})
		exchanges := []exchange{
			{method: "PUT", token: "old", response: func(w http.ResponseWriter, r *http.Request) {
				close(secondWasAsked)
				respondWith(http.StatusNotFound, "404 page not found")(w, r)
			}},
			{method: "PUT", token: "old", response: respondWith(http.StatusOK, `{"maintenance":true}`)},
			{method: "PUT", token: "old", response: rotateAndRefuse(t, tokenFile)},
			{method: "PUT", token: "new", response: respondWith(http.StatusCreated, `{"nextHeartbeatMillis":10}`)},
			{method: "POST", token: "new", response: respondWith(http.StatusNotFound, "<html>no backend</html>")},
			{method: "POST", token: "new", response: respondWith(http.StatusForbidden, `{"code":"forbidden"}`)},
			{method: "POST", token: "new", response: respondWithProblem(http.StatusRequestTimeout, "request-timeout")},
			{method: "POST", token: "new", response: respondCutOff},
			{method: "POST", token: "new", response: respondWithProblem(http.StatusNotFound, "member-not-found")},
			{method: "PUT", token: "new", response: conflict},
		}
		if usesPackage(file) {
			exchanges = append(exchanges, exchange{method: "DELETE", token: "new", response: conflict})
		}
		url, served := serveExchanges(t, "订单", exchanges)
		silent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			select {
			case <-secondWasAsked: // after a timeout, the example would send the second server unscripted requests
				respondWithProblem(http.StatusConflict, "address-in-use")(w, r)
			case <-r.Context().Done():
				if served.Load() == 0 {
					t.Error("the second server got no request before the first had timed out")
				}
			}
		}))
		defer silent.Close()
		servers := silent.URL + "  " + url
		if usesPackage(file) {
			servers = url // the packages retry one node's refusal, and send the other node a heartbeat before each attempt
		}

		ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
		defer cancel()
		c := exampleProcess(ctx, run)
		c.Env = append(exampleEnv(t), "TOKEN=", "TOKEN_FILE=", "XDG_STATE_HOME="+state, "TTL=5000", "BROKER=订单", "LC_ALL=C.UTF-8",
			"NAMESERVERS="+servers)
		out, err := c.CombinedOutput()
		if c.ProcessState.ExitCode() != 1 || !strings.Contains(string(out), "member-held-by-other") {
			t.Errorf("it ended with %v\n%s", err, out)
		}
		isLate := func(match []string) bool {
			seconds, err := strconv.ParseFloat(match[1], 64)
			return err != nil || seconds > 1.7 // a third of TTL
		}
		if delays := retryDelay.FindAllStringSubmatch(string(out), -1); slices.ContainsFunc(delays, isLate) {
			t.Errorf("a retry comes later than the next heartbeat:\n%s", out)
		}
	})
}

// The examples treat a route as missing only if notFound lists it, and give up only if a name server itself refuses.
func TestFollowExamplesRetry(t *testing.T) {
	t.Parallel()
	runTogether(t, followExamples, func(t *testing.T, file string) {
		requireInterpreter(t, file) // before the server begins to expect requests
		const tag = `"tag"`
		tokenFile := filepath.Join(t.TempDir(), "token")
		put(t, tokenFile, "old\n")
		url, _ := serveExchanges(t, followedTopic, []exchange{
			{method: "GET", token: "old", response: respondWith(http.StatusNotFound, "404 page not found")},
			{method: "GET", token: "old", response: respondWith(http.StatusOK, `{"maintenance":true}`)},
			{method: "GET", token: "old", response: rotateAndRefuse(t, tokenFile)},
			{method: "GET", token: "new", response: respondWithRoute(`{"queueDatas":[1]}`)},
			{method: "GET", token: "new", etag: tag, response: respondWith(http.StatusNotModified, "")},
			{method: "GET", token: "new", etag: tag, response: respondWithProblem(http.StatusServiceUnavailable, "name-server-not-ready")},
			{method: "GET", token: "new", etag: tag, response: respondWithRoute(`{"queueDatas":[1]}`)},
			{method: "GET", token: "new", etag: tag, response: respondWithRoute(`{"queueDatas":[2]}`)},
			{method: "GET", token: "new", etag: tag, response: respondCutOff},
			{method: "GET", token: "new", etag: tag, response: respondWithoutRoute()},
			{method: "GET", token: "new", etag: tag, response: respondWithProblem(http.StatusNotFound, "no-such-endpoint")},
		})
		c, log := followCommand(t, file, url, ""), nstest.NewOutput()
		c.Env, c.Stderr = append(c.Env, "TOKEN_FILE="+tokenFile), log
		out, err := c.Output()
		const want = `{"queueDatas":[1]}` + "\n" + `{"queueDatas":[2]}` + "\nnull\n"
		if c.ProcessState.ExitCode() != 1 || strings.ReplaceAll(string(out), " ", "") != want {
			t.Errorf("it ended with %v and printed\n%s\n%s", err, out, log)
		}
	})
}

// One server without the topic does not make a route missing that another has.
func TestFollowExamplesAskAllServers(t *testing.T) {
	t.Parallel()
	lacking := httptest.NewServer(respondWithoutRoute())
	t.Cleanup(lacking.Close)
	complete := httptest.NewServer(respondWithRoute(`{"queueDatas":[]}`))
	t.Cleanup(complete.Close)
	runTogether(t, followExamples, func(t *testing.T, file string) {
		c, out := followCommand(t, file, lacking.URL+" "+complete.URL, ""), &transcript{Output: nstest.NewOutput()}
		c.Stdout = out.Output
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Wait() })
		out.expect(t, `\A\{"queueDatas"`)
	})
}
