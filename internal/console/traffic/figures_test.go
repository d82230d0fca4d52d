package traffic

import (
	"errors"
	"testing"
	"time"
)

func TestSlaveWithSlowRuntime(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders").orders(100, 100)
		slave := b.add("one", 1).orders(100, 100)
		slave.set(func() { slave.runtime["commitLogDiskRatio"] = "0.5" })
		b.stay(10 * time.Second)
		slave.set(func() { slave.hangsOn = "runtime" })
		b.stay(3 * time.Minute)
		s := b.Brokers(t.Context())[0].Slaves[0]
		if s.Error != "" || s.DiskUsed == nil || s.BehindBytes != nil || time.Since(s.ReadAt.Time) < 3*time.Minute {
			t.Errorf("a live slave: %+v", s)
		}
		slave.set(func() { slave.hangs = true })
		b.stay(2 * time.Minute)
		if s := b.Brokers(t.Context())[0].Slaves[0]; s.Error == "" || s.DiskUsed != nil {
			t.Errorf("a dead slave: %+v", s)
		}
	})
}

func TestOffsetsOverTheFrameLimit(t *testing.T) {
	tooLarge := answerWithin(t, 0, 16)
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.set(func() { one.errs["positions"] = tooLarge })
		s := b.Brokers(t.Context())[0]
		if s.State != "busy" || s.Issue.Setting != "remoting.frameMaxLength" {
			t.Errorf("a broker that has answered: %+v, %+v", s, s.Issue)
		}
	})
}

func TestOneOfTwoMastersIsDead(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one, two := b.add("one", 0, "orders").orders(0, 0), b.add("two", 0, "orders").orders(100, 100)
		b.stay(time.Second)
		two.set(func() { two.err = errors.New("connection refused") })
		for i := range int64(8) {
			one.orders(150*(i+1), 150*(i+1))
			b.stay(roundInterval)
		}
		if topic := b.Topics(t.Context())[0]; !topic.Stale || topic.InPerSecond == nil || *topic.InPerSecond < 9 {
			t.Errorf("want the TPS of the live master, marked stale: %+v", topic)
		}
		if g := b.group("g"); !g.Stale || g.Attention != "" || g.OutPerSecond == nil || *g.OutPerSecond < 9 {
			t.Errorf("want a stale group that needs no attention, with a TPS: %+v", g.ConsumerGroup)
		}
	})
}

// No finding of the broker explains why figures are missing, so the group needs attention.
func TestWithheldTopic(t *testing.T) {
	denial := answer(t, 16)
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders").orders(100, 100)
		one.set(func() { one.errs["orders"] = denial })
		b.stay(time.Minute)
		if g := b.group("g"); g.Attention != "incomplete" {
			t.Errorf("got %+v", g.ConsumerGroup)
		}
	})
}

func TestAgeOfLagBesideIdleRetryTopic(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders", "%RETRY%g")
		one.topic("%RETRY%g", 0)
		one.commit("%RETRY%g", "g", 0)
		var oldest time.Duration
		for i := range int64(40) {
			one.orders(100*i+5, 100*i)
			b.stay(roundInterval)
			g := b.group("g")
			if age := time.Since(g.LagReadAt.Time); age > roundInterval+time.Second {
				t.Fatalf("the lag is %s old", age)
			}
			oldest = max(oldest, time.Since(g.ReadAt.Time))
		}
		if oldest < 2*time.Minute {
			t.Errorf("the retry topic was never older than %s", oldest)
		}
	})
}
