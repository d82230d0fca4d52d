package traffic

import (
	"context"
	"maps"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/console/brokers"
)

// subscribing is a broker whose clients tell their subscriptions, by client ID.
type subscribing struct {
	*fake
	topics map[string]brokers.Subscriptions
}

func (s subscribing) Subscriptions(ctx context.Context, _, clientID string) (brokers.Subscriptions, error) {
	if err := s.ask(ctx, "subscriptions", clientID); err != nil {
		return nil, err
	}
	return maps.Clone(s.topics[clientID]), nil
}

// withSubscribers adds a broker on which group g has two clients, a and b, and does not move.
func (b *bed) withSubscribers(topics map[string]brokers.Subscriptions) *fake {
	one := b.add("one", 0, "orders").orders(500, 100)
	one.conns["g"] = &brokers.Connections{Push: true, Clients: []brokers.Client{javaClient("a", ""), javaClient("b", "")}}
	connect := b.opts.Connect
	b.opts.Connect = func(addr string) Broker {
		connect(addr)
		return subscribing{fake: one, topics: topics}
	}
	return one
}

func (b *bed) wantGroup(state, attention string) {
	b.t.Helper()
	if g := b.group("g"); g.State != state || g.Attention != attention {
		b.t.Errorf("want state %q and attention %q, got %+v", state, attention, g.ConsumerGroup)
	}
}

func TestDifferentSubscriptionsAreNamed(t *testing.T) {
	for want, second := range map[string]brokers.Subscriptions{
		`a has "orders: A", b has "orders: B"`: {"orders": "B", "audit": "*"},
		`a has "audit: *", b has "audit: -"`:   {"orders": "A"},
	} {
		run(t, func(t *testing.T, b *bed) {
			one := b.withSubscribers(map[string]brokers.Subscriptions{"a": {"orders": "A", "audit": "*"}, "b": second})
			b.stay(3 * time.Minute)
			b.wantGroup("failing", "subscriptions-differ")
			if g := b.group("g"); !strings.HasSuffix(g.Reason, want) || g.StuckQueues != 0 || g.Consumers[1].Subscription == "" {
				t.Errorf("want %s, got %+v", want, g)
			}
			one.set(func() { one.conns["g"].Clients = []brokers.Client{javaClient("a", "")} })
			b.stay(2 * time.Minute)
			b.wantGroup("stuck", "stuck")
		})
	}
}

func TestEqualOrUnknownSubscriptionsAreNoFinding(t *testing.T) {
	for name, c := range map[string]struct {
		second   brokers.Subscriptions
		err      error
		requests int
	}{
		"equal":  {second: brokers.Subscriptions{"orders": "A", "%RETRY%g": "*"}, requests: 2},
		"untold": {requests: 2},
		"denied": {err: answer(t, 16), requests: 1},
	} {
		run(t, func(t *testing.T, b *bed) {
			one := b.withSubscribers(map[string]brokers.Subscriptions{"a": {"orders": "A"}, "b": c.second})
			one.errs["subscriptions"] = c.err
			b.stay(20 * time.Minute)
			b.wantGroup("stuck", "stuck")
			if n, state := one.count("subscriptions"), b.Brokers(t.Context())[0].State; n != c.requests || state != "ok" {
				t.Errorf("%s: %d requests, broker %s", name, n, state)
			}
		})
	}
}

func TestGrowingDLQIsNeverFine(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders", "%DLQ%g")
		for i := range int64(5) {
			one.orders(100*i, 100*i)
			one.set(func() { one.ends["%DLQ%g"] = []brokers.QueueEnds{{Max: 20 * i, Last: time.Now()}} })
			b.stay(roundInterval)
		}
		b.wantGroup("failing", "dead-letters")
		b.stay(recentDeath / 2)
		b.wantGroup("failing", "dead-letters")
		b.stay(recentDeath)
		b.wantGroup("fine", "")
	})
}

func TestOffsetAhead(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders").orders(75, 347)
		one.conns["g"] = nil
		b.stay(time.Minute)
		b.wantGroup("offline", "offset-ahead")
		one.online("g", "orders")
		b.stay(7 * time.Minute)
		b.wantGroup("failing", "offset-ahead")
		one.orders(75, 75)
		b.stay(time.Minute)
		b.wantGroup("fine", "")
	})
}

