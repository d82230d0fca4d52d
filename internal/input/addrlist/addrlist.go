package addrlist

import (
	"net"
	"strconv"
	"strings"
	"unicode"
)

// Split returns the entries of a list, which are separated by semicolons, commas or spaces. It drops
// empty entries, quotes that no shell has removed, and the http:// that Java clients accept. It adds
// the brackets that an IPv6 address lacks.
func Split(list string) []string {
	var addrs []string
	for addr := range strings.FieldsFuncSeq(list, isSeparator) {
		if rest, ok := strings.CutPrefix(addr, "http://"); ok && Valid(DialAddr(strings.TrimSuffix(rest, "/"))) {
			addr = strings.TrimSuffix(rest, "/")
		}
		addrs = append(addrs, DialAddr(addr))
	}
	return addrs
}

func isSeparator(r rune) bool {
	return unicode.IsSpace(r) || strings.ContainsRune(`;,；，、"'“”`, r)
}

// Valid reports whether addr is a host, which may be empty, and a port number, as package net writes them.
func Valid(addr string) bool {
	_, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = strconv.ParseUint(port, 10, 16)
	}
	return err == nil
}
