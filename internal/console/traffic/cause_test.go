package traffic

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/registry"
)

const works, waits = "10.0.0.1@works", "10.0.0.2@waits" // client ids

// halves has the topic orders on two brokers. Group g keeps up on the first. The second gets 100 messages in each
// round, and the field consumed says how many of them g consumes.
type halves struct {
	*bed
	one, two *fake
	rounds   int64
	consumed int64
}

func queueOn(broker string) brokers.TopicQueue {
	return brokers.TopicQueue{Topic: "orders", Queue: brokers.Queue{Broker: broker}}
}

func newHalves(b *bed) *halves {
	h := &halves{bed: b, one: b.add("one", 0, "orders"), two: b.add("two", 0, "orders")}
	assigned := map[string]brokers.Assignment{works: {queueOn("one"): 0}, waits: {queueOn("two"): 80}}
	h.both(func(f *fake) {
		f.assigned, f.delay = assigned, time.Second
		f.conns["g"] = &brokers.Connections{Push: true, Topics: []string{"orders"}, Clients: []brokers.Client{
			javaClient(works, "10.0.0.1:1"), javaClient(waits, "10.0.0.2:1"),
		}}
	})
	return h
}

func (h *halves) both(change func(*fake)) {
	for _, f := range []*fake{h.one, h.two} {
		f.set(func() { change(f) })
	}
}

func (h *halves) play(rounds int, each func()) {
	for range rounds {
		h.rounds++
		h.one.topic("orders", 100*h.rounds)
		h.one.commit("orders", "g", 100*h.rounds)
		h.two.topic("orders", 100*h.rounds)
		h.two.commit("orders", "g", h.consumed*h.rounds)
		h.stay(roundInterval)
		each()
	}
}

// configure changes the topic orders on a broker.
func (b *bed) configure(broker string, spec registry.QueueSpec) {
	b.t.Helper()
	info := b.reg.Snapshot().Member(broker, 0).MemberInfo
	reg := registry.Registration{MemberInfo: info, Replace: true, Topics: registry.Topics{}}
	reg.Topics.Add("orders", registry.TopicConfig{QueueSpec: spec})
	reg.Topics.Add("TBW102", registry.TopicConfig{QueueSpec: spec})
	if _, err := b.reg.Register(reg, nil, registry.Cause{}); err != nil {
		b.t.Fatal(err)
	}
}

