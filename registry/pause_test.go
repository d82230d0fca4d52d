package registry

import (
	"testing"
	"time"
)

// pause lets time pass in which the process does not run.
func (b *fixture) pause(d time.Duration) {
	b.Running(0)
	b.clock.advance(d)
	b.Running(sweepEvery)
}

func TestHowLongADeadBrokerStaysAfterAPause(t *testing.T) {
	heartbeat := func(b *fixture) { b.Heartbeat("c", "@a", "a", b.conn("k")) }
	disconnect := func(b *fixture) { b.Release(b.conn("k"), Cause{}) }
	const short = 10 * time.Second
	for name, tc := range map[string]struct {
		timeout    time.Duration
		lastSign   func(*fixture)
		afterPause time.Duration
		want       time.Duration // from the broker's last sign of life to the sweep that removes the broker
	}{
		"killed after the backlog":  {timeout: DefaultTimeout, lastSign: disconnect, afterPause: backlogReadTime, want: 0},
		"killed during the pause":   {timeout: DefaultTimeout, lastSign: disconnect, want: 70 * time.Second},
		"frozen after the backlog":  {timeout: short, lastSign: heartbeat, afterPause: short, want: 15 * time.Second},
		"frozen during the pause":   {timeout: short, lastSign: heartbeat, want: 20 * time.Second},
		"its own timeout is longer": {timeout: DefaultTimeout, lastSign: heartbeat, want: 125 * time.Second},
	} {
		b := newFixture(t)
		b.mustRegister(broker{
			cluster: "c", name: "a", addr: "@a", topics: "T U", change: func(r *Registration) { r.Timeout = tc.timeout },
		}, "k")
		b.pause(8 * time.Second)
		b.advanceAndSweep(tc.afterPause)
		tc.lastSign(b)
		var stayed time.Duration
		for ; b.addrs("a") != "" && stayed < time.Hour; stayed += sweepEvery {
			b.advanceAndSweep(sweepEvery)
		}
		if stayed != tc.want {
			t.Errorf("%s: the broker stayed for %v, want %v", name, stayed, tc.want)
		}
	}
}

func TestRecurringPausesDoNotKeepADeadBroker(t *testing.T) {
	for between := 5 * time.Second; between < 3*time.Minute; between += 5 * time.Second {
		b := newFixture(t)
		b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: "T U"}, "k")
		for b.clock.now().Sub(clockStart) < 200*time.Second {
			b.pause(8 * time.Second)
			b.advanceAndSweep(between)
		}
		b.want("the broker, with pauses every "+between.String(), b.addrs("a"), "")
	}
}
