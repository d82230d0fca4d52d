package advertise

import (
	"strings"
	"testing"
)

func TestApply(t *testing.T) {
	const inner = "172.18.0.5:10911"
	for _, c := range []struct{ rules, registered, want string }{
		{rules: "", registered: inner, want: inner},
		{rules: "a/0=x,172.18.0.6=x,172.18.0.5:1=x", registered: inner, want: inner},
		{rules: "*=any,172.18.0.5=host,a/1=name,172.18.0.5:10911=port", registered: inner, want: "port:10911"},
		{rules: "*=any,172.18.0.5=host,a/1=name", registered: inner, want: "name:10911"},
		{rules: "*=any,172.18.0.5=host", registered: inner, want: "host:10911"},
		{rules: " * = any:1 ,\n", registered: inner, want: "any:1"},
		{rules: "*={brokerName}-{brokerId}.example:3091{brokerId}", registered: inner, want: "a-1.example:30911"},
		{rules: "Broker_A=x", registered: "broker_a:10911", want: "x:10911"},
		{rules: "*=::1", registered: inner, want: "[::1]:10911"},
		{rules: "*=[::1]", registered: inner, want: "[::1]:10911"},
		{rules: "fd00::5=[::1]:1", registered: "[fd00:0:0:0:0:0:0:5%eth0]:10911", want: "[::1]:1"},
		{rules: "[fd00::5]:9911=x", registered: "fd00::5:9911", want: "x:9911"},
		{rules: "*=any,a/1=x:1", registered: "no port", want: "x:1"},
	} {
		rules, err := Parse(c.rules)
		if err != nil {
			t.Fatal(err)
		}
		if got := rules.Apply(Broker{Name: "a", ID: 1, Addr: c.registered}); got.Addr != c.want || got.Err != nil {
			t.Errorf("%q on %s: got %+v, want %s", c.rules, c.registered, got, c.want)
		}
	}
}

func TestBrokerKeepsItsAddressIfTheRuleYieldsNone(t *testing.T) {
	for text, broker := range map[string]Broker{
		"*=x:3091{brokerId}": {Name: "a", ID: 10, Addr: "inner:1"},
		"*={brokerName}":     {Name: "elsewhere:22", Addr: "inner:1"},
		"*=x":                {Name: "a", Addr: "inner"},
	} {
		rules, _ := Parse(text)
		if got := rules.Apply(broker); got.Addr != broker.Addr || got.Rule != text || got.Err == nil {
			t.Errorf("%q: got %+v", text, got)
		}
	}
}

var badRules = map[string]string{
	"127.0.0.1":        "expected FROM=TO",
	"a=b;c=d":          "commas between rules",
	"a=b，c=d":          `"，" is a full-width character; use ","`,
	"a=b：1":            `use ":"`,
	"a＝b":              `use "="`,
	"，a/0=b":           "full-width",
	"'*=127.0.0.1'":    "use double quotes",
	"“*=b”":            "quotes are part of the value",
	"=x":               "in FROM, the host is missing",
	"a=:10911":         "in TO, the host is missing",
	"a=10911":          "neither a host name nor an IP address",
	"a=10.0.0.256":     "neither a host name nor an IP address",
	"a=b:0":            "from 1 to 65535",
	"a=b:65536":        "from 1 to 65535",
	"a=0.0.0.0":        "cannot connect",
	"a=fd00::1:10911":  "write [2001:db8::1]:10911",
	"a=tcp://b":        "not a URL",
	"a={brokerID}":     "unknown placeholder",
	"a/master=b":       "expected brokerName/brokerId",
	"172.18.*=b":       "must stand alone",
	"172.18.0.0/16=b":  "networks are not supported",
	"{brokerName}/0=b": "placeholders are not supported",
	"GOOD=y":           `"good=x" has the same FROM`,
}

func TestBadRuleIsNamed(t *testing.T) {
	for text, cause := range badRules {
		_, err := Parse("good=x," + text)
		if err == nil || !strings.Contains(err.Error(), cause) || !strings.Contains(err.Error(), text) {
			t.Errorf("%q: got %v, want %q", text, err, cause)
		}
	}
	if _, err := Parse(strings.Repeat(",", MaxLength+1)); err == nil {
		t.Error("rules past the limit were accepted")
	}
}

func FuzzParse(f *testing.F) {
	f.Add("*={brokerName}:1{brokerId},a/0=[::1],h:1=x", "a", int64(0), "[fd00::1]:1")
	for text := range badRules {
		f.Add(text, "a", int64(1), "h:1")
	}
	f.Fuzz(func(t *testing.T, text, name string, id int64, addr string) {
		rules, _ := Parse(text)
		got := rules.Apply(Broker{Name: name, ID: id, Addr: addr})
		if got.Rule == "" || got.Err != nil {
			if got.Addr != addr {
				t.Fatalf("%+v does not keep %q", got, addr)
			}
			return
		}
		if again, err := parseRegistered(got.Addr); err != nil || again.String() != got.Addr {
			t.Fatalf("%+v reads as %v, %v", got, again, err)
		}
	})
}
