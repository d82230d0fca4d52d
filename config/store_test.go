package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"fingerpost/api"
	"fingerpost/registry"
)

// Each case is the body of an UPDATE_NAMESRV_CONFIG request. A refused request leaves the settings, the response to
// GET_NAMESRV_CONFIG, the version and the file unchanged.
func TestUpdate(t *testing.T) {
	const before = "productEnvName=lab\nsocksProxyConfig={}\n"
	for _, c := range []struct {
		name, text string
		want       string // settings that changed, as "key before after"
		file       string // what is added to the file
		warn       string
		kind       registry.Kind
		code       string
		field      string
	}{
		{name: "nothing", text: ""},
		{name: "blank", text: "\n"},
		{name: "comment", text: "# orderMessageEnable=true"},
		{name: "one", text: "orderMessageEnable=true\n", want: "orderMessageEnable false true", file: "orderMessageEnable=true\n"},
		{
			name: "two, other separators", text: "orderMessageEnable : TRUE\r\n! c\r\nwaitSecondsForService\t9\r\n",
			want: "orderMessageEnable false true, waitSecondsForService 45 9", file: "orderMessageEnable=true\nwaitSecondsForService=9\n",
		},
		{
			name: "trailing blanks", text: "orderMessageEnable=true  \nserverChannelMaxIdleTimeSeconds=90 ",
			want: "orderMessageEnable false true, serverChannelMaxIdleTimeSeconds 120 90", file: "orderMessageEnable=true\nserverChannelMaxIdleTimeSeconds=90\n",
		},
		{name: "repeated", text: "orderMessageEnable=false\norderMessageEnable=true", want: "orderMessageEnable false true", file: "orderMessageEnable=true\n"},
		{name: "escaped", text: `order\u004dessageEnable=tr\u0075e`, want: "orderMessageEnable false true", file: "orderMessageEnable=true\n"},
		{name: "as it is", text: "orderMessageEnable=false", file: "orderMessageEnable=false\n"},
		{name: "as the file has it", text: "productEnvName = lab"},
		{name: "without effect", text: "serverWorkerThreads=9", want: "serverWorkerThreads 8 9", file: "serverWorkerThreads=9\n"},
		{name: "invalid without effect", text: "clusterTest=yes", warn: `were ignored: "clusterTest"`},
		{name: "deprecated", text: "shutdown.drain=0\nmassExpiry.hold=maybe", kind: registry.Invalid, code: "bad-config-value", field: "massExpiry.hold"},
		{name: "deprecated limit", text: "http.maxBody=1MiB", warn: `were ignored: "http.maxBody"`},
		{name: "deprecated guard", text: "remoting.access.admin=open", kind: registry.Denied, code: "config-key-protected", field: "remoting.access.admin"},

		{name: "unknown", text: "noSuchKey=1", warn: `were ignored: "noSuchKey"`},
		{name: "other case", text: "KVConfigPath=/x", warn: `were ignored: "KVConfigPath"`},
		{name: "no key", text: "=x", warn: `were ignored: ""`},
		{name: "foreign", text: "socksProxyConfig={\"a\":1}", warn: `were ignored: "socksProxyConfig"`},
		{name: "unknown among known", text: "noSuchKey=1\norderMessageEnable=true", want: "orderMessageEnable false true", file: "orderMessageEnable=true\n", warn: "noSuchKey"},
		{name: "port", text: "listenPort=1", warn: `were ignored: "listenPort"`},
		{name: "address", text: "bindAddress=1.1.1.1", warn: `were ignored: "bindAddress"`},
		{
			name: "broker timeout", text: "brokerChannelExpiredTime=180000\norderMessageEnable=true",
			want: "orderMessageEnable false true", file: "orderMessageEnable=true\n", warn: `were ignored: "brokerChannelExpiredTime"`,
		},
		{name: "limit", text: "remoting.maxConnections=1", kind: registry.Denied, code: "config-key-protected", field: "remoting.maxConnections"},
		{name: "limit by Java's name", text: "com.rocketmq.remoting.frameMaxLength=1", warn: "were ignored"},

		{name: "bad bool", text: "orderMessageEnable=yes", kind: registry.Invalid, code: "bad-config-value", field: "orderMessageEnable"},
		{name: "bad number", text: "enableTopicList=false\nwaitSecondsForService=abc", kind: registry.Invalid, code: "bad-config-value", field: "waitSecondsForService"},
		{name: "out of range", text: "waitSecondsForService=-1", kind: registry.Invalid, code: "bad-config-value", field: "waitSecondsForService"},
		{name: "a line in a value", text: `productEnvName=a\nkvConfigPath=/x`, kind: registry.Invalid, code: "bad-config-value", field: "productEnvName"},
		{name: "bad escape", text: `productEnvName=bad\u00zz`, kind: registry.Invalid, code: "malformed-properties"},
		{name: "bad escape and locked", text: "kvConfigPath=/x\na=\\u12", kind: registry.Invalid, code: "malformed-properties"},
		{name: "locked and bad", text: "waitSecondsForService=abc\nkvConfigPath=/x", kind: registry.Denied, code: "config-key-protected", field: "kvConfigPath"},

		{name: "kvConfigPath", text: "orderMessageEnable=true\nkvConfigPath=/x", kind: registry.Denied, code: "config-key-protected", field: "kvConfigPath"},
		{name: "configStorePath", text: "configStorePath=/x\nproductEnvName=evil", kind: registry.Denied, code: "config-key-protected", field: "configStorePath"},
		{name: "configBlackList", text: "configBlackList=", kind: registry.Denied, code: "config-key-protected", field: "configBlackList"},
		{name: "rocketmqHome", text: "rocketmqHome=/x", kind: registry.Denied, code: "config-key-protected", field: "rocketmqHome"},
		{name: "escaped path", text: `kvConfig\u0050ath=/x`, kind: registry.Denied, code: "config-key-protected", field: "kvConfigPath"},
		{name: "continued path", text: "kvConfig\\\n   Path=/x", kind: registry.Denied, code: "config-key-protected", field: "kvConfigPath"},
		{name: "path first, then harmless", text: "kvConfigPath=/x\nkvConfigPath\n", kind: registry.Denied, code: "config-key-protected", field: "kvConfigPath"},
		{name: "log level", text: "log.level=error", want: "log.level info error", file: "log.level=error\n"},
		{name: "ours", text: "http.listen=0.0.0.0:80", kind: registry.Denied, code: "config-key-protected", field: "http.listen"},
		{name: "the switch itself", text: "allowRemoteConfig=true", kind: registry.Denied, code: "config-key-protected", field: "allowRemoteConfig"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, f := open(t, before)
			var notifications []Change
			s.Subscribe(func(c Change) { notifications = append(notifications, c) })
			text, version := string(s.Text()), s.Version()

			warnings, err := s.Update([]byte(c.text), cause)
			if c.code != "" {
				e, ok := errors.AsType[*registry.Error](err)
				if !ok || e.Kind != c.kind || e.Code != c.code || e.Field != c.field {
					t.Errorf("got %#v, %v; want kind %v, code %q, field %q", e, err, c.kind, c.code, c.field)
				}
				if string(s.Text()) != text || s.Version() != version || f.saves != 0 || len(notifications) > 0 || len(warnings) > 0 {
					t.Errorf("the refusal left traces: version %d, %d saves, told %v, warned %q", s.Version(), f.saves, notifications, warnings)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			var changed []string
			for _, ch := range notifications {
				for _, k := range ch.Keys {
					changed = append(changed, k.Key+" "+k.Before+" "+k.After)
				}
				if ch.Cause != cause || ch.New != s.Current() {
					t.Errorf("the subscriber got %+v, want the current settings and cause %+v", ch, cause)
				}
			}
			if got := strings.Join(changed, ", "); got != c.want || len(notifications) > 1 {
				t.Errorf("changed %q, want %q", got, c.want)
			}
			if got := string(f.text); got != before+c.file {
				t.Errorf("saved %q, want %q", got, before+c.file)
			}
			if got := strings.Join(warnings, "\n"); !strings.Contains(got, c.warn) || (got == "") != (c.warn == "") {
				t.Errorf("warned %q, want %q", got, c.warn)
			}
			if c.want == "" && string(s.Text()) != text && c.file == "" {
				t.Errorf("Text() changed to\n%swant\n%s", s.Text(), text)
			}
		})
	}
}

func TestTextShowsUpdates(t *testing.T) {
	s, _ := open(t, "-")
	if _, err := s.Update([]byte("productEnvName=x\nserverSelectorThreads=1"), cause); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"productEnvName=x\n", "serverSelectorThreads=1\n"} {
		if !strings.Contains(string(s.Text()), line) {
			t.Errorf("%q is missing in\n%s", line, s.Text())
		}
	}
	if strings.Contains(string(s.Text()), "http.") {
		t.Error("settings of ours that nobody set are shown")
	}
}

