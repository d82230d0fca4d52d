package remoting_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

func withNotices() option {
	return withRules(func(r *registry.Rules) { r.NotifyMinBrokerIDChanged = true })
}

// notice waits for the next notice to a broker.
func notice(tb testing.TB, b *nstest.Broker) wire.MinBrokerIDChange {
	tb.Helper()
	select {
	case n := <-b.Notices():
		return n
	case <-time.After(waitTimeout):
		tb.Fatal("no notice came")
		panic("not reached")
	}
}

// Real listeners are notified when a smaller id registers and when the smallest leaves.
func TestNotices(t *testing.T) {
	for _, h := range []wire.HeaderType{wire.JSONHeader, wire.BinaryHeader} {
		t.Run(fmt.Sprint(h), func(t *testing.T) {
			t.Parallel()
			b := startTCP(t, withNotices(), with(func(s *remoting.Server) { s.HeaderType = h }))
			var members [3]*nstest.Broker
			for id := 2; id >= 0; id-- {
				m := nstest.StartBroker(t, b.ln.Addr().String(), nstest.BrokerConfig{
					Cluster: "c", Name: "b", ID: int64(id), HAAddr: fmt.Sprint("ha:", id), EnableActingMaster: wire.BoolOf(true),
				})
				m.Topic("T", 4)
				m.Topic("U", 4)
				members[id] = m
				if _, err := nstest.Must(m.Register()); err != nil {
					t.Fatal(err)
				}
				want := wire.MinBrokerIDChange{MinBrokerID: int64(id), MinBrokerAddr: m.Addr(), HABrokerAddr: wire.TextOf(fmt.Sprint("ha:", id))}
				for _, other := range members[id+1:] {
					if got := notice(t, other); got != want {
						t.Errorf("id %d came: %+v, want %+v", id, got, want)
					}
				}
			}
			// The master leaves by a request, the next one by closing its connection.
			if _, err := nstest.Must(members[0].Unregister()); err != nil {
				t.Fatal(err)
			}
			want := wire.MinBrokerIDChange{MinBrokerID: 1, MinBrokerAddr: members[1].Addr(), OfflineBrokerAddr: wire.TextOf(members[0].Addr())}
			for _, m := range members[1:] {
				if got := notice(t, m); got != want {
					t.Errorf("id 0 left: %+v, want %+v", got, want)
				}
			}
			members[1].Disconnect()
			want = wire.MinBrokerIDChange{MinBrokerID: 2, MinBrokerAddr: members[2].Addr(), OfflineBrokerAddr: wire.TextOf(members[1].Addr())}
			if got := notice(t, members[2]); got != want {
				t.Errorf("id 1 disconnected: %+v, want %+v", got, want)
			}
			select {
			case n := <-members[0].Notices():
				t.Errorf("the broker that left got %+v, want no notice", n)
			default:
			}
		})
	}
}

// Without the setting there are no notices, and the loss of a member causes a notice only in a group with
// enableActingMaster.
func TestNoNotices(t *testing.T) {
	tests := map[string]struct {
		setting, acting bool
		came, left      uint64
	}{
		"setting off":                 {false, true, 0, 0},
		"group of 4.x":                {true, false, 1, 0},
		"setting on and group agrees": {true, true, 1, 1},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				world := newBrokers()
				b := startPipes(t, withRules(func(r *registry.Rules) { r.NotifyMinBrokerIDChanged = tt.setting }),
					with(func(s *remoting.Server) { s.SetDial(world.dial) }))
				defer world.wait()
				c, master := b.client(wire.JSONHeader), b.client(wire.JSONHeader)
				r := broker{cluster: "c", name: "b", id: 1, addr: "s:1", topics: topics("T", "U"), counter: 1}
				if tt.acting {
					r.acting = wire.BoolOf(true)
				}
				r.register(t, c)
				r.id, r.addr = 0, "m:1"
				r.register(t, master)
				synctest.Wait()
				if n := b.srv.Stats.Notices.Load(); n != tt.came {
					t.Errorf("%d notices of the master's coming, want %d", n, tt.came)
				}
				master.Close()
				synctest.Wait()
				if n := b.srv.Stats.Notices.Load(); n != tt.came+tt.left {
					t.Errorf("%d notices of the master's leaving, want %d", n-tt.came, tt.left)
				}
			})
		})
	}
}

