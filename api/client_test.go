package api_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"fingerpost/api"
)

// tracer wraps a transport, as OpenTelemetry does.
type tracer struct {
	next  http.RoundTripper
	paths []string
}

func (tr *tracer) RoundTrip(r *http.Request) (*http.Response, error) {
	tr.paths = append(tr.paths, r.URL.Path)
	return tr.next.RoundTrip(r)
}

func TestWrappedDefaultTransportSeesTheRequests(t *testing.T) {
	server := httptest.NewServer(http.RedirectHandler("/elsewhere", http.StatusFound))
	defer server.Close()
	original, wrapper := http.DefaultTransport, &tracer{next: server.Client().Transport}
	http.DefaultTransport = wrapper
	defer func() { http.DefaultTransport = original }()

	client, err := api.New(server.URL, api.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer client.CloseIdleConnections()
	if _, err := api.Get[any](t.Context(), client, nil, "version"); err == nil {
		t.Error("a redirect is no error")
	}
	if want := []string{"/api/v1/version"}; !slices.Equal(wrapper.paths, want) {
		t.Errorf("the wrapper saw %q, want %q", wrapper.paths, want)
	}
}
