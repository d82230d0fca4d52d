//go:build unix

package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-chi/chi/v5"

	"fingerpost/internal/testing/nstest"
)

// BenchmarkOverHTTP compares the CPU time that the program spends on a request with that of a bare chi handler, which
// returns the same headers and body. %ofbare is the handler's time divided by the program's, and so compares the
// requests that one core can serve.
//
// Each server has its own process, so that the client's work is not counted. The servers take short turns, so that
// the load of the machine affects both.
func BenchmarkOverHTTP(b *testing.B) {
	if kind := os.Getenv(asMeasured); kind != "" {
		serveMeasured(b, kind)
	}
	home := b.TempDir()
	ours := startMeasured(b, asFingerpost, home)
	token, err := os.ReadFile(filepath.Join((&program{dir: home}).dataDir(), "admin-token"))
	if err != nil {
		b.Fatal(err)
	}
	asAdmin := "Authorization: Bearer " + strings.TrimSpace(string(token)) + "\r\n"
	registerForLookups(b, ours, asAdmin)

	for _, c := range []struct{ name, method, pattern, path, headers string }{
		{"route of 1 broker", "GET", "/api/v1/topics/{topic}/route", "/api/v1/topics/Own0/route", ""},
		{"route of 8 brokers", "GET", "/api/v1/topics/{topic}/route", "/api/v1/topics/Shared/route", ""},
		{"heartbeat", "POST", "/api/v1/brokers/{name}/members/{id}/heartbeat", "/api/v1/brokers/broker-0/members/0/heartbeat", asAdmin},
	} {
		b.Run(c.name, func(b *testing.B) {
			request := rawRequest(c.method, c.path, c.headers, "")
			same := ours.dial(b).exchange(b, request)
			same.Method, same.Pattern = c.method, c.pattern
			described, err := json.Marshal(same)
			if err != nil {
				b.Fatal(err)
			}
			compareCPU(b, request, ours, startMeasured(b, string(described), home))
		})
	}
}

// registerForLookups registers eight brokers. Each has the topic Shared and one topic of its own.
func registerForLookups(b *testing.B, server *measured, asAdmin string) {
	const queues = `{"readQueueNums":8,"writeQueueNums":8,"perm":6}`
	conn := server.dial(b)
	for i := range 8 {
		body := fmt.Sprintf(`{"clusterName":"DefaultCluster","brokerAddr":"127.0.0.1:%d","heartbeatTimeoutMillis":600000,
			"topicConfigTable":{"Shared":%s,"Own%d":%s}}`, 20911+i, queues, i, queues)
		headers := fmt.Sprintf("%sContent-Type: application/json\r\nContent-Length: %d\r\n", asAdmin, len(body))
		conn.exchange(b, rawRequest("PUT", fmt.Sprintf("/api/v1/brokers/broker-%d/members/0", i), headers, body))
	}
}

func rawRequest(method, path, headers, body string) []byte {
	return fmt.Appendf(nil, "%s %s HTTP/1.1\r\nHost: 127.0.0.1:8876\r\nUser-Agent: bench\r\nAccept: */*\r\n%s\r\n%s", method, path, headers, body)
}

func compareCPU(b *testing.B, request []byte, ours, bare *measured) {
	// With a single connection, a server would sleep after each request. Waking it costs both servers the same,
	// which would make the ratio look better than it is under load.
	const connections, requestsPerTurn = 64, 25
	var toOurs, toBare []*benchConn
	for range connections {
		toOurs, toBare = append(toOurs, ours.dial(b)), append(toBare, bare.dial(b))
	}
	takeTurns := func() {
		for _, conns := range [][]*benchConn{toOurs, toBare} {
			// Each connection gets its next request at once, so that the server always has work.
			for round := range requestsPerTurn + 1 {
				for _, c := range conns {
					if round > 0 {
						c.skipResponse(b)
					}
					if round < requestsPerTurn {
						c.send(b, request)
					}
				}
			}
		}
	}
	takeTurns() // fills caches and buffers
	oursBefore, bareBefore := ours.cpuTime(b), bare.cpuTime(b)
	for b.Loop() {
		takeTurns()
	}
	oursSpent, bareSpent := float64(ours.cpuTime(b)-oursBefore), float64(bare.cpuTime(b)-bareBefore)
	requests := float64(b.N * connections * requestsPerTurn)
	b.ReportMetric(0, "ns/op") // hides the wall time, which includes the client
	b.ReportMetric(oursSpent/requests, "cpu-ns/req")
	b.ReportMetric(bareSpent/requests, "bare-cpu-ns/req")
	b.ReportMetric(100*bareSpent/oursSpent, "%ofbare")
}

// asMeasured is the environment variable that makes the benchmark run as one of its servers. Its value is
// asFingerpost, or a cannedResponse in JSON.
const (
	asMeasured   = "TEST_AS_MEASURED"
	asFingerpost = "fingerpost"
)

// cannedResponse is the only route of a bare chi server.
type cannedResponse struct {
	Method, Pattern string
	Header          http.Header
	Body            []byte
}

