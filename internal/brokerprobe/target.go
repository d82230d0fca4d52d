package brokerprobe

import (
	"context"
	"sync/atomic"
	"time"

	"fingerpost/registry"
)

// target is a broker that is probed.
type target struct {
	prober *prober
	member *registry.Live // as it was when its probes began
	ctx    context.Context
	stop   context.CancelFunc
	due    chan struct{} // signals the next probe
	// usesTLS is whether the last connection that worked was encrypted.
	usesTLS atomic.Bool

	// The following are guarded by prober.mu.
	heard         time.Time // see evidence
	failure       *failure  // of the last probe, or nil
	doubleChecked bool      // since the last response
	checking      bool      // whether a double check is under way
}

func (p *prober) startTarget(ctx context.Context, l *registry.Live) *target {
	t := &target{prober: p, member: l, due: make(chan struct{}, 1), heard: time.Now()}
	t.ctx, t.stop = context.WithCancel(ctx)
	p.workers.Go(t.run)
	return t
}

// in returns the broker's registration in a snapshot, or nil if it has ended.
func (t *target) in(s *registry.Snapshot) *registry.Live {
	if l := s.Live(t.member.Cluster, t.member.Addr); l != nil && l.Continues(t.member) {
		return l
	}
	return nil
}

// run sends a probe whenever one is due, over the same connection as long as that works.
func (t *target) run() {
	var kept *conn
	defer func() { kept.close() }()
	var wait time.Duration
	var notBefore time.Time
	for {
		select {
		case <-t.ctx.Done():
			return
		case <-t.due:
		}
		if wait > 0 && time.Now().Before(notBefore) {
			continue
		}
		var failed *failure
		if kept == nil {
			kept, failed = t.connect()
		} else if failed = kept.probe(t.prober.Timeout); failed != nil {
			kept = nil
		}
		if hasResponded := t.record(failed); hasResponded {
			wait = 0
		} else {
			wait = backoff(wait, t.prober.Timeout, failed.reason)
			notBefore = time.Now().Add(wait)
		}
	}
}

// doubleCheck sends a silent broker one probe over a new connection, because a firewall may have dropped
// the kept one without notice. That one goes on waiting, because the broker may only be slow.
// prober.mu must be held.
func (t *target) doubleCheck() {
	if t.doubleChecked || t.checking {
		return
	}
	t.doubleChecked, t.checking = true, true
	t.prober.workers.Go(func() {
		c, failed := t.connect()
		c.close()
		if failed == nil {
			t.record(nil)
		}
		t.prober.mu.Lock()
		defer t.prober.mu.Unlock()
		t.checking = false
	})
}

// record notes the result of a probe, which is nil for a response. It reports whether the broker is known
// to respond to probes when it is well.
func (t *target) record(failed *failure) (hasResponded bool) {
	p := t.prober
	p.mu.Lock()
	defer p.mu.Unlock()
	l := t.in(p.Registry.Snapshot())
	t.failure = failed
	if failed != nil {
		return l != nil && (l.Probe.State == registry.ProbeResponding || l.Suspended())
	}
	t.heard, t.doubleChecked = time.Now(), false
	if l != nil && l.Probe.State != registry.ProbeResponding {
		p.report(registry.ProbeResult{Of: l, State: registry.ProbeResponding})
	}
	return true
}

// lastFailure returns why the broker is silent. prober.mu must be held.
func (t *target) lastFailure() failure {
	if t.failure == nil {
		return failure{reason: registry.ProbeNoResponse} // the probe is still waiting
	}
	return *t.failure
}
