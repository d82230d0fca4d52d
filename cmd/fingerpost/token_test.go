package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"fingerpost/api"
)

func TestTokens(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "tokens")
	env := []string{"FINGERPOST_AUTH_TOKENS_FILE=" + file}
	status, stdout, stderr := runCommand(t, dir, env, "token", "new", "--name=ops", "--role=admin")
	ops := strings.TrimSpace(stdout)
	if status != 0 || !strings.HasPrefix(ops, "fp_") {
		t.Fatalf("exit status %d, %q, %q", status, stdout, stderr)
	}
	status, stdout, stderr = runCommand(t, dir, nil, "token", "new", "--file", file, "--name=bridge", "--role=registrar", "--brokers=bridge-*", "--topics=Orders,Bridged*")
	if status != 0 {
		t.Fatalf("exit status %d, %q", status, stderr)
	}
	bridge := strings.TrimSpace(stdout)
	if b, err := os.ReadFile(file); err != nil || strings.Contains(string(b), ops) || strings.Count(string(b), "\n") != 2 {
		t.Errorf("the file holds %q, %v", b, err)
	}
	if info, err := os.Stat(file); err != nil || info.Mode().Perm()&0o044 != 0o044 {
		t.Errorf("a server that runs as another user cannot read the file: %v, %v", info, err)
	}
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"token", "new", "--file", file, "--name=ops", "--role=viewer"}, "already has a token named ops"},
		{[]string{"token", "new", "--name=ops", "--role=viewer"}, "set auth.tokensFile, or use --file"},
		{[]string{"token", "new", "--file", file, "--name=a b", "--role=viewer"}, "the name must be given, without blanks"},
		{[]string{"token", "new", "--file", file, "--name=x", "--role=king"}, "--role"},
		{[]string{"token", "new", "--file", file, "--role=viewer"}, "--name"},
	} {
		if status, stdout, stderr := runCommand(t, dir, nil, c.args...); status != 1 && !(status == 2 && strings.HasPrefix(c.want, "--")) || stdout != "" || !strings.Contains(stderr, c.want) {
			t.Errorf("%v: exit status %d, %q, %q", c.args, status, stdout, stderr)
		}
	}

	p := start(t, dir, "--auth-tokens-file", file)
	base := p.url(t)
	for token, want := range map[string]string{ops: `"principal":"token:ops"`, bridge: `"role":"registrar"`, "": `"role":"none"`} {
		if status, body := get(t, base+"/api/v1/whoami", token); status != 200 || !strings.Contains(body, want) {
			t.Errorf("%d %s, want %s", status, body, want)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, ".local/state/fingerpost/admin-token")); err == nil {
		t.Error("an administrator token was created although the settings name a token file")
	}
}

// Creating a token does not restore revoked tokens from the file's backup.
func TestTokensThatWereRevoked(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "tokens")
	add := func(name string) {
		t.Helper()
		if status, _, stderr := runCommand(t, dir, nil, "token", "new", "--file", file, "--name", name, "--role=admin"); status != 0 {
			t.Fatal(stderr)
		}
	}
	add("one")
	add("two") // now the backup contains the token "one"
	for name, revoke := range map[string]func() error{
		"emptied": func() error { return os.WriteFile(file, nil, 0o600) },
		"removed": func() error { return os.Remove(file) },
	} {
		if err := revoke(); err != nil {
			t.Fatal(err)
		}
		add("three")
		if text, err := os.ReadFile(file); err != nil || !strings.HasPrefix(string(text), "three ") || strings.Count(string(text), "\n") != 1 {
			t.Errorf("%s: %q, %v", name, text, err)
		}
	}
}

func TestCurlrc(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if status, stdout, stderr := runCommand(t, dir, nil, "curlrc"); status != 1 || stdout != "" || !strings.Contains(stderr, "admin-token") {
		t.Errorf("before the first start: exit status %d, %q, %q", status, stdout, stderr)
	}
	p := start(t, dir)
	p.url(t)
	b, err := os.ReadFile(filepath.Join(dir, ".local/state/fingerpost/admin-token"))
	if err != nil {
		t.Fatal(err)
	}
	want := `header = "Authorization: Bearer ` + strings.TrimSpace(string(b)) + "\"\n"
	if status, stdout, stderr := runCommand(t, dir, nil, "curlrc"); status != 0 || stdout != want {
		t.Errorf("exit status %d, %q, %q", status, stdout, stderr)
	}
	rc := filepath.Join(dir, "rc")
	env := []string{"FINGERPOST_AUTH_USERS_FILE=/users"}
	if status, _, stderr := runCommand(t, dir, env, "curlrc", rc); status != 1 || !strings.Contains(stderr, "no administrator token") {
		t.Errorf("exit status %d, %q", status, stderr)
	}
	if _, err := os.Stat(rc); err == nil {
		t.Error("a command that failed has left a file")
	}
	if status, stdout, stderr := runCommand(t, dir, nil, "curlrc", rc); status != 0 || stdout != "" {
		t.Errorf("exit status %d, %q, %q", status, stdout, stderr)
	}
	if b, err := os.ReadFile(rc); err != nil || string(b) != want {
		t.Errorf("the file has %q, %v", b, err)
	}
}

