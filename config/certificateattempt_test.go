package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const selfSignedWarning = "enforcing uses a self-signed certificate"

// tlsFileOption returns the Java option that names a new TLS file.
func tlsFileOption(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "tls.properties")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return `-Dtls.config.file="` + path + `"`
}

func TestCertificateAttemptRulesOutSelfSigning(t *testing.T) {
	for _, c := range []struct{ file, options, variable, named string }{
		{options: "-Dtls.server.certFile=c -Dtls.server.keyFile=k", named: `"tls.server.certFile" in JAVA_OPT_EXT`},
		{options: "-Dtls.server.certPath= -Dtls.server.keyPath=", named: `"tls.server.certPath" in JAVA_OPT_EXT`},
		{options: "-Dtsl.server.certPath=c", named: "tsl.server.certPath"},
		{options: "-Drocketmq.tls.server.certPath=c", named: "rocketmq.tls.server.certPath"},
		{options: "-Dtls.configFile=f", named: "tls.configFile"},
		{options: "-Dtls.config.file=", named: "tls.config.file"},
		{options: tlsFileOption(t, "tls.server.certpath=c"), named: "tls.properties line 1"},
		{file: "tls.server.certPath=\ntls.server.keyPath=\n", named: "namesrv.properties line 1"},
		{file: "tls.server.keyPassword=p\n", named: "tls.server.keyPassword"},
		{file: "tls.config.file=f\n", named: "tls.config.file"},
		{variable: "FINGERPOST_TLS_SERVER_CERT_PATH=", named: "FINGERPOST_TLS_SERVER_CERT_PATH"},
		{variable: "FINGERPOST_TLS_CERTIFICATE=c", named: "FINGERPOST_TLS_CERTIFICATE"},
	} {
		load := func(lines, options string) (mode, messages string) {
			return loadSetting(tlsModeKey, c.file+lines, "JAVA_OPT_EXT="+c.options+options, c.variable)
		}
		const wayOut = "add -Dtls.test.mode.enable=true to JAVA_OPT_EXT"
		got, messages := load("tls.server.mode=enforcing", "")
		if got != "refused" || !strings.Contains(messages, c.named) || !strings.Contains(messages, wayOut) {
			t.Errorf("%+v: got %s, %q", c, got, messages)
		}
		if got, messages := load("", ""); got != tlsPermissive || strings.Contains(messages, selfSignedWarning) {
			t.Errorf("%+v, permissive: got %s, %q", c, got, messages)
		}
		for lines, options := range map[string]string{"tls.test.mode.enable=true": "", "": " -Dtls.test.mode.enable=true"} {
			got, messages := load("tls.server.mode=enforcing\n"+lines, options)
			if got != tlsEnforcing || strings.Contains(messages, selfSignedWarning) {
				t.Errorf("%+v, test mode: got %s, %q", c, got, messages)
			}
		}
	}
}

func TestEnforcingWithoutAnAttemptWarnsOfSelfSigning(t *testing.T) {
	for _, variable := range []string{
		"",
		"JAVA_OPT=-Dtls.client.certPath=c -Dtls.client.keyPath=k -Dtls.enable=true",
		"JAVA_OPT=-Djdk.tls.ephemeralDHKeySize=2048 -Djavax.net.ssl.keyStore=jmx",
		"JAVA_OPT=-Dtls.server.trustCertPath=t -Dtls.server.need.client.auth=optional",
		"JAVA_OPT=" + tlsFileOption(t, "tls.protocols=TLSv1.3"),
		"FINGERPOST_HTTP_TLS_CERT_FILE=",
		"FINGERPOST_CONFIG_FILE=",
		"FINGERPOST_TLS_SERVER_KEY_PASSWORD=",
		"JAVA_OPT=-Dtls.server.keyPassword=",
		"JAVA_OPT=" + tlsFileOption(t, "tls.server.keyPassword="),
	} {
		got, messages := loadSetting(tlsModeKey, "tls.server.mode=enforcing\ntls.server.keyPassword=", variable)
		if got != tlsEnforcing || !strings.Contains(messages, selfSignedWarning) {
			t.Errorf("%s: got %s, %q", variable, got, messages)
		}
	}
}
