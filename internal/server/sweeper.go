package server

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"fingerpost/registry"
)

// firstSweepDelay is how long after the start the first search for expired brokers begins, as in Java.
const firstSweepDelay = 5 * time.Second

// sweeper removes brokers whose heartbeats have stopped.
type sweeper struct {
	registry    *registry.Registry
	log         *slog.Logger
	interval    func() time.Duration
	beforeSweep func() // called before each sweep; may be nil
	startTime   time.Time
	nextSweep   atomic.Int64 // time of the next sweep, in nanoseconds after began
}

// run sweeps at the interval until ctx ends.
func (r *sweeper) run(ctx context.Context) {
	for wait := firstSweepDelay; r.sleep(ctx, wait); wait = r.interval() {
		if r.beforeSweep != nil {
			r.beforeSweep()
		}
		result := r.registry.Sweep(r.interval(), registry.Cause{Face: "server", Action: "expire"})
		if result.Paused > 0 {
			r.log.Warn("the process or its machine was suspended; brokers have time to register again", "for", result.Paused)
		}
		r.nextSweep.Store(int64(time.Since(r.startTime) + r.interval()))
	}
}

// sleep pauses for d like the function sleep, and tells the registry every second that the process
// is running.
func (r *sweeper) sleep(ctx context.Context, d time.Duration) bool {
	for end := time.Now().Add(d); d > 0; d = time.Until(end) {
		step := min(d, time.Second)
		r.registry.Running(step)
		if !sleep(ctx, step) {
			return false
		}
	}
	return true
}

// overdueBy returns by how much the next sweep is overdueBy, zero or less if it is not.
func (r *sweeper) overdueBy() time.Duration { return time.Since(r.startTime) - time.Duration(r.nextSweep.Load()) }

// sleep pauses for d, and reports false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
