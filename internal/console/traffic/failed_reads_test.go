package traffic

import (
	"context"
	"testing"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/internal/testing/testenv"
	"fingerpost/registry"
)

// situation is a lasting state of a broker, with what the console must conclude from it.
type situation struct {
	arrange     func(*bed) *fake
	advance     func(f *fake, round int64) // may be nil
	isConcluded func(*bed) bool
}

var situations = map[string]situation{
	"stuck group": {
		arrange:     func(b *bed) *fake { return b.add("one", 0, "orders").orders(500, 100) },
		isConcluded: func(b *bed) bool { return b.group("g").Attention == "stuck" && b.group("g").Lag == 400 },
	},
	"different subscriptions": {
		arrange: func(b *bed) *fake {
			return b.withSubscribers(map[string]brokers.Subscriptions{"a": {"orders": "A"}, "b": {"orders": "B"}})
		},
		isConcluded: func(b *bed) bool { return b.group("g").Attention == "subscriptions-differ" },
	},
	"deleted group": {
		arrange: func(b *bed) *fake {
			one := b.add("one", 0, "orders").orders(900, 30)
			one.conns["g"], one.createsGroups, one.admitted = nil, true, brokers.Admissions{}
			return one
		},
		isConcluded: func(b *bed) bool { return b.group("g").Attention == "" || b.group("g").Attention == "incomplete" },
	},
	"unlisted job that fetches": {
		arrange: func(b *bed) *fake {
			one := b.add("one", 0, "orders").orders(200, 90)
			one.conns["g"], one.delivered = nil, 300
			return one
		},
		advance:     func(f *fake, round int64) { f.topic("orders", 200+75*round) },
		isConcluded: func(b *bed) bool { return b.group("g").State == "unknown" },
	},
	"undecided transactions": {
		arrange: func(b *bed) *fake {
			one := b.add("one", 0, halfTopic)
			one.topic(decisionTopic, 0)
			return one
		},
		advance:     func(f *fake, round int64) { f.topic(halfTopic, 50*round) },
		isConcluded: func(b *bed) bool { return b.broker().UndecidedSince != nil || b.broker().Stale },
	},
	"messages in a removed queue": {
		arrange: func(b *bed) *fake {
			one := b.add("one", 0, "orders").orders(500, 500)
			one.topic("orders", 500, 500)
			one.commit("orders", "g", 500, 100)
			one.listedQueues = 1
			b.configure("one", registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6})
			return one
		},
		isConcluded: func(b *bed) bool { return b.group("g").Lag == 400 },
	},
	"only a slave that has the offsets": {
		arrange: func(b *bed) *fake {
			b.add("one", 0, "orders")
			slave := b.add("one", 1).orders(500, 100)
			slave.version = "4.9.7"
			b.remove("one")
			return slave
		},
		isConcluded: func(b *bed) bool { return len(b.Groups(b.t.Context())) == 1 && b.group("g").Lag == 400 },
	},
}

// The console has its conclusion after settledRounds, and repeats each of its requests within checkedRounds.
const settledRounds, checkedRounds = 22, 10

// play returns how many requests the broker had got after each round, and whether the conclusion held.
func (s situation) play(t *testing.T, failures map[int]error) (requests []int, held bool) {
	held = true
	run(t, func(_ *testing.T, b *bed) {
		broker := s.arrange(b)
		broker.errsByNumber = failures
		for round := range int64(settledRounds + checkedRounds) {
			if s.advance != nil {
				s.advance(broker, round)
			}
			if round == 0 {
				b.stay(2 * time.Second) // so that no change falls into a round
			}
			b.stay(roundInterval)
			broker.set(func() { requests = append(requests, broker.asked["all"]) })
			held = held && (round < settledRounds || s.isConcluded(b))
		}
	})
	return requests, held
}