// measured is a server in another process.
type measured struct {
	addr     string
	remoting string    // empty for a bare server
	asks     io.Writer // each line asks for the CPU time
	reports  io.Reader
}

func startMeasured(b *testing.B, kind, home string, env ...string) *measured {
	reports, reportsEnd, err := os.Pipe()
	if err != nil {
		b.Fatal(err)
	}
	defer reportsEnd.Close()
	b.Cleanup(func() { reports.Close() })
	log := nstest.NewOutput()
	cmd := exec.CommandContext(b.Context(), os.Args[0], "-test.run=^$", "-test.bench=^BenchmarkOverHTTP$")
	// With more threads, those that spin in search of work would add to the CPU time.
	cmd.Env = append([]string{asMeasured + "=" + kind, "HOME=" + home, "GOMAXPROCS=1"}, env...)
	cmd.Stderr, cmd.ExtraFiles = log, []*os.File{reportsEnd}
	asks, err := cmd.StdinPipe()
	if err != nil {
		b.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = cmd.Wait() }) // the end of the context has killed it
	serving := log.Line(b, "serving")
	remoting, _ := serving["remoting"].(string)
	return &measured{addr: serving["http"].(string), remoting: remoting, asks: asks, reports: reports}
}

// cpuTime returns the time that the process has spent in its own code and in the kernel.
func (m *measured) cpuTime(b *testing.B) (spent time.Duration) {
	if _, err := fmt.Fprintln(m.asks); err != nil {
		b.Fatal(err)
	}
	if _, err := fmt.Fscanln(m.reports, &spent); err != nil {
		b.Fatal(err)
	}
	return spent
}

// serveMeasured is the other end of [measured]. It ends the process when the standard input ends.
func serveMeasured(b *testing.B, kind string) {
	if kind == asFingerpost {
		args := []string{"--bind-address=127.0.0.1", "--listen-port=0", "--http-listen=127.0.0.1:0"}
		go func() { os.Exit(run(context.Background(), args, os.Environ(), io.Discard, os.Stderr)) }()
	} else {
		startBare(b, kind)
	}
	reports := os.NewFile(3, "reports") // the first of ExtraFiles
	for asks := bufio.NewScanner(os.Stdin); asks.Scan(); {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			b.Fatal(err)
		}
		fmt.Fprintln(reports, usage.Utime.Nano()+usage.Stime.Nano())
	}
	os.Exit(0)
}

func startBare(b *testing.B, described string) {
	var canned cannedResponse
	if err := json.Unmarshal([]byte(described), &canned); err != nil {
		b.Fatal(err)
	}
	debug.SetGCPercent(200) // as the program does
	router := chi.NewRouter()
	router.MethodFunc(canned.Method, canned.Pattern, func(w http.ResponseWriter, _ *http.Request) {
		maps.Copy(w.Header(), canned.Header)
		_, _ = w.Write(canned.Body)
	})
	// The server of httptest would take a lock for each request.
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	go func() { _ = http.Serve(listener, router) }() // it ends with the process
	slog.New(slog.NewJSONHandler(os.Stderr, nil)).Info("serving", "http", listener.Addr().String())
}

// benchConn is a persistent HTTP connection.
type benchConn struct {
	conn net.Conn
	in   *bufio.Reader
}

func (m *measured) dial(b *testing.B) *benchConn {
	conn, err := net.Dial("tcp", m.addr)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { conn.Close() })
	return &benchConn{conn, bufio.NewReaderSize(conn, 16<<10)}
}

func (c *benchConn) send(b *testing.B, request []byte) {
	if _, err := c.conn.Write(request); err != nil {
		b.Fatal(err)
	}
}

// exchange sends a request that must succeed, and returns the response.
func (c *benchConn) exchange(b *testing.B, request []byte) cannedResponse {
	c.send(b, request)
	resp, err := http.ReadResponse(c.in, nil)
	if err != nil {
		b.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode >= http.StatusMultipleChoices {
		b.Fatalf("got %s: %s (%v)", resp.Status, body, err)
	}
	resp.Header.Del("Date") // net/http adds it
	return cannedResponse{Header: resp.Header, Body: body}
}

var (
	okStatus     = []byte("HTTP/1.1 200")
	lengthHeader = []byte("Content-Length: ")
)

// skipResponse parses as little of a response as possible, so that the client keeps the server busy.
func (c *benchConn) skipResponse(b *testing.B) {
	length := 0
	for first := true; ; first = false {
		line, err := c.in.ReadSlice('\n')
		if err != nil || first && !bytes.HasPrefix(line, okStatus) {
			b.Fatalf("got %q (%v)", line, err)
		}
		if value, ok := bytes.CutPrefix(line, lengthHeader); ok {
			length, _ = strconv.Atoi(string(bytes.TrimSpace(value)))
		}
		if len(line) == len("\r\n") {
			break
		}
	}
	if _, err := c.in.Discard(length); err != nil || length == 0 {
		b.Fatalf("the body has %d bytes (%v)", length, err)
	}
}
