package remoting_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/neterr"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

const delay = 50 * time.Millisecond

// overloadSwitch simulates overload.
type overloadSwitch struct{ over atomic.Bool }

func (v *overloadSwitch) change() option {
	return with(func(s *remoting.Server) {
		s.Limits.OverloadDelay = delay
		s.SetOverloadCheck(v.over.Load)
	})
}

// turn sets the load and waits until the server has detected it.
func (v *overloadSwitch) turn(over bool) {
	v.over.Store(over)
	time.Sleep(remoting.LoadInterval)
	synctest.Wait()
}

func TestTooBusy(t *testing.T) {
	for _, c := range []struct {
		late, all, waiting uint64
		processors         int
		want               bool
	}{
		{0, 0, 0, 2, false},
		{0, 100, 10_000, 2, false},
		{100, 100, 10, 2, false}, // the machine is slow, but there are few requests
		{100, 100, 128, 2, true},
		{9, 100, 10_000, 2, false},
		{10, 100, 10_000, 2, true},
		{100, 100, 128, 4, false},
	} {
		if got := remoting.TooBusy(c.late, c.all, c.waiting, c.processors); got != c.want {
			t.Errorf("%+v: %v, want %v", c, got, c.want)
		}
	}
}

// busy returns the number of requests answered with SYSTEM_BUSY.
func (b *fixture) busy() (n uint64) {
	for _, a := range b.srv.Stats.Answers() {
		if a.Result == "busy" {
			n += a.Count
		}
	}
	return n
}

// Under overload every request except those of brokers is answered with SYSTEM_BUSY and changes
// nothing; brokers are served, including new ones.
func TestOverloadTurnsClientsAway(t *testing.T) {
	for _, h := range []wire.HeaderType{wire.JSONHeader, wire.BinaryHeader} {
		synctest.Test(t, func(t *testing.T) {
			var load overloadSwitch
			b := startPipes(t, load.change(), with(func(s *remoting.Server) { s.HeaderType = h }))
			defer b.prepare(t, badCase{name: "the state"})()
			known := b.client(h)
			succeed(t, known, wire.GetRouteInfoByTopic, fields("topic", "T1"), nil)
			load.turn(true)
			if resp := call(t, known, wire.GetRouteInfoByTopic, fields("topic", "T1"), nil); resp.Code != int32(wire.SystemBusy) {
				t.Errorf("a lookup: %s, want SYSTEM_BUSY", formatResponse(resp))
			}
			if !b.srv.Overloaded() {
				t.Error("the server does not say that it is overloaded")
			}
			before := b.dump()
			turned := uint64(1)
			for _, c := range codeCases {
				if remoting.Senders[c.code] == remoting.Brokers {
					continue
				}
				// A connection's first lookup takes the general path, later ones the fast path.
				used := b.client(h)
				load.turn(false)
				succeed(t, used, wire.GetRouteInfoByTopic, fields("topic", "T1"), nil)
				load.turn(true)
				for _, client := range []*nstest.Client{used, b.client(h)} {
					resp := call(t, client, c.code, c.ext, []byte(c.body))
					if formatResponse(resp) != `2 "[OVERLOAD]system busy, start flow control for a while"` {
						t.Errorf("%v: %s, want SYSTEM_BUSY with the overload remark", c.code, formatResponse(resp))
					}
					turned++
				}
			}
			if after := b.dump(); after != before || len(b.conf.causes) > 0 {
				t.Errorf("what was turned away left a trace: %s", diffDumps(before, after))
			}
			if busy := b.busy(); busy != turned {
				t.Errorf("%d counted, %d turned away, want equal numbers", busy, turned)
			}
			// A broker that registers now is served, as are all other requests on its connection.
			r, c := newBroker("b9", "a9:1"), b.client(h)
			r.topics = topics("T8", "T9")
			r.register(t, c)
			succeed(t, c, wire.BrokerHeartbeat, r.identity(), nil)
			succeed(t, c, wire.GetBrokerClusterInfo, nil, nil)
			succeed(t, c, wire.GetRouteInfoByTopic, fields("topic", "T9"), nil)
			load.turn(false)
			succeed(t, known, wire.GetRouteInfoByTopic, fields("topic", "T9"), nil)
		})
	}
}

