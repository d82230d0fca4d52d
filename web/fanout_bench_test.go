package web

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"fingerpost/api"
	"fingerpost/registry"
)

// Environment variables of the client process that BenchmarkFanout starts.
const (
	fanOutURL     = "FANOUT_URL"
	fanOutSockets = "FANOUT_SOCKETS"
	fanOutRequest = "FANOUT_REQUEST" // what each socket sends, if anything
)

// BenchmarkFanout sends one change to many websockets over real connections and measures the
// time until 50 %, 99 % and all of them have received it. One of them never reads. The clients
// run in a separate process on the same machine.
func BenchmarkFanout(b *testing.B) {
	for _, sockets := range []int{2_000, 10_000} {
		b.Run(fmt.Sprintf("sockets=%d", sockets), func(b *testing.B) { fanOut(b, sockets) })
	}
}

// BenchmarkSubscribers is BenchmarkFanout for 2,000 sockets that subscribe to one topic.
func BenchmarkSubscribers(b *testing.B) {
	b.Setenv(fanOutRequest, `{"op":"subscribe","id":"s","topics":["t0"]}`)
	fanOut(b, 2_000)
}

func fanOut(b *testing.B, sockets int) {
	reg := registry.New(registry.Options{})
	feed := NewFeed(FeedOptions{
		Registry:     reg,
		Authenticate: func(*http.Request) (string, bool) { return "viewer", true },
	})
	registerMaster(b, reg, "a", 2, 8, 1)
	srv := httptest.NewServer(feed)
	defer func() {
		feed.Close()
		srv.Close()
	}()
	url := "ws" + strings.TrimPrefix(srv.URL, "http")
	heap := liveHeap()
	stuck, err := dialReal(url)
	if err != nil {
		b.Fatal(err)
	}
	said, end := startClients(b, url, sockets)
	defer end()
	if line := <-said; line != "ready" {
		b.Fatalf("the clients printed %q, want ready", line)
	}
	perSocket := float64(liveHeap()-heap) / float64(sockets+1)
	var waits []time.Duration
	i := int32(0)
	for b.Loop() {
		i++
		begin := time.Now()
		setTopic(b, reg, "t0", "a", 10+i%2)
		for f := range strings.FieldsSeq(<-said) {
			at, err := strconv.ParseInt(f, 10, 64)
			if err != nil {
				b.Fatalf("a client says %q, want a number", f)
			}
			waits = append(waits, time.Unix(0, at).Sub(begin))
		}
		time.Sleep(batchInterval) // so that batching does not delay the next change
	}
	_ = stuck.CloseNow()
	slices.Sort(waits)
	at := func(share float64) float64 {
		return float64(waits[int(share*float64(len(waits)-1))].Microseconds()) / 1000
	}
	b.ReportMetric(at(0.5), "ms-p50")
	b.ReportMetric(at(0.99), "ms-p99")
	b.ReportMetric(at(1), "ms-max")
	b.ReportMetric(perSocket/1024, "KiB/socket")
	b.ReportMetric(0, "ns/op")
}

// startClients starts the client process and returns its output: "ready", then for each change
// the time at which each websocket received it. end stops the process.
func startClients(b *testing.B, url string, sockets int) (said <-chan string, end func()) {
	exe, err := os.Executable()
	if err != nil {
		b.Fatal(err)
	}
	cmd := exec.Command(exe)
	cmd.Env = append(os.Environ(), fanOutURL+"="+url, fanOutSockets+"="+strconv.Itoa(sockets))
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		b.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	lines := make(chan string)
	go func() {
		defer close(lines)
		r := bufio.NewReader(out)
		for {
			line, err := r.ReadString('\n')
			if err != nil {
				return
			}
			lines <- strings.TrimSpace(line)
		}
	}()
	return lines, func() {
		_ = cmd.Process.Kill()
		for range lines { // until its output has ended
		}
		_ = cmd.Wait()
	}
}

// clientsOfFanOut is the client process. It ends when its parent closes the websockets.
func clientsOfFanOut() error {
	sockets, err := strconv.Atoi(os.Getenv(fanOutSockets))
	if err != nil {
		return err
	}
	url := os.Getenv(fanOutURL)
	if os.Getenv(fanOutRequest) == "" {
		url += "?dashboard" // otherwise each socket in turn waits for subscribeGrace
	}
	heard := make(chan int64, sockets)
	for range sockets {
		c, err := dialReal(url)
		if err != nil {
			return err
		}
		if err := awaitStart(c, os.Getenv(fanOutRequest)); err != nil {
			return err
		}
		go func() {
			for {
				_, msg, err := c.Read(context.Background())
				if err != nil {
					os.Exit(0)
				}
				if strings.HasPrefix(string(msg), `{"op":"changes"`) {
					heard <- time.Now().UnixNano()
				}
			}
		}()
	}
	fmt.Fprintln(os.Stdout, "ready")
	for {
		var line []byte
		for range sockets {
			line = append(strconv.AppendInt(line, <-heard, 10), ' ')
		}
		fmt.Fprintln(os.Stdout, string(line))
	}
}

// awaitStart sends the request, if there is one, and reads until the socket follows changes.
func awaitStart(c *websocket.Conn, request string) error {
	op := opSnapshot
	if request != "" {
		op = opAck
		if err := c.Write(context.Background(), websocket.MessageText, []byte(request)); err != nil {
			return err
		}
	}
	for {
		_, msg, err := c.Read(context.Background())
		if err != nil || strings.HasPrefix(string(msg), `{"op":"`+op) {
			return err
		}
	}
}

func dialReal(url string) (*websocket.Conn, error) {
	c, _, err := websocket.Dial(context.Background(), url, &websocket.DialOptions{Subprotocols: []string{api.FeedProtocol}})
	return c, err
}
