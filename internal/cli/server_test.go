package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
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

func TestCommandGivesUpOnAnOversizedResponse(t *testing.T) {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		part := make([]byte, 1<<20)
		for range maxResponse/len(part) + 1 {
			w.Write(part)
		}
	}))
	defer web.Close()
	server := Server{URL: web.URL, Timeout: time.Hour}
	_, err := server.fetch(&Env{Ctx: t.Context()}, http.MethodGet, nil, nil, "topics")
	if err == nil || !strings.Contains(err.Error(), "larger than the limit of 128 MiB") {
		t.Errorf("got %v, want an error that names the limit", err)
	}
}
