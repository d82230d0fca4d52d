package addrlist

import (
	"net"
	"testing"
)

func TestParse(t *testing.T) {
	for _, c := range []struct{ addr, host, standard string }{
		{addr: "mq_1:10911", host: "mq_1", standard: "mq_1:10911"},
		{addr: "10.0.0.1:10911", host: "10.0.0.1", standard: "10.0.0.1:10911"},
		{addr: "::1:10911", host: "::1", standard: "[::1]:10911"},
		{addr: "[::1]:10911", host: "::1", standard: "[::1]:10911"},
		{addr: "fd00:0:0:0:0:0:0:1:9876", host: "fd00:0:0:0:0:0:0:1", standard: "[fd00:0:0:0:0:0:0:1]:9876"},
		{addr: "fe80::1%eth0:10911", host: "fe80::1%eth0", standard: "[fe80::1%eth0]:10911"},
	} {
		if host, standard := Host(c.addr), DialAddr(c.addr); host != c.host || standard != c.standard {
			t.Errorf("%+v: got %q and %q", c, host, standard)
		}
	}
	for _, addr := range []string{"", "a", "a:", ":9", "a:0", "a:65536", "a:+9", "a:1:2", "fd00::1", "[::1]", "[::1:9", "a]:9", "http://a:9"} {
		if _, _, err := Parse(addr); err == nil || DialAddr(addr) != addr || Host(addr) != addr {
			t.Errorf("%q is accepted as %q", addr, DialAddr(addr))
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, addr := range []string{"a:9", "fd00::1:9", "[::1]:9", "a]b:9", ":", "::1%[:9"} {
		f.Add(addr)
	}
	f.Fuzz(func(t *testing.T, addr string) {
		host, port, err := Parse(addr)
		if err != nil {
			return
		}
		standard := DialAddr(addr)
		if dialled, _, err := net.SplitHostPort(standard); err != nil || dialled != host {
			t.Errorf("%q became %q, where package net finds %q, %v", addr, standard, dialled, err)
		}
		if hostAgain, portAgain, _ := Parse(standard); hostAgain != host || portAgain != port {
			t.Errorf("%q became %q, which is another address", addr, standard)
		}
	})
}