func TestUpdateMakesAFile(t *testing.T) {
	s, f := open(t, "-")
	if _, err := s.Update([]byte("orderMessageEnable=true"), cause); err != nil {
		t.Fatal(err)
	}
	if got := string(f.text); got != fileHeader+"orderMessageEnable=true\n" {
		t.Errorf("saved %q, want the header and orderMessageEnable=true", got)
	}
	again, _ := open(t, string(f.text))
	if !again.Current().OrderMessageEnable || findItem(t, again, "orderMessageEnable").Source != FromFile {
		t.Error("the change did not survive a restart")
	}
}

func TestUpdateOverriddenAtTheNextStart(t *testing.T) {
	s, _ := open(t, "-", "FINGERPOST_PRODUCT_ENV_NAME=env")
	w, err := s.Update([]byte("productEnvName=now"), cause)
	if want := "productEnvName is also set by FINGERPOST_PRODUCT_ENV_NAME, which takes precedence at the next start"; err != nil || len(w) != 1 || w[0] != want {
		t.Errorf("got warnings %q, %v; want %q", w, err, want)
	}
	if got := s.Current().ProductEnvName; got != "now" {
		t.Errorf("productEnvName = %q, want %q", got, "now")
	}
}

func TestBlackList(t *testing.T) {
	s, _ := open(t, "configBlackList= productEnvName ;; noSuchKey;clusterTest")
	for _, text := range []string{"productEnvName=x", "noSuchKey=1", "clusterTest=true", "kvConfigPath=/x", "configBlackList=", "configStorePath=/", "rocketmqHome=/"} {
		if _, err := s.Update([]byte(text), cause); registry.KindOf(err) != registry.Denied {
			t.Errorf("%s: got %v, want Denied", text, err)
		}
	}
	if _, err := s.Update([]byte("orderMessageEnable=true"), cause); err != nil {
		t.Errorf("unlisted key: got %v, want no error", err)
	}
	v := "x"
	if _, err := s.Patch(map[string]*string{"productEnvName": &v}, 0, false, cause); registry.KindOf(err) != registry.Denied {
		t.Errorf("Patch: got %v, want Denied", err)
	}
	if it := findItem(t, s, "productEnvName"); it.Mutable {
		t.Errorf("got %+v, want an item that is not mutable", it)
	}
}

