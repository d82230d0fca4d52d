package cli

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
)

func TestTransportLeavesADroppedConnection(t *testing.T) {
	original := http.DefaultTransport
	http.DefaultTransport = struct{ http.RoundTripper }{RoundTripper: original} // a wrapper must make no difference
	defer func() { http.DefaultTransport = original }()

	synctest.Test(t, func(t *testing.T) {
		server := nstest.ServeFirewalled(t, "https", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		defer server.Close()
		transport := newTransport()
		defer transport.CloseIdleConnections()
		nstest.Connect(transport, func(string) *nstest.Firewalled { return server })
		client, err := api.New("https://node", api.Options{HTTP: &http.Client{Transport: transport, Timeout: time.Second}})
		if err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if _, err := api.Get[any](t.Context(), client, nil, "version"); err != nil {
				t.Fatal(err)
			}
			server.DropConnections()
			time.Sleep(20 * time.Second)
		}
	})
}
