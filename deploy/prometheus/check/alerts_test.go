package check

import (
	"maps"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/rulefmt"
)

// made has samples for alerts whose fault cannot be caused: the labels of a counter that grows
// by one in each step. Panics are bugs that nobody knows yet, and live brokers wait only on a very
// busy machine; other tests check that they are counted.
var made = map[string][]string{
	"FingerpostPanics":          {labels.MetricName, "rocketmq_namesrv_panics_total", "face", "rest"},
	"FingerpostLiveBrokersWait": {labels.MetricName, "rocketmq_namesrv_ranked_total", "rank", "live", "result", "delayed"},
}

// adding returns the scrape after n steps with the counter of made increased. The series must
// exist.
func adding(t *testing.T, s scrape, pairs []string, n int) scrape {
	t.Helper()
	out := maps.Clone(s)
	out.add(float64(n), true, pairs...)
	if len(out) != len(s) {
		t.Fatalf("the server does not show %q", pairs)
	}
	return out
}

// TestEveryAlertFires causes the fault of each alert on a running server, or adds samples
// where that is impossible, and evaluates the rules: the alert must not fire before the fault
// and must fire after its "for" time.
func TestEveryAlertFires(t *testing.T) {
	t.Parallel()
	engine := newEngine(t)
	known := make(map[string]bool)
	for _, r := range alerts(t, rulesFile) {
		known[r.Alert] = true
		t.Run(r.Alert, func(t *testing.T) {
			t.Parallel() // most of the time is waiting
			f, real := faults[r.Alert]
			if _, samples := made[r.Alert]; real == samples {
				t.Fatalf("either faults or made must have %s", r.Alert)
			}
			s := start(t, f)
			if f.before != nil {
				f.before(s)
			}
			before := scrapeOf(t, s.url)
			length := time.Duration(r.For) + 20*time.Minute
			h := newHistory(t, quiet+length)
			// Some faults exist from the start; only later samples count.
			from := r.Alert == "FingerpostNotReady" || r.Alert == "FingerpostRoutesWithheld" || r.Alert == "FingerpostPeerDown"
			for range int(quiet / step) {
				if !from {
					h.next(t, before)
				} else {
					h.now = h.now.Add(step)
				}
			}
			if n := fires(t, engine, h, r.Expr); n != 0 {
				t.Fatalf("it fires for %d series although nothing is wrong", n)
			}
			goOn := func(n int) scrape { return adding(t, before, made[r.Alert], n) }
			switch {
			case r.Alert == "FingerpostRestarting":
				goOn = func(n int) scrape {
					if n <= 4 {
						s.again()
						before = scrapeOf(t, s.url)
					}
					return before
				}
			case real:
				f.fault(s)
				after := scrapeOf(t, s.url)
				goOn = func(n int) scrape { return on(before, after, n) }
			}
			stands(t, r, h, int(length/step), goOn, func() bool { return fires(t, engine, h, r.Expr) > 0 })
		})
	}
	for name := range faults {
		if !known[name] {
			t.Errorf("there is a fault for %s, which is no alert", name)
		}
	}
	for name := range made {
		if !known[name] {
			t.Errorf("there are samples for %s, which is no alert", name)
		}
	}
}

// stands continues a fault until the "for" time of the alert has passed.
func stands(t *testing.T, r rulefmt.Rule, h *history, steps int, goOn func(n int) scrape, fires func() bool) {
	t.Helper()
	need := max(1, int(time.Duration(r.For)/step))
	held := 0
	for n := 1; n <= steps; n++ {
		h.next(t, goOn(n))
		if held = held + 1; !fires() {
			held = 0
		}
		if held >= need {
			return
		}
	}
	t.Errorf("it does not stand for %s", r.For)
}