// Rejected requests are answered at once, including those already received. Then the server
// stops reading for a moment, so that immediate retries have no effect.
func TestTurnedAwayHaveToWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var load overloadSwitch
		b := startPipes(t, load.change())
		c := b.client(wire.JSONHeader)
		load.turn(true)
		began := time.Now()
		ask := func(n int) {
			t.Helper()
			var all []*wire.Command
			for i := range n {
				all = append(all, &wire.Command{Code: int32(wire.GetRouteInfoByTopic), Opaque: int32(i), Version: wire.V5_5_0, Ext: fields("topic", "T1")})
			}
			if err := c.Send(all...); err != nil {
				t.Fatal(err)
			}
			for i := range n {
				if resp, err := c.Receive(); err != nil || resp.Code != int32(wire.SystemBusy) || resp.Opaque != int32(i) {
					t.Fatalf("got %v, %v, want SYSTEM_BUSY with opaque %d", resp, err, i)
				}
			}
		}
		ask(10)
		if took := time.Since(began); took != 0 {
			t.Errorf("SYSTEM_BUSY took %s, want no wait", took)
		}
		ask(1)
		if took := time.Since(began); took != delay {
			t.Errorf("the next came after %s, want %s", took, delay)
		}
		if _, err := c.Receive(); !errors.Is(err, io.EOF) {
			t.Errorf("after the second refusal: %v, want the end of the connection", err)
		}
	})
}

// alwaysOverloaded runs a server on loopback that refuses all clients.
func alwaysOverloaded(t *testing.T) *fixture {
	t.Helper()
	var load overloadSwitch
	load.over.Store(true)
	b := startTCP(t, load.change())
	for began := time.Now(); !b.srv.Overloaded(); time.Sleep(remoting.LoadInterval) {
		if time.Since(began) > waitTimeout {
			t.Fatal("the server is not overloaded")
		}
	}
	return b
}

// A client that has sent more than the server reads gets its responses and an orderly close, not a reset.
func TestRefusedClientIsClosedWithoutReset(t *testing.T) {
	c := alwaysOverloaded(t).client(wire.JSONHeader)
	call(t, c, wire.GetBrokerClusterInfo, nil, nil)
	// The server's next read, of 16 KiB, ends between two requests and leaves the remaining requests unread.
	const frameSize, requests = 256, 80
	lookup := wire.Request(wire.GetRouteInfoByTopic, fields("topic", "T1"), nil)
	frame, err := lookup.AppendTo(nil, wire.JSONHeader)
	if err != nil {
		t.Fatal(err)
	}
	lookup.Body = make([]byte, frameSize-len(frame))
	if err := c.Send(slices.Repeat([]*wire.Command{lookup}, requests)...); err != nil {
		t.Fatal(err)
	}
	responses := 0
	resp, err := c.Receive()
	for ; err == nil; resp, err = c.Receive() {
		if resp.Code != int32(wire.SystemBusy) {
			t.Fatalf("got %s, want SYSTEM_BUSY", formatResponse(resp))
		}
		responses++
	}
	if !errors.Is(err, io.EOF) || responses == 0 {
		t.Errorf("%d responses to %d requests, then %v; want some, then a regular end", responses, requests, err)
	}
}

// A broker may begin a connection with requests that clients send too.
func TestRefusedBrokerStaysConnected(t *testing.T) {
	r := newBroker("b9", "a9:1")
	r.topics = topics("T8", "T9")
	clusters, err := wire.Request(wire.GetBrokerClusterInfo, nil, nil).AppendTo(nil, wire.JSONHeader)
	if err != nil {
		t.Fatal(err)
	}
	registration, err := wire.Request(wire.RegisterBroker, r.ext(), r.body()).AppendTo(nil, wire.JSONHeader)
	if err != nil {
		t.Fatal(err)
	}
	// All of the registration, or its beginning, arrives with the second refused request.
	for _, cut := range []int{len(registration), 10} {
		synctest.Test(t, func(t *testing.T) {
			var load overloadSwitch
			c := startPipes(t, load.change()).client(wire.JSONHeader)
			load.turn(true)
			exchange := func(send []byte, want wire.ResponseCode) {
				t.Helper()
				if len(send) > 0 {
					if err := c.Write(send); err != nil {
						t.Fatal(err)
					}
				}
				if resp, err := c.Receive(); err != nil || resp.Code != int32(want) {
					t.Fatalf("%v, %v; want %v", resp, err, want)
				}
			}
			exchange(clusters, wire.SystemBusy)
			exchange(slices.Concat(clusters, registration[:cut]), wire.SystemBusy)
			exchange(registration[cut:], wire.Success)
			exchange(clusters, wire.Success)
		})
	}
}

