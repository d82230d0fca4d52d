package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/auth"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
)

// The program in docs/rest.md compiles in a separate module, registers on three nodes, follows
// the route although one of them stops, and unregisters.
func TestGoClient(t *testing.T) {
	t.Parallel()
	testenv.SkipOnWindows(t, "sends a signal")
	requireTools(t, "go")
	page, err := os.ReadFile("../../docs/rest.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Go client\n")
	_, source, _ := strings.Cut(section, "```go\n")
	source, section, _ = strings.Cut(source, "```\n")
	_, commands, _ := strings.Cut(section, "```sh\n")
	commands, _, _ = strings.Cut(commands, "```\n")

	dir, token := t.TempDir(), auth.NewToken()
	line, err := auth.TokenLine(token, "demo", "registrar", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	put(t, filepath.Join(dir, "tokens"), line+"\n")
	var nodes []*program
	var clients []*api.Client
	for i := range 3 {
		node := start(t, t.TempDir(), "--auth-tokens-file", filepath.Join(dir, "tokens"))
		nodes, clients = append(nodes, node), append(clients, apiClient(t, node.url(t), token))
		documented := fmt.Sprintf("http://ns%d:8876", i+1)
		if !strings.Contains(source, documented) {
			t.Fatalf("the example does not use %s", documented)
		}
		source = strings.ReplaceAll(source, documented, node.url(t))
	}
	put(t, filepath.Join(dir, "main.go"), source)

	out := &transcript{Output: nstest.NewOutput()}
	example := exec.CommandContext(t.Context(), buildGoClient(t, dir, commands))
	example.Env = []string{"FINGERPOST_TOKEN=" + token}
	example.Stdout, example.Stderr = out.Output, out.Output
	if err := example.Start(); err != nil {
		t.Fatal(err)
	}
	for _, c := range clients {
		waitForRoute(t, c, "DemoTopic", true, out.String)
	}
	out.expect(t, `DemoTopic .*127\.0\.0\.1:20911`)

	nodes[0].end(t)
	second := api.Registration{
		ClusterName:      "Demo",
		BrokerAddr:       "127.0.0.1:10921",
		TopicConfigTable: map[string]api.TopicConfig{"DemoTopic": {ReadQueueNums: new(int32(4)), WriteQueueNums: new(int32(4))}},
	}
	for _, c := range clients[1:] {
		if _, err := c.Register(t.Context(), "second", 0, second, api.RegisterOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	out.expect(t, `DemoTopic .*127\.0\.0\.1:10921`)

	if err := example.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := example.Wait(); err == nil {
		t.Error("the example does not report the node on which it could not unregister")
	}
	for _, c := range clients[1:] {
		if _, err := c.Member(t.Context(), "demo", 0, api.Read{}); err == nil || !strings.Contains(err.Error(), "-not-found") {
			t.Errorf("the broker after an interrupt: %v\n%s", err, out)
		}
	}
}

// buildGoClient runs the commands of the page in dir, and returns the program. It builds it in place
// of `go run`, which would not pass on a signal.
func buildGoClient(t *testing.T, dir, commands string) string {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	program := testenv.Executable("example")
	commands = strings.ReplaceAll(commands, "go run", "go build -ldflags=-s -o "+program)
	for line := range strings.Lines(commands) {
		words := strings.Fields(line)
		for i, word := range words { // after the split, because root may contain spaces
			words[i] = strings.ReplaceAll(word, "=../fingerpost", "="+root)
		}
		c := exec.CommandContext(t.Context(), words[0], words[1:]...)
		c.Dir = dir
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", line, err, out)
		}
	}
	return filepath.Join(dir, program)
}
