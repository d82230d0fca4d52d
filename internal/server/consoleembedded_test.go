package server

import (
	"net"
	"strings"
	"testing"

	"fingerpost/config"
)

func TestLocalAdminAddr(t *testing.T) {
	var machineAddrs []net.Addr
	for _, cidr := range []string{"127.0.0.1/8", "10.20.0.5/16", "10.9.1.5/24", "fe80::5/64", "fd00::5/64"} {
		ip, network, _ := net.ParseCIDR(cidr)
		machineAddrs = append(machineAddrs, &net.IPNet{IP: ip, Mask: network.Mask})
	}
	for name, c := range map[string]struct{ bind, admins, brokers, want string }{
		"no lists":             {bind: "0.0.0.0", want: "127.0.0.1"},
		"both lists":           {bind: "0.0.0.0", admins: "10.9.1.0/24", brokers: "10.20.0.0/16", want: "10.9.1.5"},
		"only the broker list": {bind: "0.0.0.0", brokers: "10.20.0.0/16", want: "10.20.0.5"},
		"loopback is listed":   {bind: "0.0.0.0", admins: "10.9.1.0/24 127.0.0.1", want: "127.0.0.1"},
		"an unlisted machine":  {bind: "0.0.0.0", admins: "10.9.2.0/24", want: "127.0.0.1"},
		"one bound address":    {bind: "10.20.0.5", admins: "10.9.1.0/24", want: "10.20.0.5"},
		"IPv6":                 {bind: "::", admins: "fe80::/10 fd00::/8", want: "[fd00::5]"},
	} {
		cfg := &config.Config{BindAddress: c.bind, ListenPort: 9876}
		cfg.Access = config.Access{Admins: strings.Fields(c.admins), Brokers: strings.Fields(c.brokers)}
		if got, want := localAdminAddr(cfg, machineAddrs), c.want+":9876"; got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
