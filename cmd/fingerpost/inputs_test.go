package main

import (
	"crypto/tls"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"fingerpost/internal/testing/testcert"
)

// saveAsUTF16 saves files again as Windows PowerShell does.
func saveAsUTF16(t *testing.T, files ...string) {
	t.Helper()
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		encoder := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder()
		wide, err := encoder.String(strings.ReplaceAll(string(text), "\n", "\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		put(t, file, wide)
	}
}

func TestJavaOptionsEnforceTLS(t *testing.T) {
	dir := t.TempDir()
	ca := testcert.NewCA("ca")
	cert, key := store(t, dir, ca.Issue("localhost", time.Hour))
	file := filepath.Join(dir, "tls.properties")
	put(t, file, filepath.ToSlash("tls.server.certPath="+cert+"\ntls.server.keyPath="+key+"\n"))
	saveAsUTF16(t, file, cert, key)
	p := startIn(t, dir, []string{`JAVA_OPT_EXT=-Xmx256m -Dtls.server.mode=enforcing -Dtls.config.file="` + file + `"`})
	if err := lookUp(p.remoting(t), &tls.Config{RootCAs: ca.Pool(), ServerName: "localhost"}); err != nil {
		t.Errorf("with TLS: %v", err)
	}
	if lookUp(p.remoting(t), nil) == nil {
		t.Error("a plain connection was served")
	}
}

func TestCredentialsInUTF16(t *testing.T) {
	dir := t.TempDir()
	settings, tokens, token := filepath.Join(dir, "settings"), filepath.Join(dir, "tokens"), filepath.Join(dir, "token")
	keys := filepath.Join(dir, "keys")
	succeed := func(args ...string) string {
		t.Helper()
		// This option would stop a server, which has no certificate.
		status, out, log := runCommand(t, dir, []string{"JAVA_OPT=-Dtls.server.mode=enforcing"}, args...)
		if status != 0 {
			t.Fatalf("%q: %s", args, log)
		}
		return out
	}
	put(t, settings, filepath.ToSlash("auth.tokensFile="+tokens+"\nremoting.access.keysFile="+keys+"\n"))
	put(t, keys, "accessKey: broker-key\nsecretKey: broker-secret\n")
	put(t, token, succeed("token", "new", "-c", settings, "--name", "ops", "--role", "admin"))
	if err := os.Chmod(token, 0o600); err != nil {
		t.Fatal(err)
	}
	saveAsUTF16(t, settings, tokens, token, keys)
	p := start(t, dir, "-c", settings)
	succeed("config", "set", "productEnvName=a", "--server", p.url(t), "--token-file", token)
	succeed("token", "new", "-c", settings, "--name", "reader", "--role", "viewer")
	if list := succeed("token", "list", "-c", settings); !strings.Contains(list, "ops") || !strings.Contains(list, "reader") {
		t.Errorf("the tokens are:\n%s", list)
	}
}
