package share

import (
	"math"
	"runtime"
	"runtime/debug"
	"testing"
)

func TestUsableCPUs(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	for name, c := range map[string]struct {
		threads, want int
		memory        int64
	}{
		"a small container on a large host": {threads: 64, memory: 460 << 20, want: 4},
		"a tiny container":                  {threads: 64, memory: 64 << 20, want: 2},
		"a large host":                      {threads: 64, memory: 8 << 30, want: 64},
		"an unknown memory limit":           {threads: 64, memory: math.MaxInt64, want: 64},
		"one core":                          {threads: 1, memory: 8 << 30, want: 1},
	} {
		runtime.GOMAXPROCS(c.threads)
		debug.SetMemoryLimit(c.memory)
		if got := UsableCPUs(); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