// brokers are the brokers that a server in a synctest bubble connects to, by address.
type brokers struct {
	mu    sync.Mutex
	heard map[string][]wire.MinBrokerIDChange
	flags map[int32]bool
	dead  map[string]func(context.Context) error // how connecting to an address fails
	mute  map[string]bool                        // addresses that accept a connection but never read
	open  []net.Conn
	wg    sync.WaitGroup
}

func newBrokers() *brokers {
	return &brokers{
		heard: map[string][]wire.MinBrokerIDChange{}, flags: map[int32]bool{},
		dead: map[string]func(context.Context) error{}, mute: map[string]bool{},
	}
}

func (w *brokers) dial(ctx context.Context, addr string) (net.Conn, error) {
	w.mu.Lock()
	fail, mute := w.dead[addr], w.mute[addr]
	w.mu.Unlock()
	if fail != nil {
		return nil, fail(ctx)
	}
	near, far := net.Pipe()
	w.mu.Lock()
	w.open = append(w.open, far)
	w.mu.Unlock()
	if mute {
		return near, nil
	}
	w.wg.Go(func() { w.listen(addr, far) })
	return recordedConn{near}, nil
}

// recordedConn returns from Write when the listener reads again, so notices are recorded in the order of their writes.
type recordedConn struct{ net.Conn }

func (c recordedConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	if err == nil {
		_, err = c.Conn.Write(nil)
	}
	return n, err
}

func (w *brokers) listen(addr string, c net.Conn) {
	defer c.Close()
	r := bufio.NewReader(c)
	for {
		f, err := wire.ReadFrame(r, 0)
		if err != nil {
			return
		}
		var cmd wire.Command
		if cmd.Decode(f) != nil {
			return
		}
		w.mu.Lock()
		w.heard[addr] = append(w.heard[addr], nstest.MinBrokerIDChange(cmd.Ext))
		w.flags[cmd.Flag] = true
		w.mu.Unlock()
	}
}

// hangUp closes all connections, as restarting brokers do.
func (w *brokers) hangUp() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.open {
		c.Close()
	}
	w.open = nil
}

func (w *brokers) wait() {
	w.hangUp()
	w.wg.Wait()
}

// toldTo returns the notices that a broker has received.
func (w *brokers) toldTo(addr string) []wire.MinBrokerIDChange {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.heard[addr])
}

// hang fails when the caller gives up, like an address that does not respond.
func hang(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(3 * time.Second):
		return errors.New("i/o timeout")
	}
}

// An unreachable broker delays neither the others that get the same notice nor the registry.
func TestDeadTargetDelaysNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		world := newBrokers()
		world.dead["dead:1"], world.mute["mute:1"] = hang, true
		b := startPipes(t, withNotices(), with(func(s *remoting.Server) { s.SetDial(world.dial) }))
		defer world.wait()
		c := b.client(wire.JSONHeader)
		r := broker{cluster: "c", name: "b", topics: topics("T", "U"), counter: 1, acting: wire.BoolOf(true)}
		for id, addr := range []string{"new:1", "dead:1", "mute:1", "live:1"} {
			if id == 0 {
				continue
			}
			r.id, r.addr = int64(id), addr
			r.register(t, c)
		}
		start := time.Now()
		other := b.client(wire.JSONHeader)
		r.id, r.addr = 0, "new:1"
		r.register(t, other)
		route(t, c, "T")
		synctest.Wait()
		if time.Since(start) != 0 {
			t.Error("the registration took time, want no wait for the notices")
		}
		if heard := world.toldTo("live:1"); len(heard) != 1 {
			t.Errorf("the broker behind the dead ones has heard %d notices, want 1", len(heard))
		}
		if n := b.srv.Stats.LostNotices.Load(); n != 0 {
			t.Errorf("%d notifications are lost, want none yet", n)
		}
		time.Sleep(4 * time.Second)
		synctest.Wait()
		if n := b.srv.Stats.LostNotices.Load(); n != 2 {
			t.Errorf("%d notices are lost, want those to the dead and the mute one", n)
		}
		found := b.log.find("a notice of a changed minimum broker id was lost")
		if len(found) != 2 || found[0].attrs["addr"] == found[1].attrs["addr"] {
			t.Errorf("the log has %v, want 2 lines with different addresses", found)
		}
		world.mu.Lock()
		defer world.mu.Unlock()
		if !world.flags[wire.FlagOneway] || len(world.flags) != 1 {
			t.Errorf("notices have flags %v, want oneway alone", world.flags)
		}
	})
}

