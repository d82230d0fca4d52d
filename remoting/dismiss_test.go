package remoting_test

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// Clients are closed after they have been idle for a second; brokers stay.
func TestDismiss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		r := broker{cluster: "c1", name: "b1", addr: "a:1", topics: topics("T1", "T0"), counter: 1}
		holder := b.client(wire.JSONHeader)
		r.register(t, holder)
		clients := []*nstest.Client{b.client(wire.JSONHeader), b.client(wire.JSONHeader)}
		time.Sleep(2 * time.Second)
		succeed(t, clients[1], wire.GetRouteInfoByTopic, fields("topic", "T1"), nil)
		began := time.Now()
		done := make(chan time.Duration)
		go func() {
			b.srv.Dismiss(t.Context())
			done <- time.Since(began)
		}()
		if _, err := clients[0].Receive(); err == nil || time.Since(began) > 0 {
			t.Errorf("the client that asks nothing is not closed at once: %v", err)
		}
		succeed(t, clients[1], wire.GetRouteInfoByTopic, fields("topic", "T1"), nil)
		if took := <-done; took < time.Second || took > 2*time.Second {
			t.Errorf("it took %v, want 1 to 2 s", took)
		}
		if _, err := clients[1].Receive(); err == nil {
			t.Error("the other client is still connected")
		}
		succeed(t, holder, wire.GetRouteInfoByTopic, fields("topic", "T1"), nil)
	})
}

// A request that has begun to arrive is answered before the connection is closed. An
// incomplete request is not waited for after ctx has ended.
func TestDismissLosesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		r := broker{cluster: "c1", name: "b1", addr: "a:1", topics: topics("T1", "T0"), counter: 1}
		r.register(t, b.client(wire.JSONHeader))
		req := wire.Request(wire.GetRouteInfoByTopic, fields("topic", "T1"), nil)
		frame, err := req.AppendTo(nil, wire.JSONHeader)
		if err != nil {
			t.Fatal(err)
		}
		conn := b.conn()
		defer conn.Close()
		// A write to a pipe returns when it was read: the server has the first half.
		if _, err := conn.Write(frame[:len(frame)/2]); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 1500*time.Millisecond)
		defer cancel()
		b.srv.Dismiss(ctx)
		if _, err := conn.Write(frame[len(frame)/2:]); err != nil {
			t.Fatal(err)
		}
		answer, err := io.ReadAll(conn)
		if err != nil || len(answer) < 50 {
			t.Errorf("answered %q, %v, want a complete response", answer, err)
		}
	})
}

func TestDismissDoesNotWaitForAPeerThatPolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		poll := fields(wire.FieldDigests, "true", wire.FieldPeer, wire.PeerFetches)
		succeed(t, b.client(wire.JSONHeader), wire.GetBrokerClusterInfo, poll, nil)
		began := time.Now()
		b.srv.Dismiss(t.Context())
		if took := time.Since(began); took >= 900*time.Millisecond {
			t.Errorf("the peer was dismissed after %v, when its next poll would have come", took)
		}
	})
}
