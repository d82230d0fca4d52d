package traffic

import (
	"testing"
	"time"

	"fingerpost/internal/console/brokers"
)

// job sets the offsets of topic orders and of group g, which has one pull consumer.
func (f *fake) job(end, committed int64) {
	f.orders(end, committed).set(func() {
		f.conns["g"].Pull = true
	})
}

func TestJobThatCommitsAtCheckpoints(t *testing.T) {
	const perRound, roundsPerCheckpoint = 75, 24
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		for i := range int64(2*roundsPerCheckpoint + 3) {
			one.job(perRound*i, perRound*(i-i%roundsPerCheckpoint))
			b.stay(roundInterval)
			g := b.group("g")
			if g.Attention != "" || g.Cause != nil || g.OffsetsResetAt != nil || g.Lag > 0 && g.State != "unknown" {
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
		perRound int64
		disabled bool
		delay    time.Duration
		push     bool
		want     string
	}{
		"stops polling":            {want: "unknown"},
		"commits too slowly":       {perRound: 20, want: "falling-behind"},
		"never commits":            {delay: maxCheckpointAge, want: "stuck"},
		"is refused":               {disabled: true, want: "stuck"},
		"push consumer that hangs": {push: true, want: "stuck"},
	} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders")
			one.delivered, one.admitted = 300, brokers.Admissions{"g": {Disabled: c.disabled}}
			one.delay = max(one.delay, c.delay)
			for i := range int64(14) {
				one.job(100+75*i, 90+c.perRound*i)
				one.set(func() { one.conns["g"].Pull = !c.push })
				b.stay(roundInterval)
			}
			if g := b.group("g"); g.State != c.want {
				t.Errorf("%s: %+v", name, g.ConsumerGroup)
			}
		})
	}
}

// A group without clients may be a job that brokers do not list. Two counts of its deliveries settle that in less than a minute.
func TestGroupThatFetchesNothingIsSoonReportedOffline(t *testing.T) {
	for name, c := range map[string]struct {
		delivered        int64
		state, attention string
	}{
		"stopped consumers": {state: "offline", attention: "offline"},
		"job that fetches":  {delivered: 300, state: "unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, b *bed) {
				one := b.add("one", 0, "orders")
				one.delivered = c.delivered
				one.commit("orders", "g", 90)

				for second := range int64(40) {
					one.topic("orders", 200+5*second)
					b.stay(time.Second)
				}
				b.wantGroup(c.state, c.attention)
			})
		})
	}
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
