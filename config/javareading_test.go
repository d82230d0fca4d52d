package config

import (
	"os"
	"path/filepath"
	"testing"
)

func TestLinesThatJavaReadsDifferently(t *testing.T) {
	const order, port = "orderMessageEnable", "listenPort"
	for _, c := range []struct{ file, key, want, message string }{
		{file: "orderMessageEnable=true ", key: order, want: "true", message: `line 1: orderMessageEnable is read as "true", but Java reads "false"`},
		{file: "orderMessageEnable=true\u3000", key: order, want: "true", message: "remove the blanks"},
		{file: "orderMessageEnable=false ", key: order, want: "false"},
		{file: "orderMessageEnable = TRUE\r\n", key: order, want: "true"},
		{file: "orderMessageEnable=true \norderMessageEnable=true", key: order, want: "true"},
		{file: "listenPort=1\t", key: port, want: "1", message: "Java ignores the line"},
		{file: "listenPort=9876 ", key: port, want: "9876"},
		{file: "\ufefflistenPort=1", key: port, want: "1", message: "byte order mark"},
		{file: "\ufeff# ports\nlistenPort=1", key: port, want: "1"},
		{file: "productEnvName=a ", key: "productEnvName", want: "a"},
		{file: "productEnvName=生产", key: "productEnvName", want: "生产", message: `\uXXXX`},
		{file: `productEnvName=\u751f`, key: "productEnvName", want: "生"},
		{file: "configBlackList=a,b", key: "configBlackList", want: "a;b", message: "semicolons"},
		{file: "configBlackList=a;b; ", key: "configBlackList", want: "a;b"},
		{file: "warmRestart.enabled=true ", key: "warmRestart.enabled", want: "true"},
	} {
		if got, messages := loadSetting(c.key, c.file); got != c.want || !messagesMatch(messages, c.message) {
			t.Errorf("%q: got %q, %q; want %q, %q", c.file, got, messages, c.want, c.message)
		}
	}
}

func TestTLSLinesThatJavaReadsDifferently(t *testing.T) {
	const base = "tls.test.mode.enable=false\ntls.server.certPath=c\ntls.server.keyPath=k\ntls.server.trustCertPath=t\n"
	for text, message := range map[string]string{
		base + "tls.server.need.client.auth=OPTIONAL":    "",
		base + "tls.server.need.client.auth=none ":       "",
		base + "tls.server.need.client.auth=optional   ": `line 5: tls.server.need.client.auth is read as "optional", but Java reads "none"`,
		base + "tls.server.authClient=true ":             `Java reads "false"`,
		base + "tls.server.keyPath=k ":                   `Java reads "k "`,
		base + "tls.protocols=TLSv1.2, TLSv1.3":          "commas alone",
		base + "tls.protocols=TLSv1.2,TLSv1.3":           "",
		"\ufeff" + base:                                  "line 1: tls.test.mode.enable",
	} {
		path := filepath.Join(t.TempDir(), "tls.properties")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, messages := loadSetting(tlsModeKey, "", `JAVA_OPT=-Dtls.config.file="`+path+`"`); !messagesMatch(messages, message) {
			t.Errorf("%q: got %q, want %q", text, messages, message)
		}
	}
}
