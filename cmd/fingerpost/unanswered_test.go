package main

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestUnansweredChangeSaysHowToLook(t *testing.T) {
	t.Parallel()
	for cause, c := range map[string]struct {
		respond    func(w http.ResponseWriter, r *http.Request, interrupt func())
		isAnswered bool
	}{
		"closed the connection": {respond: func(http.ResponseWriter, *http.Request, func()) { panic(http.ErrAbortHandler) }},
		"504 Gateway Timeout":   {respond: func(w http.ResponseWriter, _ *http.Request, _ func()) { w.WriteHeader(http.StatusGatewayTimeout) }},
		"interrupted": {respond: func(_ http.ResponseWriter, r *http.Request, interrupt func()) {
			_, _ = io.Copy(io.Discard, r.Body)
			interrupt()
			<-r.Context().Done()
		}},
		"The disk is full": {isAnswered: true, respond: func(w http.ResponseWriter, _ *http.Request, _ func()) {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusServiceUnavailable)
			_, _ = io.WriteString(w, `{"code":"not-saved","detail":"The disk is full."}`)
		}},
	} {
		for args, look := range map[string]string{
			"topics put T --queues 4":           "--dry-run",
			"topics delete T --brokers":         "--dry-run",
			"brokers wipe a --all-servers":      `"fingerpost brokers"`,
			"kv put n k v --create":             `"fingerpost kv get NAMESPACE KEY"`,
			"config set log.level=info":         `"fingerpost config get"`,
			"drain":                             `"fingerpost drain --status"`,
			"topics put T --queues 4 --dry-run": "",
			"drain --status":                    "",
			"topics":                            "",
			"ui":                                "",
		} {
			ctx, interrupt := context.WithCancel(t.Context())
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { c.respond(w, r, interrupt) }))
			var stderr strings.Builder
			status := run(ctx, strings.Fields(args+" --timeout 1m -s "+server.URL), []string{"HOME=" + t.TempDir()}, io.Discard, &stderr)
			interrupt()
			server.Close()

			said, mayBeApplied := stderr.String(), look != "" && !c.isAnswered
			if status != 1 || strings.Contains(said, "may have been applied") != mayBeApplied {
				t.Errorf("%s, %s: exit status %d, %s", args, cause, status, said)
			}
			if explains := strings.Contains(said, cause) && strings.Contains(said, look); mayBeApplied && !explains {
				t.Errorf("%s: want %q and %s in %s", args, cause, look, said)
			}
		}
	}
}

func TestUnsentChangeIsNotInDoubt(t *testing.T) {
	t.Parallel()
	untrusted := httptest.NewTLSServer(http.NotFoundHandler())
	defer untrusted.Close()
	status, _, stderr := runCommand(t, t.TempDir(), nil, "brokers", "wipe", "a", "-s", untrusted.URL)
	if status != 1 || strings.Contains(stderr, "applied") {
		t.Errorf("exit status %d, %s", status, stderr)
	}
}
