package main

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

const gatewayPage = "<html><body>This request was blocked.</body></html>"

func TestNoCommandTakesAGatewaysResponseForSuccess(t *testing.T) {
	t.Parallel()
	changesAndProbes := []string{
		"topics put T", "topics put T --dry-run", "topics delete T", "topics delete T --all-servers", "topics delete T --brokers",
		"brokers wipe a", "brokers wipe a --all-servers", "brokers restore a", "brokers forget a",
		"kv put n k v", "kv put n k v --create", "kv put n k v --all-servers", "kv delete n k", "kv delete n k -o json",
		"config set log.level=info", "drain", "drain --cancel", "drain --status", "ui", "health", "health --live",
	}
	all := slices.Concat(changesAndProbes, []string{
		"status", "route T", "topics", "topics show T", "brokers", "clusters", "groups", "groups show g",
		"kv", "kv get n k", "config get", "events", "watch", "diff URL URL",
	})
	for name, x := range map[string]struct {
		mediaType, body string
		lines           []string
	}{
		"a page":                  {mediaType: "text/html", body: gatewayPage, lines: all},
		"a page saved on Windows": {mediaType: "application/xhtml+xml", body: "\ufeff\r\n" + gatewayPage + "\r\n", lines: all},
		"JSON":                    {mediaType: "application/json", body: `{"code":403,"msg":"blocked"}`, lines: changesAndProbes},
	} {
		t.Run(name, func(t *testing.T) {
			gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", x.mediaType)
				fmt.Fprint(w, x.body)
			}))
			defer gateway.Close()
			for _, line := range x.lines {
				args := strings.Fields(strings.ReplaceAll(line, "URL", gateway.URL) + " --timeout 1m")
				status, stdout, stderr := runCommand(t, t.TempDir(), []string{"FINGERPOST_SERVER=" + gateway.URL}, args...)
				if status != 1 || stdout != "" || !strings.Contains(stderr, "proxy") {
					t.Errorf("%s: exit status %d, output %q, error %q", line, status, stdout, stderr)
				}
			}
		})
	}
}

func TestRemotingCommandsFailAtAGateway(t *testing.T) {
	t.Parallel()
	gateway := httptest.NewUnstartedServer(nil)
	gateway.Config.ConnState = func(conn net.Conn, state http.ConnState) {
		if state == http.StateNew {
			fmt.Fprint(conn, "HTTP/1.1 200 OK\r\n\r\n", gatewayPage)
		}
	}
	gateway.Start()
	defer gateway.Close()
	addr := gateway.Listener.Addr().String()
	for _, args := range [][]string{{"check", "T", "-n", addr}, {"diff", addr, addr}} {
		if status, stdout, stderr := runCommand(t, t.TempDir(), nil, args...); status != 1 || stdout != "" {
			t.Errorf("%s: exit status %d, output %q, error %q", args, status, stdout, stderr)
		}
	}
}
