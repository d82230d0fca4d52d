package main

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
)

func TestSwallowedPasswordStopsEveryCommand(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"dataDir", "auth.tokensFile", "productEnvName", "listenPort", "tls.client.keyPath"} {
		dir := t.TempDir()
		file := filepath.Join(dir, "namesrv.properties")
		put(t, file, "bindAddress=127.0.0.1\nlistenPort=0\nhttp.listen=127.0.0.1:0\n"+key+"=D:\\mq\\\ntls.server.keyPassword=hunter2\n")
		for _, args := range [][]string{{"config"}, {"config", "-o", "json"}, {"-p"}, {"serve"}} {
			status, stdout, stderr := runCommand(t, dir, nil, append(args, "-c", file)...)
			output := stdout + stderr
			if status != 1 || strings.Contains(output, "hunt") || !strings.Contains(output, "line 4 ends with a backslash") {
				t.Errorf("%s, %q: %s", key, args, output)
			}
		}
	}
}

func TestCommandsHideAPasswordOnTheLineOfAnotherSetting(t *testing.T) {
	t.Parallel()
	for line, commands := range map[string][]string{
		"listenPort=9876":                             {"config", "-p", "serve"},
		"tls.server.mode=permissive":                  {"config", "-p", "serve"},
		"tls.server.keyPath=k\ntls.server.certPath=c": {"config", "config --strict -o json", "-p", "serve"},
		"auth.tokensFile=missing":                     {"config", "serve", "token revoke --name ops"},
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, "namesrv.properties")
		put(t, file, "bindAddress=127.0.0.1\nlistenPort=0\nhttp.listen=127.0.0.1:0\n"+line+" tls.server.keyPassword=hunter2\n")
		for _, command := range commands {
			_, stdout, stderr := runCommand(t, dir, []string{"FINGERPOST_CONFIG_FILE=" + file}, strings.Fields(command)...)
			if output := stdout + stderr; strings.Contains(output, "hunt") || !strings.Contains(output, "keyPassword=***") {
				t.Errorf("%q, %s: %s", line, command, output)
			}
		}
	}
}

func TestErrorsNameURLsWithoutSecrets(t *testing.T) {
	t.Parallel()
	mux := http.NewServeMux()
	mux.Handle("/api/", http.RedirectHandler("https://anna:hunter2@127.0.0.1:1/new?key=hunter2", http.StatusMovedPermanently))
	proxy := httptest.NewServer(mux)
	defer proxy.Close()
	d, addr := &fixture{dir: t.TempDir()}, proxy.Listener.Addr().String()
	for line, want := range map[string]string{
		"health --server anna:hunter2@" + addr:   "returned 404",
		"health --server anna:hunter2/x@" + addr: "percent-encoded",
		"status --server " + addr:                "redirect to https://127.0.0.1:1/new",
	} {
		status, _, stderr := d.run(t, strings.Fields(line)...)
		if status != 1 || !strings.Contains(stderr, want) || strings.Contains(stderr, "hunter2") {
			t.Errorf("%s: exit status %d: %s", line, status, stderr)
		}
	}
}
