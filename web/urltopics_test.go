package web

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"fingerpost/api"
	"fingerpost/registry"
)

// dialGeneric opens a websocket without a subprotocol, as wscat does, and reads the hello message.
func (e *env) dialGeneric(query string) *client {
	e.t.Helper()
	c, _, err := e.tryDialURL("ws://feed.test/ws?"+query, &websocket.DialOptions{})
	if err != nil {
		e.t.Fatal(err)
	}
	c.want(opHello)
	return c
}

func (c *client) wantSnapshotOf(topicCount int) {
	c.t.Helper()
	if m := c.want(opSnapshot); len(m.Topics) != topicCount {
		c.t.Errorf("the snapshot has %+v, want %d topics", m.Topics, topicCount)
	}
}

func TestSubprotocolIsOptional(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		registerMaster(t, e.reg, "a", 3, 8, 1)
		e.dialGeneric("").wantSnapshotOf(3)
	})
}

func TestTopicsInTheURL(t *testing.T) {
	for _, requireSubscribe := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			e := newEnv(t, FeedOptions{RequireSubscribe: requireSubscribe})
			defer e.close()
			registerMaster(t, e.reg, "a", 12, 8, 1)
			c := e.dialGeneric("topic=t1*&topic=t2")
			c.want(opAck)
			c.wantSnapshotOf(4)
			setTopic(t, e.reg, "t0", "a", 1)
			setTopic(t, e.reg, "t11", "a", 1)
			if m := c.want(opChanges); len(m.Items) != 1 || m.Items[0].Changes[0].Topic != "t11" {
				t.Errorf("the changes are %+v, want only that of t11", m.Items)
			}

			c.requestSnapshot()
			c.want(opAck)
			c.wantSnapshotOf(4)

			c.subscribe(api.FeedRequest{ID: "s", Topics: []string{"t0"}})
			setTopic(t, e.reg, "t11", "a", 2)
			setTopic(t, e.reg, "t0", "a", 2)
			if m := c.want(opChanges); m.ID != "s" || m.Items[0].Changes[0].Topic != "t0" {
				t.Errorf("got %+v for %q, want only the change of t0 for the new subscription", m.Items, m.ID)
			}
		})
	}
}

func TestTopicsInTheURLOutlastAReset(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		registerMaster(t, e.reg, "a", 3, 8, 1)
		c := e.dialGeneric("topic=t1&advertised")
		c.want(opAck)
		c.wantSnapshotOf(1)
		changed := []registry.ConfigChange{{Key: "advertise.addresses", After: "*=outer"}}
		e.reg.SetRules(registry.Rules{AdvertiseAddresses: "*=outer"}, changed, cause("patchConfig"))
		c.want(opReset)
		c.want(opAck)
		c.wantSnapshotOf(1)
		setTopic(t, e.reg, "t1", "a", 1)
		c.want(opChanges)
	})
}

func TestTopicsInTheURLWaitForCompleteRoutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var isBehind atomic.Bool
		isBehind.Store(true)
		e := newEnv(t, FeedOptions{Behind: isBehind.Load})
		defer e.close()
		registerMaster(t, e.reg, "a", 3, 8, 1)
		c := e.dialGeneric("topic=t1")
		wantWaitingThenSnapshot := func() {
			t.Helper()
			if !c.want(opAck).Waiting {
				t.Error("the ack does not say waiting")
			}
			isBehind.Store(false)
			c.wantSnapshotOf(1)
		}
		wantWaitingThenSnapshot()

		isBehind.Store(true)
		c.want(opReset)
		wantWaitingThenSnapshot()
		setTopic(t, e.reg, "t1", "a", 1)
		c.want(opChanges)
	})
}

func TestQuietSocketGetsABookmarkOnlyAfterWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var isBehind atomic.Bool
		e := newEnv(t, FeedOptions{Behind: isBehind.Load})
		defer e.close()
		registerMaster(t, e.reg, "a", 3, 8, 1)
		quiet, usual := e.dialGeneric("topic=t1&bookmarks=false").countBookmarks(), e.dialGeneric("topic=t1").countBookmarks()
		for i, want := range []int32{0, 0, 1} {
			isBehind.Store(i == 1)
			time.Sleep(time.Minute)
			if quiet.Load() != want || usual.Load() < 10 {
				t.Errorf("minute %d: %d bookmarks, want %d; a usual socket has %d", i+1, quiet.Load(), want, usual.Load())
			}
		}
	})
}

// countBookmarks reads until the socket closes.
func (c *client) countBookmarks() *atomic.Int32 {
	count := new(atomic.Int32)
	go func() {
		for m := new(api.FeedMessage); wsjson.Read(c.t.Context(), c.Conn, m) == nil; {
			if m.Op == opBookmark {
				count.Add(1)
			}
		}
	}()
	return count
}
