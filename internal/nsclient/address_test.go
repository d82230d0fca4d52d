package nsclient_test

import (
	"context"
	"net"
	"testing"

	"fingerpost/internal/nsclient"
)

// Java writes IPv6 addresses without brackets.
func TestDialAddsBrackets(t *testing.T) {
	var dialled string
	refuse := func(_ context.Context, _, addr string) (net.Conn, error) {
		dialled = addr
		return nil, net.ErrClosed
	}
	if _, err := nsclient.Dial(t.Context(), "::1:10911", nsclient.Options{Dial: refuse}); err == nil || dialled != "[::1]:10911" {
		t.Errorf("dialled %q: %v", dialled, err)
	}
}
