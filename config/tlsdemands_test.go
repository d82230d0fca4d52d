package config

import (
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	gcm128  = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
	allOf13 = "TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384,TLS_CHACHA20_POLY1305_SHA256"
)

// tlsSources are the sources of a TLS setting, from lowest to highest precedence. tls.server.mode is the exception: its
// -D options take precedence over tls.config.file.
var tlsSources = []string{
	"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "JAVA_OPT", "JAVA_OPT_EXT", "_JAVA_OPTIONS", "tls.properties", "file", "variable", "flag",
}

// loadFrom sets key in each source that bySource names, and loads the settings. All other TLS file paths are set by
// flags, because key may depend on them.
func loadFrom(t *testing.T, dir, key string, bySource map[string]string) (inEffect string, warnings []string, err error) {
	t.Helper()
	tlsFile := filepath.Join(dir, "tls.properties")
	src, file := newSource("", `JAVA_TOOL_OPTIONS=-Dtls.config.file="`+tlsFile+`"`)
	src.Flags = map[string]string{}
	for other, guard := range tlsStrictnessRules {
		if isPath := guard.isWeaker("", "path") && other != tlsProtocolsKey && other != tlsCiphersKey; isPath && other != key {
			src.Flags[other] = "path"
		}
	}
	inTLSFile := "tls.test.mode.enable=false\n"
	for name, text := range bySource {
		switch name {
		case "flag":
			src.Flags[key] = text
		case "variable":
			src.Env[envName(key)] = text + " " // the space keeps an empty variable from counting as unset
		case "file":
			file.text = []byte(key + "=" + text)
		case "tls.properties":
			inTLSFile += key + "=" + text
		default:
			src.Env[name] += " -D" + key + "=" + text
		}
	}
	if err := os.WriteFile(tlsFile, []byte(inTLSFile), 0o600); err != nil {
		t.Fatal(err)
	}
	store, warnings, err := Load(src)
	if err != nil {
		return "", warnings, err
	}
	setting, _ := Find(key)
	return setting.Format(store.Current()), warnings, nil
}

func TestNoSourceWeakensAnother(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a b")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ key, strict, weak string }{
		{key: tlsModeKey, strict: "enforcing", weak: "permissive"},
		{key: tlsModeKey, strict: "enforcing", weak: "disabled"},
		{key: tlsClientAuthKey, strict: "require", weak: "optional"},
		{key: tlsClientAuthKey, strict: "optional", weak: "none"},
		{key: "tls.server.authClient", strict: "true", weak: "false"},
		{key: "tls.server.minVersion", strict: "1.3", weak: "1.2"},
		{key: tlsProtocolsKey, strict: "TLSv1.3", weak: "TLSv1.2,TLSv1.3"},
		{key: tlsProtocolsKey, strict: "TLSv1.3"},
		{key: tlsCiphersKey, strict: gcm128, weak: gcm128 + ",ECDHE-RSA-AES128-SHA"},
		{key: tlsCiphersKey, strict: gcm128},
		{key: tlsCertKey, strict: "path"},
		{key: "tls.server.keyPath", strict: "path"},
		{key: "tls.server.trustCertPath", strict: "path"},
		{key: "http.tls.minVersion", strict: "1.3", weak: "1.2"},
		{key: "http.tls.certFile", strict: "path"},
		{key: "http.tls.keyFile", strict: "path"},
		{key: "http.tls.clientCAFile", strict: "path"},
		{key: "peers.tls", strict: "on", weak: "unverified"},
		{key: "console.tls", strict: "unverified", weak: "off"},
	} {
		for i, strictIn := range tlsSources {
			for j, weakIn := range tlsSources {
				if i == j {
					continue
				}
				firstOfOurs := slices.Index(tlsSources, "file")
				strictWins := i > j && (i >= firstOfOurs || strings.HasPrefix(c.key, "tls."))
				if c.key == tlsModeKey && max(i, j) == firstOfOurs-1 {
					strictWins = !strictWins
				}
				got, _, err := loadFrom(t, dir, c.key, map[string]string{strictIn: c.strict, weakIn: c.weak})
				named := err != nil && strings.Contains(err.Error(), fmt.Sprintf(" has %s=%s,", c.key, c.strict))
				if strictWins && got != c.strict || !strictWins && !named {
					t.Errorf("%s: %q in %s, %q in %s: got %q, %v; want the strict value to win (%t), or else an error naming the sources",
						c.key, c.strict, strictIn, c.weak, weakIn, got, err, strictWins)
				}
			}
		}
	}
}

func TestReplacingWithoutWeakening(t *testing.T) {
	for _, c := range []struct{ key, file, flag, warning string }{
		{key: tlsModeKey, file: "permissive", flag: "disabled"},
		{key: tlsModeKey, file: "ENFORCING ", flag: "enforcing"},
		{key: tlsCertKey, file: "old", flag: "new"},
		{key: tlsProtocolsKey, file: "TLSv1.2,TLSv1.3"},
		{key: tlsCiphersKey, file: gcm128 + "," + allOf13, flag: allOf13 + ",ECDHE-RSA-AES128-GCM-SHA256"},
		{key: "tls.server.trustCertPath", file: "old", flag: "new", warning: "--tls-server-trust-cert-path also sets it"},
	} {
		got, warnings, err := loadFrom(t, t.TempDir(), c.key, map[string]string{"file": c.file, "flag": c.flag})
		if err != nil || got != c.flag || !messagesMatch(strings.Join(warnings, "\n"), c.warning) {
			t.Errorf("%+v: got %q, %q, %v; want %q, %q", c, got, warnings, err, c.flag, c.warning)
		}
	}
}

