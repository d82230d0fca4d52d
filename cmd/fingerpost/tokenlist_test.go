package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestTokenList(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "tokens")
	run := func(args string, wantStatus int, wantStderr string) string {
		t.Helper()
		status, stdout, stderr := runCommand(t, dir, []string{"FINGERPOST_AUTH_TOKENS_FILE=" + file}, strings.Fields(args)...)
		if status != wantStatus || !strings.Contains(stderr, wantStderr) {
			t.Fatalf("%s: exit status %d, %q", args, status, stderr)
		}
		return strings.Join(strings.Fields(stdout), " ")
	}
	run("token list", 0, "no tokens in")
	run("token new --name=pay --role=registrar --brokers=pay-*", 0, "all topics")
	run("token new --name=bridge --role=registrar --topics=A,B", 0, "")
	if got := run("token list", 0, ""); got != "NAME ROLE BROKERS TOPICS pay registrar pay-* bridge registrar * A,B" {
		t.Errorf("got %q", got)
	}
	put(t, file, "incomplete\n")
	run("token list", 1, "line 1")
}

func TestCurlrcOfATokenFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "token")
	const want = "header = \"Authorization: Bearer fp_example\"\n"
	for _, content := range []string{"fp_example\n", want} {
		put(t, file, content)
		if _, stdout, stderr := runCommand(t, dir, nil, "curlrc", "--token-file", file); stdout != want {
			t.Errorf("%q: %q, %q", content, stdout, stderr)
		}
	}
}
