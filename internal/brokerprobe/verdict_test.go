package brokerprobe

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"fingerpost/registry"
)

const (
	pending     = registry.ProbePending
	responding  = registry.ProbeResponding
	suspended   = registry.ProbeSuspended
	unreachable = registry.ProbeUnreachable
)

func TestVerdict(t *testing.T) {
	now := time.Unix(1000, 0)
	ago := func(seconds int) time.Time { return now.Add(-time.Duration(seconds) * time.Second) }
	for _, x := range []struct {
		name string
		evidence
		want registry.ProbeState
	}{
		{"silent for less than the timeout", evidence{state: responding, heard: ago(9), failed: true}, responding},
		{"silent for the timeout", evidence{state: responding, heard: ago(10)}, suspended},
		{"this process was paused", evidence{state: responding, heard: ago(60), running: ago(9)}, responding},
		{"still silent a timeout after the pause", evidence{state: responding, heard: ago(60), running: ago(10)}, suspended},
		{"never responded", evidence{state: pending, heard: ago(10), failed: true}, unreachable},
		{"the first probe is under way", evidence{state: pending, heard: ago(10)}, pending},
		{"just brought back", evidence{state: pending, since: ago(1), heard: ago(60), failed: true}, pending},
		{"brought back, and still silent", evidence{state: pending, since: ago(10), heard: ago(60), failed: true}, unreachable},
		{"unreachable for long", evidence{state: unreachable, heard: ago(600), failed: true}, unreachable},
		{"a pause ends no suspension", evidence{state: suspended, heard: ago(60), running: ago(0)}, suspended},
	} {
		if got := x.verdict(now, timeout); got != x.want {
			t.Errorf("%s: %v, want %v", x.name, got, x.want)
		}
	}
}

func TestOnlyAFullTimeoutOfSilenceSuspends(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		anyTime := func(name string) time.Time { return time.Unix(rapid.Int64Range(0, 30).Draw(t, name), 0) }
		e := evidence{
			state: rapid.SampledFrom([]registry.ProbeState{pending, responding, suspended, unreachable}).Draw(t, "state"),
			since: anyTime("since"), heard: anyTime("heard"), running: anyTime("running"), failed: rapid.Bool().Draw(t, "failed"),
		}
		now := anyTime("now").Add(timeout)
		longAgo := func(at time.Time) bool { return !at.Add(timeout).After(now) }
		isDue := e.state == responding && longAgo(e.since) && longAgo(e.heard) && longAgo(e.running)
		got := e.verdict(now, timeout)
		if (got == suspended) != (isDue || e.state == suspended) {
			t.Fatalf("%v becomes %v", e.state, got)
		}
		if got != e.state && e.verdict(now.Add(time.Hour), timeout) != got {
			t.Fatalf("further silence undoes %v", got)
		}
	})
}

func TestPauseGivesADoubleCheckItsTimeAgain(t *testing.T) {
	now := time.Unix(1000, 0)
	long, short := now.Add(-disconnectedWait(timeout)), now.Add(time.Millisecond-disconnectedWait(timeout))
	for name, x := range map[string]struct {
		evidence
		want bool
	}{
		"no double check":         {evidence: evidence{running: long}},
		"it has just begun":       {evidence: evidence{doubted: short, running: long}},
		"this process was paused": {evidence: evidence{doubted: long, running: short}},
		"its time is over":        {evidence: evidence{doubted: long, running: long}, want: true},
	} {
		if got := x.failsDoubleCheck(now, timeout); got != x.want {
			t.Errorf("%s: %v, want %v", name, got, x.want)
		}
	}
}

func TestBackoff(t *testing.T) {
	for reason, limit := range map[string]time.Duration{registry.ProbeNoConnection: 30 * time.Second, registry.ProbeRejected: 5 * time.Minute} {
		wait := backoff(0, timeout, reason)
		if wait != interval {
			t.Errorf("%s: the first wait is %v", reason, wait)
		}
		for range 100 {
			wait = backoff(wait, timeout, reason)
		}
		if wait != limit {
			t.Errorf("%s: the last wait is %v, want %v", reason, wait, limit)
		}
	}
}
