package cli

import (
	"context"
	"testing"
)

func TestTimeoutOfASentChangeDoesNotBlameTheAddress(t *testing.T) {
	const want = "no response from http://127.0.0.1:1 within --timeout\n" +
		`the change may have been applied, or may still be running: to check, repeat the command with --dry-run --timeout 1m`
	timeout := unansweredError{error: context.DeadlineExceeded, resource: "topics"}
	if got := timeout.explain(&Env{}, "http://127.0.0.1:1").Error(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
