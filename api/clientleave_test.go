package api_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
)

// pausingServer is an HTTP/2 server that delays its responses while isPaused is set. Its watches never end.
type pausingServer struct {
	*nstest.Firewalled
	isPaused atomic.Bool
	waiting  atomic.Int64 // requests
}

func startPausingServer(t *testing.T) *pausingServer {
	s := new(pausingServer)
	s.Firewalled = nstest.ServeFirewalled(t, "https", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		s.waiting.Add(1)
		defer s.waiting.Add(-1)
		for s.isPaused.Load() && r.Context().Err() == nil {
			time.Sleep(time.Second)
		}
		if r.URL.Path == "/api/v1/watch" {
			<-r.Context().Done()
		}
	}))
	t.Cleanup(s.Close)
	return s
}

// transport returns a transport that sends no pings.
func (s *pausingServer) transport() *http.Transport {
	transport := new(http.Transport)
	nstest.Connect(transport, func(string) *nstest.Firewalled { return s.Firewalled })
	return transport
}

// errorWrappingTransport adds words to errors, as a caller's middleware may.
type errorWrappingTransport struct{ *http.Transport }

func (w errorWrappingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := w.Transport.RoundTrip(req)
	if err != nil {
		return nil, fmt.Errorf("middleware: %w", err)
	}
	return resp, nil
}

func clientWith(t *testing.T, own *http.Client) *api.Client {
	client, err := api.New("https://node", api.Options{HTTP: own})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.CloseIdleConnections)
	return client
}

// expectRead reads with a timeout of one second.
func expectRead(ctx context.Context, t *testing.T, client *api.Client, wantsError bool) {
	t.Helper()
	if _, err := api.Get[any](ctx, api.WithTimeout(client, time.Second), nil, "version"); (err != nil) != wantsError {
		t.Fatalf("got %v, want an error: %t", err, wantsError)
	}
}

func TestRequestsShareAConnectionAgainAfterAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := startPausingServer(t)
		client := clientWith(t, &http.Client{Transport: server.transport()})
		server.isPaused.Store(true)
		expectRead(t.Context(), t, client, true)
		server.isPaused.Store(false)
		time.Sleep(2 * time.Second)

		var isReused bool
		ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{
			GotConn: func(info httptrace.GotConnInfo) { isReused = info.Reused },
		})
		for range 3 {
			expectRead(ctx, t, client, false)
		}
		if !isReused {
			t.Error("each request has a connection of its own")
		}
	})
}

func TestWatchThatStartsDuringAPauseSharesTheOnlyConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := startPausingServer(t)
		transport := server.transport()
		transport.MaxConnsPerHost = 1
		client := clientWith(t, &http.Client{Transport: transport})
		server.isPaused.Store(true)
		expectRead(t.Context(), t, client, true)
		go api.Get[any](t.Context(), client, nil, "watch")
		synctest.Wait()

		server.isPaused.Store(false)
		time.Sleep(2 * time.Second)
		expectRead(t.Context(), t, client, false)
	})
}

func TestDroppedConnectionStaysUnusedAfterTimeoutsOfTheCaller(t *testing.T) {
	for name, x := range map[string]struct{ timeout, headerTimeout time.Duration }{
		"no timeout":            {},
		"Timeout":               {timeout: 30 * time.Second},
		"ResponseHeaderTimeout": {headerTimeout: 30 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := startPausingServer(t)
				transport := server.transport()
				transport.ResponseHeaderTimeout = x.headerTimeout
				client := clientWith(t, &http.Client{Transport: errorWrappingTransport{transport}, Timeout: x.timeout})
				expectRead(t.Context(), t, client, false)
				server.DropConnections()
				expectRead(t.Context(), t, client, true)

				for range 5 {
					time.Sleep(20 * time.Second)
					expectRead(t.Context(), t, client, false)
				}
			})
		})
	}
}

func TestClosedClientLeavesNoRequestAtAPausedServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := startPausingServer(t)
		client := clientWith(t, &http.Client{Transport: server.transport()})
		server.isPaused.Store(true)
		expectRead(t.Context(), t, client, true)
		synctest.Wait()

		client.CloseIdleConnections()
		time.Sleep(2 * time.Second)
		if waiting := server.waiting.Load(); waiting != 0 {
			t.Errorf("%d requests are still waiting", waiting)
		}
	})
}

func TestManyTimeoutsLeaveAtMostOneProbeAtAPausedServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := startPausingServer(t)
		client := clientWith(t, &http.Client{Transport: server.transport()})
		server.isPaused.Store(true)
		for range 10 {
			expectRead(t.Context(), t, client, true)
		}

		time.Sleep(2 * time.Second)
		probes := server.waiting.Load()
		server.isPaused.Store(false)
		time.Sleep(2 * time.Second)

		if probes > 1 { // before Go 1.28, no probe waits for its response
			t.Errorf("%d probes were waiting, want at most one", probes)
		}
	})
}
