package registry

import (
	"fmt"
	"runtime"
	"sync"
	"testing"
	"time"
)

// TestEachCallLocksForItself is for the race detector. Each goroutine repeats a single call, because among mixed
// calls, as in a storm, the locks of the others order its accesses and hide a missing lock.
func TestEachCallLocksForItself(t *testing.T) {
	const rounds = 100
	steady := broker{cluster: "c1", name: "steady", addr: "@steady", topics: "T U"}
	for name, call := range map[string]func(*Registry){
		"Heartbeat":        func(r *Registry) { r.Heartbeat(steady.cluster, steady.addr, steady.name, &conn{name: "new"}) },
		"Holds":            func(r *Registry) { r.Holds(&conn{name: "new"}) },
		"Held":             func(r *Registry) { r.Held(&conn{name: "new"}) },
		"Counts":           func(r *Registry) { r.Counts() },
		"History":          func(r *Registry) { r.History() },
		"Subscribe":        func(r *Registry) { r.Subscribe(1) },
		"Report":           func(r *Registry) { r.Report(Change{}) },
		"Expect":           func(r *Registry) { r.Expect(Change{KV: []KVChange{{Namespace: "N", Key: "k"}}}) },
		"Running":          func(r *Registry) { r.Running(time.Second) },
		"SilentSince":      func(r *Registry) { r.SilentSince(time.Time{}) },
		"KeepDisconnected": func(r *Registry) { r.KeepDisconnected(nil) },
	} {
		t.Run(name, func(t *testing.T) {
			b := newFixture(t)
			b.mustRegister(steady, "steady")
			var callers sync.WaitGroup
			for range 2 {
				callers.Go(func() {
					for range rounds {
						call(b.Registry)
						runtime.Gosched()
					}
				})
			}
			for i := range rounds {
				addr := fmt.Sprint("@", i)
				b.mustRegister(broker{cluster: "c1", name: "moving", addr: addr, topics: "T U"}, addr)
				b.Running(time.Second)
				runtime.Gosched()
			}
			callers.Wait()
			b.want("the steady broker", b.addrs("steady"), "0=@steady")
			b.want("the moving broker", b.addrs("moving"), fmt.Sprint("0=@", rounds-1))
		})
	}
}
