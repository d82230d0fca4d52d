package registry

import (
	"strings"
	"testing"
	"time"
	"unsafe"
)

// After a pause of the process, however long, members do not expire until they had time to register again.
func TestSleepExpiresNobody(t *testing.T) {
	for _, slept := range []time.Duration{6 * time.Second, 20 * time.Second, 5 * time.Minute, 30 * time.Hour} {
		b := newFixture(t)
		b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U"}, "k")
		b.advanceAndSweep(110 * time.Second)
		b.clock.advance(sweepEvery + slept)
		if s := b.Sweep(sweepEvery, Cause{}); s.Paused != slept || len(s.Expired) > 0 {
			t.Errorf("after a sleep of %v, Sweep = %+v, want that pause and no expiry", slept, s)
		}
		l := b.Snapshot().Live("c", "@a")
		if got := l.ExpiresAt().Sub(b.clock.now()); got != 65*time.Second {
			t.Errorf("%v: %v are left, want 65s", slept, got)
		}
		if !l.LastSeen().Equal(clockStart) {
			t.Errorf("%v: LastSeen = %v, want %v", slept, l.LastSeen(), clockStart)
		}
		if gone := b.advanceAndSweep(65 * time.Second); len(gone) > 0 {
			t.Errorf("%v: swept %+v, want no expiry within 65s", slept, gone)
		}
		if gone := b.advanceAndSweep(sweepEvery); len(gone) != 1 {
			t.Errorf("%v: the member did not expire, want an expiry after 65s", slept)
		}
	}
}

// Brokers that closed their connections during a pause are not removed, no matter which call detects the pause or in
// which order the events arrive.
func TestConnectionsThatEndedInAPause(t *testing.T) {
	x := broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U"}
	steps := map[string]func(*fixture){
		"the old connection ends":   func(b *fixture) { b.Release(b.conn("old"), Cause{}) },
		"the broker registers":      func(b *fixture) { b.mustRegister(x, "new") },
		"an old heartbeat is read":  func(b *fixture) { b.Heartbeat("c", "@a", "a", b.conn("old")) },
		"members are looked at":     func(b *fixture) { b.Sweep(sweepEvery, Cause{}) },
		"the process shows no life": func(*fixture) {},
	}
	for first, one := range steps {
		for second, two := range steps {
			b := newFixture(t)
			b.mustRegister(x, "old")
			b.Running(time.Second)
			b.clock.advance(time.Second + pauseThreshold + 1)
			for _, step := range []func(*fixture){one, two, steps["the old connection ends"]} {
				step(b)
				if b.addrs("a") == "" {
					t.Fatalf("%s, %s: the broker has gone, want it to stay", first, second)
				}
			}
			// Once the pause is well over, a closed connection removes its broker again.
			b.Running(time.Second)
			b.mustRegister(x, "new")
			for range 5 {
				b.clock.advance(time.Second)
				b.Running(time.Second)
			}
			b.Release(b.conn("new"), Cause{})
			if b.addrs("a") != "" {
				t.Errorf("%s, %s: the broker stays, want it removed", first, second)
			}
		}
	}
}

// While a machine sleeps, its monotonic clock may stand still.
func TestSleepOfTheMachine(t *testing.T) {
	now := time.Now()
	r := New(Options{Now: func() time.Time { return now }})
	r.Running(time.Second)
	for i := range 2 {
		now = now.Add(time.Second)
		// The first field of a Time has the seconds of the wall clock above 30 bits of nanoseconds.
		*(*uint64)(unsafe.Pointer(&now)) += 3600 << 30
		if got := r.SilentSince(now).Sub(now); got != backlogReadTime {
			t.Errorf("after sleep %d, silence counts after %v, want %v", i+1, got, backlogReadTime)
		}
	}
}

// A process that is always late still removes expired members.
func TestAlwaysLateStillExpires(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T U"}, "k")
	b.advanceAndSweep(sweepEvery)
	began := b.clock.now()
	for b.addrs("a") != "" {
		b.clock.advance(11 * time.Second)
		if s := b.Sweep(sweepEvery, Cause{}); s.Paused != 6*time.Second {
			t.Fatalf("Sweep = %+v, want a pause of 6s", s)
		}
		if b.clock.now().Sub(began) > 10*time.Minute {
			t.Fatal("a dead member is kept for ever")
		}
	}
}

// Timeouts use the monotonic clock: the wall clock may jump.
func TestLeasesAreMonotonic(t *testing.T) {
	r := New(Options{})
	r.Report(Change{})
	for what, at := range map[string]time.Time{"start": r.Started(), "change": r.Tail().Changes[0].Time} {
		if !strings.Contains(at.String(), " m=") {
			t.Errorf("the time of the %s has no monotonic reading: %v", what, at)
		}
	}
	// Between two monotonic times the wall clock does not matter.
	l := &Live{MemberInfo: MemberInfo{Timeout: time.Minute}, lease: &lease{expiryDelays: r.expiryDelays}}
	if !l.lease.renew(r.Started().Add(time.Minute)) || l.expireIfDue(r.Started().Add(2*time.Minute)) ||
		!l.expireIfDue(r.Started().Add(2*time.Minute+1)) {
		t.Error("a lease of a minute is over too early or too late")
	}
}
