package share

import (
	"context"
	"errors"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

// However many callers of one address wait, the first of another address is served next.
func TestQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := NewQueue(1)
		served := make(chan string, 200)
		ask := func(who, addr string) {
			go func() {
				if err := q.Enter(t.Context(), netip.MustParseAddr(addr), time.Hour); err != nil {
					t.Error(err)
				}
				time.Sleep(time.Second)
				q.Leave()
				served <- who
			}()
			synctest.Wait()
		}
		for range 100 {
			ask("crowd", "192.0.2.1")
		}
		other := "192.0.2.2"
		for i := byte(3); q.line(netip.MustParseAddr(other)) == q.line(netip.MustParseAddr("192.0.2.1")); i++ {
			other = netip.AddrFrom4([4]byte{192, 0, 2, i}).String()
		}
		ask("other", other)
		for i, want := range []string{"crowd", "crowd", "other", "crowd"} { // one runs, one waits for the slot
			if who := <-served; who != want {
				t.Errorf("number %d is %s", i, who)
			}
		}
		for _, addr := range []string{"192.0.2.1", other} {
			if err := q.Enter(t.Context(), netip.MustParseAddr(addr), time.Second/2); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("%s: %v", addr, err)
			}
		}
		time.Sleep(200 * time.Second)
		if len(served) != 97 || len(q.slots) != 0 {
			t.Errorf("%d served, %d slots taken", len(served), len(q.slots))
		}
	})
}
