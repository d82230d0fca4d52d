package config

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"fingerpost/registry"
)

func TestNamesAreDistinct(t *testing.T) {
	seen := map[string]string{}
	removals := func(name, key string) {
		if seen[name] != "" {
			t.Errorf("%s and %s are both called %s", key, seen[name], name)
		}
		seen[name] = key
	}
	for _, s := range settings {
		removals(s.Key, s.Key)
		for _, other := range []string{s.Also, s.AlsoEnv} {
			if other != "" {
				removals(other, s.Key)
			}
		}
		removals("--"+s.Flag(), s.Key)
		removals(s.Env(), s.Key)
	}
}

func TestNames(t *testing.T) {
	for key, want := range map[string]string{
		"listenPort":                         "listen-port FINGERPOST_LISTEN_PORT",
		"http.listen":                        "http-listen FINGERPOST_HTTP_LISTEN",
		"http.externalURL":                   "http-external-url FINGERPOST_HTTP_EXTERNAL_URL",
		"http.corsOrigins":                   "http-cors-origins FINGERPOST_HTTP_CORS_ORIGINS",
		"kvConfigPath":                       "kv-config-path FINGERPOST_KV_CONFIG_PATH",
		"unRegisterBrokerQueueCapacity":      "un-register-broker-queue-capacity FINGERPOST_UN_REGISTER_BROKER_QUEUE_CAPACITY",
		"tls.server.need.client.auth":        "tls-server-need-client-auth FINGERPOST_TLS_SERVER_NEED_CLIENT_AUTH",
		"rocketmq.serialize.type":            "rocketmq-serialize-type FINGERPOST_ROCKETMQ_SERIALIZE_TYPE",
		"serverPooledByteBufAllocatorEnable": "server-pooled-byte-buf-allocator-enable FINGERPOST_SERVER_POOLED_BYTE_BUF_ALLOCATOR_ENABLE",
	} {
		if got := flagName(key) + " " + envName(key); got != want {
			t.Errorf("%s: %s, want %s", key, got, want)
		}
	}
}

// Each field has the tags for the manual, and its default is within its range.
func TestTagsAreComplete(t *testing.T) {
	for _, s := range Settings() {
		if s.Doc == "" || strings.HasSuffix(s.Doc, ".") || s.Type() == "" {
			t.Errorf("%s: doc %q, type %q; want both, and no final full stop", s.Key, s.Doc, s.Type())
		}
		if number := slices.Contains([]string{"int", "duration", "size"}, s.Type()); number != (s.Max > 0) {
			t.Errorf("%s is a number without a bound, or bounded without being one", s.Key)
		}
		c := Default(home, home)
		text := s.Format(&c)
		again := Config{explicitValues: rawValues{s.Key: runtimeValue(text)}}
		if text == "" {
			again.explicitValues = nil
		}
		if err := s.parse(&again, text); err != nil {
			t.Errorf("the default of %s, %q, %v", s.Key, text, err)
		} else if s.Format(&again) != text {
			t.Errorf("the default of %s, %q, is read as %q", s.Key, text, s.Format(&again))
		}
	}
}

// Settings with paths, addresses or permissions cannot be changed at run time.
func TestProtectedSettingsAreClosed(t *testing.T) {
	for _, s := range Settings() {
		if s.Key == advertiseAddressesKey {
			continue // see TestAdvertiseRulesAreNotChangedOverRemoting
		}
		key := strings.ToLower(s.Key)
		for _, part := range []string{"path", "file", "dir", "home", "listen", "address", "hosts", "origins", "prox", "url", "auth", "tls", "peers", "pprof", "metrics", "insecure", "blacklist", "remoteconfig"} {
			if strings.Contains(key, part) && s.Live {
				t.Errorf("%s can be changed while running although its name has %q", s.Key, part)
			}
		}
	}
}

func TestDefaultsAreTheRegistrys(t *testing.T) {
	c := Default(home, home)
	if d := cmp.Diff(registry.DefaultRules(), c.Rules); d != "" {
		t.Errorf("default rules (-registry +config): %s", d)
	}
}

func TestNearest(t *testing.T) {
	for key, want := range map[string]string{
		"listenport": "listenPort", "listen-port": "listenPort", "listen_Port": "listenPort", "lisenPort": "listenPort",
		"http.listn": "http.listen", "HTTP_LISTEN": "http.listen", "orderMessageEnabled": "orderMessageEnable",
		"KVConfigPath": "kvConfigPath", "nonsense": "", "": "", strings.Repeat("x", 1000): "",
	} {
		if got, _ := Nearest(key); got != want {
			t.Errorf("%q: nearest is %q, want %q", key, got, want)
		}
	}
}

