package config

import (
	"net/netip"
	"net/url"
	"strings"

	"fingerpost/internal/input/addrlist"
)

// checks are the checks of the syntax of values, by the tag in [Config]. Each error continues a
// sentence that begins with the key.
var checks = map[string]func(string) error{
	"hostPort": hostPort, "webURL": webURL, "origin": origin, "network": network, "basePath": basePath,
	"unitAddress": unitAddress, "advertiseRules": advertiseRules,
}

// hostPort checks an address: a host, which may be empty, and a port.
func hostPort(v string) error {
	if !addrlist.Valid(v) {
		return phrase("must be HOST:PORT or [IPv6]:PORT, not {value}", "value", quote(v))
	}
	return nil
}

// unitAddress checks the address of a name server for the clients of a unit.
func unitAddress(v string) error {
	unit, address, _ := strings.Cut(v, "=")
	if unit == "" || strings.ContainsAny(unit, " /?#%") || hostPort(address) != nil {
		return phrase("must hold entries such as east=10.0.0.1:9876, not {value}", "value", quote(v))
	}
	return nil
}

// webURL checks the http or https URL of a server.
func webURL(v string) error {
	u, err := url.Parse(v)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return phrase("must be a URL such as https://names.example.com, not {value}", "value", quote(v))
	}
	return nil
}

// origin checks a web origin.
func origin(v string) error {
	if u, err := url.Parse(v); err != nil || webURL(v) != nil || u.Path != "" {
		return phrase("must be an origin such as https://ops.example.com, without a path, not {value}", "value", quote(v))
	}
	return nil
}

// network checks an address or a network.
func network(v string) error {
	if _, err := netip.ParsePrefix(v); err == nil {
		return nil
	}
	if _, err := netip.ParseAddr(v); err == nil {
		return nil
	}
	return phrase("must hold addresses or networks such as 10.0.0.5 or 10.0.0.0/8, not {value}", "value", quote(v))
}

// basePath checks a prefix of URL paths.
func basePath(v string) error {
	if !strings.HasPrefix(v, "/") || strings.HasSuffix(v, "/") || strings.Contains(v, "//") || strings.ContainsAny(v, "?#% \\") {
		return phrase("must be empty or a path such as /names, without a slash at its end, not {value}", "value", quote(v))
	}
	return nil
}
