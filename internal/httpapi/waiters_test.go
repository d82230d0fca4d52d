package httpapi

import (
	"testing"
	"time"
)

func TestManyLongPollsRecheckLessOften(t *testing.T) {
	var w Waiters
	forAny := w.add(AnyChange)
	var forTopic *waiter
	for range DefaultLimits(0).MaxLongPolls {
		forTopic = w.add("T")
	}
	if got := w.recheckDelay(forTopic, 0); got != 20*time.Second {
		t.Errorf("one of many polls with a key rechecks after %s, want 20s", got)
	}
	if got := w.recheckDelay(forAny, 10*time.Millisecond); got != minRecheckInterval {
		t.Errorf("the only AnyChange poll rechecks after %s, want %s", got, minRecheckInterval)
	}
}
