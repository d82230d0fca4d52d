package remoting

import "testing"

func TestMemoryLimitsRegistrationsButNotHandshakes(t *testing.T) {
	takeAll := func(slots *budget) (count int) {
		for slots.tryGrant(&claim{rank: RankBrokers}, 1) {
			count++
		}
		return count
	}
	for name, c := range map[string]struct {
		cpus, cpusWithMemory                int
		registrations, handshakesBesideThem int
	}{
		"one core":                        {cpus: 1, cpusWithMemory: 1, registrations: 1},
		"enough memory":                   {cpus: 16, cpusWithMemory: 16, registrations: 8},
		"as many slots with less memory":  {cpus: 3, cpusWithMemory: 2, registrations: 1},
		"a small container on a big host": {cpus: 16, cpusWithMemory: 4, registrations: 2, handshakesBesideThem: 8},
	} {
		slots := newCPUSlots(c.cpus, c.cpusWithMemory, nil)
		if got := takeAll(slots.decoding); got != c.registrations {
			t.Errorf("%s: %d registrations at once, want %d", name, got, c.registrations)
		}
		if got := takeAll(slots.handshakes); got != c.handshakesBesideThem {
			t.Errorf("%s: %d handshakes beside them, want %d", name, got, c.handshakesBesideThem)
		}
	}
}