func TestCauses(t *testing.T) {
	denial, unsupported := answer(t, 16), answer(t, 3)
	for name, c := range map[string]struct {
		arrange    func(*halves)
		code, says string
		blamed     string // the client that is named as holding the stuck queue
	}{
		"no read permission": {
			arrange: func(h *halves) { h.configure("two", registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 2}) },
			code:    unreadableQueues, says: "no read permission on two",
		},
		"fewer read than write queues": {
			arrange: func(h *halves) { h.configure("two", registry.QueueSpec{WriteQueues: 4, Perm: 6}) },
			code:    unreadableQueues, says: "on two from 0 to 4",
		},
		"group not on the broker": {
			arrange: func(h *halves) { h.two.admitted = brokers.Admissions{} },
			code:    groupMissing, says: "does not exist on two",
		},
		"consumption disabled": {
			arrange: func(h *halves) { h.two.admitted = brokers.Admissions{"g": {Disabled: true}} },
			code:    groupDisabled, says: "consumeEnable",
		},
		"topic forbidden": {
			arrange: func(h *halves) { h.two.admitted = brokers.Admissions{"g": {Forbidden: []string{"orders"}}} },
			code:    groupDisabled, says: "forbidden to read orders",
		},
		"admission not revealed": {
			arrange: func(h *halves) { h.two.errs["admissions"] = unsupported },
			code:    unproven, says: "two has not said whether it admits", blamed: waits,
		},
		"clients cannot reach the broker": {
			arrange: func(h *halves) { h.two.conns["g"] = nil },
			code:    notConnected, says: "is connected to two",
		},
		"one id twice": {
			arrange: func(h *halves) { h.both(func(f *fake) { f.conns["g"].Clients[1].ID = works }) },
			code:    duplicateID, says: "the same id, " + works,
		},
		"no client lists the queue, as with pop": {
			arrange: func(h *halves) { h.one.assigned[waits] = brokers.Assignment{queueOn("one"): 0} },
			code:    unproven, says: "not known which clients hold",
		},
		"the holder is not asked": {
			arrange: func(h *halves) { h.both(func(f *fake) { f.conns["g"].Clients[1] = goClient(waits) }) },
			code:    unproven, says: "not known which clients hold",
		},
		"hanging client beside one that is not asked": {
			arrange: func(h *halves) { h.both(func(f *fake) { f.conns["g"].Clients[0] = goClient(works) }) },
			code:    clientStuck, says: "thread dump on 10.0.0.2", blamed: waits,
		},
		"frozen client beside one that is not asked": {
			arrange: func(h *halves) {
				h.both(func(f *fake) {
					f.errs[works] = errors.New("timeout")
					f.conns["g"].Clients[1] = goClient(waits)
				})
			},
			code: unproven, says: "not known which clients hold",
		},
		"frozen client": {
			arrange: func(h *halves) { h.both(func(f *fake) { f.errs[waits] = errors.New("timeout") }) },
			code:    unproven, says: "not known which clients hold",
		},
		"hanging client": {arrange: func(*halves) {}, code: clientStuck, says: "thread dump on 10.0.0.2", blamed: waits},
		"client that gets nothing": {
			arrange: func(h *halves) { h.one.assigned[waits][queueOn("two")] = 0 },
			code:    unproven, says: "its clients hold the queues", blamed: waits,
		},
		"slow client": {arrange: func(h *halves) { h.consumed = 20 }, code: clientSlow, says: "more slowly than they arrive"},
		"access control": {
			arrange: func(h *halves) {
				h.two.errs["assignment"], h.two.held = denial, map[string][]brokers.Queue{waits: {{Broker: "two"}}}
			},
			code: unproven, says: "its clients hold the queues", blamed: waits,
		},
		"access control, and a client without an offset": {
			arrange: func(h *halves) {
				h.two.errs["assignment"], h.two.held = denial, map[string][]brokers.Queue{works: {{Broker: "one"}}}
			},
			code: unproven, says: "not known which clients hold",
		},
	} {
		run(t, func(t *testing.T, b *bed) {
			h := newHalves(b)
			c.arrange(h)
			h.play(14, func() {
				if cause := b.group("g").Cause; cause != nil && cause.Code != unproven && cause.Code != c.code {
					t.Errorf("%s: round %d has the cause %s", name, h.rounds, cause.Code)
				}
			})
			g := b.group("g")
			if g.Cause == nil {
				t.Fatalf("%s: no cause in %+v", name, g.ConsumerGroup)
			}
			if text := g.Cause.What.Text + " " + g.Cause.Help.Text; g.Cause.Code != c.code || !strings.Contains(text, c.says) {
				t.Errorf("%s: got %s: %s", name, g.Cause.Code, text)
			}
			host, _, _ := strings.Cut(c.blamed, "@")
			if holder := g.Topics[0].Queues[1].ClientID; holder != c.blamed || strings.Join(g.StuckHosts, "") != host {
				t.Errorf("%s: names %q on %q, want %q", name, holder, g.StuckHosts, c.blamed)
			}
		})
	}
}

func TestClientsAreCutOffFromTheBrokerThatListedThem(t *testing.T) {
	refusal := answer(t, 1)
	for _, cutOff := range []string{"one", "two"} {
		run(t, func(t *testing.T, b *bed) {
			h := newHalves(b)
			other := map[string]*fake{"one": h.two, "two": h.one}[cutOff]
			other.errs["connections"] = refusal
			h.consumed = 100
			h.play(6, func() {})
			other.set(func() { clear(other.errs) })
			h.both(func(f *fake) {
				if f != other {
					f.conns["g"] = nil
				}
			})
			unlisted := 0
			h.play(12, func() {
				if clients := b.group("g").Clients; clients == nil || *clients != 2 {
					unlisted++
				}
			})
			if unlisted > 2 {
				t.Errorf("cut off from %s: the clients were missing for %d rounds", cutOff, unlisted)
			}
		})
	}
}

