package remoting_test

import (
	"errors"
	"io"
	"net"
	"testing"
	"time"

	"fingerpost/internal/testing/faultnet"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// TestBrokenSockets breaks the connection of a broker in many ways. Complete requests take
// effect and incomplete ones do not, the broker leaves with its connection, and other
// connections are not affected.
func TestBrokenSockets(t *testing.T) {
	frame := func(b broker) []byte {
		out, err := (&wire.Command{
			Code: int32(wire.RegisterBroker), Version: wire.V5_5_0, Opaque: 1, Ext: b.ext(), HasExt: true, Body: b.body(),
		}).AppendTo(nil, wire.JSONHeader)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	b := broker{cluster: "c", name: "b", addr: "10.0.0.1:10911", topics: topics("T1", "T2"), counter: 1}
	whole := frame(b)
	for _, c := range []struct {
		name string
		// wrap injects the fault into the connection that sends the registration.
		wrap func(net.Conn) net.Conn
		// answered is whether a response is expected, and stays is whether the broker stays registered.
		answered, stays bool
	}{
		{"one byte at a time", func(c net.Conn) net.Conn { return faultnet.Pieces(c, 1) }, true, true},
		{"seven bytes at a time", func(c net.Conn) net.Conn { return faultnet.Pieces(c, 7) }, true, true},
		{"reset in the lengths", func(c net.Conn) net.Conn { return faultnet.Cut(c, 5, faultnet.Reset) }, false, false},
		{"reset in the middle", func(c net.Conn) net.Conn { return faultnet.Cut(c, len(whole)/2, faultnet.Reset) }, false, false},
		{"closed before the last byte", func(c net.Conn) net.Conn { return faultnet.Cut(c, len(whole)-1, net.Conn.Close) }, false, false},
		{"half-closed in the middle", func(c net.Conn) net.Conn { return faultnet.Cut(c, len(whole)/2, faultnet.HalfClose) }, false, false},
		{"half-closed after the request", func(c net.Conn) net.Conn { return faultnet.Cut(c, len(whole), faultnet.HalfClose) }, true, false},
		{"reset after the request", func(c net.Conn) net.Conn { return faultnet.Cut(c, len(whole), faultnet.Reset) }, false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			fx := startTCP(t)
			control := fx.client(wire.JSONHeader)
			succeed(t, control, wire.GetBrokerClusterInfo, nil, nil)
			raw := fx.conn()
			defer raw.Close()
			awaitOpen(t, fx, 2) // on Windows, a connection that is reset before Accept never reaches the server
			broken := c.wrap(raw)
			if _, err := broken.Write(whole); err != nil && !errors.Is(err, faultnet.ErrCut) {
				t.Fatal(err)
			}
			if c.answered {
				resp, err := nstest.NewClient(broken, wire.JSONHeader).Receive()
				if err != nil || resp.Code != int32(wire.Success) {
					t.Fatalf("answer %+v, %v, want SUCCESS", resp, err)
				}
			}
			if !c.stays {
				// The goroutine of the connection has ended when the server has one connection less.
				awaitOpen(t, fx, 1)
			}
			if l := fx.reg.Snapshot().Live("c", b.addr); (l != nil) != c.stays {
				t.Errorf("registered: %v, want registered: %t", l, c.stays)
			}
			if c.answered && !c.stays {
				raw.SetReadDeadline(time.Now().Add(waitTimeout))
				if _, err := raw.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
					t.Errorf("read after a half-close: %v, want EOF", err)
				}
			}
			succeed(t, control, wire.GetBrokerClusterInfo, nil, nil)
		})
	}
}

// TestStalledSocket pauses in the middle of a registration: others are served meanwhile, and
// it takes effect when the rest has arrived.
func TestStalledSocket(t *testing.T) {
	fx := startTCP(t)
	changes := fx.changes()
	b := broker{cluster: "c", name: "b", addr: "10.0.0.1:10911", topics: topics("T1", "T2"), counter: 1}
	stalled := faultnet.Stall(fx.conn(), 100)
	defer stalled.Close()
	broken := nstest.NewClient(stalled, wire.JSONHeader)
	done := make(chan error, 1)
	go func() {
		_, err := nstest.Must(broken.Call(wire.RegisterBroker, b.ext(), b.body()))
		done <- err
	}()
	<-stalled.Reached()
	other := broker{cluster: "c", name: "other", addr: "10.0.0.2:10911", topics: topics("T1", "T2"), counter: 1}
	other.register(t, fx.client(wire.JSONHeader))
	if fx.reg.Snapshot().Live("c", b.addr) != nil {
		t.Error("the broker is registered, want a partial registration ignored")
	}
	stalled.Resume()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if fx.reg.Snapshot().Live("c", b.addr) == nil {
		t.Error("the registration is missing")
	}
	stalled.Close()
	await(t, changes, memberGone(registry.OpDisconnected, "b"))
}

// awaitOpen waits until the server has this number of connections.
func awaitOpen(t *testing.T, fx *fixture, want int) {
	t.Helper()
	for deadline := time.Now().Add(waitTimeout); fx.srv.Open() != want; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%d connections are open, want %d", fx.srv.Open(), want)
		}
	}
}
