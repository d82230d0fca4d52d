package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestDrainCommand(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	d.expect(t, "drain --status", 0, `(?m)^serving +- +- +- +2 `)
	d.expect(t, "drain --status --cancel", 2, `can't be used together`)
	d.expect(t, "drain", 0, `(?m)^drained +\d{4}-\S+ +\S+ +token:admin +2 +0 `)
	d.expect(t, "health", 1, `not-draining`)
	d.expect(t, "drain --cancel -o json", 0, `"state": "serving"`)
	d.expect(t, "health", 0, ``)
	d.env = d.env[:1] // without a token
	d.expect(t, "drain", 4, `token`)
}

// A script must not stop a server whose drain did not finish.
func TestDrainCommandUnfinished(t *testing.T) {
	t.Parallel()
	serve := func(onPoll func()) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			state := "draining"
			if r.Method == http.MethodGet {
				onPoll()
				state = "serving"
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"state":%q,"connections":{"client":3}}`, state)
		}))
		t.Cleanup(server.Close)
		return server.URL
	}
	d := &fixture{dir: t.TempDir(), env: []string{"FINGERPOST_SERVER=" + serve(func() {})}}
	d.expect(t, "drain --no-wait", 0, `(?m)^draining `)
	d.expect(t, "drain", 1, `left: 3\n.*back in service, unless a load balancer`)

	ctx, interrupt := context.WithCancel(t.Context())
	var stderr strings.Builder
	status := run(ctx, []string{"drain", "-s", serve(interrupt)}, nil, io.Discard, &stderr)
	if status != 1 || !strings.Contains(stderr.String(), "the drain continues") {
		t.Errorf("exit status %d, %s", status, &stderr)
	}
}

func TestDrainWarnsOfAnotherNodesDrain(t *testing.T) {
	t.Parallel()
	const began = "2026-01-01T10:00:00.000Z"
	for polled, wantWarning := range map[string]bool{began: false, "2026-01-01T09:00:00.000Z": true} {
		balancer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			state, since := "draining", began
			if r.Method == http.MethodGet {
				state, since = "drained", polled
			}
			fmt.Fprintf(w, `{"state":%q,"sinceAt":%q}`, state, since)
		}))
		status, _, stderr := runCommand(t, t.TempDir(), nil, "drain", "--timeout", "1m", "-s", balancer.URL)
		balancer.Close()
		if status != 0 || strings.Contains(stderr, "load balancer") != wantWarning {
			t.Errorf("drained since %s: exit status %d, %s", polled, status, stderr)
		}
	}
}
