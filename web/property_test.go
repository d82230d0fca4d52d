package web

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/watch"
	"fingerpost/registry"
)

// replica is a client's copy of the registry, which outlasts connections.
type replica struct {
	*mirror
	t      *testing.T
	resets map[string]int
}

// apply applies n change sets that end at the revision. They must follow the last one directly.
func (r *replica) apply(revision string, n int, changes []api.Change) {
	if revisionOf(revision) != revisionOf(r.revision)+uint64(n) {
		r.t.Fatalf("%d change sets lead from %s to %s", n, r.revision, revision)
	}
	for _, c := range changes {
		r.change(c)
	}
	r.revision = revision
}

// transport connects a replica, resuming at its revision. receive applies one message.
type transport func(*env, *replica) (receive, disconnect func())

func overSocket(e *env, r *replica) (receive, disconnect func()) {
	c := e.dial()
	c.subscribe(api.FeedRequest{ID: "s", Since: r.revision, Snapshot: r.revision == ""})
	receive = func() {
		switch m := c.next(); {
		case m.Op == opReset:
			r.resets[m.Reason]++
			r.revision = ""
			c.say(`{"op":"subscribe","id":"s","snapshot":true}`)
		case m.Op == opSnapshot:
			if err := r.snapshot(m); err != nil {
				r.t.Fatal(err)
			}
		case r.revision == "": // waiting for the snapshot
		case m.Op == opBookmark:
			r.apply(m.Revision, 0, nil)
		case m.Op == opChanges:
			for _, set := range m.Items {
				r.apply(set.Revision, 1, set.Changes)
			}
		}
	}
	return receive, func() { _ = c.CloseNow() }
}

// itemPipe is a watch.Client without a buffer.
type itemPipe struct {
	noTurns
	items chan api.WatchItem
	done  <-chan struct{}
}

func (itemPipe) Flush() error     { return nil }
func (itemPipe) Authorized() bool { return true }

func (p itemPipe) Send(_ string, item *api.WatchItem) error {
	select {
	case p.items <- *item:
		return nil
	case <-p.done:
		return context.Canceled
	}
}

func overStream(quiet time.Duration) transport {
	return func(e *env, r *replica) (receive, disconnect func()) {
		var pipe itemPipe
		var cancel context.CancelFunc
		connect := func() {
			ctx, stop := context.WithCancel(r.t.Context())
			pipe, cancel = itemPipe{items: make(chan api.WatchItem), done: ctx.Done()}, stop
			s := &watch.Stream{Registry: e.reg, Metrics: e.feed.metrics, Client: pipe, Filter: new(convert.Filter), Quiet: quiet}
			if since, ok := watch.ParseRevision(r.revision); ok {
				s.Since = &since
			} else {
				s.Snapshot, r.mirror = true, newMirror()
			}
			go func() { _ = s.Run(ctx) }()
		}
		connect()
		receive = func() {
			switch item := <-pipe.items; {
			case item.Event == api.ItemReset:
				r.resets[item.Reason]++
				r.revision = ""
				cancel()
				connect()
			case item.Event == api.ItemSnapshot:
				r.apply("", 0, item.Changes)
			case item.Event == api.ItemChange:
				r.apply(item.Revision, max(item.Collapsed, 1), item.Changes)
			case item.Event == api.ItemBookmark && r.revision == "":
				r.revision = item.Revision
			case item.Event == api.ItemBookmark:
				r.apply(item.Revision, 0, nil)
			}
		}
		return receive, func() { cancel() }
	}
}

// A snapshot and the changes after it equal the registry, without a gap or a repeat, also after a
// reconnect, after a restart, and for a reader that falls out of the history.
func TestSnapshotPlusChangesIsTheRegistry(t *testing.T) {
	transports := map[string]transport{"socket": overSocket, "stream": overStream(0), "quiet": overStream(20 * time.Millisecond)}
	for name, connect := range transports {
		for seed := range uint64(3) {
			t.Run(fmt.Sprint(name, seed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { replicate(t, connect, rand.New(rand.NewPCG(seed, 2))) })
			})
		}
	}
}

func replicate(t *testing.T, connect transport, rnd *rand.Rand) {
	e := newEnv(t, FeedOptions{RequireSubscribe: true})
	r := &replica{mirror: newMirror(), t: t, resets: make(map[string]int)}
	receive, disconnect := connect(e, r)
	defer func() {
		disconnect()
		e.close()
	}()
	catchUp := func() {
		want := e.reg.Snapshot()
		for r.revision != viewOf(want).CurrentRevision() {
			receive()
		}
		if diff := cmp.Diff(textOf(want), r.text()); diff != "" {
			t.Fatalf("at %s the replica differs:\n%s", r.revision, diff)
		}
	}
	catchUp()
	for _, step := range rnd.Perm(60) {
		changeAtRandom(t, e.reg, rnd)
		switch {
		case step == 0: // a slow reader
			time.Sleep(16 * time.Second) // until the server is blocked, at least by a bookmark
			overflowHistory(t, e.reg)
			time.Sleep(2 * batchInterval) // until the feed has the new history
		case step == 1: // a long absence
			disconnect()
			overflowHistory(t, e.reg)
			receive, disconnect = connect(e, r)
		case step < 5: // a restart
			disconnect()
			e.close()
			e = newEnv(t, FeedOptions{RequireSubscribe: true})
			receive, disconnect = connect(e, r)
		case step < 30: // a reconnect with unread messages
			receive()
			disconnect()
			changeAtRandom(t, e.reg, rnd)
			receive, disconnect = connect(e, r)
		}
		changeAtRandom(t, e.reg, rnd)
		catchUp()
	}
	want := map[string]int{api.ResetLagged: 1, api.ResetCompacted: 1, api.ResetRestarted: 3}
	if diff := cmp.Diff(want, r.resets); diff != "" {
		t.Errorf("resets:\n%s", diff)
	}
}

func changeAtRandom(t *testing.T, reg *registry.Registry, rnd *rand.Rand) {
	for range 1 + rnd.IntN(12) {
		broker := fmt.Sprint("b", rnd.IntN(3))
		switch rnd.IntN(7) {
		case 0:
			if _, err := reg.Unregister("c", broker, broker+":10911", 0, cause("unregisterBroker")); err != nil {
				t.Fatal(err)
			}
		case 1:
			reg.WipeWritePerm(broker, cause("wipeWritePerm"))
		case 2:
			reg.RestoreWritePerm(broker, cause("restoreWritePerm"))
		case 3:
			reg.DeleteTopic(fmt.Sprint("t", rnd.IntN(10)), "", cause("deleteTopic"))
		default:
			put(t, reg, broker, 2+rnd.IntN(10), 1+rnd.Int32N(4), int64(reg.Snapshot().Revision))
		}
		time.Sleep(time.Duration(rnd.IntN(3)) * 15 * time.Millisecond)
	}
}

// overflowHistory makes changes until the first of them have left the history.
func overflowHistory(t *testing.T, reg *registry.Registry) {
	start := reg.Snapshot().Revision
	put(t, reg, "busy", 2, 8, int64(start))
	for i := int32(0); reg.Tail().Compacted < start+10; i++ {
		topic(t, reg, "t0", "busy", 1+i%2)
	}
}
