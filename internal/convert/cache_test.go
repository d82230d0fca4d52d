package convert

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"fingerpost/registry"
)

func TestConcurrentReadersShareOneBuild(t *testing.T) {
	s := registry.New(registry.Options{}).Snapshot()
	Cached(s, "another key", func() int { return 0 })
	var builds atomic.Int32
	build := func() int32 {
		runtime.Gosched()
		return builds.Add(1)
	}
	var readers sync.WaitGroup
	for range 50 {
		readers.Go(func() {
			if got := Cached(s, "key", build); got != 1 {
				t.Errorf("got the result of build %d", got)
			}
		})
	}
	readers.Wait()
}