func TestClientThatStopsWhileItIsBehindIsNotSlow(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		h := newHalves(b)
		h.consumed = 20
		h.play(8, func() {})
		h.two.topic("orders", 100*h.rounds+200)
		b.stay(roundInterval)
		h.two.topic("orders", 100*h.rounds+400)
		b.stay(roundInterval)
		if g := b.group("g"); g.Cause == nil || g.Cause.Code == clientSlow {
			t.Errorf("got %+v, %+v", g.ConsumerGroup, g.Cause)
		}
	})
}

func TestHealthyGroupIsNotInspected(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		h := newHalves(b)
		h.consumed = 100
		h.play(20, func() {})
		for _, kind := range []string{"admissions", "assignment", "held", "delivered", "settings"} {
			if n := h.one.count(kind) + h.two.count(kind); n > 0 {
				t.Errorf("%d requests for %s", n, kind)
			}
		}
	})
}

func TestClientHangsFromItsFirstMessage(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders", "%RETRY%g")
		one.topic("orders", 30)
		one.online("g", "orders")
		one.conns["g"].Push, one.assigned = true, map[string]brokers.Assignment{"c1": {queueOn("one"): 30}}
		b.stay(longJob + 90*time.Second)
		if g := b.group("g"); g.Lag != 30 || g.State != "stuck" || !slices.Equal(g.StuckHosts, []string{"10.0.0.9"}) {
			t.Errorf("got %+v", g.ConsumerGroup)
		}
	})
}

func TestMissingMasterIsTheCauseRatherThanAClient(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders")
		slave := b.add("one", 1).orders(600, 100)
		slave.version, slave.assigned = "4.9.7", map[string]brokers.Assignment{"c1": {queueOn("one"): 30}}
		b.remove("one")
		b.stay(3 * time.Minute)
		if g := b.group("g"); g.State != "stuck" || g.Cause.Code != noMaster || g.StuckHosts != nil {
			t.Errorf("got %+v, %+v", g.ConsumerGroup, g.Cause)
		}
	})
}

func TestAHandfulOfMessagesCanBeStuck(t *testing.T) {
	for push, want := range map[bool]string{true: "stuck", false: ""} {
		run(t, func(t *testing.T, b *bed) {
			b.add("one", 0, "orders").orders(103, 100).conns["g"].Push = push
			b.stay(windowLength + 2*time.Minute)
			if g := b.group("g"); g.Attention != want {
				t.Errorf("push %v: %+v", push, g.ConsumerGroup)
			}
		})
	}
}

func TestDeletedGroup(t *testing.T) {
	for creates, want := range map[bool]string{true: "", false: "offline"} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders").orders(900, 30)
			one.conns["g"], one.createsGroups = nil, creates
			b.stay(time.Minute)
			if g := b.group("g"); g.Attention != "offline" || g.Cause.Code != noClients || !strings.Contains(g.Cause.Help.Text, "#change-a-group-or-a-queue") {
				t.Fatalf("before: %+v", g.ConsumerGroup)
			}
			one.set(func() { one.admitted = brokers.Admissions{} })
			b.stay(90 * time.Second)
			g := b.group("g")
			if g.Attention != want || want != "" && !strings.Contains(g.Cause.Help.Text, "#change-a-group-or-a-queue") {
				t.Errorf("the broker creates groups: %v: %+v, %+v", creates, g.ConsumerGroup, g.Cause)
			}
		})
	}
}

