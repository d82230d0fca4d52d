package httpapi

import (
	"sync"
	"time"
)

// AnyChange is the key of long polls that wait for any change.
const AnyChange = ""

// Waiters tracks the waiting long polls by key. A key, such as a topic name, identifies the changes that a poll waits
// for. The zero value is ready to use, and the methods may be called concurrently.
type Waiters struct {
	mu             sync.Mutex
	wakeChansByKey map[string]map[chan struct{}]struct{}
	waitingCount   int
	wakeUpCount    uint64
}

// add registers a long poll. The returned channel receives a value when [Waiters.Wake] is called for key.
func (w *Waiters) add(key string) chan struct{} {
	wake := make(chan struct{}, 1)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.wakeChansByKey == nil {
		w.wakeChansByKey = make(map[string]map[chan struct{}]struct{})
	}
	if w.wakeChansByKey[key] == nil {
		w.wakeChansByKey[key] = make(map[chan struct{}]struct{})
	}
	w.wakeChansByKey[key][wake] = struct{}{}
	w.waitingCount++
	return wake
}

func (w *Waiters) remove(key string, wake chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.wakeChansByKey[key], wake)
	w.waitingCount--
	if len(w.wakeChansByKey[key]) == 0 {
		delete(w.wakeChansByKey, key)
	}
}

// Wake wakes the long polls with these keys, so that they check whether their response has changed.
func (w *Waiters) Wake(keys ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.waitingCount == 0 {
		return
	}
	for _, key := range keys {
		w.signal(key)
	}
}

// WakeFunc is like Wake for every key for which isAffected returns true.
func (w *Waiters) WakeFunc(isAffected func(key string) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for key := range w.wakeChansByKey {
		if isAffected(key) {
			w.signal(key)
		}
	}
}

func (w *Waiters) signal(key string) {
	for wake := range w.wakeChansByKey[key] {
		select {
		case wake <- struct{}{}:
			w.wakeUpCount++
		default:
		}
	}
}

// Counts returns the number of waiting long polls and the total number of wake-ups.
func (w *Waiters) Counts() (waiting int, wakeUps uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.waitingCount, w.wakeUpCount
}

// Long polls also recheck their response periodically, because some responses change without any
// event, for example when a heartbeat becomes overdue.
const (
	// minRecheckInterval is the shortest time between two periodic rechecks of a long poll.
	minRecheckInterval = time.Second
	// recheckCPUDivisor limits periodic rechecks to one twentieth of a CPU.
	recheckCPUDivisor = 20
	// wakeCPUTime is the approximate CPU time needed to wake a request.
	wakeCPUTime = 50 * time.Microsecond
)

// recheckDelay returns the delay before a long poll's next periodic recheck. To bound CPU use, the
// delay grows with the number of polls and with checkDuration, the time that one check takes.
func (w *Waiters) recheckDelay(key string, checkDuration time.Duration) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	// Count AnyChange polls and single-key polls separately. Single-key polls are cheap but
	// numerous, so a combined count would needlessly delay the rechecks of AnyChange polls.
	pollCount := len(w.wakeChansByKey[AnyChange])
	if key != AnyChange {
		pollCount = w.waitingCount - pollCount
	}
	return max(minRecheckInterval, (checkDuration+wakeCPUTime)*time.Duration(pollCount*recheckCPUDivisor))
}
