package config

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const testPassword = "hunter2"

func expectRefusalWithoutPassword(t *testing.T, src Source, want string) {
	t.Helper()
	_, warnings, err := Load(src)
	if messages := fmt.Sprint(warnings, err); err == nil || !strings.Contains(messages, want) || strings.Contains(messages, testPassword) {
		t.Errorf("got %s; want an error with %q and without the password", messages, want)
	}
}

func TestSwallowedPasswordIsRefused(t *testing.T) {
	for secret := range secretKeys {
		for _, key := range []string{"dataDir", "kvConfigPath", "productEnvName", "listenPort", "tls.client.keyPath"} {
			for lines, want := range map[string]string{
				"%s=D:\\mq\\\n%s=%s\n":          "line 1 ends with a backslash",
				"#\r\n%s=订\\\r\n  %s : %s\r\n":  "line 2 ends with a backslash",
				"%s=a\\\n  b\\\n%s %s":          "line 2 ends with a backslash",
				"%s=a\\\r%s=%s\r":               "line 1 ends with a backslash",
				"%s=a\\\n# was: %s=%s\npeers=x": "line 1 ends with a backslash",
			} {
				src, _ := newSource(fmt.Sprintf(lines, key, secret, testPassword))
				expectRefusalWithoutPassword(t, src, want)
			}
		}
	}
}

func TestSwallowedPasswordOutsideTheMainFile(t *testing.T) {
	const password = "tls.server.keyPassword=" + testPassword
	tlsFile := filepath.Join(t.TempDir(), "tls.properties")
	if err := os.WriteFile(tlsFile, []byte("tls.server.certPath=c\ntls.server.keyPath=k\\\n"+password), 0o600); err != nil {
		t.Fatal(err)
	}
	for variable, want := range map[string]string{
		`JAVA_OPT=-Dtls.config.file="` + tlsFile + `"`: "line 2 ends with a backslash",
		"JAVA_OPT=-Dtls.config.file=f-D" + password:    "JAVA_OPT: the value of tls.config.file includes a password",
		"FINGERPOST_DATA_DIR=dJAVA_OPT=-D" + password:  "FINGERPOST_DATA_DIR: the value of dataDir includes a password",
	} {
		src, _ := newSource("", variable)
		expectRefusalWithoutPassword(t, src, want)
	}
}

func TestOrdinaryContinuedLinesAreRead(t *testing.T) {
	for _, c := range []struct{ file, key, want string }{
		{file: "peers=a:1;\\\n  b:2\nsocksProxyConfig=x\n", key: "peers", want: "a:1;b:2"},
		{file: "advertise.addresses=a/0=h:1,\\\r\n b/0=h:2", key: advertiseAddressesKey, want: "a/0=h:1,b/0=h:2"},
		{file: "configBlackList=a;\\\n socksProxyConfig;\\\n b", key: "configBlackList", want: "a;socksProxyConfig;b"},
		{file: "configBlackList=a;\\\n socksProxyConfig\n", key: "configBlackList", want: "a;socksProxyConfig"},
		{file: "productEnvName=a\\\\\nsocksProxyConfig=x", key: "productEnvName", want: `a\`},
		{file: "productEnvName=a\\\n\nsocksProxyConfig=x", key: "productEnvName", want: "a"},
		{file: "# D:\\\nsocksProxyConfig={\\\n}\nlistenPort=1", key: "listenPort", want: "1"},
	} {
		if got, messages := loadSetting(c.key, c.file); got != c.want || messages != "" {
			t.Errorf("%q: got %q, %q; want %q", c.file, got, messages, c.want)
		}
	}
}

func TestSavedValueWithAPasswordOpens(t *testing.T) {
	for secret := range secretKeys {
		value := "prod" + secret + "=" + testPassword
		store, file := open(t, "")
		if _, err := store.Update([]byte("productEnvName="+value), cause); err != nil {
			t.Fatal(err)
		}
		store, _ = open(t, string(file.text))
		if got := store.Current().ProductEnvName; got != value {
			t.Errorf("got %q, want %q", got, value)
		}
		if shown := fmt.Sprint(string(store.Text()), store.Items()); strings.Contains(shown, testPassword) {
			t.Errorf("the value of %s is shown", secret)
		}
	}
}

func TestInvalidAddressIsNamedWithoutItsPassword(t *testing.T) {
	for line, want := range map[string]string{
		"http.externalURL=https://anna:hunter2@names.test":    `not "https://***@names.test"`,
		"http.externalURL=https://anna:a/@hunter2@names.test": `not "https://***@names.test"`,
		"http.externalURL=anna:hunter2@names.test":            `not "anna:***@names.test"`,
		"http.externalURL=https://hunter2@names.test":         `not "https://***@names.test"`,
		"http.corsOrigins=https://anna:hunter2@names.test":    `not "https://***@names.test"`,
		"http.listen=anna:hunter2@names.test:1":               `not "anna:***@names.test:1"`,
		"http.externalURL=ftp://names.test:21/a":              `not "ftp://names.test:21/a"`,
	} {
		src, _ := newSource(line)
		expectRefusalWithoutPassword(t, src, want)
	}
}

func TestPasswordOnTheLineOfAnotherSettingIsHidden(t *testing.T) {
	for secret := range secretKeys {
		for _, setting := range settings {
			for _, format := range []string{"%s=1 %s=%s", "%s=a:1 %s=x@%s", `%s=a\\b\c %s : %s`} {
				line := fmt.Sprintf(format, setting.Key, secret, testPassword)
				if setting.Type() == typeList && strings.Contains(line, " : ") {
					continue // a list is split at blanks, which parts the password from its key
				}
				src, _ := newSource(line)
				store, warnings, err := Load(src)
				shown := fmt.Sprint(warnings, err)
				if err == nil {
					shown += fmt.Sprint(string(store.Text()), store.Items())
				}
				if strings.Contains(shown, testPassword) {
					t.Errorf("%s: the password is shown: %q, %v", line, warnings, err)
				}
			}
		}
	}
}

func TestMessageAboutASecretSettingStaysWhole(t *testing.T) {
	const want = `"tls.server.keyPassword" in`
	if _, messages := loadSetting(tlsModeKey, "tls.server.mode=enforcing\ntls.server.keyPassword=p"); !strings.Contains(messages, want) {
		t.Errorf("got %q, want %q in it", messages, want)
	}
}
