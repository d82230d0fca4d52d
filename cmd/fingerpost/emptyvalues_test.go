package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestEmptyValuesAreWarnedOf(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	defer server.Close()
	dir, addr := t.TempDir(), server.Listener.Addr().String()
	settings := filepath.Join(dir, "settings")
	if err := os.WriteFile(settings, []byte("log.level=info\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	expand := strings.NewReplacer(`""`, "", "ADDR", addr, "SETTINGS", settings, "TOKENS", filepath.Join(dir, "tokens"))
	warning := regexp.MustCompile(`(?m)^warning: (\S+) is empty, so `)
	const admins, adminsFlag = "FINGERPOST_REMOTING_ACCESS_ADMIN_ADDRESSES", "--remoting-access-admin-addresses"
	for _, x := range []struct{ env, line, warnsOf string }{
		{line: `-p`},
		{line: `-p -c ""`, warnsOf: "--configFile"},
		{line: `config -c ""`, warnsOf: "--configFile"},
		{line: `-p`, env: "FINGERPOST_CONFIG_FILE=", warnsOf: "FINGERPOST_CONFIG_FILE"},
		{line: `-p -c SETTINGS`, env: "FINGERPOST_CONFIG_FILE="},

		{line: `-p ` + adminsFlag + ` ""`, warnsOf: adminsFlag},
		{line: `-p ` + adminsFlag + ` ,`, warnsOf: adminsFlag},
		{line: `-p ` + adminsFlag + ` 127.0.0.1`, env: admins + "="},
		{line: `-p`, env: admins + "=", warnsOf: admins},
		{line: `-p`, env: admins + "=,", warnsOf: admins},
		{line: `-p`, env: admins + "=127.0.0.1"},
		{line: `config --strict --listen-port 0 --http-listen 127.0.0.1:0`, env: admins + "=", warnsOf: admins},
		{line: `-p --http-listen ""`, env: "FINGERPOST_LOG_LEVEL="},

		{line: `brokers`},
		{line: `brokers --cluster ""`, warnsOf: "--cluster"},
		{line: `brokers --cluster ,`, warnsOf: "--cluster"},
		{line: `brokers --cluster ,a`},
		{line: `topics --broker "" --writable ""`, warnsOf: "--broker --writable"},
		{line: `topics list ""`, warnsOf: "PATTERN"},

		{line: `kv put n k ""`},
		{line: `brokers wipe a`, env: "FINGERPOST_SERVER=", warnsOf: "FINGERPOST_SERVER"},
		{line: `brokers wipe a -s ADDR`, env: "FINGERPOST_SERVER="},
		{line: `brokers`, env: "FINGERPOST_SERVER= FINGERPOST_TOKEN="},
		{line: `brokers wipe a`, env: "FINGERPOST_TOKEN=", warnsOf: "FINGERPOST_TOKEN"},
		{line: `brokers wipe a`, env: "FINGERPOST_TOKEN=t FINGERPOST_TOKEN_FILE="},
		{line: `token new --file TOKENS --name a --role admin`, env: "FINGERPOST_SERVER= FINGERPOST_TOKEN="},
		{line: `ui`, env: "FINGERPOST_TOKEN=", warnsOf: "FINGERPOST_TOKEN"},
		{line: `curlrc --token-file ""`, env: "FINGERPOST_TOKEN=t", warnsOf: "--token-file"},
	} {
		var args, warned []string
		for word := range strings.FieldsSeq(x.line) {
			args = append(args, expand.Replace(word))
		}
		status, _, stderr := runCommand(t, dir, strings.Fields(x.env+" FINGERPOST_HTTP_LISTEN="+addr), args...)
		for _, match := range warning.FindAllStringSubmatch(stderr, -1) {
			warned = append(warned, match[1])
		}
		if status != 0 || strings.Join(warned, " ") != x.warnsOf {
			t.Errorf("%s %s: exit status %d, want warnings of %q, got %s", x.env, x.line, status, x.warnsOf, stderr)
		}
	}
}

func TestEmptyEntryKeepsTheRestOfAFilter(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	d.expect(t, "brokers --cluster ,Other", 0, `# total 0`)
	d.expect(t, "brokers --cluster ,", 0, `# total [1-9]`)
	d.expect(t, "topics --type normal,,retry", 1, `type`)
}

func TestServersLogEmptyValues(t *testing.T) {
	t.Parallel()
	const warning = "--configFile is empty, so it names no settings file"
	node := start(t, t.TempDir(), "-c", "")
	console := launch(t, t.TempDir(), nil, []string{"console", "-n", node.remoting(t), "--http-listen=127.0.0.1:0", "--log-format=json", "-c", ""})
	for _, p := range []*program{node, console} {
		if line := p.stderr.Line(t, warning); line["level"] != "WARN" || strings.Contains(p.stderr.String(), "warning:") {
			t.Errorf("want the warning only as JSON, got:\n%s", p.stderr)
		}
	}
}
