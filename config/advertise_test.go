package config

import (
	"fmt"
	"strings"
	"testing"

	"fingerpost/registry"
)

func TestAdvertiseRulesAreNotChangedOverRemoting(t *testing.T) {
	s, _ := open(t, "advertise.addresses=*=old")
	for _, line := range []string{"advertise.addresses=*=new", "advertise.addresses=", "advertise.listen=:1", "advertise.clients=::1"} {
		_, err := s.Update([]byte("orderMessageEnable=true\n"+line), cause)
		if registry.KindOf(err) != registry.Denied || s.Version() != 1 {
			t.Errorf("%s: got %v and version %d, want Denied and version 1", line, err, s.Version())
		}
	}
}

func TestAdvertiseRulesSurviveARestart(t *testing.T) {
	var many strings.Builder
	for i := range 500 {
		fmt.Fprintf(&many, "broker-%d/0=[fd00::1]:%d, ", i, 30000+i)
	}
	rules := many.String() + "*={brokerName}.example"
	s, file := open(t, "")
	if _, err := s.Patch(map[string]*string{advertiseAddressesKey: &rules}, 0, false, cause); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Patch(map[string]*string{advertiseAddressesKey: new("a=b,c")}, 0, false, cause); err == nil {
		t.Error("a bad rule was accepted")
	}
	if again, _ := open(t, string(file.text)); again.Current().AdvertiseAddresses != rules {
		t.Errorf("rules after a restart: got %.100q, want %.100q", again.Current().AdvertiseAddresses, rules)
	}
}

func TestBadAdvertiseRuleStopsTheStart(t *testing.T) {
	src, _ := newSource("advertise.addresses = a=b,c=d:0")
	const want = `line 1: advertise.addresses is invalid: rule "c=d:0": in TO, port "0" is not`
	if _, _, err := Load(src); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}

func TestAdvertiseSettingsAreOneGroup(t *testing.T) {
	for _, s := range Settings() {
		if strings.HasPrefix(s.Key, "advertise.") != (s.Group == "Advertised addresses") {
			t.Errorf("%s is in the group %q, want exactly the advertise.* settings in Advertised addresses", s.Key, s.Group)
		}
	}
}

func TestAdvertiseRulesMaySpanLines(t *testing.T) {
	s, _ := open(t, "")
	if _, err := s.Patch(map[string]*string{advertiseAddressesKey: new("a=x,\r\nb=y,\nc\t=z\n")}, 0, false, cause); err != nil {
		t.Fatal(err)
	}
	if text := string(s.Text()); !strings.Contains(text, "advertise.addresses=a=x, b=y, c =z\n") {
		t.Errorf("Text() = %q, want the rules on one line", text)
	}
}

func TestRepeatedListIsReported(t *testing.T) {
	for file, want := range map[string]bool{
		"advertise.addresses=a=x\nadvertise.addresses=b=y": true,
		"advertise.addresses=a=x\nadvertise.addresses=a=x": false,
		"peers=a:1\npeers=b:1":                             true,
		"peers=\npeers=b:1":                                false,
		"listenPort=1\nlistenPort=2":                       false,
	} {
		src, _ := newSource(file)
		_, warnings, err := Load(src)
		if got := strings.Contains(strings.Join(warnings, "\n"), "line 1: to use both"); got != want || err != nil {
			t.Errorf("%q: got %q, %v; want no error, and a warning: %t", file, warnings, err, want)
		}
	}
}
