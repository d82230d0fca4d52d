package main

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fingerpost/internal/testing/testenv"
)

func TestTokenRevoke(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "tokens")
	put(t, file, "# ops is on call\n")
	d := &fixture{dir: t.TempDir(), env: []string{"FINGERPOST_AUTH_TOKENS_FILE=" + file}}
	newToken := func(flags string) string {
		return strings.TrimSpace(d.expect(t, "token new --role admin "+flags, 0, `^fp_`))
	}
	old, other, newest := newToken("--name ops"), newToken("--name ops2"), newToken("--name ops --rotate")
	base := startIn(t, d.dir, d.env).url(t)
	isValid := func(token string) bool {
		status, _ := get(t, base+"/api/v1/kv", token)
		return status == http.StatusOK
	}
	shows := func(probe, text string) bool {
		_, body := get(t, base+probe+"?verbose", "")
		return strings.Contains(body, text)
	}

	intact := string(noError(os.ReadFile(file))(t))
	put(t, file, intact+"a typo\n")
	d.expect(t, "token new --role admin --name next", 1, `(?s)line 5.*nothing was changed`)
	d.expect(t, "token revoke --name ops", 1, `(?s)line 5.*nothing was changed`)
	waitFor(t, func() bool { return shows("/healthz", "[-] credentials") })
	if shows("/readyz", "credentials") {
		t.Error("the file affects readiness")
	}

	put(t, file, intact)
	d.expect(t, "token revoke --name ops --file no-such-tokens", 1, `no-such-tokens: `)
	d.expect(t, "token revoke --name ops --keep-newest", 0, `revoked: 1`)
	d.expect(t, "token revoke --name ops --keep-newest", 3, `only one token`)
	waitFor(t, func() bool { return !isValid(old) })
	if !isValid(newest) || !isValid(other) || !shows("/healthz", "[+] credentials") {
		t.Error("want the other tokens valid, and the check passing")
	}

	newToken("--name ops --rotate")
	d.expect(t, "token revoke --name ops", 0, `revoked: 2`)
	d.expect(t, "token revoke --name ops2", 0, `revoked: 1`)
	if got := string(noError(os.ReadFile(file))(t)); got != "# ops is on call\n" {
		t.Errorf("want only the comment, got %q", got)
	}
}

func TestLinkAndTargetShareTheLockOfATokenFile(t *testing.T) {
	t.Parallel()
	testenv.SkipOnWindows(t, "creates a symbolic link")
	dir := t.TempDir()
	target, link := filepath.Join(dir, "tokens"), filepath.Join(dir, "link")
	put(t, target, "")
	if err := os.Symlink(target, link); err != nil {
		t.Fatal(err)
	}
	err := editTokenFile(link, func(lines []string) ([]string, error) {
		_, err := os.Stat(target + ".lock")
		return lines, err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestRevokeFindsTheLinesOfJoinedFiles(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "tokens")
	line := func(name, digit string) string { return name + " admin " + strings.Repeat(digit, 64) + "\n" }
	put(t, file, "\ufeff"+line("ops", "0")+line("ci", "1")+"\ufeff"+line("ci", "2"))
	d := &fixture{dir: t.TempDir(), env: []string{"FINGERPOST_AUTH_TOKENS_FILE=" + file}}
	d.expect(t, "token revoke --name ci", 0, `revoked: 2`)
	if got := string(noError(os.ReadFile(file))(t)); got != line("ops", "0") {
		t.Errorf("want only the line of ops, got %q", got)
	}
}

func TestRevokeWarnsOnlyAboutTheLastAdmin(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "tokens")
	d := &fixture{dir: t.TempDir(), env: []string{"FINGERPOST_AUTH_TOKENS_FILE=" + file}}
	for _, flags := range []string{"admin --name former", "admin --name ops", "admin --name ops --rotate", "viewer --name support"} {
		d.expect(t, "token new --role "+flags, 0, `^fp_`)
	}
	for _, c := range []struct {
		command revokeTokenCmd
		warns   bool
	}{
		{command: revokeTokenCmd{Name: "former"}},
		{command: revokeTokenCmd{Name: "ops", KeepNewest: true}},
		{command: revokeTokenCmd{Name: "ops"}, warns: true},
		{command: revokeTokenCmd{Name: "support"}},
	} {
		var stderr strings.Builder
		c.command.File = file
		err := c.command.Run(&app{stdout: io.Discard, stderr: &stderr})
		if err != nil || strings.Contains(stderr.String(), "no admin token left") != c.warns {
			t.Errorf("%+v: %v, %q", c, err, &stderr)
		}
	}
}
