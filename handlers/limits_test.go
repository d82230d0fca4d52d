package handlers

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/admission/httpconn"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

// A healthy server responds to a health probe with a plain 200, whatever else the request contains.
func TestProbesDependOnNothingElse(t *testing.T) {
	e := newEnv(t)
	for e.h.server.SlotQueue(false).Enter(t.Context(), netip.Addr{}, 0) == nil { // take all slots for anonymous requests
	}
	for _, path := range []string{"/livez", "/readyz", "/healthz"} {
		for _, method := range []string{"GET", "HEAD"} {
			for _, x := range [][]string{
				{"Accept", "application/json"},
				{"Accept", "image/png"},
				{"Accept", ""},
				{"Accept", "text/html;q=0"},
				{"Host", "10.1.2.3:8876"},
				{"Authorization", "Bearer old"},
				{"Authorization", "Basic eDp5"},
				{"Origin", "https://elsewhere.example"},
			} {
				a := e.do(method, path+"?t=1&verbose=%zz", "", x...).wantStatus(t, 200)
				if got := a.Header.Get("Content-Type"); got != httpapi.MediaText {
					t.Errorf("%s %s with %s is %s, want %s", method, path, x, got, httpapi.MediaText)
				}
			}
		}
	}
}

// Any number of authenticated callers are served while anonymous callers wait for a concurrency slot.
func TestMembersAreServedAtOnce(t *testing.T) {
	e := newEnv(t, withTokens("sidecar registrar"))
	for e.h.server.SlotQueue(false).Enter(t.Context(), netip.Addr{}, 0) == nil { // take all slots for anonymous requests
	}
	var wg sync.WaitGroup
	for i := range 2000 {
		wg.Go(func() {
			for _, x := range []struct{ method, path, body string }{
				{"PUT", "", fmt.Sprintf(`{"clusterName":"C","brokerAddr":"10.0.%d.%d:1"}`, i/200, i%200)},
				{"POST", "/heartbeat", ""},
				{"GET", "", ""},
			} {
				r := httptest.NewRequestWithContext(t.Context(), x.method, fmt.Sprintf("http://localhost/api/v1/brokers/b%d/members/0%s", i, x.path), strings.NewReader(x.body))
				r.Header.Set("Content-Type", "application/json")
				r.Header.Set("Authorization", "Bearer "+tokenOf("sidecar"))
				w := httptest.NewRecorder()
				if e.h.ServeHTTP(w, r); w.Code >= 300 {
					t.Errorf("%s: %d %s, want success", x.method, w.Code, w.Body)
				}
			}
		})
	}
	wg.Wait()
}

// newSynctestHandler returns a handler in simulated time.
func newSynctestHandler(t *testing.T, opts ...option) *Handler {
	t.Helper()
	d := Deps{Registry: registry.New(registry.Options{}), Settings: newFakeSettings(), Log: slog.New(slog.DiscardHandler)}
	for _, o := range append([]option{withTokens("ops admin")}, opts...) {
		o(&d)
	}
	fillDefaultDeps(t, &d)
	h, err := New(d)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.Close)
	return h
}

// Any number of authenticated callers queue for their own concurrency slots, and do not delay anonymous callers.
func TestSlotsOfViewers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newSynctestHandler(t)
		for h.server.SlotQueue(true).Enter(t.Context(), netip.Addr{}, 0) == nil {
		}
		for credential, want := range map[string]int{"Bearer " + tokenOf("ops"): http.StatusServiceUnavailable, "": http.StatusOK} {
			r, w := httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost/api/v1/version", nil), httptest.NewRecorder()
			r.Header.Set("Authorization", credential)
			if h.ServeHTTP(w, r); w.Code != want {
				t.Errorf("with the credential %q: %d, want %d", credential, w.Code, want)
			}
		}
	})
}

// A request that waits for the next overview does not block other requests.
func TestOverviewNeedsNoTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newSynctestHandler(t)
		for h.server.SlotQueue(false).Enter(t.Context(), netip.Addr{}, 0) == nil {
		}
		h.server.SlotQueue(false).Leave()
		ask := func(path string) {
			w := httptest.NewRecorder()
			if h.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost/api/v1/"+path, nil)); w.Code != http.StatusOK {
				t.Errorf("%s: %d, want 200", path, w.Code)
			}
		}
		ask("overview")
		if _, _, err := h.deps.Registry.PutKV("n", "k", "v", registry.KVCondition{}, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		var reader sync.WaitGroup
		reader.Go(func() { ask("overview") })
		synctest.Wait()
		began := time.Now()
		if ask("topics"); time.Since(began) > 0 {
			t.Errorf("the next request waited for %s, want no wait", time.Since(began))
		}
		reader.Wait()
	})
}

