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

func TestSubscriberWithoutSnapshotsIsWarnedAndMissesNoChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var behind atomic.Bool
		e := newEnv(t, FeedOptions{RequireSubscribe: true, Behind: behind.Load})
		defer e.close()
		c := e.dial()
		c.subscribe(api.FeedRequest{ID: "s"})
		wantOps := func(ops ...string) {
			t.Helper()
			for _, op := range ops {
				if m, err := c.read(); err != nil || m.Op != op || m.Waiting != (op == opAck) {
					t.Fatalf("got %+v, %v, want %s", m, err, op)
				}
			}
		}
		behind.Store(true)
		registerMaster(t, e.reg, "a", 2, 8, 1)
		wantOps(opChanges, opReset, opAck)
		registerMaster(t, e.reg, "b", 2, 8, 1)
		wantOps(opChanges, opAck, opAck)
		behind.Store(false)
		wantOps(opReset, opBookmark)
	})
}

func TestSubscriberOfKeysDoesNotWaitForBrokers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{RequireSubscribe: true, Behind: func() bool { return true }})
		defer e.close()
		c := e.dial()
		c.subscribe(api.FeedRequest{ID: "s", Kinds: []string{api.KindKV}})
		if m, err := c.read(); err != nil || m.Op != opBookmark {
			t.Errorf("got %+v, %v, want a bookmark", m, err)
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

func TestResetOfOneSubscriberDoesNotShortenTheChangesOfAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{RequireSubscribe: true})
		defer e.close()
		looksUp, keepsCopy := e.dial(), e.dial()
		looksUp.subscribe(api.FeedRequest{ID: "s", Topics: []string{"t0"}})
		keepsCopy.subscribe(api.FeedRequest{ID: "s", Topics: []string{"t0"}, Snapshot: true})
		keepsCopy.want(opSnapshot)
		registerMaster(t, e.reg, "a", 2, 8, 1)
		synctest.Wait() // the changes below share the next round
		registerMaster(t, e.reg, "b", 2, 8, 1)
		e.reg.EndRelaying()
		registerMaster(t, e.reg, "c", 2, 8, 1)

		for _, op := range []string{opChanges, opChanges, opReset, opChanges} {
			looksUp.want(op)
		}
		keepsCopy.want(opChanges)
		if got := len(keepsCopy.want(opChanges).Items); got != 2 {
			t.Errorf("got %d change sets, want those of b and c", got)
		}
	})
}
