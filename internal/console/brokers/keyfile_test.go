package brokers

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/input/reload"
)

func TestReadKey(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tools.yml")
	for _, c := range []struct{ text, secret, fail string }{
		{text: "\ufeffaccessKey: a\r\nsecretKey: '12345678'\r\n", secret: "12345678"},
		{text: "accessKey: a # reads\nsecretKey: s#1 # \xb6\xa9\xb5\xa5", secret: "s#1"},
		{text: "accessKey: a\nsecretKey: >-\n  s\n", secret: "s"},
		{text: "---\n{accessKey: a, secretKey: 0012, other: 1}", secret: "0012"},
		{text: "\xff\xfe" + strings.Join(strings.Split("accessKey: a\nsecretKey: s", ""), "\x00") + "\x00", secret: "s"},
		// YAML yields no key for these files, but an earlier release accepted them.
		{text: "accessKey:a\nsecretKey:s", secret: "s"},
		{text: "accessKey: a # reads\nsecretKey: *s", secret: "*s"},
		{text: "accessKey: a\nsecretKey: !s", secret: "!s"},
		{text: "accessKey: a\nsecretKey: #s1", secret: "#s1"},
		{text: "acl:\n\taccessKey: a\n\tsecretKey: 's #1'", secret: "s #1"},

		{text: "accessKey:  # fill in\nsecretKey:  # fill in", fail: "no value for accessKey"},
		{text: "accessKey: a\nsecretKey: #待填写", fail: "no value for secretKey"},
		{text: "accessKey: a\nsecretKey: ~", fail: "no value for secretKey"},
		{text: "", fail: "no value for accessKey"},
		{text: "accessKey: a\nsecret: *hidden", fail: "the YAML is invalid at line 2"},
	} {
		put(t, file, c.text)
		key, err := readKey(file, slog.New(slog.DiscardHandler))
		if c.fail == "" && key != (Key{Access: "a", Secret: c.secret}) {
			t.Errorf("%q: got %q, %v", c.text, key, err)
		}
		if c.fail != "" && (err == nil || !strings.HasSuffix(err.Error(), c.fail)) {
			t.Errorf("%q: got %q, %v; want %s", c.text, key, err, c.fail)
		}
	}
}

func TestKeyIsReloaded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "tools.yml")
		put(t, file, "accessKey: a\nsecretKey: old")
		key, err := OpenKeyFile("console.keyFile", file, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{"accessKey: a\nsecretKey: changed", "accessKey: a\n"} {
			put(t, file, text)
			time.Sleep(reload.CheckInterval)
			if got := key.Get().Secret; got != "changed" {
				t.Errorf("after %q the secret is %q", text, got)
			}
		}
	})
}

func FuzzParseKey(f *testing.F) {
	f.Add("accessKey: a # c\nsecretKey: >-\n  s\n")
	f.Fuzz(func(t *testing.T, text string) {
		if key, err := parseKey(text); err == nil && (key.Access == "" || key.Secret == "") {
			t.Errorf("YAML yields the incomplete key %q", key)
		}
		if key, ok := parseKeyLines(text); ok && (key.Secret == "" || !strings.Contains(text, key.Secret)) {
			t.Errorf("the lines yield %q", key)
		}
	})
}

func TestKeyThatMqadminReadsDifferently(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tools.yml")
	for secret, want := range map[string]bool{
		"012345670": true, "0x1F2E3D4C": true, "1234_5678": true, "+12345678": true, "12:34:56": true, "123456e7": true, "1234.50": true,
		"12345678": false, "'012345670'": false, `"0x1F2E3D4C"`: false, "!!str 012345670": false, "0123abcd": false,
	} {
		put(t, file, "accessKey: a\nsecretKey: "+secret)
		var log strings.Builder
		key, err := readKey(file, slog.New(slog.NewTextHandler(&log, nil)))
		if err != nil || !strings.Contains(secret, key.Secret) {
			t.Fatalf("%s: got %q, %v", secret, key, err)
		}
		if strings.Contains(log.String(), "field=secretKey") != want || strings.Contains(strings.ReplaceAll(log.String(), file, ""), "="+key.Secret) {
			t.Errorf("%s: logged %q, want a warning without the secret: %v", secret, log.String(), want)
		}
	}
}

func put(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
