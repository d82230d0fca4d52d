package remoting_test

import (
	"strings"
	"testing"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// Refused settings have these responses and are logged.
func TestSettingsRefusals(t *testing.T) {
	tests := []struct {
		name string
		err  error
		want string
	}{
		{
			"on the block list", &registry.Error{Kind: registry.Denied, Code: "config-key-protected", Field: "kvConfigPath", Message: "kvConfigPath may not be changed"},
			`16 "Can not update config in black list."`,
		},
		{
			"closed altogether", &registry.Error{Kind: registry.Denied, Message: "settings may not be changed over remoting"},
			`16 "settings may not be changed over remoting"`,
		},
		{
			"malformed", &registry.Error{Kind: registry.Invalid, Code: "malformed-properties", Message: `line 1: \u wants four digits`},
			`1 "string2Properties error"`,
		},
		{
			"a bad value", &registry.Error{Kind: registry.Invalid, Field: "orderMessageEnable", Message: "orderMessageEnable must be true or false"},
			`1 "orderMessageEnable must be true or false"`,
		},
		{
			"not saved", &registry.Error{Kind: registry.Unsaved, Message: "the settings could not be saved", Err: strError("/secret: no space")},
			`1 "the settings could not be saved"`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := startPipes(t)
			b.conf.update = func(string) ([]string, error) { return nil, tt.err }
			c := b.client(wire.JSONHeader)
			before := formatResponse(succeed(t, c, wire.GetNamesrvConfig, nil, nil))
			if got := formatResponse(call(t, c, wire.UpdateNamesrvConfig, nil, []byte("a=b"))); got != tt.want {
				t.Errorf("answer %s, want %s", got, tt.want)
			}
			if after := formatResponse(succeed(t, c, wire.GetNamesrvConfig, nil, nil)); after != before {
				t.Errorf("refused, and yet the settings are %s, want %s", after, before)
			}
			b.log.wants(t, "change of settings refused", "peer", "pipe")
		})
	}
}

type strError string

func (e strError) Error() string { return string(e) }

func TestSettingsAreChangedAndRead(t *testing.T) {
	b := startPipes(t)
	c := b.client(wire.JSONHeader)
	b.conf.update = func(text string) ([]string, error) {
		b.conf.text += text
		return []string{"noSuchKey is no setting"}, nil
	}
	if got := formatResponse(succeed(t, c, wire.UpdateNamesrvConfig, nil, nil)); got != "0" || len(b.conf.causes) != 0 {
		t.Errorf("without a body: %s, want SUCCESS without a call of Update", got)
	}
	if got := formatResponse(succeed(t, c, wire.UpdateNamesrvConfig, fields("x", "y"), []byte("noSuchKey=1\nä=ö\n"))); got != "0" {
		t.Errorf("answer %s, want SUCCESS", got)
	}
	if got := string(succeed(t, c, wire.GetNamesrvConfig, nil, nil).Body); got != "listenPort=9876\nnoSuchKey=1\nä=ö\n" {
		t.Errorf("settings %q, want listenPort and the two new lines", got)
	}
	if want := (registry.Cause{Face: "remoting", Action: "updateConfig", Actor: "pipe"}); len(b.conf.causes) != 1 || b.conf.causes[0] != want {
		t.Errorf("causes %v, want one %v", b.conf.causes, want)
	}
	b.log.wants(t, "part of a change of settings was ignored", "why", "noSuchKey")
}

// Settings longer than the limit for copied responses arrive complete.
func TestLargeAnswers(t *testing.T) {
	for _, start := range []func(testing.TB, ...option) *fixture{startPipes, startTCP} {
		b := start(t)
		b.conf.text = strings.Repeat("key=value\n", 300_000)
		c := b.client(wire.BinaryHeader)
		// Small requests before and after it, all sent in one write.
		var all []*wire.Command
		for i := range 5 {
			code := wire.GetBrokerClusterInfo
			if i%2 == 1 {
				code = wire.GetNamesrvConfig
			}
			all = append(all, &wire.Command{Code: int32(code), Version: wire.V5_5_0, Opaque: int32(i)})
		}
		if err := c.Send(all...); err != nil {
			t.Fatal(err)
		}
		for i := range 5 {
			resp, err := c.Receive()
			if err != nil {
				t.Fatal(err)
			}
			if resp.Opaque != int32(i) || i%2 == 1 && string(resp.Body) != b.conf.text {
				t.Errorf("answer %d has opaque %d and %d bytes, want the same opaque, and the settings in every second response",
					i, resp.Opaque, len(resp.Body))
			}
		}
	}
}

// The order configuration is encoded once, not for every broker that registers.
func TestOrderConfigIsEncodedOnce(t *testing.T) {
	b := startPipes(t)
	c := b.client(wire.JSONHeader)
	put := func(value string) {
		t.Helper()
		succeed(t, c, wire.PutKVConfig, fields("namespace", registry.OrderNamespace, "key", "T", "value", value), nil)
	}
	register := func() (body string, memo *registry.Memo) {
		t.Helper()
		r := broker{cluster: "c", name: "b", addr: "a:1", topics: topics("T", "U"), counter: 1}
		body = string(succeed(t, c, wire.RegisterBroker, r.ext(), r.body()).Body)
		res, _ := b.reg.Register(registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "c", Name: "x", Addr: "x:1", Timeout: 1e9}}, nil, registry.Cause{})
		return body, &res.Order.Memo
	}
	put("b:1")
	if body, memo := register(); body != `{"table":{"T":"b:1"}}` || string(memo.Peek(int(wire.Legacy))) != body {
		t.Errorf("%s, kept %s, want T=b:1 in both", body, memo.Peek(int(wire.Legacy)))
	}
	put("b:2")
	if body, _ := register(); body != `{"table":{"T":"b:2"}}` {
		t.Errorf("after a change %s, want T=b:2", body)
	}
}
