package main

import (
	"crypto/tls"
	"path/filepath"
	"strings"
	"testing"
)

func TestTLSWithoutCertificate(t *testing.T) {
	t.Parallel()
	const warning = "clients cannot verify"
	modern := &tls.Config{InsecureSkipVerify: true, ServerName: "names.test"}
	onlyRSA := &tls.Config{
		InsecureSkipVerify: true, MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256},
	}
	for setting, want := range map[string]struct{ plain, modern, onlyRSA bool }{
		"":                                          {plain: true, modern: true, onlyRSA: true},
		"tls.server.mode=enforcing":                 {modern: true, onlyRSA: true},
		"tls.server.mode=disabled":                  {plain: true},
		"tls.test.mode.enable=false":                {plain: true},
		"tls.server.minVersion=1.3":                 {plain: true, modern: true},
		"tls.server.need.client.auth=optional":      {plain: true, modern: true, onlyRSA: true},
		"tls.ciphers=ECDHE-RSA-AES128-GCM-SHA256":   {plain: true, modern: true, onlyRSA: true},
		"tls.ciphers=ECDHE-ECDSA-AES128-GCM-SHA256": {plain: true, modern: true},
	} {
		t.Run(setting, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "ns.conf")
			put(t, file, setting+"\n")
			p := start(t, t.TempDir(), "-c", file, finishHandshakes)
			expect := func(name string, conf *tls.Config, isServed bool) {
				if err := lookUp(p.remoting(t), conf); (err == nil) != isServed {
					t.Errorf("%s: %v, want it served %v", name, err, isServed)
				}
			}
			expect("plain", nil, want.plain)
			if warned := strings.Contains(p.stderr.String(), warning); warned == want.plain {
				t.Errorf("warned before the first use: %v, which is right only if TLS is enforced", warned)
			}
			expect("modern", modern, want.modern)
			expect("only RSA", onlyRSA, want.onlyRSA)
			if _, metrics := get(t, p.url(t)+"/metrics", ""); strings.Contains(metrics, "tls_certificate_not_after") {
				t.Error("the expiry of the certificate is reported")
			}
			p.end(t)
			if count := strings.Count(p.stderr.String(), warning); (count == 1) != want.modern {
				t.Errorf("%d warnings:\n%s", count, p.stderr)
			}
		})
	}
}

// The output of -p has empty lines for the certificate, which are no attempt to configure one.
func TestPrintedSettingsOfASelfSigningServerStartIt(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, printed, _ := runCommand(t, dir, nil, "-p", "--tls-server-mode=enforcing")
	if !strings.Contains(printed, "\ntls.server.certPath=\n") {
		t.Fatalf("printed:\n%s", printed)
	}
	file := filepath.Join(dir, "ns.conf")
	put(t, file, printed)
	p := start(t, dir, "-c", file)
	p.end(t)
	if !strings.Contains(p.stderr.String(), "enforcing uses a self-signed certificate") {
		t.Errorf("the log is:\n%s", p.stderr)
	}
}

func TestExplicitTestModeIsReportedAndPassesStrict(t *testing.T) {
	t.Parallel()
	const notice = "TLS uses a self-signed certificate"
	for mode, isReported := range map[string]bool{"enforcing": true, "permissive": false} {
		dir := t.TempDir()
		file := filepath.Join(dir, "ns.conf")
		put(t, file, "bindAddress=127.0.0.1\nlistenPort=0\nhttp.listen=127.0.0.1:0\ntls.test.mode.enable=true\ntls.server.mode="+mode)
		status, stdout, stderr := runCommand(t, dir, nil, "config", "--strict", "-c", file)
		if status != 0 || strings.Contains(stdout, notice) != isReported {
			t.Errorf("%s: exit status %d\n%s%s", mode, status, stdout, stderr)
		}
		p := start(t, dir, "-c", file)
		p.end(t)
		if strings.Contains(p.stderr.String(), notice) != isReported {
			t.Errorf("%s: the log is:\n%s", mode, p.stderr)
		}
	}
}