// In the overview, a cause replaces the warning about skipped messages, and the advice to reset the offsets.
func TestGroupWithAnOffsetAheadIsNotToldToStartItsConsumers(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.topic("orders", 75, 500)
		one.commit("orders", "g", 347, 100)
		b.stay(2 * time.Minute)
		b.wantGroup("offline", "offset-ahead")
		if cause := b.group("g").Cause; cause != nil {
			t.Errorf("the advice is %q, although consumers would skip messages", cause.Help.Text)
		}

		one.commit("orders", "g", 0, 0)
		b.stay(2 * time.Minute)
		b.wantGroup("offline", "offline")
		if cause := b.group("g").Cause; cause == nil || cause.Code != noClients {
			t.Errorf("after a reset of the offsets, the cause is %+v, want %s", cause, noClients)
		}
	})
}

func TestOffsetAheadOfASlaveIsNoFinding(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders")
		b.add("one", 1).orders(75, 80).version = "4.9.7"
		b.remove("one")
		b.stay(time.Minute)
		b.wantGroup("fine", "")
	})
}

func TestIdleGroupWhileItsBrokerRestarts(t *testing.T) {
	for _, returns := range []bool{true, false} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders").orders(100, 100)
			b.stay(2 * time.Minute)
			one.set(func() { one.conns["g"] = nil })
			for range 60 {
				if b.group("g").State == "fine" {
					b.stay(10 * time.Second)
				}
			}
			b.stay(45 * time.Second)
			if g := b.group("g"); g.State != "unknown" || g.Clients != nil {
				t.Errorf("got %+v", g.ConsumerGroup)
			}
			want := "offline"
			if returns {
				one.online("g", "orders")
				want = "fine"
			}
			b.stay(time.Minute)
			b.wantGroup(want, "")
		})
	}
}

func TestFirstEmptyListOfConsumersIsCheckedSoon(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders").orders(100, 100)
		one.conns["g"] = nil
		b.stay(30 * time.Second)
		one.online("g", "orders")
		b.stay(reconnectTime)
		b.wantGroup("fine", "")
	})
}

func TestPopGroupIsJudgedLikeOthers(t *testing.T) {
	for _, c := range []struct {
		lag              int64
		online           bool
		state, attention string
	}{
		{lag: 200, state: "offline", attention: "offline"},
		{lag: 200, online: true, state: "stuck", attention: "stuck"},
		{lag: 0, state: "popping"},
		{lag: 5, online: true, state: "popping"},
	} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders", "%RETRY%g_orders").orders(100+c.lag, 100)
			one.topic("%RETRY%g_orders", 1)
			one.commit("%RETRY%g_orders", "g", 1)
			if !c.online {
				one.conns["g"] = nil
			}
			b.stay(3 * time.Minute)
			b.wantGroup(c.state, c.attention)
		})
	}
}

func TestGroupOfProxiesIsNotListed(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		const topic = "DefaultHeartBeatSyncerTopic"
		one := b.add("one", 0, topic, "%RETRY%CID_"+topic)
		one.topic(topic, 30)
		one.commit(topic, "CID_"+topic, 5)
		b.stay(time.Minute)
		if all := b.Groups(t.Context()); len(all) > 0 {
			t.Errorf("got %+v", all)
		}
	})
}

func TestDeadConsumerOfQuietTopicIsNoticedSoon(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders").orders(103, 100)
		b.stay(30 * time.Second)
		one.set(func() { one.conns["g"] = nil })
		b.stay(90 * time.Second)
		b.wantGroup("offline", "offline")
	})
}

func TestLagCoversTheTopicsOfAllClients(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.withSubscribers(map[string]brokers.Subscriptions{"a": {"orders": "*"}, "b": {"audit": "*"}})
		one.conns["g"].Topics = []string{"audit"}
		b.stay(time.Minute)
		if g := b.group("g"); g.Lag != 400 {
			t.Errorf("got %+v", g.ConsumerGroup)
		}
	})
}