// failEachRequest checks that a failure in the first reading is made up for, and that a later one does not change
// the conclusion.
func failEachRequest(t *testing.T, err error) {
	for name, s := range situations {
		t.Run(name, func(t *testing.T) {
			requests, held := s.play(t, nil)
			if !held {
				t.Fatal("the conclusion is wrong without any failure")
			}
			for n := 1; n <= requests[len(requests)-1]; n++ {
				// A broker that denies a request from the start has access control, and is rarely asked again.
				isFirstReading := n <= requests[0] && !brokers.Denied(err)
				if !isFirstReading && n <= requests[settledRounds-1] {
					continue
				}
				if _, held := s.play(t, map[int]error{n: err}); !held {
					t.Errorf("the conclusion is wrong after request %d failed: %v", n, err)
				}
			}
		})
	}
}

func TestEachRequestIsRefusedOnce(t *testing.T) { failEachRequest(t, answer(t, 1)) }

func TestEachRequestFailsOnceInOtherWays(t *testing.T) {
	testenv.Long(t, "simulates days of readings")
	for name, err := range map[string]error{
		"busy": answer(t, 2), "denied": answer(t, 16), "unreadable": answer(t, 0), "timeout": context.DeadlineExceeded,
	} {
		t.Run(name, func(t *testing.T) { failEachRequest(t, err) })
	}
}

func TestFailedRequestDoesNotConfirmThatConsumersAreGone(t *testing.T) {
	busy := answer(t, 2)
	run(t, func(_ *testing.T, b *bed) {
		one := b.add("one", 0, "orders").orders(100, 100)
		b.stay(2 * time.Minute)
		one.set(func() { one.conns["g"] = nil })
		for end := time.Now().Add(2 * maxPause); b.group("g").State == "fine" && time.Now().Before(end); {
			b.stay(10 * time.Second)
		}
		one.set(func() { one.errs["connections"] = busy })
		b.stay(2 * reconnectTime)
		b.wantGroup("unknown", "")
		one.set(func() { clear(one.errs) })
		b.stay(3 * roundInterval)
		b.wantGroup("offline", "")
	})
}

func TestUndecidedTransactionsExpireWhileTheyCannotBeRead(t *testing.T) {
	denial, s := answer(t, 16), situations["undecided transactions"]
	run(t, func(t *testing.T, b *bed) {
		one := s.arrange(b)
		for round := range int64(settledRounds) {
			s.advance(one, round)
			b.stay(roundInterval)
		}
		one.set(func() { one.errs["max offset"] = denial })
		b.stay(maxPause + roundInterval)
		if since := b.broker().UndecidedSince; since != nil {
			t.Errorf("undecided since %v, want no finding", since)
		}
	})
}

func TestGroupIsMissingOnlyOnceItsBrokerHasAnsweredAboutSettings(t *testing.T) {
	for want, err := range map[string]error{unproven: answer(t, 2), groupMissing: answer(t, 16)} {
		run(t, func(t *testing.T, b *bed) {
			h := newHalves(b)
			h.two.admitted, h.two.errs["settings"] = brokers.Admissions{}, err
			h.play(14, func() {})
			if cause := b.group("g").Cause; cause == nil || cause.Code != want {
				t.Errorf("after %v: the cause is %+v, want %s", err, cause, want)
			}
		})
	}
}

// oneQueueOnly is a broker that refuses every request for more than one queue.
type oneQueueOnly struct {
	*fake
	refusal error
}

func (o oneQueueOnly) AllEnds(ctx context.Context, topic string, queues int32) ([]brokers.QueueEnds, error) {
	if queues > 1 {
		return nil, o.refusal
	}
	return o.fake.AllEnds(ctx, topic, queues)
}

func TestRemovedQueueThatStaysUnreadableHidesNoOther(t *testing.T) {
	refusal := answer(t, 1)
	run(t, func(t *testing.T, b *bed) {
		one := situations["messages in a removed queue"].arrange(b)
		one.listedQueues = 2
		b.configure("one", registry.QueueSpec{ReadQueues: 1, WriteQueues: 2, Perm: 6})
		b.opts.Connect = func(string) Broker { return oneQueueOnly{fake: one, refusal: refusal} }
		b.stay(time.Minute)
		one.set(func() { one.listedQueues = 1 })
		b.configure("one", registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6})
		one.topic("orders", 530, 500)
		b.stay(2 * time.Minute)
		if g := b.group("g"); g.Lag != 30 || g.Stale {
			t.Errorf("got %+v, want a current lag of 30", g.ConsumerGroup)
		}
	})
}