func TestMessagesInRemovedQueues(t *testing.T) {
	for name, c := range map[string]struct {
		offsets     []int64
		readsBefore bool
		lag         int64
	}{
		"with offsets":                 {offsets: []int64{500, 100}, lag: 400},
		"never consumed, but seen":     {offsets: []int64{500}, readsBefore: true, lag: 500},
		"drained":                      {offsets: []int64{500, 500}, readsBefore: true},
		"group began after the change": {offsets: []int64{500}},
	} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders").orders(500, 500)
			one.topic("orders", 500, 500)
			one.commit("orders", "g", c.offsets...)
			one.commit("orders", "retired", 500, 0)
			if c.readsBefore {
				b.stay(time.Second)
			}
			one.set(func() { one.listedQueues = 1 })
			b.configure("one", registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6})
			b.stay(3 * time.Minute)
			if g := b.group("g"); g.Lag != c.lag || (g.Cause != nil && g.Cause.Code == unreadableQueues) != (c.lag > 0) {
				t.Errorf("%s: %+v, %+v", name, g.ConsumerGroup, g.Cause)
			}
		})
	}
}

func TestOutdatedRouteProvesNothing(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.topic("orders", 500, 500)
		one.commit("orders", "g", 500, 100)
		b.configure("one", registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6})
		b.stay(3 * time.Minute)
		if g := b.group("g"); g.Cause == nil || g.Cause.Code != noClients {
			t.Errorf("the cause is %+v, want %s", g.Cause, noClients)
		}
	})
}

func TestBusyClientBesideAStuckOneIsNotSlow(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		h := newHalves(b)
		h.one.assigned[works][queueOn("one")] = 30
		for round := range int64(20) {
			end := 100 * (round + 1)
			h.one.topic("orders", end)
			h.one.commit("orders", "g", end-20-8*round)
			h.two.topic("orders", end)
			h.two.commit("orders", "g", 0)
			if b.stay(roundInterval); b.group("g").Cause != nil && b.group("g").Cause.Code == clientSlow {
				t.Fatalf("round %d: %+v", round, b.group("g").Cause)
			}
		}
		if cause := b.group("g").Cause; cause == nil || cause.Code != clientStuck {
			t.Errorf("the cause is %+v, want %s", cause, clientStuck)
		}
	})
}

func TestClientThatNeverRespondsIsLeftAlone(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		h := newHalves(b)
		h.consumed, h.two.errs["assignment"] = 20, errors.New("timeout")
		h.play(60, func() {})
		if n := h.two.count("assignment"); n != 2*maxUnanswered {
			t.Errorf("two clients got %d requests", n)
		}
		if g := b.group("g"); g.State != "falling-behind" || g.Cause.Code != unproven {
			t.Errorf("got %+v, %+v", g.ConsumerGroup, g.Cause)
		}
	})
}

func TestCauseNamesTheSameOfTwoHungClients(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		h := newHalves(b)
		h.one.assigned[works][queueOn("one")] = 80
		for round := range int64(6) {
			h.one.topic("orders", 100*round+100+50*(round%2))
			h.two.topic("orders", 100*round+125)
			h.one.commit("orders", "g", 0)
			h.two.commit("orders", "g", 0)
			b.stay(3 * time.Minute)
			if g := b.group("g"); len(g.StuckHosts) != 2 || !strings.Contains(g.Cause.What.Text, works) {
				t.Fatalf("round %d: %+v, %+v", round, g.ConsumerGroup, g.Cause)
			}
		}
	})
}

func TestDelayedMessagesArriveInARemovedQueue(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders").orders(500, 500)
		one.topic("orders", 500, 500)
		one.commit("orders", "g", 500, 500)
		one.listedQueues = 1
		b.configure("one", registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6})
		b.stay(3 * time.Minute)
		one.topic("orders", 500, 529)
		b.stay(2 * maxPause)
		if g := b.group("g"); g.Lag != 29 || g.Cause == nil || g.Cause.Code != unreadableQueues {
			t.Errorf("got %+v, %+v", g.ConsumerGroup, g.Cause)
		}
	})
}
