package traffic

import (
	"fmt"
	"testing"
	"time"
)

// addSlave adds a slave of the broker "one" that gets its master's offsets.
func (b *bed) addSlave(end, position int64) *fake {
	slave := b.add("one", 1).orders(end, position)
	slave.set(func() { slave.version = "4.9.7" })
	return slave
}

// fallBehind lets group g consume a tenth of the messages for five minutes, and returns the last offsets.
func (b *bed) fallBehind(master *fake, end, position int64) (lastEnd, lastPosition int64) {
	b.t.Helper()
	for range 20 {
		end += 1500
		position += 150
		master.orders(end, position)
		b.stay(roundInterval)
	}
	b.stay(roundInterval)
	b.wantGroup("falling-behind", "falling-behind")
	return end, position
}

func TestFallingBehindEndsWhenAnIncompleteSlaveIsDrained(t *testing.T) {
	for left, wantAttention := range map[int64]string{2: "", 20000: "falling-behind"} {
		run(t, func(t *testing.T, b *bed) {
			master := b.add("one", 0, "orders")
			end, _ := b.fallBehind(master, 0, 0)

			b.addSlave(end-2, end-left)
			b.remove("one")
			b.stay(2 * time.Minute)
			if g := b.group("g"); g.Attention != wantAttention || g.Lag != left || !g.Stale {
				t.Errorf("%+v, want the attention %q and a stale lag of %d", g.ConsumerGroup, wantAttention, left)
			}

			b.fallBehind(b.add("one", 0, "orders"), end, end-left)
		})
	}
}

func TestDelaysStayKnownBesideAnIncompleteSlave(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		master := b.add("one", 0, "orders").orders(900, 10)
		slave := b.addSlave(898, 10)
		for i := range maxDelays { // with g, one group more than a round asks about
			master.commit("orders", fmt.Sprint("g", i), 10)
			slave.commit("orders", fmt.Sprint("g", i), 10)
		}
		b.stay(time.Minute)

		b.remove("one")
		b.stay(time.Minute)
		for round := range 10 {
			b.stay(roundInterval)
			for _, g := range b.Groups(t.Context()) {
				if g.DelayMillis == nil || !g.Stale {
					t.Fatalf("round %d: %+v, want a delay and a stale lag", round, g)
				}
			}
		}
	})
}

func TestGroupThatDrainsAnIncompleteSlaveIsNotOffline(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders").orders(9000, 100)
		slave := b.addSlave(8998, 100)
		slave.set(func() { clear(slave.conns) })
		b.stay(time.Second)

		b.remove("one")
		for round := range int64(20) {
			slave.commit("orders", "g", 400+300*round)
			b.stay(roundInterval)
			if g := b.group("g"); g.State == "offline" || g.Attention != "" {
				t.Fatalf("round %d: %+v, want no attention", round, g.ConsumerGroup)
			}
		}
	})
}

func TestWaitingForWhatASlaveLacksIsNotStuck(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders").orders(1000, 800)
		b.addSlave(800, 800)
		b.stay(time.Second)

		b.remove("one")
		b.stay(10 * time.Minute)
		b.wantGroup("unknown", "")

		b.add("one", 0, "orders").orders(1000, 800)
		b.stay(time.Minute)
		b.wantGroup("unknown", "")

		b.stay(5 * time.Minute)
		b.wantGroup("stuck", "stuck")
	})
}
