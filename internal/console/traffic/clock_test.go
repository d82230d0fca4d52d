package traffic

import (
	"testing"
	"time"
)

func TestRatesReturnAfterTheClockIsSetBack(t *testing.T) {
	for _, wasRead := range []bool{true, false} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders")
			one.topic("orders", 100)
			one.commit("orders", "g", 0)
			b.stay(time.Minute)
			m := b.view().masters["one"]
			moveToFuture := func() {
				r := *m.reading("orders")
				r.at += time.Hour.Milliseconds()
				r.next += uint32(time.Hour.Seconds())
				if wasRead {
					m.resumedAt += time.Hour.Milliseconds()
				} else {
					r = reading{outcome: topicFailed, next: r.next}
				}
				m.put("orders", &r)
			}
			one.set(func() { one.nextRound = moveToFuture })
			b.stay(2 * time.Minute)
			if groups := b.Groups(t.Context()); len(groups) != 1 || groups[0].OutPerSecond == nil {
				t.Errorf("read before %t: got %+v, want a rate", wasRead, groups)
			}
		})
	}
}
