package server

import (
	"net/netip"
	"slices"
	"testing"

	"fingerpost/config"
)

func TestWhoMayChangeSettings(t *testing.T) {
	const network = "192.0.2.0/24"
	listed := []string{network}
	for _, tt := range []struct {
		access config.Access
		want   bool
	}{
		{access: config.Access{Protection: "on", Admins: listed}, want: true},
		{access: config.Access{Protection: "log", Admins: listed}, want: true},
		{access: config.Access{Protection: "off", Admins: listed}, want: true},
		{access: config.Access{Protection: "on", Brokers: listed}, want: true},
		{access: config.Access{Protection: "off", Brokers: listed}, want: false},
		{access: config.Access{Protection: "off"}, want: false},
	} {
		allowed := accessLists(&tt.access).Settings
		if got := len(allowed) == 0 || slices.Contains(allowed, netip.MustParsePrefix(network)); got != tt.want {
			t.Errorf("%+v: allowed is %v, want %v", tt.access, got, tt.want)
		}
	}
}

func TestSidecarMayChangeSettingsOnlyIfListed(t *testing.T) {
	mayChange := func(access config.Access, addr string) bool {
		return slices.ContainsFunc(accessLists(&access).Settings, func(p netip.Prefix) bool { return p.Contains(netip.MustParseAddr(addr)) })
	}
	for _, protection := range []string{"on", "log", "off"} {
		for addr, want := range map[string]bool{
			"127.0.0.6": false, "126.255.255.255": false, "128.0.0.0": false, "::6": false,
			"127.0.0.1": true, "127.0.0.5": true, "127.0.0.7": true, "127.0.1.1": true, "127.0.1.6": true, "127.255.255.254": true, "::1": true,
		} {
			if got := mayChange(config.Access{Protection: protection}, addr); got != want {
				t.Errorf("protection %s, from %s: allowed is %v, want %v", protection, addr, got, want)
			}
		}
		if !mayChange(config.Access{Protection: protection, Admins: []string{"127.0.0.6"}}, "127.0.0.6") {
			t.Errorf("protection %s: the listed sidecar is refused", protection)
		}
	}
}
