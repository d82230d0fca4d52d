package traffic

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/registry"
)

func (b *bed) group(name string) *api.ConsumerGroupDetail {
	b.t.Helper()
	g, ok := b.Group(b.t.Context(), name)
	if !ok {
		b.t.Fatalf("group %s is not listed", name)
	}
	return g
}

func (b *bed) remove(name string) {
	b.t.Helper()
	if _, err := b.reg.Remove(name, 0, registry.Claim{Force: true}, registry.Cause{}); err != nil {
		b.t.Fatal(err)
	}
}

// orders sets the offsets of topic orders and group g, which is online.
func (f *fake) orders(end, position int64) *fake {
	f.topic("orders", end)
	f.commit("orders", "g", position)
	f.online("g", "orders")
	return f
}

func TestLagIsReadWhileOtherRequestsHang(t *testing.T) {
	for _, kind := range []string{"runtime", "delay", "connections"} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders").orders(100, 0)
			b.stay(time.Second)
			one.set(func() { one.hangsOn = kind })
			for i := range int64(20) {
				one.orders(200+100*i, i)
				b.stay(roundInterval)
				if g := b.group("g"); g.Lag != 200+99*i || g.Stale || b.Figures(t.Context())[0].State != "ok" {
					t.Fatalf("%s, round %d: %+v", kind, i, g.ConsumerGroup)
				}
			}
			if s := b.Brokers(t.Context())[0]; s.Stale != (kind == "runtime") {
				t.Errorf("%s: %+v", kind, s)
			}
		})
	}
}

func TestStoppedMaster(t *testing.T) {
	for _, outage := range []time.Duration{35 * time.Second, 20 * time.Minute} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders").orders(105, 100)
			b.stay(10*time.Minute + time.Second)
			one.set(func() { one.hangs = true })
			b.stay(outage)
			if g := b.group("g"); !g.Stale || g.Lag != 5 || g.State != "unknown" || g.Attention != "" || g.OutPerSecond != nil {
				t.Errorf("stopped: %+v", g.ConsumerGroup)
			}
			one.orders(900, 100).set(func() { one.hangs = false })
			b.stay(roundInterval)
			if g := b.group("g"); g.Stale || g.Lag != 800 || b.Brokers(t.Context())[0].Stale {
				t.Errorf("a round after %s: %+v", outage, g.ConsumerGroup)
			}
		})
	}
}

func TestKilledMaster(t *testing.T) {
	for name, c := range map[string]struct {
		slave  func(*fake)
		lag    int64
		source string
	}{
		"slave":                 {func(f *fake) { f.orders(2669, 100) }, 2569, "slave"},
		"slave without offsets": {func(f *fake) { f.topic("orders", 2669) }, 2569, "last-read"},
		"slave down":            {func(f *fake) { f.err = errors.New("refused") }, 2263, "last-read"},
	} {
		run(t, func(t *testing.T, b *bed) {
			one, slave := b.add("one", 0, "orders", "%DLQ%g").orders(2363, 100), b.add("one", 1)
			one.topic("%DLQ%g", 829)
			slave.topic("%DLQ%g", 829)
			c.slave(slave)
			b.stay(time.Minute)
			b.remove("one")
			if g := b.group("g"); g.Lag != 2263 || !g.Stale {
				t.Errorf("%s, at once: %+v", name, g.ConsumerGroup)
			}
			for _, wait := range []time.Duration{time.Second, time.Hour} {
				b.stay(wait)
				g := b.group("g")
				issue := g.BrokerIssues[0]
				if g.Lag != c.lag || g.DeadLetters != 829 || g.Stale != (c.source != "slave") || issue.Source != c.source || issue.Cause != "offline" {
					t.Errorf("%s, after %s: %+v", name, wait, g.ConsumerGroup)
				}
			}
			b.add("one", 0, "orders").orders(3000, 200)
			b.stay(time.Second)
			if g := b.group("g"); g.Lag != 2800 || g.BrokerIssues != nil {
				t.Errorf("%s, master is back: %+v", name, g.ConsumerGroup)
			}
		})
	}
}

