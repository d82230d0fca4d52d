package addrlist

import (
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
)

// Cut splits an address as RocketMQ does: the port follows the last colon, because Java writes IPv6
// addresses without brackets. It removes brackets around the host, and checks neither part.
func Cut(addr string) (host, port string, found bool) {
	colon := strings.LastIndexByte(addr, ':')
	if colon < 0 {
		return addr, "", false
	}
	host, port = addr[:colon], addr[colon+1:]
	if strings.HasPrefix(host, "[") && strings.HasSuffix(host, "]") {
		host = host[1 : len(host)-1]
	}
	return host, port, true
}

// Parse returns the host and the port of an address that can be connected to.
func Parse(addr string) (host string, port uint16, err error) {
	host, portText, _ := Cut(addr)
	number, err := strconv.ParseUint(portText, 10, 16)
	if err != nil || number == 0 || !isHost(host) {
		return "", 0, fmt.Errorf("%q is not host:port", addr)
	}
	return host, uint16(number), nil
}

// isHost refuses what remains of an IPv6 address without a port, such as "fd00:" of "fd00::1".
func isHost(host string) bool {
	if strings.ContainsAny(host, "[]") {
		return false
	}
	if strings.Contains(host, ":") {
		_, err := netip.ParseAddr(host)
		return err == nil
	}
	return host != ""
}

// DialAddr returns an address as package net expects it. One that [Parse] refuses is returned as it is.
func DialAddr(addr string) string {
	host, port, err := Parse(addr)
	if err != nil {
		return addr
	}
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}

// Host returns the host of an address, or all of it if [Parse] refuses it.
func Host(addr string) string {
	host, _, err := Parse(addr)
	if err != nil {
		return addr
	}
	return host
}