func TestCurlrcUsesTheTokenOfTheOtherCommands(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "token")
	if err := os.WriteFile(file, []byte("from-file\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for variable, want := range map[string]string{
		"from-variable": "Bearer from-variable", "": "Bearer from-file", " ": "contains no token", "a\nb": "contains no token",
	} {
		env := []string{"FINGERPOST_TOKEN=" + variable, "FINGERPOST_TOKEN_FILE=" + file}
		if _, stdout, stderr := runCommand(t, dir, env, "curlrc"); !strings.Contains(stdout+stderr, want) {
			t.Errorf("with %q: got %q and %q, want %q", variable, stdout, stderr, want)
		}
	}
}

func TestRejectedTokenNamesItsSource(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	file := filepath.Join(d.dir, "dead")
	put(t, file, "dead-token-0123456789")
	for _, c := range []struct{ env, flags, want string }{
		{env: "FINGERPOST_TOKEN=dead-token-0123456789", want: "from the variable FINGERPOST_TOKEN."},
		{env: "FINGERPOST_TOKEN_FILE=" + file, want: file + ", which the variable FINGERPOST_TOKEN_FILE names"},
		{env: "FINGERPOST_TOKEN=unused", flags: " --token-file " + file, want: file + ", which --token-file names"},
	} {
		for _, command := range []string{"status", "ui", "watch"} {
			status, _, stderr := runCommand(t, d.dir, []string{d.env[0], c.env}, words(command+c.flags)...)
			if status != 4 || !strings.Contains(stderr, c.want) || strings.Contains(stderr, "pass a token") || strings.Contains(stderr, "dead-token") {
				t.Errorf("%s %s%s: exit status %d, %s", c.env, command, c.flags, status, stderr)
			}
		}
	}
}

func TestCurlrcSavesNoRejectedToken(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	rc := filepath.Join(d.dir, "rc")
	d.expect(t, "curlrc "+rc, 0, `^$`)
	valid, err := os.ReadFile(rc)
	if err != nil {
		t.Fatal(err)
	}
	d.env = append(d.env, "FINGERPOST_TOKEN=dead-token-0123456789")
	d.expect(t, "curlrc "+rc, 4, `(?s)from the variable FINGERPOST_TOKEN\..* was not written`)
	if kept, err := os.ReadFile(rc); err != nil || string(kept) != string(valid) {
		t.Errorf("the file has %q, %v", kept, err)
	}
	// Only a node can tell that a token is invalid.
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	defer proxy.Close()
	d.env = append(d.env, "FINGERPOST_SERVER="+proxy.URL)
	d.expect(t, "curlrc "+rc, 0, `^$`)
}

// The link that the command prints signs in.
func TestUI(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p := start(t, dir)
	base := p.url(t)
	status, stdout, stderr := runCommand(t, dir, []string{"FINGERPOST_HTTP_LISTEN=" + strings.TrimPrefix(base, "http://")}, "ui")
	secret, ok := strings.CutPrefix(strings.TrimSuffix(stdout, "\n"), base+"/ui/#/?signin=")
	if status != 0 || !ok {
		t.Fatalf("exit status %d, %q, %q", status, stdout, stderr)
	}
	who, err := api.Send[api.WhoAmI](t.Context(), apiClient(t, base, ""), http.MethodPost, nil, api.Login{Link: secret}, "session")
	if err != nil || who.Role != "admin" || who.Method != "session" {
		t.Errorf("%+v, %v", who, err)
	}
}

// Tokens that are created at the same time are all saved.
func TestTokensCreatedAtOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "tokens")
	var wg sync.WaitGroup
	const n = 20
	for i := range n {
		wg.Go(func() {
			if status, _, stderr := runCommand(t, dir, nil, "token", "new", "--file", file, "--name", fmt.Sprint("t", i), "--role=viewer"); status != 0 {
				t.Error(stderr)
			}
		})
	}
	wg.Wait()
	if text, err := os.ReadFile(file); err != nil || strings.Count(string(text), "\n") != n {
		t.Errorf("%s, %v", text, err)
	}
}

func TestTokenRotationKeepsTheRights(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	env := []string{"FINGERPOST_AUTH_TOKENS_FILE=" + filepath.Join(dir, "tokens")}
	for _, c := range []struct{ flags, refusal string }{
		{flags: "--name=pay --role=registrar --brokers=pay-* --topics=A,B"},
		{flags: "--name=pay --role=registrar --rotate"},
		{flags: "--name=pay --role=registrar --rotate --topics=A,B"},
		{flags: "--name=pay --role=registrar", refusal: "add --rotate"},
		{flags: "--name=pya --role=registrar --rotate", refusal: "no token named pya"},
		{flags: "--name=pay --role=admin --rotate", refusal: "give --role registrar"},
		{flags: "--name=pay --role=registrar --rotate --topics=*", refusal: "keeps the patterns"},
		{flags: "--name=pay --role=registrar --rotate --brokers=*", refusal: "keeps the patterns"},
	} {
		status, _, stderr := runCommand(t, dir, env, strings.Fields("token new "+c.flags)...)
		if (status == 0) != (c.refusal == "") || !strings.Contains(stderr, c.refusal) {
			t.Errorf("%s: exit status %d, %q", c.flags, status, stderr)
		}
	}
	_, list, _ := runCommand(t, dir, env, "token", "list")
	if want := "NAME ROLE BROKERS TOPICS" + strings.Repeat(" pay registrar pay-* A,B", 3); strings.Join(strings.Fields(list), " ") != want {
		t.Errorf("got %s", list)
	}
}
