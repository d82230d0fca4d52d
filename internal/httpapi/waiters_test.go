package httpapi

import (
	"testing"
	"time"
)

func TestManyLongPollsRecheckLessOften(t *testing.T) {
	var w Waiters
	w.add(AnyChange)
	for range DefaultLimits(0).LongPolls {
		w.add("T")
	}
	if got := w.recheckAfter("T", 0); got != 20*time.Second {
		t.Errorf("one of many with a key: %s", got)
	}
	if got := w.recheckAfter(AnyChange, 10*time.Millisecond); got != minRecheckInterval {
		t.Errorf("the only list: %s", got)
	}
}
