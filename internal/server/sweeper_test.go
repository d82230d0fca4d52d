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

// The first sweep runs after five seconds, and later sweeps at the interval, which may change.
func TestSweepIntervals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var interval atomic.Int64
		interval.Store(int64(2 * time.Second))
		reg := registry.New(registry.Options{})
		r := &sweeper{registry: reg, log: slog.New(slog.DiscardHandler), startTime: time.Now(), interval: func() time.Duration { return time.Duration(interval.Load()) }}
		start := time.Now()
		var lastSweep atomic.Int64
		r.beforeSweep = func() { lastSweep.Store(int64(time.Since(start))) }
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { r.run(ctx) })
		lastSweepTime := func() time.Duration {
			synctest.Wait()
			return time.Duration(lastSweep.Load())
		}

		time.Sleep(firstSweepDelay - time.Millisecond)
		if got := lastSweepTime(); got != 0 {
			t.Errorf("last sweep after %v, want none yet", got)
		}
		time.Sleep(time.Millisecond)
		if got := lastSweepTime(); got != firstSweepDelay {
			t.Errorf("last sweep after %v, want %v", got, firstSweepDelay)
		}
		interval.Store(int64(10 * time.Second))
		time.Sleep(2 * time.Second)
		if got := lastSweepTime(); got != firstSweepDelay+2*time.Second {
			t.Errorf("last sweep after %v, want 7s", got)
		}
		time.Sleep(9 * time.Second)
		if got := lastSweepTime(); got != firstSweepDelay+2*time.Second {
			t.Errorf("last sweep after %v, want still 7s with the longer interval", got)
		}
		if s := r.overdueBy(); s > 0 {
			t.Errorf("overdue by %v, want no delay", s)
		}
		cancel()
		wg.Wait()
		time.Sleep(30 * time.Second)
		if s := r.overdueBy(); s != 29*time.Second {
			t.Errorf("overdue by %v, want 29s", s)
		}
	})
}

func TestSweepRemovesExpiredBrokers(t *testing.T) {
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
			t.Error("the broker is gone, want it registered until its timeout")
		}
		time.Sleep(firstSweepDelay + time.Millisecond)
		synctest.Wait()
		if reg.Snapshot().Member("broker-a", 0) != nil {
			t.Error("the broker is registered, want it removed after its timeout")
		}
		cancel()
		wg.Wait()
	})
}

func TestShorterSweepIntervalAppliesAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var seconds, sweeps atomic.Int64
		seconds.Store(60)
		s := nodeWith(t, nil).sweeper
		s.interval = func() time.Duration { return time.Duration(seconds.Load()) * time.Second }
		s.beforeSweep = func() { sweeps.Add(1) }
		go s.run(t.Context())
		time.Sleep(firstSweepDelay + 2500*time.Millisecond)
		seconds.Store(1)
		time.Sleep(time.Second)
		if got := sweeps.Load(); got != 2 {
			t.Errorf("%d sweeps, want 2", got)
		}
	})
}