// Notices to a broker that cannot be reached do not delay those of later changes, and come in order.
func TestDeadGroupDelaysNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		world := newBrokers()
		var slowed atomic.Bool
		world.dead["dead:1"] = hang
		b := startPipes(t, withNotices(), with(func(s *remoting.Server) {
			s.SetDial(func(ctx context.Context, addr string) (net.Conn, error) {
				if addr == "slow:1" && !slowed.Swap(true) {
					time.Sleep(time.Second)
				}
				return world.dial(ctx, addr)
			})
		}))
		defer world.wait()
		c := b.client(wire.JSONHeader)
		r := broker{cluster: "c", topics: topics("T", "U"), counter: 1, acting: wire.BoolOf(true)}
		for _, name := range []string{"dead", "slow", "live"} {
			for id := int64(3); id > 0; id-- {
				r.name, r.id, r.addr = name, id, fmt.Sprint(name, ":", 4-id)
				r.register(t, c)
			}
		}
		synctest.Wait()
		if heard := world.toldTo("live:1"); len(heard) == 0 || heard[len(heard)-1].MinBrokerID != 1 {
			t.Errorf("heard %v, want minimum id 1 in the last notice", heard)
		}
		time.Sleep(5 * time.Second)
		if heard := world.toldTo("slow:1"); len(heard) == 0 || heard[len(heard)-1].MinBrokerID != 1 {
			t.Errorf("heard %v, want minimum id 1 in the last notice", heard)
		}
	})
}

// Notices to a broker arrive in order, even if it restarts meanwhile.
func TestNoticesComeInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		world := newBrokers()
		b := startPipes(t, withNotices(), with(func(s *remoting.Server) { s.SetDial(world.dial) }))
		defer world.wait()
		c := b.client(wire.JSONHeader)
		r := broker{cluster: "c", name: "b", topics: topics("T", "U"), counter: 1, acting: wire.BoolOf(true)}
		r.id, r.addr = 9, "s:1"
		r.register(t, c)
		next := int64(8)
		smaller := func() {
			t.Helper()
			r.id, r.addr = next, fmt.Sprint("n", next, ":1")
			next--
			r.register(t, c)
			synctest.Wait()
			heard := world.toldTo("s:1")
			if last := heard[len(heard)-1]; last.MinBrokerID != r.id || last.MinBrokerAddr != r.addr {
				t.Fatalf("the last notice is %+v, want id %d", last, r.id)
			}
		}
		smaller()
		smaller()
		world.hangUp()
		smaller()
		if n := b.srv.Stats.LostNotices.Load(); n != 0 {
			t.Errorf("%d notices are lost, want 0", n)
		}
	})
}

// Stopping the server does not wait for slow brokers.
func TestStopDoesNotWaitForNotices(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		world := newBrokers()
		world.dead["s:1"] = hang
		b := startPipes(t, withNotices(), with(func(s *remoting.Server) { s.SetDial(world.dial) }))
		defer world.wait()
		c := b.client(wire.JSONHeader)
		r := broker{cluster: "c", name: "b", id: 1, addr: "s:1", topics: topics("T", "U"), counter: 1}
		r.register(t, c)
		r.id, r.addr = 0, "m:1"
		r.register(t, c)
		synctest.Wait()
		start := time.Now()
		b.stop()
		if took := time.Since(start); took != 0 {
			t.Errorf("the stop took %v, want no wait", took)
		}
		expectClosed(t, c)
	})
}

// Java writes IPv6 addresses without brackets.
func TestNoticeReachesIPv6Broker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		world := newBrokers()
		b := startPipes(t, withNotices(), with(func(s *remoting.Server) { s.SetDial(world.dial) }))
		defer world.wait()
		r := broker{cluster: "c", name: "b", id: 1, addr: "::1:10921", topics: topics("T", "U"), counter: 1}
		r.register(t, b.client(wire.JSONHeader))
		r.id, r.addr = 0, "::1:10911"
		r.register(t, b.client(wire.JSONHeader))
		synctest.Wait()
		world.mu.Lock()
		defer world.mu.Unlock()
		if got := world.heard["[::1]:10921"]; len(got) != 1 || got[0].MinBrokerAddr != "::1:10911" {
			t.Errorf("notices by dialled address: %+v, want one to [::1]:10921 that names ::1:10911", world.heard)
		}
	})
}
