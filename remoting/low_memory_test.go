package remoting_test

import (
	"bytes"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

// newBulkyBroker returns a broker whose registration has more than 100 KB.
func newBulkyBroker(name, addr string) broker {
	r := newBroker(name, addr)
	for i := range 1000 {
		r.topics = append(r.topics, topic(fmt.Sprint("a-topic-with-a-name-of-some-length-", i), 8, 6))
	}
	return r
}

// registersSoon registers a changed list of topics and checks that the response comes in time.
func (r *broker) registersSoon(t *testing.T, c *nstest.Client, within time.Duration) {
	t.Helper()
	r.counter++
	r.topics = append(r.topics, topic(fmt.Sprint("new-", r.counter), 8, 6))
	began := time.Now()
	r.register(t, c)
	if took := time.Since(began); took > within {
		t.Errorf("the registration was answered after %v, want at most %v", took, within)
	}
}

// Many connections begin large registrations and stop. A live broker is served at once, and a new broker as soon as
// the stalled connections have been closed.
func TestStalledRegistrations(t *testing.T) {
	nstest.Slow(t, "sends many large requests")
	for _, have := range []int{70 << 10, most - 1} {
		synctest.Test(t, func(t *testing.T) {
			b := startPipes(t, withLimits(func(l *remoting.Limits) { l.Memory = 16 * smallFrame }))
			live, c := newBulkyBroker("live", "a:1"), b.dialFrom("10.9.0.1")
			live.register(t, c)
			stalled := b.tapsFrom(t, 300, "10.0.0.1")
			for _, p := range stalled {
				p.send(t, partialFrame(most, have))
			}
			if used := b.srv.MemoryUsed(); used > 20*smallFrame {
				t.Errorf("%d bytes are used, want at most %d", used, 20*smallFrame)
			}
			live.registersSoon(t, c, 0)
			fresh := newBulkyBroker("new", "a:2")
			fresh.registersSoon(t, b.dialFrom("10.9.0.2"), 10*time.Second)
			time.Sleep(100 * time.Second)
			live.registersSoon(t, c, 0)
			time.Sleep(time.Minute)
			for i, p := range stalled {
				if !p.ended() {
					t.Fatalf("connection %d still stalls, want it closed", i)
				}
			}
			if used := b.srv.MemoryUsed(); used != 0 {
				t.Errorf("%d bytes are still used, want 0", used)
			}
		})
	}
}

// The body takes no memory if the sender has no right to send the request, or if the request has no use for a body.
// The connection stays usable.
func TestUnusedBodiesAreDiscarded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t, withAllowlists(false), withMemory())
		for name, head := range map[string]string{
			"refused": registerHead, "unknown": goodHead, "invalid": "{",
			"a list": `{"code":106,"flag":0,"language":"JAVA","opaque":424242,"version":513}`,
		} {
			frame := rawFrame(0, []byte(head), bytes.Repeat([]byte("x"), most))
			p := newRecordingClient(b.ln.(*pipeListener).dial(nil))
			defer p.close()
			wantAnswers(t, name, p, frame[:most-100], 0)
			if used := b.srv.MemoryUsed(); used > 64<<10 {
				t.Errorf("%s: %d bytes are used, want at most 64 KiB", name, used)
			}
			if name == "invalid" {
				if _, over := p.send(t, frame[most-100:]); !over {
					t.Error("a connection with an invalid header is open")
				}
				continue
			}
			wantAnswers(t, name+", the rest", p, frame[most-100:], 1)
			wantAnswers(t, name+", the next request", p, rawFrame(0, []byte(goodHead), nil), 1)
		}
	})
}

// Clients that do not read large responses are closed when they use too much memory, and not
// before. The same response over many connections counts once.
func TestUnreadResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t, withMemory())
		live, c := newBulkyBroker("live", "a:1"), b.dialFrom("10.9.0.1")
		for range 2 {
			live.topics = append(live.topics, newBulkyBroker("", "").topics...)
		}
		for i := range live.topics {
			live.topics[i].Name += fmt.Sprint("-", i)
		}
		live.register(t, c)
		ask := func() {
			p := b.dialFrom("10.9.0.2")
			if err := p.Send(wire.Request(wire.GetTopicsByCluster, fields("cluster", live.cluster), nil)); err != nil {
				t.Fatal(err)
			}
		}
		for range 20 {
			ask()
		}
		time.Sleep(20 * time.Second)
		synctest.Wait()
		if open := b.srv.Open(); open != 21 {
			t.Errorf("%d connections are open although there is memory, want 21", open)
		}
		for range 20 {
			live.registersSoon(t, c, 0) // makes a new list
			ask()
		}
		time.Sleep(3 * time.Second)
		synctest.Wait()
		if used := b.srv.MemoryUsed(); used > 2*smallFrame {
			t.Errorf("%d bytes are used, want at most %d", used, 2*smallFrame)
		}
		live.registersSoon(t, c, 0)
		b.log.wants(t, "memory is short", "err", "stalled", "peer", "10.9.0.2")
	})
}

// However many clients request large responses at the same time and read nothing, the memory is bounded from the
// start.
func TestManyUnreadResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t, withMemory())
		live, c := newBroker("live", "a:1"), b.dialFrom("10.9.0.1")
		live.register(t, c)
		var batch []byte
		for range 90 {
			var err error
			if batch, err = wire.Request(wire.GetRouteInfoByTopic, fields("topic", "T-live"), nil).AppendTo(batch, wire.JSONHeader); err != nil {
				t.Fatal(err)
			}
		}
		for range 200 {
			if err := b.dialFrom("10.9.0.2").Write(batch); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			if used := b.srv.MemoryUsed(); used > 5*smallFrame/2 {
				t.Fatalf("%d bytes are used, want at most %d", used, 5*smallFrame/2)
			}
		}
		live.registersSoon(t, c, 0)
	})
}