// Many clients at once on a real port: each request is answered, with a route or with SYSTEM_BUSY,
// until a refused client is closed, and no heartbeat is missed.
func TestStampede(t *testing.T) {
	nstest.Slow(t, "connects hundreds of clients")
	b := startTCP(t, withLimits(func(l *remoting.Limits) { l.OverloadDelay = time.Millisecond }))
	const brokers, clients, rounds, batch = 10, 300, 10, 16
	names := make([]string, 0, brokers)
	var beats sync.WaitGroup
	stop := make(chan struct{})
	for i := range brokers {
		r := newBroker(fmt.Sprint("broker-", i), fmt.Sprint("10.0.0.", i, ":10911"))
		r.topics = topics("T1", "T2")
		c := b.client(wire.JSONHeader)
		r.register(t, c)
		names = append(names, r.addr)
		beats.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
				}
				if resp, err := c.Call(wire.BrokerHeartbeat, r.identity(), nil); err != nil || resp.Code != int32(wire.Success) {
					t.Errorf("a heartbeat: %v, %v, want SUCCESS", resp, err)
					return
				}
				runtime.Gosched()
			}
		})
	}
	var asking sync.WaitGroup
	var mu sync.Mutex
	got := map[int32]int{}
	var unasked atomic.Int64 // requests not sent because the client was disconnected
	for range clients {
		c := b.client(wire.JSONHeader)
		asking.Go(func() {
			answered, refused := 0, false
			for range rounds {
				var all []*wire.Command
				for i := range batch {
					all = append(all, &wire.Command{Code: int32(wire.GetRouteInfoByTopic), Opaque: int32(i), Version: wire.V5_5_0, Ext: fields("topic", "T1")})
				}
				if err := c.Send(all...); err != nil {
					t.Error(err)
					return
				}
				for range batch {
					resp, err := c.Receive()
					if refused && (errors.Is(err, io.EOF) || neterr.IsReset(err)) {
						unasked.Add(int64(rounds*batch - answered))
						return
					}
					if err != nil {
						t.Error(err)
						return
					}
					answered++
					refused = resp.Code == int32(wire.SystemBusy)
					mu.Lock()
					got[resp.Code]++
					mu.Unlock()
				}
			}
		})
	}
	asking.Wait()
	close(stop)
	beats.Wait()
	if n := got[0] + got[int32(wire.SystemBusy)] + int(unasked.Load()); n != clients*rounds*batch {
		t.Errorf("answers by code: %v, want SUCCESS or SYSTEM_BUSY for every request sent", got)
	}
	if n := b.busy(); n != uint64(got[int32(wire.SystemBusy)]) {
		t.Errorf("%d counted as turned away, %v answered, want the number of SYSTEM_BUSY responses", n, got)
	}
	for _, addr := range names {
		if b.reg.Snapshot().Live("c1", addr) == nil && b.reg.Snapshot().Live("c", addr) == nil {
			t.Errorf("%s has gone, want it registered", addr)
		}
	}
	t.Logf("answers by code: %v", got)
}

func TestHeaderBeforeBody(t *testing.T) {
	cmd := &wire.Command{Code: int32(wire.RegisterBroker), Ext: fields("brokerName", "b"), Body: []byte("body")}
	for _, h := range []wire.HeaderType{wire.JSONHeader, wire.BinaryHeader} {
		frame, err := cmd.AppendTo(nil, h)
		if err != nil {
			t.Fatal(err)
		}
		end := 8 + int(binary.BigEndian.Uint32(frame[4:])&wire.MaxHeader)
		for n := range frame {
			f, _, _, err := wire.SplitFrame(frame[:n], 0)
			found := f.Header != nil
			if err != nil || found != (n >= end) {
				t.Fatalf("%d bytes of a frame whose header ends at %d: %v, %v", n, end, found, err)
			}
			var got wire.Command
			if found && (got.Decode(f) != nil || got.Code != int32(wire.RegisterBroker) || got.Body != nil || !strings.HasPrefix(formatResponse(&got), "103")) {
				t.Errorf("got %+v, want the header of REGISTER_BROKER without a body", got)
			}
		}
	}
}