func TestRemoteConfigOff(t *testing.T) {
	s, _ := open(t, "allowRemoteConfig=false")
	_, err := s.Update([]byte("orderMessageEnable=true"), cause)
	if e, ok := errors.AsType[*registry.Error](err); !ok || e.Kind != registry.Denied || e.Code != "remote-config-off" {
		t.Errorf("got %v, want Denied with the code remote-config-off", err)
	}
	v := "true"
	if _, err := s.Patch(map[string]*string{"orderMessageEnable": &v}, 0, false, cause); err != nil {
		t.Errorf("Patch: got %v, want no error, because REST has its own credentials", err)
	}
}

// Values that could break the server are refused at runtime, although the file may contain some of them.
func TestHarmfulValues(t *testing.T) {
	for _, x := range []struct{ key, low, high string }{
		{"serverChannelMaxIdleTimeSeconds", "0", "86401"},
		{"serverChannelMaxIdleTimeSeconds", "30", "86401"},
		{"waitSecondsForService", "-1", "999999999"},
		{"scanNotActiveBrokerInterval", "100", "600000"},
		{"shutdownWaitTimeSeconds", "-1", "3600"},
	} {
		for _, v := range []string{x.low, x.high} {
			s, _ := open(t, "-")
			if _, err := s.Update([]byte(x.key+"="+v), cause); registry.KindOf(err) != registry.Invalid {
				t.Errorf("%s=%s over remoting: got %v, want Invalid", x.key, v, err)
			}
			if _, err := s.Patch(map[string]*string{x.key: &v}, 0, false, cause); registry.KindOf(err) != registry.Invalid {
				t.Errorf("%s=%s over REST: got %v, want Invalid", x.key, v, err)
			}
		}
	}
	s, _ := open(t, "serverChannelMaxIdleTimeSeconds=0\nwaitSecondsForService=999999999\nneedWaitForService=true\n")
	if c := s.Current(); c.IdleTimeout != 0 || c.WaitForService != 999_999_999*time.Second {
		t.Errorf("got %v and %v, want the file's 0s and 999999999s", c.IdleTimeout, c.WaitForService)
	}
}

