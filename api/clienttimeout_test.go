package api_test

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
)

func TestClientLeavesADroppedConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := nstest.ServeFirewalled(t, "https", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		defer server.Close()
		client, err := api.New("https://node", api.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer client.CloseIdleConnections()
		nstest.Connect(api.TransportOf(client), func(string) *nstest.Firewalled { return server })
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for range 2 {
			if _, err := api.Get[any](ctx, client, nil, "version"); err != nil {
				t.Fatal(err)
			}
			server.DropConnections()
			time.Sleep(20 * time.Second)
		}
	})
}

func TestTimedOutReadLeavesAWriteOnTheSameConnectionAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := func(_ http.ResponseWriter, r *http.Request) {
			select {
			case <-time.After(4 * time.Second):
			case <-r.Context().Done():
			}
		}
		server := nstest.ServeFirewalled(t, "https", http.HandlerFunc(slow))
		defer server.Close()
		client, err := api.New("https://node", api.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer client.CloseIdleConnections()
		nstest.Connect(api.TransportOf(client), func(string) *nstest.Firewalled { return server })

		written := make(chan error, 1)
		go func() {
			_, err := api.Send[any](t.Context(), client, http.MethodDelete, nil, nil, "kv", "namespace", "key")
			written <- err
		}()
		synctest.Wait()
		if _, err := api.Get[any](t.Context(), api.WithTimeout(client, time.Second), nil, "version"); err == nil {
			t.Error("the read did not time out")
		}
		if err := <-written; err != nil {
			t.Errorf("the write failed with the read: %v", err)
		}
	})
}

// A watch or a long poll keeps an HTTP/2 connection from being idle. HTTP/1 needs no request to retire a connection.
func TestTimedOutReadLeavesADroppedConnectionThatIsInUse(t *testing.T) {
	for name, x := range map[string]struct {
		scheme    string
		onlyHTTP1 bool
	}{
		"HTTP/2":          {scheme: "https"},
		"HTTP/1":          {scheme: "http", onlyHTTP1: true},
		"HTTP/1 with TLS": {scheme: "https", onlyHTTP1: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := nstest.ServeFirewalled(t, x.scheme, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				switch r.URL.Path {
				case "/api/v1/version":
				case "/api/v1/watch":
					<-r.Context().Done()
				default:
					t.Errorf("%s: the server gets %s %s", name, r.Method, r.URL)
				}
			}))
			defer server.Close()
			client, err := api.New(x.scheme+"://node", api.Options{})
			if err != nil {
				t.Fatal(err)
			}
			defer client.CloseIdleConnections()
			transport := api.TransportOf(client)
			nstest.Connect(transport, func(string) *nstest.Firewalled { return server })
			transport.Protocols = new(http.Protocols)
			transport.Protocols.SetHTTP1(true)
			transport.Protocols.SetHTTP2(!x.onlyHTTP1)

			go api.Get[any](t.Context(), client, nil, "watch")
			synctest.Wait()
			for i, wantsError := range []bool{false, true, false} {
				if wantsError {
					server.DropConnections()
				}
				if _, err := api.Get[any](t.Context(), api.WithTimeout(client, time.Second), nil, "version"); (err != nil) != wantsError {
					t.Errorf("%s, read %d: %v", name, i+1, err)
				}
			}
		})
	}
}
