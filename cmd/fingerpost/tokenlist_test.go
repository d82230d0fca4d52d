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

func TestIgnoredPatternsCauseAWarning(t *testing.T) {
	t.Parallel()
	for grant, wantWarning := range map[string]bool{
		"--role=admin --topics=pay-*":     true,
		"--role=viewer --brokers=pay-*":   true,
		"--role=admin --topics=*":         false,
		"--role=admin":                    false,
		"--role=registrar --topics=pay-*": false,
	} {
		t.Run(grant, func(t *testing.T) {
			const warning = "patterns restrict only"
			dir := t.TempDir()
			env := []string{"FINGERPOST_AUTH_TOKENS_FILE=" + filepath.Join(dir, "tokens")}
			for _, line := range []string{"token new --name=pay " + grant, "token list"} {
				status, _, stderr := runCommand(t, dir, env, strings.Fields(line)...)
				if status != 0 || strings.Contains(stderr, warning) != wantWarning {
					t.Errorf("%s: exit status %d and %q, want 0 and a warning: %t", line, status, stderr, wantWarning)
				}
			}
			log := startIn(t, dir, env).stderr
			log.Line(t, "serving")
			if strings.Contains(log.String(), warning) != wantWarning {
				t.Errorf("want a warning: %t, got\n%s", wantWarning, log)
			}
		})
	}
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
