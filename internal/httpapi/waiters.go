package httpapi

import (
	"sync"
	"time"
)

// AnyChange is the key of long polls that wait for any change.
const AnyChange = ""

// Waiters are the long polls, by a key that says which changes concern them. The zero value has none. Its
// methods may be called concurrently.
type Waiters struct {
	mu      sync.Mutex
	waiting map[string]map[chan struct{}]struct{}
	total   int
	woken   uint64
}

// add returns a channel that receives a value when the key is woken.
func (w *Waiters) add(key string) chan struct{} {
	wake := make(chan struct{}, 1)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.waiting == nil {
		w.waiting = make(map[string]map[chan struct{}]struct{})
	}
	if w.waiting[key] == nil {
		w.waiting[key] = make(map[chan struct{}]struct{})
	}
	w.waiting[key][wake] = struct{}{}
	w.total++
	return wake
}

func (w *Waiters) remove(key string, wake chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.waiting[key], wake)
	w.total--
	if len(w.waiting[key]) == 0 {
		delete(w.waiting, key)
	}
}

// Wake makes the long polls with these keys repeat their read.
func (w *Waiters) Wake(keys ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.total == 0 {
		return
	}
	for _, key := range keys {
		w.signal(key)
	}
}

// WakeFunc is like Wake for the keys that a change concerns.
func (w *Waiters) WakeFunc(concerns func(key string) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for key := range w.waiting {
		if concerns(key) {
			w.signal(key)
		}
	}
}

func (w *Waiters) signal(key string) {
	for wake := range w.waiting[key] {
		select {
		case wake <- struct{}{}:
			w.woken++
		default:
		}
	}
}

// Counts returns how many long polls wait, and how often one was woken.
func (w *Waiters) Counts() (waiting int, woken uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.total, w.woken
}

// Some responses change with time alone, such as when a heartbeat is late. So long polls also repeat their read
// from time to time.
const (
	// minRecheck is the time between two such reads unless there are many long polls.
	minRecheck = time.Second
	// recheckShare limits these reads to one part in this many of a processor's time.
	recheckShare = 20
	// wakeCost is about what it takes to wake a request.
	wakeCost = 50 * time.Microsecond
)

// recheckAfter returns when a long poll repeats a read that took this long. Those with a key are cheap and can be
// very many, so they do not slow down those of lists.
func (w *Waiters) recheckAfter(key string, took time.Duration) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	alike := len(w.waiting[AnyChange])
	if key != AnyChange {
		alike = w.total - alike
	}
	return max(minRecheck, (took+wakeCost)*time.Duration(alike*recheckShare))
}
