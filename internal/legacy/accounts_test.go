package legacy

import (
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

var accountFiles = map[string][]account{
	"\ufeffaccessKey: operator\r\nsecretKey: 01234567\r\n": {{accessKey: "operator", secret: "01234567", admin: true}},
	"accessKey: operator\nsecretKey: *1234567\naccessKey: another\nsecretKey:\t!1234567": {
		{accessKey: "operator", secret: "*1234567", admin: true}, {accessKey: "another", secret: "!1234567", admin: true},
	},
	"- accessKey: service\n  secretKey: \"1234 #'678\" # ours\n": {{accessKey: "service", secret: "1234 #'678"}},
	`global:
- 10.*
accounts:
  - whiteRemoteAddress:
    accessKey: service
    topicPerms:
    - a: DENY

    secretKey: 1234#'678 # it's ours
  -
    secretKey: '12345678'
    accessKey: brokers
    admin: true
    namesrvClasses: [broker, client]
`: {{accessKey: "service", secret: "1234#'678"}, {accessKey: "brokers", secret: "12345678", classes: []string{"broker", "client"}}},
}

func TestParseAccounts(t *testing.T) {
	for text, accounts := range accountFiles {
		want := map[string]account{}
		for _, a := range accounts {
			want[a.accessKey] = a
		}
		if got, err := parseAccounts(text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
	const valid = "- accessKey: service\n  secretKey: 12345678\n"
	for text, want := range map[string]string{
		"":                                      "no accessKey",
		"accessKey: service":                    "at least 7",
		"- {accessKey: service}":                "line 1: write",
		valid + valid:                           "twice",
		valid + "  namesrvClasses: all":         `line 3: namesrvClasses must be`,
		valid + "  namesrvClasses:\n  - broker": "on one line",
	} {
		if _, err := parseAccounts(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func FuzzParseAccounts(f *testing.F) {
	for text := range accountFiles {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		accounts, _ := parseAccounts(text)
		for _, a := range accounts {
			if len(a.secret) < minKeyLength || !strings.Contains(text, a.secret) {
				t.Errorf("secret %q", a.secret)
			}
		}
	})
}

func TestReplayWindowEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, second := netip.MustParseAddr("127.0.0.1"), netip.MustParseAddr("127.0.0.2")
		cache := replayCache{window: time.Minute}
		cache.accept(signature{1}, first)
		time.Sleep(50 * time.Second)
		cache.accept(signature{2}, first)
		time.Sleep(20 * time.Second)
		if !cache.accept(signature{1}, second) || cache.accept(signature{2}, second) {
			t.Error("only the older signature may come from another address")
		}
	})
}