func TestStartWithOnlyASlaveWithoutOffsets(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders")
		b.add("one", 1).topic("orders", 5000)
		b.add("two", 0, "orders").orders(104, 100)
		b.remove("one")
		b.stay(time.Minute)
		if g := b.group("g"); g.Lag != 4 || g.State == "fine" || !slices.Equal(g.MissingBrokers, []string{"one"}) {
			t.Errorf("got %+v", g.ConsumerGroup)
		}
	})
}

func TestOfflineBrokerCountsUntilForgotten(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders").orders(500, 100)
		b.stay(time.Minute)
		b.remove("one")
		b.stay(time.Minute)
		b.RetainOffline([]string{"one"})
		if g := b.group("g"); g.Lag != 400 || !g.Stale {
			t.Errorf("got %+v", g.ConsumerGroup)
		}
		b.RetainOffline(nil)
		if all := b.Groups(t.Context()); len(all) > 0 {
			t.Errorf("got %+v", all)
		}
	})
}

func TestFailingGroup(t *testing.T) {
	for topic, withFewFailures := range map[string]string{"%DLQ%g": "dead-letters", "%RETRY%g": ""} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders", topic)
			var sent, failed int64
			for _, phase := range []struct {
				percent int64
				want    string
			}{{0, ""}, {100, "failing"}, {1, withFewFailures}} {
				for range 5 {
					sent, failed = sent+100, failed+phase.percent
					one.orders(sent, sent).topic(topic, failed)
					one.commit("%RETRY%g", "g", failed)
					b.stay(roundInterval)
				}
				if g := b.group("g"); g.Attention != phase.want || (g.State == "fine") != (g.Reason == "") {
					t.Errorf("%d %% into %s: %+v", phase.percent, topic, g.ConsumerGroup)
				}
			}
		})
	}
}

func TestGroupThatHasFailedEveryMessage(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders", "%DLQ%g").orders(1204, 1204)
		one.ends["%DLQ%g"] = []brokers.QueueEnds{{Max: 1204, Last: time.Now()}}
		if g := b.group("g"); g.State != "failing" || !strings.Contains(g.Reason, "1204 dead letters") {
			t.Errorf("got %+v", g.ConsumerGroup)
		}
	})
}

func TestFailingGroupGetsRetryTopicOnAnotherBroker(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders", "%RETRY%g")
		for i := range int64(4) {
			one.orders(100*i, 100*i).topic("%RETRY%g", 100*i)
			b.stay(roundInterval)
		}
		one.orders(400, 400).topic("%RETRY%g", 400)
		b.add("two", 0, "%RETRY%g")
		b.stay(time.Second)
		if g := b.group("g"); g.State != "failing" {
			t.Errorf("got %+v", g.ConsumerGroup)
		}
	})
}

func TestOffsetReset(t *testing.T) {
	for name, c := range map[string]struct{ to, skipped int64 }{
		"rewind": {to: 90}, "skip some": {to: 5000, skipped: 4900}, "skip all": {to: 9000, skipped: 8900},
	} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders").orders(9000, 100)
			b.stay(time.Minute)
			one.orders(9000, c.to)
			for range 4 {
				b.stay(roundInterval + time.Second)
				g, counter := b.group("g"), b.Figures(t.Context())[0].Groups[0].Consumed
				if g.Lag != 9000-c.to || counter != 100+c.skipped {
					t.Errorf("%s: counter %d, %+v", name, counter, g.ConsumerGroup)
				}
			}
			if at := b.group("g").OffsetsResetAt; (at != nil) != (c.skipped == 0) {
				t.Errorf("%s: reset at %v", name, at)
			}
			one.orders(3, 1) // created anew
			b.stay(time.Minute)
			if f := b.Figures(t.Context())[0]; f.Topics["orders"].Produced != 9000 || f.Groups[0].Consumed != 100+c.skipped {
				t.Errorf("%s: got %+v", name, f)
			}
		})
	}
}

func TestDeniedAccess(t *testing.T) {
	denial := answer(t, 16)
	for _, kind := range []string{"positions", "ends"} {
		for setting, err := range map[string]error{"console.keyFile": denial, "console.signTo": errors.Join(denial, brokers.ErrUnsigned)} {
			run(t, func(t *testing.T, b *bed) {
				b.add("one", 0, "orders", "%RETRY%g").orders(30, 5).errs[kind] = err
				b.stay(5 * time.Minute)
				if g := b.group("g"); !g.LagUnknown || g.BrokerIssues[0].Cause != "denied" || g.BrokerIssues[0].Setting != setting {
					t.Errorf("%s: %+v", kind, g.ConsumerGroup)
				}
				synctest.Wait()
				if strings.Count(b.log.String(), setting) != 1 {
					t.Errorf("%s: log %s", kind, &b.log)
				}
			})
		}
	}
}

