package traffic

import (
	"context"
	"testing"
	"time"
)

func (f *fake) MaxOffset(ctx context.Context, topic string, queueID int32) (int64, error) {
	if err := f.ask(ctx, "max offset", topic); err != nil {
		return 0, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.ends[topic]) == 0 {
		return 0, context.DeadlineExceeded
	}
	return f.ends[topic][queueID].Max, nil
}

func TestUnreadDecisionsAreNotZero(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders", halfTopic)
		for round := range int64(20) {
			one.topic(halfTopic, 50*round)
			b.stay(roundInterval)
		}
		if since := b.broker().UndecidedSince; since != nil {
			t.Errorf("undecided since %v", since)
		}
	})
}

func TestUndecidedTransactions(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders", halfTopic)
		var half, decisions int64
		for _, phase := range []struct {
			name            string
			half, decisions int64 // in each round
			lasts           time.Duration
			want            bool
		}{
			{name: "no transactions", lasts: 3 * time.Minute},
			{name: "all are decided", half: 50, decisions: 1, lasts: 3 * time.Minute},
			{name: "a short delay", half: 50, lasts: time.Minute},
			{name: "none is decided", half: 50, lasts: 90 * time.Second, want: true},
			{name: "decisions resume", half: 50, decisions: 1, lasts: 45 * time.Second},
			{name: "none is decided again", half: 50, lasts: 3 * time.Minute, want: true},
			{name: "the broker has given them up", lasts: 3 * time.Minute},
			{name: "the first ten checks of one transaction", half: 1, lasts: 150 * time.Second},
		} {
			for range phase.lasts / roundInterval {
				half, decisions = half+phase.half, decisions+phase.decisions
				one.topic(halfTopic, half)
				one.topic(decisionTopic, decisions)
				b.stay(roundInterval)
			}
			if since := b.broker().UndecidedSince; (since != nil) != phase.want {
				t.Errorf("%s: undecided since %v", phase.name, since)
			}
		}
	})
}
