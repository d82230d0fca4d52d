package traffic

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"regexp"
	"slices"
	"testing"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/registry"
)

// answer returns the error of a broker that answers with a code and a body that is no JSON.
func answer(t *testing.T, code int) error { return answerWithin(t, code, 0) }

// answerWithin is like answer, with a limit for the frame.
func answerWithin(t *testing.T, code, maxFrame int) error {
	client, server := net.Pipe()
	var o brokers.Options
	o.MaxFrame = maxFrame
	o.Dial = func(context.Context, string, string) (net.Conn, error) { return client, nil }
	b := brokers.New("a:1", o)
	defer b.Close()
	go func() {
		size := make([]byte, 4)
		io.ReadFull(server, size)
		request := make([]byte, binary.BigEndian.Uint32(size))
		io.ReadFull(server, request)
		header := fmt.Appendf(nil, `{"code":%d,"flag":1,%s}`, code, regexp.MustCompile(`"opaque":\d+`).Find(request))
		frame := binary.BigEndian.AppendUint32(nil, uint32(4+len(header)+1))
		frame = binary.BigEndian.AppendUint32(frame, uint32(len(header)))
		server.Write(append(append(frame, header...), '?'))
	}()
	_, err := b.Positions(t.Context())
	if !brokers.Answered(err) && !brokers.TooLarge(err) {
		t.Fatalf("got %v, want an error that the broker answered", err)
	}
	return err
}

func TestStatesOfBrokers(t *testing.T) {
	for _, c := range []struct {
		dueTopic string
		err      error
		want     string
	}{
		{"positions", answer(t, 16), "denied"},
		{"positions", answer(t, 2), "busy"},
		{"positions", answer(t, 1), "busy"},
		{"runtime", answer(t, 0), "busy"},
		{"runtime", answer(t, 16), "denied"},
		{"ends", answer(t, 2), "busy"},
		{"ends", answer(t, 16), "ok"},
		{"ends", answer(t, 0), "ok"},
		{"connections", answer(t, 1), "ok"},
		{"delay", answer(t, 1), "ok"},
		{"ends", errors.New("timeout"), "unreachable"},
	} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders")
			one.topic("orders", 100)
			one.commit("orders", "g", 10)
			b.stay(time.Minute)
			one.topic("orders", 150)
			one.commit("orders", "g", 20)
			one.set(func() { one.errs[c.dueTopic] = c.err })
			got := "ok"
			for range 15 {
				b.stay(5 * time.Second)
				if s := b.Brokers(t.Context())[0]; s.State != "ok" {
					got = s.State
				}
			}
			if got != c.want {
				t.Errorf("%s: %v: the broker is %s, want %s", c.dueTopic, c.err, got, c.want)
			}
		})
	}
}

// TestRefusedTopic checks that refused requests about single topics or groups leave the other figures intact.
func TestRefusedTopic(t *testing.T) {
	refusal := answer(t, 1)
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "bills", "orders", "secret")
		for _, topic := range []string{"bills", "orders", "secret"} {
			one.topic(topic, 1_000_000)
		}
		one.commit("orders", "g", 10)
		one.set(func() { one.errs["secret"], one.errs["h"] = refusal, refusal })
		b.stay(time.Minute)
		one.commit("orders", "h", 10)
		one.set(func() { one.errs["orders"] = refusal })
		for i := range int64(8) {
			one.commit("orders", "g", 11+i)
			b.stay(15 * time.Second)
			if lag := b.Groups(t.Context())[0].Lag; lag != 999_990 {
				t.Fatalf("lag %d after a refusal, want that of before", lag)
			}
		}
		one.set(func() { delete(one.errs, "orders") })
		for range 20 {
			b.stay(15 * time.Second)
			for _, topic := range b.Topics(t.Context()) {
				if (topic.MissingBrokers != nil) != (topic.Topic == "secret") || topic.InPerSecond != nil && *topic.InPerSecond != 0 {
					t.Fatalf("got %+v", topic)
				}
			}
		}
		if lag := b.Groups(t.Context())[0].Lag; lag != 999_982 {
			t.Errorf("lag %d after the refusals ended", lag)
		}
	})
}

// TestBusyBroker checks that figures remain, however long the broker refuses.
func TestBusyBroker(t *testing.T) {
	busy := answer(t, 2)
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.topic("orders", 100)
		one.commit("orders", "g", 10)
		b.stay(time.Minute)
		one.set(func() { one.err = busy })
		b.stay(time.Hour)
		if g := b.Groups(t.Context())[0]; g.Lag != 90 || g.MissingBrokers != nil || time.Since(g.ReadAt.Time) < 59*time.Minute {
			t.Errorf("got %+v", g)
		}
	})
}

// TestLostBroker checks that figures of a broker that no longer answers are not shown as current.
func TestLostBroker(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.topic("orders", 100)
		one.set(func() { one.runtime["putTps"] = "4000 4000 4000" })
		b.stay(time.Minute)
		one.set(func() { one.err = errors.New("connection refused") })
		b.stay(10 * time.Minute)
		if f := b.Figures(t.Context())[0]; f.State != "unreachable" || len(f.Runtime.Table) > 0 || !f.Topics["orders"].Stale {
			t.Errorf("got %+v", f)
		}
	})
}

