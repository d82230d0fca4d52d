package server

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
)

// The first search comes after five seconds, the others in the interval, which may change.
func TestSweepIntervals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var interval atomic.Int64
		interval.Store(int64(2 * time.Second))
		reg := registry.New(registry.Options{})
		r := &sweeper{registry: reg, log: slog.New(slog.DiscardHandler), startTime: time.Now(), interval: func() time.Duration { return time.Duration(interval.Load()) }}
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { r.run(ctx) })
		lastSweepTime := func() time.Duration { // time of the last sweep
			synctest.Wait()
			return max(0, time.Duration(r.nextSweep.Load())-r.interval())
		}

		time.Sleep(firstSweepDelay - time.Millisecond)
		if got := lastSweepTime(); got != 0 {
			t.Errorf("at work after %v", got)
		}
		time.Sleep(time.Millisecond)
		if got := lastSweepTime(); got != firstSweepDelay {
			t.Errorf("at work after %v, want %v", got, firstSweepDelay)
		}
		interval.Store(int64(10 * time.Second))
		time.Sleep(2 * time.Second)
		if got := lastSweepTime(); got != firstSweepDelay+2*time.Second {
			t.Errorf("at work after %v", got)
		}
		time.Sleep(9 * time.Second)
		if got := lastSweepTime(); got != firstSweepDelay+2*time.Second {
			t.Errorf("the changed interval is not kept: at work after %v", got)
		}
		if s := r.overdueBy(); s > 0 {
			t.Errorf("overdue by %v", s)
		}
		cancel()
		wg.Wait()
		time.Sleep(30 * time.Second)
		if s := r.overdueBy(); s != 29*time.Second {
			t.Errorf("overdue by %v", s)
		}
	})
}

func TestReaperTakesOutTheSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reg := registry.New(registry.Options{})
		r := &sweeper{registry: reg, log: slog.New(slog.DiscardHandler), startTime: time.Now(), interval: func() time.Duration { return firstSweepDelay }}
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { r.run(ctx) })
		register(t, reg, "broker-a", 0)
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		if reg.Snapshot().Member("broker-a", 0) == nil {
			t.Error("expired before its time")
		}
		time.Sleep(firstSweepDelay + time.Millisecond)
		synctest.Wait()
		if reg.Snapshot().Member("broker-a", 0) != nil {
			t.Error("still there after its time")
		}
		cancel()
		wg.Wait()
	})
}
