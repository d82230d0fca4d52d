package traffic

import (
	"testing"
	"time"

	"fingerpost/internal/console/brokers"
)

func TestMessagesThatASlaveLacksStillWait(t *testing.T) {
	for name, tt := range map[string]struct {
		min, laterMin, max int64 // of the slave's queue
		laterConsumed      int64
		wantLag            int64
		wantStale          bool
	}{
		"stalled":                   {max: 100, wantLag: 900, wantStale: true},
		"added late":                {min: 800, laterMin: 800, max: 1000, wantLag: 900, wantStale: true},
		"added late, then consumed": {min: 800, laterMin: 800, max: 1000, laterConsumed: 850, wantLag: 50},
		"added late, then expired":  {min: 800, laterMin: 900, max: 1000, wantLag: 100},
		"stalled, then expired":     {laterMin: 300, max: 500, wantLag: 700, wantStale: true},
		"lacks only consumed":       {min: 50, laterMin: 50, max: 1000, wantLag: 900},
		"complete, then expired":    {laterMin: 800, max: 1000, wantLag: 200},
	} {
		run(t, func(t *testing.T, b *bed) {
			b.add("one", 0, "orders").orders(1000, 100)
			slave := b.add("one", 1).orders(tt.max, 100)
			slave.set(func() {
				slave.version = "4.9.7"
				slave.delay = time.Hour
				slave.ends["orders"][0].Min = tt.min
			})
			b.stay(time.Second)

			b.remove("one")
			b.stay(time.Minute)
			slave.set(func() { slave.ends["orders"][0].Min = tt.laterMin })
			slave.commit("orders", "g", 100+tt.laterConsumed)
			b.stay(5 * time.Minute)

			g := b.group("g")
			if g.Lag != tt.wantLag || g.Stale != tt.wantStale {
				t.Errorf("%s: lag %d, stale %v, want %d and %v", name, g.Lag, g.Stale, tt.wantLag, tt.wantStale)
			}
			if g.DelayMillis == nil || (g.Stale && g.State == "stuck") {
				t.Errorf("%s: %+v, want a delay, and not stuck while stale", name, g.ConsumerGroup)
			}
		})
	}
}

func TestGroupWithoutConsumersIsOfflineBesideAStalledSlave(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders").orders(1000, 100)
		slave := b.add("one", 1).orders(500, 100)
		slave.set(func() {
			slave.version = "4.9.7"
			clear(slave.conns)
		})
		b.stay(time.Second)

		b.remove("one")
		b.stay(10 * time.Minute)
		if g := b.group("g"); g.State != "offline" || g.Attention != "offline" || g.Lag != 900 {
			t.Errorf("%+v, want offline with a lag of 900", g.ConsumerGroup)
		}
	})
}

func TestDeadLettersThatASlaveLacksStay(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		arrived := time.Now()
		master := b.add("one", 0, "orders", "%DLQ%g").orders(100, 100)
		master.set(func() { master.ends["%DLQ%g"] = []brokers.QueueEnds{{Max: 30, Last: arrived}} })
		b.add("one", 1).orders(100, 100).topic("%DLQ%g", 0)
		b.stay(time.Second)

		b.remove("one")
		b.stay(5 * time.Minute)
		if g := b.group("g"); g.DeadLetters != 30 || g.LastDeadLetterAt == nil || !g.LastDeadLetterAt.Equal(arrived) {
			t.Errorf("%+v, want 30 dead letters from %v", g.ConsumerGroup, arrived)
		}
	})
}

func TestOldOffsetsOfEveryGroupOnASlaveAreIgnored(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders", "%RETRY%a", "%RETRY%b", "%RETRY%c")
		slave := b.add("one", 1)
		slave.topic("orders", 1000)
		unsorted := []string{"c", "a", "b"}
		for _, group := range unsorted {
			slave.commit("orders", group, 100)
		}

		b.remove("one")
		b.stay(2 * time.Minute)
		for _, group := range unsorted {
			if g := b.group(group); !g.LagUnknown {
				t.Errorf("%+v, want an unknown lag", g.ConsumerGroup)
			}
		}
	})
}
