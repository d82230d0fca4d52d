package main

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// commandsOf returns the lines of all shell blocks of a page.
func commandsOf(t *testing.T, page string) (lines []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../docs", page))
	if err != nil {
		t.Fatal(err)
	}
	for i, part := range strings.Split(string(text), "\n```") {
		block, ok := strings.CutPrefix(part, "sh\n")
		if ok != (i%2 == 1 && strings.HasPrefix(part, "sh\n")) {
			t.Fatalf("%s: block %d does not end", page, i)
		}
		if ok {
			lines = append(lines, strings.Split(block, "\n")...)
		}
	}
	return lines
}

// words splits a command as a shell does; it supports only what the pages use. The temporary folder needs no quotes.
func words(line string) (out []string) {
	const placeholder = "\x00"
	temp := filepath.Clean(os.TempDir())
	line = strings.ReplaceAll(line, temp, placeholder)
	for i, part := range strings.Split(line, "'") {
		if i%2 == 1 {
			out = append(out, part)
		} else {
			out = append(out, strings.Fields(part)...)
		}
	}
	for i, word := range out {
		out[i] = strings.ReplaceAll(word, placeholder, temp)
	}
	return out
}

// unprintedCommands are those that the manual leaves to --help.
var unprintedCommands = []string{
	"fingerpost ui",
	"fingerpost health",
	"fingerpost topics",
	"fingerpost topics show Orders",
	"fingerpost clusters",
	"fingerpost brokers",
	"fingerpost config get 'http.*'",
	"fingerpost events --kind member,topic --limit 10",
	"fingerpost watch --kind member -o json",
	"fingerpost kv put ORDER_TOPIC_CONFIG Orders broker-a:8",
	"fingerpost kv",
	"fingerpost kv ORDER_TOPIC_CONFIG",
	"fingerpost kv get ORDER_TOPIC_CONFIG Orders",
	"fingerpost kv delete ORDER_TOPIC_CONFIG Orders",
	"fingerpost diff 10.0.0.1:9876 10.0.0.2:9876",
	"fingerpost topics delete Orders --dry-run",
	"fingerpost drain",
	"fingerpost drain --status",
	"fingerpost drain --cancel",
	"fingerpost config",
	"fingerpost config --all",
	"fingerpost token new --file tokens --name ops --role admin",
	"fingerpost token list --file tokens",
	"fingerpost token revoke --file tokens --name ops",
	"fingerpost curlrc",
	"fingerpost version",
}

// Every command runs as written, against the server of this machine and another one.
func TestCommandsOfThePages(t *testing.T) {
	t.Parallel()
	a, b := newFixture(t), newFixture(t)
	for _, node := range []*fixture{a, b} {
		node.broker.Topic("Orders", 8)
		node.broker.Body.DataVersion.Counter++
		must(t)(node.broker.Register())
	}
	settings := filepath.Join(a.dir, "s.properties")
	put(t, settings, "http.listen="+strings.TrimPrefix(a.base, "http://")+"\n")
	there := strings.NewReplacer("10.0.0.1:9876", a.addr, "10.0.0.2:9876", b.addr, "http://127.0.0.1:8876", a.base, "--file tokens", "--file "+filepath.Join(a.dir, "tokens"))
	// Commands without --server find the server of this machine through this file.
	env := []string{"FINGERPOST_CONFIG_FILE=" + settings}
	printed := commandsOf(t, "commands.md")
	if len(printed) < 10 {
		t.Errorf("only %d commands", len(printed))
	}
	for _, line := range slices.Concat(printed, unprintedCommands) {
		rest, ok := strings.CutPrefix(line, "fingerpost ")
		if !ok {
			t.Errorf("%q is not a command", line)
			continue
		}
		args := words(there.Replace(rest))
		if args[0] == "watch" {
			ctx, interrupt := context.WithCancel(t.Context())
			out, status := startWatch(ctx, a.env, args[1:]...)
			out.expect(t, `watching from|"hello"`)
			interrupt()
			<-status
			continue
		}
		if status, stdout, stderr := runCommand(t, a.dir, env, args...); status != 0 || stdout == "" && args[1] != "delete" {
			t.Errorf("%s: exit status %d\n%s%s", line, status, stdout, stderr)
		}
	}
}