func TestParse(t *testing.T) {
	for _, c := range []struct{ key, text, want, fail string }{
		{key: "orderMessageEnable", text: "true", want: "true"},
		{key: "orderMessageEnable", text: " TRUE ", want: "true"},
		{key: "orderMessageEnable", text: "yes", fail: `must be true/false, not "yes"`},
		{key: "orderMessageEnable", text: "", fail: "must be true/false"},
		{key: "listenPort", text: " 9999 ", want: "9999"},
		{key: "listenPort", text: "+7", want: "7"},
		{key: "listenPort", text: "65536", fail: "must be 0–65535, not \"65536\""},
		{key: "listenPort", text: "-1", fail: "must be 0–65535, not"},
		{key: "listenPort", text: "0x10", fail: "must be 0–65535"},
		{key: "listenPort", text: "99999999999999999999", fail: "must be "},
		{key: "waitSecondsForService", text: "90", want: "90"},
		{key: "waitSecondsForService", text: "4.5", fail: "must be "},
		{key: "waitSecondsForService", text: "99999999999", fail: "must be 0–2147483647"},
		{key: "scanNotActiveBrokerInterval", text: "5000", want: "5000"},
		{key: "scanNotActiveBrokerInterval", text: "99", fail: "must be 100–600000"},
		{key: "shutdown.grace", text: "1m30s", want: "1m30s"},
		{key: "shutdown.grace", text: "30", fail: "must be 0s–1h0m0s"},
		{key: "shutdown.grace", text: "-1s", fail: "must be 0s–1h0m0s, not"},
		{key: "remoting.frameMaxLength", text: "16777216", want: "16777216"},
		{key: "remoting.frameMaxLength", text: "65537", want: "65537"},
		{key: "remoting.frameMaxLength", text: "16MiB", want: "16777216"},
		{key: "remoting.frameMaxLength", text: "16MB", fail: "must be 65536–1073741824, not"},
		{key: "http.maxBody", text: "2GiB", fail: "must be 1KiB–1GiB, not"},
		{key: "http.nsaddr.units", text: "east", fail: "must hold entries such as"},
		{key: "remoting.frameMaxLength", text: "-1", fail: "must be 65536–1073741824"},
		{key: "tls.server.mode", text: "Enforcing", want: "enforcing"},
		{key: "tls.server.mode", text: "on", fail: "must be disabled, permissive, enforcing"},
		{key: "rocketmq.serialize.type", text: "rocketmq", want: "ROCKETMQ"},
		{key: "log.level", text: "WARN", want: "warn"},
		{key: "log.level", text: "INFO+2", fail: "must be debug, info, warn, error"},
		{key: "log.level", text: "verbose", fail: "must be debug, info, warn, error"},
		{key: "peers", text: " a:1 ; b:2,, c:3 ", want: "a:1;b:2;c:3"},
		{key: "peers", text: "a:1;b", fail: "must be HOST:PORT"},
		{key: "peers", text: "", want: ""},
		{key: "http.listen", text: "[::1]:0", want: "[::1]:0"},
		{key: "http.listen", text: ":8876", want: ":8876"},
		{key: "http.listen", text: "", want: ""},
		{key: "http.listen", text: "8876", fail: "must be HOST:PORT"},
		{key: "http.listen", text: "h:99999", fail: "must be HOST:PORT"},
		{key: "bindAddress", text: "::", want: "::"},
		{key: "bindAddress", text: "ns.example", want: "ns.example"},
		{key: "http.basePath", text: "/a/b", want: "/a/b"},
		{key: "http.basePath", text: "/a/", fail: "without a slash at its end"},
		{key: "http.basePath", text: "a", fail: "must be empty or a path"},
		{key: "http.externalURL", text: "https://n.example/x", want: "https://n.example/x"},
		{key: "http.externalURL", text: "n.example", fail: "must be a URL"},
		{key: "http.externalURL", text: "https://u:p@n.example", fail: "must be a URL"},
		{key: "http.corsOrigins", text: "https://a.example;http://b:8080", want: "https://a.example;http://b:8080"},
		{key: "http.corsOrigins", text: "*", fail: "must be an origin"},
		{key: "http.corsOrigins", text: "https://a.example/", fail: "without a path"},
		{key: "http.trustedProxies", text: "10.0.0.0/8;::1", want: "10.0.0.0/8;::1"},
		{key: "http.trustedProxies", text: "proxy", fail: "must hold addresses or networks"},
		{key: "productEnvName", text: " 中文 ", want: "中文"},
		{key: "productEnvName", text: "a\nkvConfigPath=/x", fail: "must not contain control characters"},
		{key: "productEnvName", text: strings.Repeat("x", 5000), fail: "must not be longer than 4096 bytes"},
	} {
		s, _ := Find(c.key)
		var cfg Config
		err := s.parse(&cfg, c.text)
		switch {
		case c.fail != "":
			if err == nil || !strings.Contains(err.Error(), c.fail) {
				t.Errorf("%s=%.40q: got %v, want %q", c.key, c.text, err, c.fail)
			}
		case err != nil:
			t.Errorf("%s=%.40q: got %v, want %q", c.key, c.text, err, c.want)
		case s.Format(&cfg) != c.want:
			t.Errorf("%s=%.40q: read as %q, want %q", c.key, c.text, s.Format(&cfg), c.want)
		}
	}
}

func TestRange(t *testing.T) {
	for key, want := range map[string]string{
		"listenPort": "0–65535", "orderMessageEnable": "true/false", "tls.server.mode": "disabled, permissive, enforcing",
		"remoting.frameMaxLength": "65536–1073741824", "http.maxWatchers": "1–2147483647", "shutdown.grace": "0s–1h0m0s", "kvConfigPath": "", "log.level": "debug, info, warn, error",
	} {
		if s, _ := Find(key); s.Range() != want {
			t.Errorf("%s: %q, want %q", key, s.Range(), want)
		}
	}
}