func TestUnusualGroups(t *testing.T) {
	noTopic := answer(t, 17)
	run(t, func(t *testing.T, b *bed) {
		const trace = "RMQ_SYS_TRACE_TOPIC"
		one := b.add("one", 0, "invoices", "order", trace, "%RETRY%pay", "%RETRY%pay_order", "%RETRY%gp_Pop")
		one.errs["%RETRY%gp_Pop"], one.delay = noTopic, 0
		for group, topic := range map[string]string{"pay": "invoices", "pay_order": "order", "cache": "order", "tracer": trace} {
			one.topic(topic, 30)
			one.commit(topic, group, 5)
			one.online(group, topic)
		}
		one.conns["cache"].Broadcasting = true
		b.stay(3 * time.Minute)
		for _, name := range []string{"pay", "pay_order", "tracer"} {
			if g := b.group(name); g.State != "stuck" || g.Lag != 25 {
				t.Errorf("got %+v", g.ConsumerGroup)
			}
		}
		if g := b.group("cache"); g.State != "broadcasting" || g.Lag != 0 || !g.LagUnknown {
			t.Errorf("got %+v", g.ConsumerGroup)
		}
		if _, ok := b.Group(t.Context(), "gp_Pop"); ok {
			t.Error("a deleted retry topic is listed as a group")
		}
		if rows := b.Figures(t.Context())[0].Groups; len(rows) != 3 || rows[0].DelayMillis != -1 {
			t.Errorf("want three groups with an unknown delay, got %+v", rows)
		}
	})
}

func TestLagHistory(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders").orders(100, 0)
		b.stay(70 * time.Minute)
		one.set(func() { one.hangs = true })
		b.stay(5 * time.Minute)
		one.orders(200, 0).set(func() { one.hangs = false })
		b.stay(5 * time.Minute)
		sleep(10 * time.Minute)
		one.orders(300, 0)
		var lags []int64
		for _, sample := range b.group("g").LagHistory {
			lags = append(lags, gap)
			if sample.Lag != nil {
				lags[len(lags)-1] = *sample.Lag
			}
		}
		if len(lags) != 120 || !slices.Equal(slices.Compact(slices.Clone(lags)), []int64{100, gap, 200, gap, 300}) {
			t.Errorf("got %v", lags)
		}
	})
}

func TestTPSFollowsTraffic(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		for _, step := range []struct {
			tps    string
			offset int64
		}{{tps: "  "}, {tps: "0.0"}, {tps: "96.0", offset: 1440}, {tps: "0.0", offset: 1440}} {
			one.orders(step.offset, step.offset).set(func() { one.runtime["putTps"] = step.tps })
			b.stay(roundInterval - time.Second)
			if got := b.Figures(t.Context())[0].Runtime.Table["putTps"]; got != step.tps {
				t.Errorf("got TPS %q, want %q", got, step.tps)
			}
		}
		b.stay(time.Minute)
		one.count("runtime")
		b.stay(5 * time.Minute)
		if got := one.count("runtime"); got != 5 {
			t.Errorf("%d requests in 5 minutes at rest, want 5", got)
		}
	})
}

func TestGroupWithoutConsumersIsNeverFine(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders").orders(105, 100).conns["g"] = nil
		for _, want := range []string{"unknown", "offline"} {
			if g := b.group("g"); g.State != want {
				t.Errorf("got %s, want %s", g.State, want)
			}
			b.stay(roundInterval + time.Second)
		}
	})
}

func TestQueueStaysStuckOnSlave(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders").orders(500, 100)
		b.add("one", 1, "orders").orders(500, 100)
		b.stay(3 * time.Minute)
		one.set(func() { one.hangs = true })
		b.stay(25 * time.Second)
		if g := b.group("g"); g.State != "stuck" || g.StuckQueues != 1 || g.BrokerIssues[0].Source != fromSlave {
			t.Errorf("got %+v", g.ConsumerGroup)
		}
	})
}
