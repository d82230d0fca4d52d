package traffic

import (
	"fmt"
	"testing"
	"time"
)

// TestDelayBesideRetiredGroups has more retired groups than a broker gets requests for delays in a minute.
func TestDelayBesideRetiredGroups(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "old", "orders").orders(100, 100)
		one.topic("old", 5000)
		for i := range 25 {
			one.commit("old", fmt.Sprint("retired", i), 10)
		}
		b.stay(2 * time.Minute)
		if n := one.count("delay"); n != 25 {
			t.Errorf("%d requests for 25 retired groups", n)
		}
		one.topic("orders", 103)
		b.stay(4 * time.Minute)
		for range 40 {
			b.stay(roundInterval)
			for _, g := range b.Groups(t.Context()) {
				if g.DelayMillis == nil {
					t.Fatalf("the delay of %s is unknown", g.Group)
				}
			}
		}
		if delay := time.Duration(*b.group("g").DelayMillis) * time.Millisecond; delay < 10*time.Minute {
			t.Errorf("the delay of the quiet group is only %s", delay)
		}
		if n := one.count("delay"); n != 1 {
			t.Errorf("%d requests, want one for the quiet group", n)
		}
	})
}

// TestDelayIsAskedAgain checks that an age is not computed for a message that is no longer the oldest.
func TestDelayIsAskedAgain(t *testing.T) {
	for name, change := range map[string]func(*fake){
		"consumed": func(f *fake) { f.commit("orders", "g", 11) },
		"expired":  func(f *fake) { f.set(func() { f.ends["orders"][0].Min = 50 }) },
	} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders").orders(100, 10)
			b.stay(10 * time.Minute)
			one.set(func() { one.delay = time.Second })
			change(one)
			b.stay(90 * time.Second)
			if g := b.group("g"); g.DelayMillis == nil || *g.DelayMillis > 100_000 {
				t.Errorf("%s: %+v", name, g.ConsumerGroup)
			}
		})
	}
}