// An anonymous request waits a limited time for a concurrency slot.
func TestSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newSynctestHandler(t)
		for h.server.SlotQueue(false).Enter(t.Context(), netip.Addr{}, 0) == nil {
		}
		ask := func() int {
			w := httptest.NewRecorder()
			h.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost/api/v1/topics", nil))
			return w.Code
		}
		if code := ask(); code != http.StatusServiceUnavailable {
			t.Errorf("without a slot: %d, want 503", code)
		}
		time.AfterFunc(2*time.Second, h.server.SlotQueue(false).Leave)
		if code := ask(); code != http.StatusOK {
			t.Errorf("with a slot: %d, want 200", code)
		}
		// A request holds no slot while the server waits for the client to read.
		go h.ServeHTTP(newSlowReader(t), httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost/api/v1/topics", nil))
		synctest.Wait()
		if code := ask(); code != http.StatusOK {
			t.Errorf("beside a slow reader: %d, want 200", code)
		}
	})
}

// Anonymous connections that do not read their response or finish their body are closed to make room for new connections.
// A connection that has authenticated is kept.
func TestStalledCallersMakeRoom(t *testing.T) {
	e := newEnv(t)
	pool := &httpconn.Pool{MaxConns: 9}
	srv := httptest.NewUnstartedServer(e.h)
	srv.Listener, srv.Config.ConnContext = pool.Listen(srv.Listener), httpconn.Context
	srv.Start()
	t.Cleanup(srv.Close)
	dial := func(request string) net.Conn {
		conn, err := net.Dial("tcp", srv.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		fmt.Fprint(conn, strings.ReplaceAll(request, "\n", "\r\n"))
		return conn
	}
	ask := func(conn net.Conn, path string) {
		t.Helper()
		fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n\r\n", path, e.token)
		resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil || resp.StatusCode != http.StatusOK {
			t.Fatalf("%s: %v %v, want 200", path, resp, err)
		}
		_, _ = io.Copy(io.Discard, resp.Body)
		_ = resp.Body.Close()
	}
	member := dial("")
	ask(member, "/api/v1/version")
	for range 10 {
		dial("POST /api/v1/session HTTP/1.1\nHost: localhost\nContent-Type: application/json\nContent-Length: 100\n\n{")
		dial(strings.Repeat("GET /api/v1/topics HTTP/1.1\nHost: localhost\n\n", 100))
	}
	ask(member, "/api/v1/version")
	ask(dial(""), "/readyz")
	if known, others, closed := pool.Counts(); known != 1 || others > 8 || closed < 12 {
		t.Errorf("%d known, %d others, %d closed, want 1, at most 8 and at least 12", known, others, closed)
	}
}

// slowReader is a client that reads nothing until its deadline.
type slowReader struct {
	*httptest.ResponseRecorder
	mu    sync.Mutex
	timer *time.Timer
	ctx   context.Context
	end   context.CancelFunc
}

func newSlowReader(t *testing.T) *slowReader {
	s := &slowReader{ResponseRecorder: httptest.NewRecorder()}
	s.ctx, s.end = context.WithCancel(t.Context())
	return s
}

func (s *slowReader) SetWriteDeadline(at time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.timer != nil {
		s.timer.Stop()
	}
	s.timer = time.AfterFunc(time.Until(at), s.end)
	return nil
}

func (s *slowReader) Write([]byte) (int, error) {
	<-s.ctx.Done()
	return 0, errors.New("nobody reads")
}

// Every response has a write deadline. If many large responses are unread, the oldest are aborted early.
func TestResponsesThatAreNotRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newSynctestHandler(t, func(d *Deps) {
			d.Metrics = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				fmt.Fprint(w, strings.Repeat("x", 8<<20-32<<10)) // a quarter of the limit, less the buffer of a file
			})
			d.OpenAPI = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") })
		})
		began := time.Now()
		var mu sync.Mutex
		var ended []string
		var wg sync.WaitGroup
		ask := func(path, token string) {
			wg.Go(func() {
				r := httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost"+path, nil)
				if token != "" {
					r.Header.Set("Authorization", "Bearer "+token)
				}
				r.ProtoMajor = 2 // for HTTP/1, see package httpconn
				h.ServeHTTP(newSlowReader(t), r)
				mu.Lock()
				defer mu.Unlock()
				ended = append(ended, fmt.Sprint(strings.TrimPrefix(r.URL.RawQuery, "n="), " ", time.Since(began)))
			})
			time.Sleep(time.Second)
		}
		ask("/livez?n=probe", "")
		ask("/metrics?n=known", tokenOf("ops"))
		for i := range 6 {
			ask(fmt.Sprintf("/metrics?n=%d", i), "")
		}
		ask("/openapi.json?n=file", "")
		wg.Wait()
		want := "[0 6s 1 7s probe 30s known 31s 2 34s 3 35s 4 36s 5 37s file 38s]"
		if got := fmt.Sprint(ended); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if h.server.SlotQueue(false).Enter(t.Context(), netip.Addr{}, 0) != nil {
			t.Error("a response keeps its slot")
		}
	})
}
