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
