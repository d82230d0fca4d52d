package server

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"fingerpost/registry"
)

// firstSweep is how long after the start the first search for expired brokers begins, as in Java.
const firstSweep = 5 * time.Second

// sweeper removes brokers whose heartbeats have stopped.
type sweeper struct {
	registry *registry.Registry
	log      *slog.Logger
	interval func() time.Duration
	before   func() // called before each sweep; may be nil
	began    time.Time
	due      atomic.Int64 // time of the next sweep, in nanoseconds after began
}

// run sweeps at the interval until ctx ends.
func (r *sweeper) run(ctx context.Context) {
	for wait := firstSweep; r.sleep(ctx, wait); wait = r.interval() {
		if r.before != nil {
			r.before()
		}
		swept := r.registry.Sweep(r.interval(), registry.Cause{Face: "server", Action: "expire"})
		if swept.Paused > 0 {
			r.log.Warn("the process or its machine was suspended; brokers have time to register again", "for", swept.Paused)
		}
		r.due.Store(int64(time.Since(r.began) + r.interval()))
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

// overdue returns by how much the next sweep is overdue, zero or less if it is not.
func (r *sweeper) overdue() time.Duration { return time.Since(r.began) - time.Duration(r.due.Load()) }

// sleep pauses for d, and reports false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