func TestManyUnknownKeys(t *testing.T) {
	s, _ := open(t, "-")
	var b strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&b, "key%d%s=1\n", i, strings.Repeat("x", 200))
	}
	w, err := s.Update([]byte(b.String()), cause)
	if err != nil || len(w) != 1 || !strings.HasPrefix(w[0], "1000 settings") || len(w[0]) > 4000 {
		t.Errorf("got %q, %v; want one warning about 1000 settings, of at most 4000 bytes", w, err)
	}
}

func TestSaveFails(t *testing.T) {
	s, f := open(t, "productEnvName=a\n")
	f.saveErr = errors.New("no space")
	called := false
	s.Subscribe(func(Change) { called = true })
	before := string(s.Text())
	_, err := s.Update([]byte("productEnvName=b"), cause)
	if registry.KindOf(err) != registry.Unsaved || !errors.Is(err, f.saveErr) {
		t.Errorf("got %v, want Unsaved wrapping %v", err, f.saveErr)
	}
	if called || string(s.Text()) != before || s.Version() != 1 {
		t.Error("a change that was not saved was applied")
	}
	f.saveErr = nil
	if _, err := s.Update([]byte("productEnvName=b"), cause); err != nil || s.Current().ProductEnvName != "b" {
		t.Errorf("retry: got %q, %v; want b", s.Current().ProductEnvName, err)
	}
}

func TestPatch(t *testing.T) {
	text := func(v string) *string { return &v }
	s, f := open(t, "# mine\nproductEnvName=a\n", "FINGERPOST_LOG_LEVEL=warn")
	dry, err := s.Patch(map[string]*string{"orderMessageEnable": text("true")}, 1, true, cause)
	if err != nil || !slices.Equal(dry.Applied, []string{"orderMessageEnable"}) {
		t.Errorf("dry run: got %+v, %v; want orderMessageEnable in Applied", dry, err)
	}
	if s.Current().OrderMessageEnable || f.saves != 0 || s.Version() != 1 {
		t.Error("a dry run changed something")
	}
	res, err := s.Patch(map[string]*string{"orderMessageEnable": text("TRUE"), "log.level": text("debug"), "enableTopicList": text("true")}, 1, false, cause)
	if err != nil {
		t.Fatal(err)
	}
	want := api.ConfigUpdate{Applied: []string{"log.level", "orderMessageEnable"}, Unchanged: []string{"enableTopicList"}, Overridden: []string{"log.level"}}
	want.RestartRequired = []string{}
	if d := cmp.Diff(want, res); d != "" {
		t.Errorf("result (-want +got): %s", d)
	}
	if got := string(f.text); got != "# mine\nproductEnvName=a\nenableTopicList=true\nlog.level=debug\norderMessageEnable=true\n" || s.Version() != 2 {
		t.Errorf("saved %q, version %d; want the three keys appended in order, and version 2", got, s.Version())
	}

	removals := map[string]*string{"orderMessageEnable": nil, "productEnvName": nil, "log.level": nil, "enableTopicList": nil}
	if _, err = s.Patch(removals, 2, false, cause); err != nil || s.Version() != 3 {
		t.Fatalf("removal: got %v and version %d, want no error and version 3", err, s.Version())
	}
	if c := s.Current(); c.OrderMessageEnable || c.ProductEnvName != "center" || c.LogLevel != "warn" || string(f.text) != "# mine\n" {
		t.Errorf("after removal: got %+v, %q; want the defaults, log level warn, and only the comment in the file", c, f.text)
	}
	if _, err = s.Patch(removals, 0, false, cause); err != nil || s.Version() != 3 || f.saves != 2 {
		t.Errorf("repeated removal: got version %d, %v, %d saves; want version 3 and 2 saves", s.Version(), err, f.saves)
	}
}

