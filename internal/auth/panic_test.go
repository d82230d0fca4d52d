package auth

import (
	"testing"
)

func TestPanicUnlocksSessions(t *testing.T) {
	var s Sessions
	defer func() {
		if recover() == nil {
			t.Error("no panic")
		}
		if !s.mu.TryLock() {
			t.Error("the lock is still held")
		}
	}()
	s.update(func() bool { panic("injected") })
}
