package remoting_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// emptyObject returns a JSON object of size bytes.
func emptyObject(size int) []byte { return []byte("{" + strings.Repeat(" ", size-2) + "}") }

// waitsFor reports whether a request succeeds only after release is called.
func waitsFor(t *testing.T, release func(), c *nstest.Client, code wire.RequestCode, ext wire.Fields, body []byte) bool {
	t.Helper()
	timer := time.AfterFunc(time.Second, release)
	succeed(t, c, code, ext, body)
	return !timer.Stop()
}

func TestOnlyLargeBodiesWaitForASlot(t *testing.T) {
	for code, ext := range map[wire.RequestCode]wire.Fields{
		wire.RegisterTopicInNamesrv: fields("topic", "T"),
		wire.QueryDataVersion:       newBroker("a", "a:1").identity(),
	} {
		for size, wantWait := range map[int]bool{2 << 10: false, 64 << 10: true} {
			synctest.Test(t, func(t *testing.T) {
				b := startPipes(t)
				c := b.client(wire.JSONHeader)
				if got := waitsFor(t, b.srv.HoldAllSlots(), c, code, ext, emptyObject(size)); got != wantWait {
					t.Errorf("request %v of %d bytes waits: %v, want %v", code, size, got, wantWait)
				}
			})
		}
	}
}

func TestLargeRegistrationsShareTheHeap(t *testing.T) {
	for name, tt := range map[string]struct {
		memoryLimit, held      int64
		isRegistered, wantWait bool
	}{
		"others leave room":    {memoryLimit: 64 << 20, held: 31 << 20},
		"others leave no room": {memoryLimit: 64 << 20, held: 32 << 20, wantWait: true},
		"a registered broker":  {memoryLimit: 64 << 20, held: 32 << 20, isRegistered: true},
		"more than the budget": {memoryLimit: 1 << 10},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := startPipes(t)
			release := b.srv.HoldDecodeHeap(tt.memoryLimit, tt.held)
			c := b.client(wire.JSONHeader)
			if tt.isRegistered {
				newBroker("a", "a:1").register(t, c)
			}

			large := newLargeBroker("a", "a:1")
			if got := waitsFor(t, release, c, wire.RegisterBroker, large.ext(), large.body()); got != tt.wantWait {
				t.Errorf("%s: the registration waits: %v, want %v", name, got, tt.wantWait)
			}

			next := newLargeBroker("b", "b:1")
			release()
			next.register(t, b.client(wire.JSONHeader)) // the first has given its share back
		})
	}
}

func TestWaitForHeapHoldsNoSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		release := b.srv.HoldDecodeHeap(64<<20, 32<<20)
		time.AfterFunc(time.Second, func() {
			if used := b.srv.SlotsUsed(); used != 0 {
				t.Errorf("%d slots are taken, want all free for TLS handshakes", used)
			}
			release()
		})
		newLargeBroker("a", "a:1").register(t, b.client(wire.JSONHeader))
	})
}

func TestBodyLimitsOfSingleRequests(t *testing.T) {
	for code, limit := range map[wire.RequestCode]int{
		wire.RegisterTopicInNamesrv: 128 << 10,
		wire.UpdateNamesrvConfig:    1 << 20,
	} {
		synctest.Test(t, func(t *testing.T) {
			c := startPipes(t).client(wire.JSONHeader)
			resp := call(t, c, code, fields("topic", "T"), emptyObject(limit+1))
			if resp.Code != int32(wire.SystemError) || !strings.Contains(resp.Remark, "body has more than") {
				t.Errorf("request %v above its limit: %s, want code 1 and the limit", code, formatResponse(resp))
			}
			succeed(t, c, code, fields("topic", "T"), emptyObject(limit))
		})
	}
}
