package remoting_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/remoting/wire"
)

// newLargeBroker returns a broker with a registration so large that it waits for a slot.
func newLargeBroker(name, addr string) broker {
	r := newBroker(name, addr)
	for i := range 200 {
		r.topics = append(r.topics, topic(fmt.Sprint("Topic-", i), 4, 6))
	}
	return r
}

// A broker has the full write timeout to read its response, however long its registration has
// waited for a slot.
func TestSlotWaitDoesNotCountAsSlowReading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		c := b.client(wire.JSONHeader)
		newBroker("a", "a:1").register(t, c) // over a connection that is known
		done := b.srv.HoldAllSlots()
		r := newLargeBroker("a", "a:1")
		if err := c.Send(wire.Request(wire.RegisterBroker, r.ext(), r.body())); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		done()
		c.Timeout = time.Second
		if _, err := c.Receive(); err != nil {
			t.Errorf("a registration that waited for a slot: %v, want a response", err)
		}
		if b.reg.Snapshot().Group("a") == nil || b.srv.Stats.SlowReaders.Load() > 0 {
			t.Errorf("%d slow readers, want 0 and the broker still registered", b.srv.Stats.SlowReaders.Load())
		}
	})
}
