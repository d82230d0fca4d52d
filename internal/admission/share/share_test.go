package share

import (
	"net/netip"
	"testing"
)

func TestGroup(t *testing.T) {
	for addr, want := range map[string]string{
		"192.0.2.1":                 "192.0.2.1",
		"::ffff:192.0.2.1":          "192.0.2.1",
		"2001:db8:0:1::1":           "2001:db8:0:1::",
		"2001:db8:0:1:ffff::2%eth0": "2001:db8:0:1::",
		"2001:db8:0:2::1":           "2001:db8:0:2::",
	} {
		if got := AddressKey(netip.MustParseAddr(addr)); got != netip.MustParseAddr(want) {
			t.Errorf("%s counts as %s, want %s", addr, got, want)
		}
	}
}
