package web

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
)

func TestSubscribersWaitForTheirSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var behind atomic.Bool
		behind.Store(true)
		e := newEnv(t, FeedOptions{RequireSubscribe: true, Behind: behind.Load})
		defer e.close()
		c := e.dial()
		c.subscribe(api.FeedRequest{ID: "s", Snapshot: true})
		for range 20 {
			began := time.Now()
			if m := c.next(); m.Op != opAck || m.ID != "s" || !m.Waiting || time.Since(began) > 2*bookmarkInterval {
				t.Fatalf("after %s: %+v, want a waiting ack for s within %s", time.Since(began), m, 2*bookmarkInterval)
			}
		}
		registerMaster(t, e.reg, "a", 2, 8, 1)
		time.Sleep(time.Second)
		behind.Store(false)
		if m, err := c.read(); err != nil || m.Op != opSnapshot || len(m.Members) != 1 {
			t.Errorf("the first message is %+v, %v, want a snapshot with 1 member", m, err)
		}
	})
}

func TestDashboardShowsAServerThatIsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{Behind: func() bool { return true }})
		defer e.close()
		e.dial().want(opSnapshot)
	})
}
