package share

import "net/netip"

// Prefixes parses addresses and networks from settings that have been validated.
func Prefixes(texts []string) []netip.Prefix {
	all := make([]netip.Prefix, len(texts))
	for i, text := range texts {
		if addr, err := netip.ParseAddr(text); err == nil {
			all[i] = netip.PrefixFrom(addr, addr.BitLen())
		} else {
			all[i], _ = netip.ParsePrefix(text)
		}
	}
	return all
}
