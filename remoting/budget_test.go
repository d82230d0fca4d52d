package remoting

import (
	"context"
	"net/netip"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// fakeConn is a connection that transfers speed bytes per second.
type fakeConn struct {
	began  time.Time
	speed  float64
	closed atomic.Bool
}

func (p *fakeConn) bytesTransferred() uint64 { return uint64(time.Since(p.began).Seconds() * p.speed) }
func (p *fakeConn) closeAsStalled()          { p.closed.Store(true) }

func newTestBudget() *budget {
	return &budget{
		limits: [rankCount]int64{100, 75, 50}, allowsOverdraft: true, stats: new([rankCount]RankStats),
		transferringClaims: make(map[*claim]struct{}), bodyRefCounts: make(map[*byte]int), waiterCountByAddr: make(map[netip.Addr]int),
	}
}

// acquireAsync acquires n in the background. The result becomes true once n is granted.
func (b *budget) acquireAsync(t *testing.T, c *claim, rank Rank, n int64) *atomic.Bool {
	var ok atomic.Bool
	go func() { ok.Store(b.acquire(t.Context(), c, rank, n, netip.Addr{}, 0)) }()
	synctest.Wait()
	return &ok
}

// Each rank has capacity that lower ranks cannot use, and waiters are served by rank.
func TestBudgetByRank(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newTestBudget()
		b.allowsOverdraft = false
		var others, more, brokers, late, live claim
		if !b.acquireAsync(t, &others, RankOthers, 50).Load() || !b.acquireAsync(t, &brokers, RankBrokers, 25).Load() || !b.acquireAsync(t, &live, RankLive, 25).Load() {
			t.Error("an acquisition within the limit of its rank waits, want it granted")
		}
		first, second, third := b.acquireAsync(t, &more, RankOthers, 10), b.acquireAsync(t, &late, RankBrokers, 10), b.acquireAsync(t, &live, RankLive, 10)
		if first.Load() || second.Load() || third.Load() {
			t.Error("an acquisition beyond the limit was granted, want it queued")
		}
		for _, step := range []struct {
			claim *claim
			rank  Rank
			held  int64
		}{
			{claim: &others, rank: RankOthers, held: 40},
			{claim: &brokers, rank: RankBrokers, held: 15},
		} {
			b.setClaim(step.claim, step.rank, step.held, 0)
			synctest.Wait()
			if first.Load() || second.Load() || !third.Load() {
				t.Errorf("after rank %v released 10: served others %t, brokers %t, live %t, want only live",
					step.rank, first.Load(), second.Load(), third.Load())
			}
		}
		b.setClaim(&live, RankLive, 0, 0)
		b.setClaim(&others, RankOthers, 0, 0)
		synctest.Wait()
		if !first.Load() || !second.Load() {
			t.Error("a waiter is still queued, want all served after the release")
		}
		if n := len(b.waiterCountByAddr); n > 0 {
			t.Errorf("%d addresses have leaked, want none without waiters", n)
		}
	})
}

// A wait that times out grants nothing, and only registered brokers wait for longer than maxWait.
func TestAcquireTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newTestBudget()
		b.allowsOverdraft, b.maxWait = false, time.Second
		b.acquireAsync(t, new(claim), RankLive, 100)
		for rank, want := range map[Rank]time.Duration{RankLive: time.Minute, RankBrokers: time.Second, RankOthers: time.Second} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			began := time.Now()
			if ok := b.acquire(ctx, new(claim), rank, 10, netip.Addr{}, 0); ok || time.Since(began) != want {
				t.Errorf("rank %v: %t after %v, want false after %v", rank, ok, time.Since(began), want)
			}
			cancel()
		}
	})
}

// BenchmarkManyWaiting gives one slot after the other to very many connections, each of which then
// waits for the next one.
func BenchmarkManyWaiting(b *testing.B) {
	x := newTestBudget()
	x.limits, x.allowsOverdraft, x.transferringClaims = [rankCount]int64{1, 1, 1}, false, nil
	served := make(chan *claim, 1)
	wait := func(c *claim, i int) {
		if x.acquire(b.Context(), c, RankOthers, 1, netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)}), 0) {
			served <- c
		}
	}
	for i := range 50_000 {
		go wait(new(claim), i)
	}
	for i := 0; b.Loop(); i++ {
		c := <-served
		x.setClaim(c, RankOthers, 0, 0)
		go wait(c, i)
	}
}

// Connections that each hold part of what they need do not deadlock.
func TestOverdraftPreventsDeadlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newTestBudget()
		var claims [5]claim
		var done [5]*atomic.Bool
		for i := range claims {
			b.acquireAsync(t, &claims[i], RankOthers, 10)
		}
		for i := range claims {
			done[i] = b.acquireAsync(t, &claims[i], RankOthers, 30)
		}
		for i := range claims {
			if !done[i].Load() {
				t.Fatalf("claim %d still waits, want it granted as an overdraft", i)
			}
			b.setClaim(&claims[i], RankOthers, 0, 0)
			synctest.Wait()
		}
	})
}

// While a claim is queued, stalled connections of its rank or lower are closed. Connections that are fast
// enough, or are queued themselves, stay open.
func TestStalledConnectionsAreClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newTestBudget()
		hold := func(rank Rank, speed float64) *fakeConn {
			p := &fakeConn{began: time.Now(), speed: speed}
			b.setClaim(&claim{conn: p}, rank, 20, 24<<20)
			return p
		}
		fast, slow, liveAndSlow := hold(RankBrokers, 2<<20), hold(RankBrokers, 1<<19), hold(RankLive, 0)
		time.Sleep(time.Hour)
		if slow.closed.Load() {
			t.Error("closed although there is room")
		}
		waits := &fakeConn{}
		c := &claim{conn: waits}
		b.setClaim(c, RankBrokers, 5, 24<<20)
		b.acquireAsync(t, &claim{conn: waits}, RankBrokers, 50)
		b.acquireAsync(t, c, RankBrokers, 50)
		time.Sleep(time.Minute)
		if fast.closed.Load() || liveAndSlow.closed.Load() || waits.closed.Load() || !slow.closed.Load() {
			t.Errorf("closed: fast %v, live %v, waits %v, slow %v, want only the slow one",
				fast.closed.Load(), liveAndSlow.closed.Load(), waits.closed.Load(), slow.closed.Load())
		}
	})
}
