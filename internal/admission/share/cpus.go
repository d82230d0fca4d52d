package share

import (
	"runtime"
	"runtime/debug"
)

const (
	// memoryPerCPU is how much of the memory limit allows one more CPU to work on large requests.
	memoryPerCPU = 100 << 20
	// minCPUs are usable with any memory, so that one large request does not hold up all others.
	minCPUs = 2
)

// UsableCPUs returns how many CPUs may work on large requests at once. A small container without a CPU limit
// sees all CPUs of its host, but lacks the memory for a large request on each.
func UsableCPUs() int {
	allowedByMemory := max(minCPUs, debug.SetMemoryLimit(-1)/memoryPerCPU)
	return int(min(int64(runtime.GOMAXPROCS(0)), allowedByMemory))
}
