package remoting

import (
	"net/netip"
	"testing"
	"time"
)

func TestPanicUnlocksBudget(t *testing.T) {
	b := newTestBudget()
	defer func() {
		if recover() == nil {
			t.Error("no panic, want one")
		}
		granted := make(chan bool, 1)
		go func() { granted <- b.acquire(t.Context(), new(claim), RankLive, 1, netip.Addr{}, 1) }()
		select {
		case ok := <-granted:
			if !ok {
				t.Error("the acquisition after the panic was refused, want it granted")
			}
		case <-time.After(time.Minute):
			t.Error("the acquisition after the panic hangs, want it granted")
		}
	}()
	b.acquire(t.Context(), nil, RankLive, 1, netip.Addr{}, 1) // a nil claim panics under the lock
}
