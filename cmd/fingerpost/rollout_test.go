package main

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"fingerpost/remoting/wire"
)

// countAsDocumented returns the number of brokers that the check of the manual's rolling restart finds on a node.
func countAsDocumented(t *testing.T, p *program) int {
	t.Helper()
	check := regexp.MustCompile(`fingerpost brokers \| grep -cE '(.+)'`)
	for _, b := range shellBlocks(t, "../../docs/maintenance.md") {
		if m := check.FindStringSubmatch(b.text); m != nil {
			status, stdout, stderr := runCommand(t, p.dir, nil, "brokers", "--server", p.url(t))
			if status != 0 {
				t.Fatalf("exit status %d: %s", status, stderr)
			}
			return len(regexp.MustCompile(m[1]).FindAllString(stdout, -1))
		}
	}
	t.Fatal("the rolling restart has no check of the brokers")
	return 0
}

// A node that no broker reaches becomes ready and serves its peer's routes, but does not pass the check.
func TestRollingRestartIgnoresRelayedBrokers(t *testing.T) {
	t.Parallel()
	peer := start(t, t.TempDir())
	registerAt(t, peer, "10.0.0.1:10911")
	node := start(t, t.TempDir(), "--peers="+peer.remoting(t), "--peers-warm-up=1s")
	waitFor(t, func() bool {
		status, _ := get(t, node.url(t)+"/readyz", "")
		return status == http.StatusOK && askRoute(t, node.remoting(t), "T") == wire.Success
	})
	if n := countAsDocumented(t, node); n != 0 {
		t.Errorf("%d brokers count although none has registered", n)
	}
	registerAt(t, node, "10.0.0.1:10911")
	if n := countAsDocumented(t, node); n != 1 {
		t.Errorf("%d brokers count after one has registered", n)
	}
}

func TestRollingRestartIgnoresSavedBrokers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	args := []string{"--warm-restart-enabled=true", "--data-dir=" + dir}
	node := start(t, dir, args...)
	registerAt(t, node, "10.0.0.1:10911")
	node.end(t)

	node = start(t, dir, args...)
	if n := countAsDocumented(t, node); n != 0 {
		t.Errorf("%d brokers count although none has registered", n)
	}
	if _, table := get(t, node.url(t)+"/api/v1/brokers?format=text", ""); !strings.Contains(table, " unconfirmed ") {
		t.Errorf("the saved broker is not shown as unconfirmed:\n%s", table)
	}
	registerAt(t, node, "10.0.0.1:10911")
	if n := countAsDocumented(t, node); n != 1 {
		t.Errorf("%d brokers count after one has registered", n)
	}
}
