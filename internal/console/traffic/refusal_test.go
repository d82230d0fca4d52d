package traffic

import (
	"maps"
	"testing"
	"time"
)

func TestRefusals(t *testing.T) {
	for name, c := range map[string]struct {
		runtime map[string]string
		waits   []string
		limit   time.Duration
		want    string
	}{
		"calm":                 {waits: []string{"0"}},
		"short waits":          {waits: []string{"30", "90"}},
		"wait near the limit":  {waits: []string{"185"}, want: "overloaded"},
		"one sample in four":   {waits: []string{"190", "40", "60", "30"}, want: "overloaded"},
		"below a raised limit": {waits: []string{"400"}, limit: 3 * time.Second},
		"at a lowered limit":   {waits: []string{"45"}, limit: 50 * time.Millisecond, want: "overloaded"},
		"full send queue": {
			runtime: map[string]string{"sendThreadPoolQueueSize": "9990", "sendThreadPoolQueueCapacity": "10000"}, want: "overloaded",
		},
		"hanging write":       {runtime: map[string]string{"pageCacheLockTimeMills": "4200"}, want: "store-blocked"},
		"full commit log":     {runtime: map[string]string{"commitLogDiskRatio": "0.93"}, want: "disk-full"},
		"full consume queues": {runtime: map[string]string{"commitLogDiskRatio": "0.3", "consumeQueueDiskRatio": "0.93"}, want: "disk-full"},
	} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders")
			maps.Copy(one.runtime, c.runtime)
			one.sendWaits, one.waitLimit = c.waits, c.limit
			b.stay(roundInterval + 5*time.Second)
			if got := b.Brokers(t.Context())[0].Refusal; got != c.want || (len(b.FullDisks()) > 0) != (c.want == "disk-full") {
				t.Errorf("%s: refusal %q, full disks %q, want %q", name, got, b.FullDisks(), c.want)
			}
		})
	}
}

func TestOverloadDoesNotFlap(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.sendWaits = []string{"0", "195", "0"}
		b.stay(calmAfter)
		for range 20 {
			b.stay(roundInterval)
			if got := b.Brokers(t.Context())[0].Refusal; got != "overloaded" {
				t.Fatalf("during the overload: %q", got)
			}
		}
		one.set(func() { one.sendWaits = nil })
		b.stay(calmAfter + 2*roundInterval)
		if got := b.Brokers(t.Context())[0].Refusal; got != "" {
			t.Errorf("after the overload: %q", got)
		}
	})
}

func TestUnreadStatisticsAreNotOK(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders").orders(5, 5)
		one.hangsOn = "runtime"
		b.stay(time.Minute)
		if s := b.Brokers(t.Context())[0]; s.State != "busy" || s.Error != "timeout" || s.Issue != nil {
			t.Errorf("without statistics: %+v", s)
		}
		one.set(func() { one.hangsOn = "" })
		b.stay(2 * runtimeInterval)
		if s := b.Brokers(t.Context())[0]; s.State != "ok" || s.Error != "" {
			t.Errorf("with statistics: %+v", s)
		}
	})
}
