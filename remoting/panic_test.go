package remoting

import (
	"net/netip"
	"testing"
)

func TestPanicUnlocksBudget(t *testing.T) {
	var b budget
	defer func() {
		if recover() == nil {
			t.Error("no panic, want one")
		}
		if !b.mu.TryLock() {
			t.Error("the lock is still held, want it released")
		}
	}()
	b.acquire(t.Context(), nil, RankLive, 1, netip.Addr{}, 1) // a nil claim panics under the lock
}