// TestBrokerLeft checks that messages on a broker that left are not taken for consumed.
func TestBrokerLeft(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one, two := b.add("one", 0, "orders"), b.add("two", 0, "orders")
		one.topic("orders", 100)
		one.commit("orders", "g", 100)
		two.topic("orders", 1000)
		two.commit("orders", "g", 0)
		one.online("g", "orders")
		two.online("g", "orders")
		b.stay(time.Minute)
		if _, err := b.reg.Remove("two", 0, registry.Claim{Force: true}, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		b.left = map[string][]string{"orders": {"two"}}
		b.stay(time.Minute)
		if g := b.Groups(t.Context())[0]; g.State != "unknown" || !g.Stale || g.Lag != 1000 {
			t.Errorf("got %+v", g)
		}
		if x := b.Topics(t.Context())[0]; !x.Stale {
			t.Errorf("got %+v", x)
		}
		one.topic("orders", 900)
		b.stay(5 * time.Minute) // it was at rest
		if g := b.Groups(t.Context())[0]; g.State != "stuck" {
			t.Errorf("with what is known, got %+v", g)
		}
	})
}

// TestClockSetBack checks that topics are still read although the last reading seems to be in the future.
func TestClockSetBack(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.topic("orders", 100)
		one.commit("orders", "g", 100)
		b.stay(time.Minute)
		m := b.view().masters["one"]
		moveToFuture := func() {
			r := *m.reading("orders")
			r.at += time.Hour.Milliseconds()
			r.next += uint32(time.Hour.Seconds())
			m.put("orders", &r)
		}
		one.set(func() { one.nextRound = moveToFuture })
		one.topic("orders", 5000)
		b.stay(time.Minute)
		if g := b.Groups(t.Context())[0]; g.Lag != 4900 || time.Until(g.ReadAt.Time) > 0 {
			t.Errorf("got %+v", g)
		}
	})
}

// TestCandidate has a member that waits for its role beside the master, as DLedger brokers do.
func TestCandidate(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		b.add("one", -1)
		one.topic("orders", 100)
		b.stay(time.Minute)
		if all := b.Brokers(t.Context()); len(all) != 1 || all[0].State != "ok" || len(all[0].Slaves) > 0 {
			t.Errorf("got %+v", all)
		}
	})
}

// TestPauseWithoutInterest checks that rates are not those of a time when nobody looked.
func TestPauseWithoutInterest(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.topic("orders", 1_000_000)
		one.commit("orders", "g", 0)
		b.stay(time.Minute)
		sleep(interest)
		one.commit("orders", "g", 100_000)
		sleep(8 * time.Minute)
		if g := b.Groups(t.Context())[0]; g.Lag != 900_000 || g.OutPerSecond != nil {
			t.Errorf("got %+v, want no rate yet", g)
		}
		b.stay(16 * time.Second)
		if g := b.Groups(t.Context())[0]; g.OutPerSecond == nil || *g.OutPerSecond != 0 {
			t.Errorf("got %+v, want 0 per second", g)
		}
	})
}

func TestFullDisks(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		for name, used := range map[string]string{"one": "0.91", "two": "0.89", "three": "0.95"} {
			broker := b.add(name, 0, "orders")
			broker.set(func() { broker.runtime = map[string]string{"commitLogDiskRatio": used} })
		}
		if full := b.FullDisks(); full != nil {
			t.Errorf("before anybody asked: %q", full)
		}
		b.Brokers(t.Context())
		if full := b.FullDisks(); !slices.Equal(full, []string{"one", "three"}) {
			t.Errorf("got %q", full)
		}
	})
}

func TestAbsurdFigures(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.set(func() {
			one.runtime = map[string]string{"putTps": "Infinity 0.0", "putLatency99": "NaN", "commitLogDiskRatio": "0.5", "bootTimestamp": "1e300"}
			one.ends["orders"] = []brokers.QueueEnds{{QueueID: 0, Min: math.MinInt64, Max: math.MaxInt64}, {QueueID: 1, Max: math.MaxInt64}, {QueueID: 2, Max: 100}}
		})
		one.commit("orders", "g", math.MaxInt64, 5, 10)
		text, err := json.Marshal(b.Brokers(t.Context()))
		if err != nil || !bytes.Contains(text, []byte(`"diskUsed":0.5`)) || bytes.Contains(text, []byte("startedAt")) {
			t.Errorf("got %s, %v", text, err)
		}
		if g := b.Groups(t.Context())[0]; g.Lag != 90 {
			t.Errorf("lag %d, want that of the queue that can be true", g.Lag)
		}
	})
}

// TestManyConsumers has a broker that tells of absurdly many consumers.
func TestManyConsumers(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.topic("orders", 100)
		for i := range 100 {
			group := fmt.Sprint("g", i)
			one.commit("orders", group, 10)
			one.set(func() { one.conns[group] = &brokers.Connections{Clients: make([]brokers.Client, 5000)} })
		}
		b.stay(5 * time.Minute)
		consumers := 0
		for _, g := range b.Groups(t.Context()) {
			if g.Clients != nil {
				consumers += *g.Clients
			}
		}
		if consumers == 0 || consumers > maxConsumers {
			t.Errorf("%d consumers are remembered", consumers)
		}
	})
}

// TestManyQueuesAndGroups has small answers whose product is large.
func TestManyQueuesAndGroups(t *testing.T) {
	ends, groups := make([]brokers.QueueEnds, 20_000), make([]brokers.GroupPositions, 20_000)
	for i := range ends {
		ends[i].QueueID = int32(i)
	}
	for i := range groups {
		groups[i].Group = fmt.Sprint("g", i)
	}
	for _, queues := range []int{1, 20_000} {
		r := newReading(groups, ends[:queues])
		if n := len(r.groups) * len(r.queues); n == 0 || n > maxPositions || len(r.groups) > 4096 {
			t.Errorf("%d queues: %d groups and %d positions are kept", queues, len(r.groups), n)
		}
	}
}