func TestPatchRefusals(t *testing.T) {
	v := func(s string) *string { return &s }
	for _, c := range []struct {
		name    string
		edit    map[string]*string
		version uint64
		kind    registry.Kind
		want    []string
	}{
		{name: "version", edit: map[string]*string{"orderMessageEnable": v("true")}, version: 7, kind: registry.Conflict, want: []string{"have changed since"}},
		{name: "unknown", edit: map[string]*string{"ordermessageenable": v("true")}, kind: registry.Invalid, want: []string{"did you mean orderMessageEnable?"}},
		{name: "foreign", edit: map[string]*string{"useTLS": nil}, kind: registry.Invalid, want: []string{"is not a setting"}},
		{
			name: "several", edit: map[string]*string{"waitSecondsForService": v("x"), "enableTopicList": v("no"), "orderMessageEnable": v("true")}, kind: registry.Invalid,
			want: []string{"waitSecondsForService must be 0–600", "enableTopicList must be true/false"},
		},
		{name: "listener", edit: map[string]*string{"orderMessageEnable": v("true"), "listenPort": v("1")}, kind: registry.Denied, want: []string{`"listenPort" cannot be changed while running`}},
		{name: "locked, taken out", edit: map[string]*string{"http.listen": nil}, kind: registry.Denied, want: []string{"http.listen"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, f := open(t, "-")
			before := s.Items()
			_, err := s.Patch(c.edit, c.version, false, cause)
			if registry.KindOf(err) != c.kind {
				t.Errorf("got %v, want kind %v", err, c.kind)
			}
			for _, w := range c.want {
				if err == nil || !strings.Contains(err.Error(), w) {
					t.Errorf("got %v, want %q in it", err, w)
				}
			}
			after, version := s.Items(), s.Version()
			if !slices.EqualFunc(before, after, func(a, b api.ConfigItem) bool { return a.Value == b.Value }) || version != 1 || f.saves != 0 {
				t.Error("the refusal left traces")
			}
		})
	}
}

func TestEditsByHandAreKept(t *testing.T) {
	s, f := open(t, "productEnvName=a\n")
	f.text = []byte("# by hand\nproductEnvName=b\nlistenPort=1\n")
	if _, err := s.Update([]byte("orderMessageEnable=true"), cause); err != nil {
		t.Fatal(err)
	}
	if got := string(f.text); got != "# by hand\nproductEnvName=b\nlistenPort=1\norderMessageEnable=true\n" {
		t.Errorf("saved %q, want the edited file followed by orderMessageEnable=true", got)
	}
	if c := s.Current(); c.ProductEnvName != "a" || c.ListenPort != 9876 {
		t.Error("what was written by hand counts before a restart")
	}
	f.loadErr = errors.New("cannot be read")
	if _, err := s.Update([]byte("orderMessageEnable=false"), cause); registry.KindOf(err) != registry.Unsaved || !errors.Is(err, f.loadErr) {
		t.Errorf("got %v, want Unsaved wrapping %v", err, f.loadErr)
	}
	if !s.Current().OrderMessageEnable {
		t.Error("a change that was not saved was applied")
	}
}

func TestSecretsAreNotShown(t *testing.T) {
	const secret = "hunter2"
	s, f := open(t, "socksProxyConfig="+secret+"\nuseTLS=true\n")
	if strings.Contains(string(s.Text()), secret) || !strings.Contains(string(s.Text()), "useTLS=true") {
		t.Errorf("want useTLS=true and no secret in\n%s", s.Text())
	}
	if _, err := s.Update([]byte("orderMessageEnable=true"), cause); err != nil || !strings.Contains(string(f.text), secret) {
		t.Errorf("saved %q, %v; want the secret to stay in the file", f.text, err)
	}
}

func TestSetPortReportsTheChosenPort(t *testing.T) {
	s, _ := open(t, "listenPort=0")
	s.SetPort(40123)
	if s.Current().ListenPort != 40123 || !strings.Contains(string(s.Text()), "listenPort=40123\n") {
		t.Error("the port is not shown")
	}
	if _, err := s.Update([]byte("orderMessageEnable=true"), cause); err != nil || s.Current().ListenPort != 40123 {
		t.Errorf("after a change: got port %d, %v; want 40123", s.Current().ListenPort, err)
	}
}

// Readers always see a consistent set of settings.
func TestConcurrentReaders(t *testing.T) {
	s, _ := open(t, "-")
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for range 200 {
				c := s.Current()
				if c.OrderMessageEnable != c.SupportActingMaster {
					t.Errorf("got %t and %t, want both settings to change together", c.OrderMessageEnable, c.SupportActingMaster)
				}
				s.Text()
				s.Items()
			}
		})
	}
	for w := range 2 {
		wg.Go(func() {
			for i := range 50 {
				on := (i+w)%2 == 0
				if _, err := s.Update(fmt.Appendf(nil, "orderMessageEnable=%v\nsupportActingMaster=%v", on, on), cause); err != nil {
					t.Errorf("concurrent Update: got %v, want no error", err)
				}
			}
		})
	}
	wg.Wait()
}
