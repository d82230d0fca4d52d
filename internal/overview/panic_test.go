package overview

import (
	"testing"
	"time"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// HTTP requests call these methods, and their panics are recovered.
func TestPanicLeavesNoLockHeld(t *testing.T) {
	for name, call := range map[string]func(*Watcher){
		"Now":                   func(w *Watcher) { w.Now(lang.English) },
		"At":                    func(w *Watcher) { w.OverviewAt(new(Diagnosis), time.Now(), Viewer{}) },
		"Timeline":              func(w *Watcher) { w.Timeline(lang.English, false) },
		"Forget":                func(w *Watcher) { w.Forget("a") },
		"LostBrokersByTopic":    func(w *Watcher) { w.LostBrokersByTopic() },
		"OfflineMembers":        func(w *Watcher) { w.OfflineMembers() },
		"OfflineBrokersOfTopic": func(w *Watcher) { w.OfflineBrokersOfTopic("T") },
		"OfflineBrokersByTopic": func(w *Watcher) { w.OfflineBrokersByTopic() },
		"Before":                func(w *Watcher) { w.HeadlinesBefore(time.Now()) },
	} {
		t.Run(name, func(t *testing.T) {
			r := registry.New(registry.Options{})
			w := New(r)
			r.Report(registry.Change{})
			sub := w.subscription
			w.subscription = nil // panics under the lock
			defer func() {
				if recover() == nil {
					t.Error("want a panic")
				}
				w.subscription = sub
				done := make(chan struct{})
				go func() {
					defer close(done)
					w.Forget("a") // takes both locks
				}()
				select {
				case <-done:
				case <-time.After(time.Minute):
					t.Error("Forget hangs after the panic, want all locks released")
				}
			}()
			call(w)
		})
	}
}
