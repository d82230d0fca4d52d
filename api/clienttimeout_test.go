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
