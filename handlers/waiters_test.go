package handlers

import (
	"testing"
	"time"
)

func TestManyLongPollsRecheckLessOften(t *testing.T) {
	var w waiters
	w.add(anyChange)
	for range defaultLimits(0).longPolls {
		w.add("T")
	}
	if got := w.recheckAfter("T", 0); got != 20*time.Second {
		t.Errorf("one of many with a key: %s", got)
	}
	if got := w.recheckAfter(anyChange, 10*time.Millisecond); got != minRecheck {
		t.Errorf("the only list: %s", got)
	}
}
