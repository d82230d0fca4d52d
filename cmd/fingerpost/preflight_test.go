package main

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/testing/testcert"
)

// configWarnings runs the config command, which must succeed whatever the machine lacks.
func configWarnings(t *testing.T, home string, flags ...string) string {
	t.Helper()
	args := slices.Concat([]string{"config", "--bind-address=127.0.0.1", "--http-listen=127.0.0.1:0"}, flags)
	status, _, warnings := runCommand(t, home, nil, args...)
	if status != 0 {
		t.Fatalf("exit status %d: %s", status, warnings)
	}
	return warnings
}

func TestConfigWarnsOfObstacles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	running := start(t, dir)
	usedAddr := running.remoting(t)
	missing, broken := filepath.Join(dir, "missing"), filepath.Join(dir, "broken")
	put(t, broken, "{")
	cert, key := store(t, t.TempDir(), testcert.NewCA("ca").Issue("localhost", -time.Minute))
	certFlag, keyFlag := "--tls-server-cert-path="+cert, "--tls-server-key-path="+key

	for want, flags := range map[string][]string{
		"listenPort also uses the port":  {"--listen-port=8876", "--http-listen=127.0.0.1:8876"},
		"http.listen also uses the port": {"--http-listen=" + usedAddr, "--http-nsaddr-listen=" + usedAddr},
		"set http.listen":                {"--http-listen=" + usedAddr},
		"set advertise.listen":           {"--advertise-listen=" + usedAddr},
		"set kvConfigPath":               {"--kv-config-path=" + filepath.Join(dir, "namesrv", "kvConfig.json")},
		"set dataDir":                    {"--warm-restart-enabled", "--data-dir=" + filepath.Join(dir, ".local", "state", "fingerpost")},
		"is broken":                      {"--kv-config-path=" + broken},
		"TLS on the remoting port":       {certFlag, "--tls-server-key-path=" + missing},
		"TLS for HTTP":                   {"--http-tls-cert-file=" + broken, "--http-tls-key-file=" + key},
		"has expired":                    {certFlag, keyFlag},
		"set peers.tls":                  {certFlag, keyFlag, "--tls-server-mode=enforcing", "--peers=" + usedAddr},
		"set peers.tls, to unverified":   {"--tls-server-mode=enforcing", "--peers=" + usedAddr},
		"read credentials":               {"--auth-tokens-file=" + missing},
		"console.keyFile":                {"--console-key-file=" + missing, "--console-sign-to=127.0.0.1"},
		"HTTP is not served":             {"--http-listen=0.0.0.0:0"},
	} {
		if got := configWarnings(t, t.TempDir(), flags...); !strings.Contains(got, want) {
			t.Errorf("%v: got %q, want %q", flags, got, want)
		}
	}
}

func TestConfigAcceptsThePortOfTheOldServer(t *testing.T) {
	t.Parallel()
	_, port, _ := strings.Cut(start(t, t.TempDir()).remoting(t), ":")
	if got := configWarnings(t, t.TempDir(), "--listen-port="+port); got != "" {
		t.Error(got)
	}
}

func TestConfigWritesNothing(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	table := filepath.Join(home, "kvConfig.json")
	put(t, table+".bak", `{"configTable":{}}`) // a server would restore the table from it
	if got := configWarnings(t, home, "--kv-config-path="+table); !strings.Contains(got, "backup") {
		t.Errorf("the warnings are %q", got)
	}
	if files, err := os.ReadDir(home); err != nil || len(files) != 1 {
		t.Errorf("the folder has %v, %v", files, err)
	}
}

func TestConfigChecksTheAdminToken(t *testing.T) {
	t.Parallel()
	for token, wantWarning := range map[string]bool{"": true, "short": true, "a-token-that-is-long-enough\r\n": false} {
		dir := t.TempDir()
		put(t, filepath.Join(dir, "admin-token"), token)
		if got := configWarnings(t, dir, "--data-dir="+dir); strings.Contains(got, "contains no token") != wantWarning {
			t.Errorf("%q: the warnings are %q", token, got)
		}
	}
}

func TestConfigWarnsOfAFileAsDataDir(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("config does not check directories on Windows")
	}
	file := filepath.Join(t.TempDir(), "file")
	put(t, file, "")
	if got := configWarnings(t, t.TempDir(), "--data-dir="+file); !strings.Contains(got, "nothing could be saved in dataDir") {
		t.Errorf("the warnings are %q", got)
	}
}

func TestStrictConfigFailsOnWarnings(t *testing.T) {
	t.Parallel()
	missing := filepath.Join(t.TempDir(), "missing")
	for want, flags := range map[string][]string{
		"":                           nil,
		"the server would not start": {"--tls-server-cert-path=" + missing, "--tls-server-key-path=" + missing},
		"self-signed certificate":    {"--tls-server-mode=enforcing"},
	} {
		for _, format := range []string{"text", "json"} {
			args := slices.Concat([]string{"config", "--strict", "-o", format, "--bind-address=127.0.0.1", "--http-listen=127.0.0.1:0"}, flags)
			status, stdout, stderr := runCommand(t, t.TempDir(), nil, args...)
			if (status == 1) != (want != "") || !strings.Contains(stderr, want) || !strings.Contains(stdout, "bindAddress") {
				t.Errorf("%q: exit status %d\n%s%s", args, status, stdout, stderr)
			}
		}
	}
}