// Serving a request with a long header takes much more memory than the header itself. That memory is charged to the
// budget.
func TestLongHeaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t, withMemory())
		var during int64
		b.conf.update = func(string) ([]string, error) {
			during = b.srv.MemoryUsed()
			return nil, nil
		}
		const size = 900_000
		succeed(t, b.client(wire.JSONHeader), wire.UpdateNamesrvConfig, fields("x", strings.Repeat("x", size)), []byte("a=b"))
		synctest.Wait()
		if after := b.srv.MemoryUsed(); during < 8*size || after > 0 {
			t.Errorf("%d bytes were counted while it was served, and %d after that, want at least %d and 0", during, after, 8*size)
		}
	})
}

// Brokers that are registered have a slot for decoding that others cannot take, and go first.
func TestSlotsByRank(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // for one slot
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		live, c := newLargeBroker("live", "a:1"), b.client(wire.JSONHeader)
		live.register(t, c)
		changes := b.changes()
		done := b.srv.HoldAllSlots()
		for i := range 5 {
			r, other := newLargeBroker(fmt.Sprint("new", i), fmt.Sprint("b:", i)), b.client(wire.JSONHeader)
			if err := other.Send(wire.Request(wire.RegisterBroker, r.ext(), r.body())); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
		live.counter++
		live.topics = append(live.topics, topic("new", 4, 6))
		if err := c.Send(wire.Request(wire.RegisterBroker, live.ext(), live.body())); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		done()
		if first := await(t, changes, func(c *registry.Change) bool { return true }); len(first.Members) > 0 && first.Members[0].Broker != "live" {
			t.Errorf("first came %+v, want the registered broker first", first.Members)
		}
	})
}

// When the registry would exceed the memory limit, no more topics are accepted, but no broker leaves.
func TestNoMemoryForMoreTopics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		live, c := newBroker("live", "a:1"), b.client(wire.JSONHeader)
		live.register(t, c)
		more := func(used int64) wire.ResponseCode {
			t.Helper()
			b.srv.SetHeap(used, 100<<20)
			live.counter++
			live.topics = append(live.topics, topic(fmt.Sprint("new-", live.counter), 4, 6))
			return wire.ResponseCode(call(t, c, wire.RegisterBroker, live.ext(), live.body()).Code)
		}
		fresh, other := newBroker("new", "a:2"), b.client(wire.JSONHeader)
		if code := more(55 << 20); code != wire.Success {
			t.Errorf("a live broker gets %v, want SUCCESS", code)
		}
		if err := b.srv.CheckRoom(); err != nil {
			t.Errorf("before any refusal, the health check fails: %v", err)
		}
		if resp := call(t, other, wire.RegisterBroker, fresh.ext(), fresh.body()); resp.Code != int32(wire.SystemBusy) {
			t.Errorf("a new broker gets %s, want SYSTEM_BUSY", formatResponse(resp))
		}
		for range 10 {
			time.Sleep(time.Minute)
			if b.srv.CheckRoom() == nil {
				t.Error("the health check passes between two refusals")
			}
			b.reg.Sweep(time.Minute, registry.Cause{})
			if code := more(70 << 20); code != wire.SystemBusy {
				t.Errorf("a live broker gets %v, want SYSTEM_BUSY", code)
			}
		}
		if b.reg.Snapshot().Group("live") == nil || b.reg.Snapshot().Group("new") != nil {
			t.Error("the wrong broker is registered, want 'live' and not 'new'")
		}
		if code := more(0); code != wire.Success {
			t.Errorf("with memory again: %v, want SUCCESS", code)
		}
		time.Sleep(90 * time.Second)
		if err := b.srv.CheckRoom(); err != nil {
			t.Errorf("with memory again, the health check fails: %v", err)
		}
		// The REST API asks HasRoom.
		if b.srv.HasRoom(1<<30, func() bool { return false }) || b.srv.CheckRoom() == nil {
			t.Error("the health check passes after a REST service was refused")
		}
		// A compressed registration needs much more memory than its size.
		many := &wire.RegisterBody{}
		for i := range 10_000 {
			many.Topics = append(many.Topics, topic(fmt.Sprint("many-", i), 4, 6))
		}
		deflated := nstest.DeflatedRegister(many, wire.V5_5_0)
		b.srv.SetHeap(48<<20, 100<<20)
		if resp := call(t, b.client(wire.JSONHeader), wire.RegisterBroker, fresh.ext(), deflated); resp.Code != int32(wire.SystemBusy) {
			t.Errorf("10,000 topics in %d bytes get %s, want SYSTEM_BUSY", len(deflated), formatResponse(resp))
		}
	})
}

func TestRestoredBrokerHasTheRoomOfARegisteredOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		before, b := startPipes(t), startPipes(t)
		restored := newBroker("restored", "a:1")
		restored.register(t, before.client(wire.JSONHeader))
		if err := b.reg.Restore(before.reg.Snapshot().Image(), registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		wantCode := func(r broker, usedPercent int64, want wire.ResponseCode) {
			t.Helper()
			b.srv.SetHeap(usedPercent<<20, 100<<20)
			if resp := call(t, b.client(wire.JSONHeader), wire.RegisterBroker, r.ext(), r.body()); resp.Code != int32(want) {
				t.Errorf("with %d%% in use, %s gets %s, want %v", usedPercent, r.name, formatResponse(resp), want)
			}
		}
		wantCode(restored, 70, wire.SystemBusy)
		wantCode(newBroker("new", "a:2"), 55, wire.SystemBusy)
		wantCode(restored, 55, wire.Success)
	})
}
