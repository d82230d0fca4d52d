package traffic

import (
	"testing"
	"time"

	"fingerpost/internal/console/brokers"
)

// job sets the offsets of topic orders and of group g, which has one pull consumer.
func (f *fake) job(end, pulled, committed int64) {
	f.orders(end, committed).set(func() {
		f.positions["orders"][0].Pulled = at("g", pulled).Queues
		f.conns["g"].Pull = true
	})
}

func TestJobThatCommitsAtCheckpoints(t *testing.T) {
	const perRound, roundsPerCheckpoint = 75, 24
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		for i := range int64(2*roundsPerCheckpoint + 3) {
			one.job(perRound*i, perRound*i, perRound*(i-i%roundsPerCheckpoint))
			b.stay(roundInterval)
			if g := b.group("g"); g.Attention != "" || g.OffsetsResetAt != nil || i > 0 && g.State != "fine" {
				t.Fatalf("round %d: %+v", i, g.ConsumerGroup)
			}
		}
		if got := b.Figures(t.Context())[0].Groups[0].Consumed; got != 2*roundsPerCheckpoint*perRound {
			t.Errorf("%d messages count as consumed, want those of both checkpoints", got)
		}
	})
}

func TestJobInTrouble(t *testing.T) {
	for name, c := range map[string]struct {
		fetchedPerRound int64
		delay           time.Duration
		push            bool
		want            string
	}{
		"stops fetching":           {want: "stuck"},
		"fetches too slowly":       {fetchedPerRound: 20, want: "falling-behind"},
		"never commits":            {fetchedPerRound: 75, delay: maxCheckpointAge, want: "stuck"},
		"push consumer that hangs": {fetchedPerRound: 75, push: true, want: "stuck"},
	} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders")
			one.delay = max(one.delay, c.delay)
			for i := range int64(10) {
				one.job(100+75*i, 100+c.fetchedPerRound*i, 90)
				one.set(func() { one.conns["g"].Pull = !c.push })
				b.stay(roundInterval)
			}
			if g := b.group("g"); g.State != c.want {
				t.Errorf("%s: %+v", name, g.ConsumerGroup)
			}
		})
	}
}

// The group was offline when its consumers were last listed, and catches up as soon as it connects.
func TestFilteredBacklogIsNoReset(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.topic("orders", 9000)
		one.commit("orders", "g", 100)
		b.stay(2 * time.Minute)
		one.orders(9000, 9000).set(func() { one.delivered, one.conns["g"].Filtered = 890, []string{"orders"} })
		b.stay(3 * roundInterval)
		if g, f := b.group("g"), b.Figures(t.Context())[0]; g.OffsetsResetAt != nil || f.Groups[0].Consumed != 9000 {
			t.Errorf("got %+v, %+v", g.ConsumerGroup, f.Groups)
		}
	})
}

func TestLastDeadLetter(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one, last := b.add("one", 0, "orders", "%DLQ%g").orders(900, 900), time.Now()
		one.ends["%DLQ%g"] = []brokers.QueueEnds{{Max: 1, Last: last}}
		for _, attention := range []string{"dead-letters", ""} {
			b.stay(6 * time.Minute)
			if g := b.group("g"); g.Attention != attention || g.LastDeadLetterAt == nil || !g.LastDeadLetterAt.Equal(last) {
				t.Errorf("after %s: %+v", time.Since(last), g.ConsumerGroup)
			}
		}
	})
}