func TestEveryTLSSettingHasAGuard(t *testing.T) {
	for _, s := range settings {
		isTLS := slices.Contains(strings.Split(s.Key, "."), "tls") && s.Key != "tls.server.handshakeTimeout"
		if _, guarded := tlsStrictnessRules[s.Key]; guarded != isTLS {
			t.Errorf("%s: has a guard: %t, want %t", s.Key, guarded, isTLS)
		}
	}
}

func TestDemandsThatCannotBeMet(t *testing.T) {
	for _, c := range []struct {
		file, message string
		starts        bool
	}{
		{file: "tls.protocols=TLSv1.1", message: "names nothing that this server offers"},
		{file: "tls.protocols=,", message: "names nothing that this server offers"},
		{file: "tls.protocols=TLSv1.2,TLS13", message: `not "TLS13"`},
		{file: "tls.protocols=TLSv1.2\ntls.server.minVersion=1.3", message: "no version that tls.server.minVersion=1.3 allows"},
		{file: "tls.protocols=TLSv1, TLSv1.2", starts: true, message: "names TLSv1, which"},
		{file: "tls.ciphers=TLS_RSA_WITH_AES_128_CBC_SHA", message: "names nothing that this server offers"},
		{file: "tls.ciphers=" + gcm128 + ":!aNULL", message: `not "!aNULL"`},
		{file: "tls.ciphers=TLS_AES_256_GCM_SHA384", message: "leaves no TLS version"},
		{file: "tls.protocols=TLSv1.3\ntls.ciphers=" + gcm128, message: "line 2: tls.ciphers leaves no TLS version"},
		{file: "tls.protocols=TLSv1.2\ntls.ciphers=" + allOf13, message: "no cipher suite for TLS 1.2"},
		{file: "tls.ciphers=TLS_AES_256_GCM_SHA384," + gcm128, starts: true, message: "leaves only TLS 1.2"},
		{file: "tls.ciphers=DHE-RSA-AES128-SHA," + allOf13, starts: true, message: "names DHE-RSA-AES128-SHA, which"},
		{file: "tls.server.need.client.auth=require", message: "needs tls.server.certPath"},
		{file: "tls.server.need.client.auth=require\ntls.server.certPath=c\ntls.server.keyPath=k", starts: true, message: "plain connections"},
		{file: "peers.tls=on\npeers.tls=off", message: "line 1 has peers.tls=on"},
	} {
		if got, messages := loadSetting(tlsModeKey, c.file); (got != "refused") != c.starts || !messagesMatch(messages, c.message) {
			t.Errorf("%q: got %q, %q; want a start: %t, and %q", c.file, got, messages, c.starts, c.message)
		}
	}
}

func TestSecondTLSFileDoesNotWeakenTheFirst(t *testing.T) {
	const pair = "tls.test.mode.enable=false\ntls.server.certPath=c\ntls.server.keyPath=k\n"
	strict, other := filepath.Join(t.TempDir(), "strict"), filepath.Join(t.TempDir(), "other")
	for path, text := range map[string]string{strict: pair + "tls.server.need.client.auth=require\n", other: pair} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	load := func(first, second string) ([]string, error) {
		src, _ := newSource("", `JAVA_TOOL_OPTIONS=-Dtls.server.mode=enforcing -Djdk.tls.server.protocols=TLSv1.3 -Dtls.config.file="`+first+`"`)
		src.Env["JDK_JAVA_OPTIONS"] = `-Dtls.config.file="` + second + `"`
		_, warnings, err := Load(src)
		return warnings, err
	}
	if _, err := load(strict, other); err == nil || !strings.Contains(err.Error(), strict+" line 4") {
		t.Errorf("got %v, want an error that names %s line 4", err, strict)
	}
	warnings, err := load(other, strict)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"accepts any certificate", "jdk.tls.server.protocols has no effect"} {
		if !strings.Contains(strings.Join(warnings, "\n"), want) {
			t.Errorf("%q is not among the warnings %q", want, warnings)
		}
	}
}

// A handshake never uses a version or cipher suite that tls.protocols or tls.ciphers leaves out.
func FuzzTLSLists(f *testing.F) {
	f.Add("TLSv1.2, TLSv1.3", gcm128+":TLS_AES_128_GCM_SHA256")
	f.Add("TLSv1", "HIGH")
	f.Fuzz(func(t *testing.T, protocols, ciphers string) {
		var conf tls.Config
		TLS{Protocols: protocols, Ciphers: ciphers}.Restrict(&conf)
		lists := func(list, name string) bool {
			return list == "" || strings.Contains(strings.ToUpper(list), strings.ToUpper(name))
		}
		offers := func(version uint16) bool { return conf.MinVersion <= version && version <= conf.MaxVersion }
		wrong12 := offers(tls.VersionTLS12) && (!lists(protocols, "TLSv1.2") || !lists(ciphers, "ECDHE"))
		wrong13 := offers(tls.VersionTLS13) && (!lists(protocols, "TLSv1.3") || !lists(ciphers, "CHACHA20"))
		if wrong12 || wrong13 || offers(tls.VersionTLS11) {
			t.Errorf("got versions %x to %x, want only what %q and %q allow", conf.MinVersion, conf.MaxVersion, protocols, ciphers)
		}
	})
}
