// Package share divides limited resources, such as connections and CPUs, among client addresses, so that no
// address takes everything.
package share

import "net/netip"

// AddressKey returns the address under which a is counted. IPv6 addresses count by their /64 network,
// because a single machine can usually use all of its addresses.
func AddressKey(a netip.Addr) netip.Addr {
	a = a.Unmap().WithZone("")
	if a.Is6() {
		network, _ := a.Prefix(64)
		return network.Addr()
	}
	return a
}

// IsHelloRetryRequest reports whether b, which a TLS server is about to write, only asks for a second ClientHello. The
// server then has more of the handshake to compute.
func IsHelloRetryRequest(b []byte) bool {
	return len(b) < 20 || string(b[11:19]) == "\xcf\x21\xad\x74\xe5\x9a\x61\x11" // see RFC 8446, section 4.1.3
}
