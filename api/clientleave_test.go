package api_test

import (
	"context"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
)

// pausingServer is an HTTP/2 server that delays its responses while isPaused is set.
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
	}))
	t.Cleanup(s.Close)
	return s
}

// client returns a client whose transport sends no pings.
func (s *pausingServer) client(t *testing.T, timeout, headerTimeout time.Duration) *api.Client {
	transport := &http.Transport{ResponseHeaderTimeout: headerTimeout}
	nstest.Connect(transport, func(string) *nstest.Firewalled { return s.Firewalled })
	client, err := api.New("https://node", api.Options{HTTP: &http.Client{Transport: transport, Timeout: timeout}})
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
		client := server.client(t, 0, 0)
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

func TestDroppedConnectionStaysUnusedAfterTimeoutsOfTheCaller(t *testing.T) {
	for name, x := range map[string]struct{ timeout, headerTimeout time.Duration }{
		"no timeout":            {},
		"Timeout":               {timeout: 30 * time.Second},
		"ResponseHeaderTimeout": {headerTimeout: 30 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := startPausingServer(t)
				client := server.client(t, x.timeout, x.headerTimeout)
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
		client := server.client(t, 0, 0)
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
