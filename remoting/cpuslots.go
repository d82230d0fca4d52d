package remoting

import "net/netip"

// cpuSlots limit CPU-heavy work, so that clients are still served.
type cpuSlots struct {
	// decoding is for large registrations, and handshakes for TLS.
	decoding, handshakes *budget
}

// newCPUSlots lets both kinds of work share half of the CPUs. If the memory allows fewer registrations at once, they get
// separate slots, because a handshake needs little memory.
func newCPUSlots(cpus, cpusWithMemory int, stats *[rankCount]RankStats) cpuSlots {
	halfOf := func(count int) *budget {
		slots := int64(max(1, count/2))
		return &budget{limits: [rankCount]int64{slots + 1, slots, slots}, stats: stats, waiterCountByAddr: make(map[netip.Addr]int)}
	}
	decoding, handshakes := halfOf(cpusWithMemory), halfOf(cpus)
	if decoding.limits == handshakes.limits {
		decoding = handshakes
	}
	return cpuSlots{decoding: decoding, handshakes: handshakes}
}
