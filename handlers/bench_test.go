package handlers

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/go-chi/chi/v5"
)

// asker sends the same request repeatedly over one connection. It parses as little of the
// response as possible, so that the benchmark measures the server.
type asker struct {
	conn net.Conn
	r    *bufio.Reader
	ask  []byte
}

func newAsker(tb testing.TB, srv *httptest.Server, request string) *asker {
	tb.Helper()
	conn, err := net.Dial("tcp", srv.Listener.Addr().String())
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { conn.Close() })
	return &asker{conn, bufio.NewReaderSize(conn, 16<<10), []byte(request)}
}

var lengthHeader = []byte("Content-Length: ")

// once sends one request and returns the length of the body.
func (a *asker) once(tb testing.TB) int {
	if _, err := a.conn.Write(a.ask); err != nil {
		tb.Fatal(err)
	}
	length := 0
	for first := true; ; first = false {
		line, err := a.r.ReadSlice('\n')
		if err != nil {
			tb.Fatal(err)
		}
		if first && !bytes.HasPrefix(line, []byte("HTTP/1.1 200")) {
			tb.Fatalf("got %s", line)
		}
		if v, ok := bytes.CutPrefix(line, lengthHeader); ok {
			length, _ = strconv.Atoi(string(bytes.TrimSpace(v)))
		}
		if len(line) == 2 {
			break
		}
	}
	if _, err := a.r.Discard(length); err != nil {
		tb.Fatal(err)
	}
	return length
}

// bare returns a router with one handler that writes the same response, with the same headers:
// the minimum cost of HTTP.
func bare(tb testing.TB, method, pattern string, same *answer) *httptest.Server {
	r := chi.NewRouter()
	r.MethodFunc(method, pattern, func(w http.ResponseWriter, _ *http.Request) {
		hd := w.Header()
		for name, values := range same.Header {
			if name != "Date" {
				hd[name] = values
			}
		}
		_, _ = w.Write(same.body)
	})
	srv := httptest.NewServer(r)
	tb.Cleanup(srv.Close)
	return srv
}

// BenchmarkOverHTTP sends requests over a persistent connection, alternating with a bare
// handler, so that the load of the machine affects both. %ofbare is the throughput relative to
// the bare handler, from the medians of many short rounds.
func BenchmarkOverHTTP(b *testing.B) {
	e := newEnv(b, func(d *Deps) { d.Log = slog.New(slog.NewJSONHandler(io.Discard, nil)) })
	e.broker("broker-a", 0, "10.0.0.1:10911", "OrderCreated")
	for i := range 8 {
		e.broker(fmt.Sprintf("broker-%d", i), 0, fmt.Sprintf("10.0.1.%d:10911", i), "OrderPaid")
	}
	e.admin("PUT", memberPath, bridge).ok(b, http.StatusCreated)
	for name, x := range map[string]struct{ method, pattern, path string }{
		"route of 1 broker":  {"GET", "/api/v1/topics/{topic}/route", "/api/v1/topics/OrderCreated/route"},
		"route of 8 brokers": {"GET", "/api/v1/topics/{topic}/route", "/api/v1/topics/OrderPaid/route"},
		"heartbeat":          {"POST", "/api/v1/brokers/{brokerName}/members/{brokerId}/heartbeat", memberPath + "/heartbeat"},
	} {
		b.Run(name, func(b *testing.B) {
			request := x.method + " " + x.path + " HTTP/1.1\r\nHost: 127.0.0.1:8876\r\nUser-Agent: bench\r\nAccept: */*\r\n"
			if x.method == "POST" {
				request += "Authorization: Bearer " + e.token + "\r\n"
			}
			same := e.admin(x.method, x.path, "").ok(b, http.StatusOK)
			ours, least := newAsker(b, e.srv, request+"\r\n"), newAsker(b, bare(b, x.method, x.pattern, same), request+"\r\n")
			if n, m := ours.once(b), least.once(b); n != m || n == 0 {
				b.Fatalf("the bodies have %d and %d bytes", n, m)
			}
			var mine, theirs []time.Duration
			const turn = 50
			b.ReportAllocs()
			for b.Loop() {
				began := time.Now()
				for range turn {
					ours.once(b)
				}
				between := time.Now()
				for range turn {
					least.once(b)
				}
				mine, theirs = append(mine, between.Sub(began)), append(theirs, time.Since(between))
			}
			slices.Sort(mine)
			slices.Sort(theirs)
			our, their := mine[len(mine)/2].Seconds(), theirs[len(theirs)/2].Seconds()
			b.ReportMetric(100*their/our, "%ofbare")
			b.ReportMetric(turn/our, "req/s")
			b.ReportMetric(turn/their, "bare-req/s")
		})
	}
}

// BenchmarkRouteHandler measures the same without sockets.
func BenchmarkRouteHandler(b *testing.B) {
	e := newEnv(b, func(d *Deps) { d.Log = slog.New(slog.NewJSONHandler(io.Discard, nil)) })
	e.broker("broker-a", 0, "10.0.0.1:10911", "OrderCreated")
	r := httptest.NewRequestWithContext(b.Context(), "GET", "http://127.0.0.1:8876/api/v1/topics/OrderCreated/route", nil)
	w := &nowhere{header: http.Header{}}
	b.ReportAllocs()
	for b.Loop() {
		clear(w.header)
		e.h.ServeHTTP(w, r)
	}
	if w.status != http.StatusOK {
		b.Fatalf("status %d", w.status)
	}
}

// nowhere is a response writer that discards everything.
type nowhere struct {
	header http.Header
	status int
}

func (w *nowhere) Header() http.Header         { return w.header }
func (w *nowhere) WriteHeader(s int)           { w.status = s }
func (w *nowhere) Write(b []byte) (int, error) { return len(b), nil }

const memberPath = "/api/v1/brokers/bridge-1/members/0"
