package cli

import (
	"context"
	"net/url"
	"testing"
)

func TestTimeoutOfASentChangeDoesNotBlameTheAddress(t *testing.T) {
	const (
		cause    = "no response from http://127.0.0.1:1 within --timeout\n"
		viaProxy = "the request went through the HTTP proxy 127.0.0.1:3128; " +
			"if that is the cause, correct http_proxy or https_proxy, or add the server to no_proxy\n"
		advice = "the change may have been applied, or may still be running: " +
			"repeat the command on the same server with --dry-run --timeout 1m, then check its log for failed steps"
	)
	timeout := unansweredError{error: context.DeadlineExceeded, resource: "topics"}
	for want, proxy := range map[string]*url.URL{
		cause + advice:            nil,
		cause + viaProxy + advice: {Host: "127.0.0.1:3128"},
	} {
		if got := timeout.explain(&Env{}, "http://127.0.0.1:1", proxy).Error(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
