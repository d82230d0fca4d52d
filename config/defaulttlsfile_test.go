package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDefaultTLSFile(t *testing.T) {
	const (
		certificate = "tls.server.certPath=own.pem\ntls.server.keyPath=own.key\n"
		production  = "tls.test.mode.enable=false\n" + certificate
		broken      = production + `tls.client.keyPath=C:\users`
	)
	original := defaultTLSFile
	t.Cleanup(func() { defaultTLSFile = original })
	defaultTLSFile = filepath.Join(t.TempDir(), "tls.properties")

	for name, c := range map[string]struct {
		tlsFile, settings, options  string
		wantCert                    string
		selfSigns, warns, isRefused bool
	}{
		"test mode":          {tlsFile: certificate, selfSigns: true},
		"the last line wins": {tlsFile: production + "tls.test.mode.enable=true", selfSigns: true},
		"no option":          {tlsFile: production, warns: true},
		"saved on Windows":   {tlsFile: "\ufefftls.test.mode.enable = false\r\n", warns: true},
		"enforcing":          {tlsFile: production, settings: "tls.server.mode=enforcing", warns: true, isRefused: true},
		"broken":             {tlsFile: broken, selfSigns: true, warns: true},
		"broken, enforcing":  {tlsFile: broken, settings: "tls.server.mode=enforcing", isRefused: true},
		"disabled":           {tlsFile: production, settings: "tls.server.mode=disabled"},
		"own certificate":    {tlsFile: production, settings: certificate, wantCert: "own.pem"},
		"named by an option": {tlsFile: production, options: `-Dtls.config.file="` + defaultTLSFile + `"`, wantCert: "own.pem"},
	} {
		t.Run(name, func(t *testing.T) {
			if err := os.WriteFile(defaultTLSFile, []byte(c.tlsFile), 0o600); err != nil {
				t.Fatal(err)
			}
			src, _ := newSource(c.settings, "JAVA_OPT_EXT="+c.options)
			store, warnings, err := Load(src)
			if warns := strings.Contains(strings.Join(warnings, "\n"), defaultTLSFile); warns != c.warns {
				t.Errorf("warnings: %q", warnings)
			}
			if (err != nil) != c.isRefused {
				t.Fatalf("error: %v", err)
			}
			if c.isRefused {
				return
			}
			if cfg := store.Current(); cfg.UsesSelfSignedCertificate() != c.selfSigns || cfg.TLS.CertPath != c.wantCert {
				t.Errorf("self-signed: %t, certificate: %q", cfg.UsesSelfSignedCertificate(), cfg.TLS.CertPath)
			}
		})
	}
}
