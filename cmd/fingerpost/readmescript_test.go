package main

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"fingerpost/internal/testing/nstest"
)

const readmePage = "../../README.md"

// TestReadmeScript runs the README's lines that register a broker, look up its route, watch it and forget it.
func TestReadmeScript(t *testing.T) {
	t.Parallel()
	requireTools(t, "sh", "bash", "curl")
	var blocks []string
	for _, b := range shellBlocks(t, readmePage) {
		if b.mark == "run by TestReadmeScript" {
			blocks = append(blocks, b.text)
		}
	}
	if len(blocks) != 2 {
		t.Fatalf("want a block that registers and one that watches, got %q", blocks)
	}
	register, watch := blocks[0], blocks[1]
	shell := docShellFor(t, start(t, t.TempDir()))

	demoWatch := readmeCommand(t, `curl [^\n]*/watch\?`)
	changes := startWatchScript(t, shell.home, "", strings.Replace(demoWatch, "DemoPaymentCreated", "DemoTopic", 1))
	awaitPrinted(t, changes, "event: hello")
	script := startWatchScript(t, shell.home, register, watch)
	awaitPrinted(t, script, `"expiresAt"`, `"brokerAddrs":{"0":"127.0.0.1:20911"}`, "event: snapshot")
	awaitPrinted(t, changes, `"op":"created"`)

	// Registering again with the shortest timeout saves waiting for a minute.
	shell.run(strings.Replace(register, `{"clusterName"`, `{"heartbeatTimeoutMillis": 5000, "clusterName"`, 1))
	awaitPrinted(t, script, `"op":"expired"`)
	if _, out := shell.run("curl $API/topics/DemoTopic/route"); !strings.Contains(out, `"status":404`) {
		t.Errorf("want no route after the expiry, got %s", out)
	}

	forget := strings.TrimPrefix(readmeCommand(t, `go run \./cmd/fingerpost brokers forget`), "go run ./cmd/")
	addr := strings.TrimPrefix(shell.base, "http://")
	if status, out := shell.run(fmt.Sprintf("FINGERPOST_HTTP_LISTEN=%s %s", addr, forget)); status != 0 {
		t.Errorf("%s: exit status %d\n%s\n%s", forget, status, out, shell.errors)
	}
}

// readmeCommand returns the command in the README's running text that begins with the pattern.
func readmeCommand(t *testing.T, pattern string) string {
	t.Helper()
	page, err := os.ReadFile(readmePage)
	if err != nil {
		t.Fatal(err)
	}
	match := regexp.MustCompile("`(" + pattern + "[^`]*)`").FindSubmatch(page)
	if match == nil {
		t.Fatalf("the README has no command like %s", pattern)
	}
	return string(match[1])
}

// startWatchScript runs setup and then watch in a POSIX shell without a terminal or input, until the test ends.
// The .curlrc in home leads curl to the test's server.
func startWatchScript(t *testing.T, home, setup, watch string) *nstest.Output {
	t.Helper()
	output := nstest.NewOutput()
	// With exec, ending the shell also ends curl.
	script := exec.CommandContext(t.Context(), "sh", "-ec", setup+"exec "+watch)
	script.Env = []string{"HOME=" + home, "PATH=" + os.Getenv("PATH")}
	script.Stdout = output
	script.Stderr = output
	if err := script.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = script.Wait() }) // it is killed, so it always fails
	return output
}
