package procstat

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Threads has the CPU time of each thread of a process. Unlike [Proc], it is not rounded to clock ticks.
type Threads map[string]time.Duration

// ReadThreads samples pid. It leaves out a JVM's compilers, which are idle in a server that has run for long.
func ReadThreads(pid int) Threads {
	threads := Threads{}
	folders, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", pid)) // the pattern is valid
	for _, folder := range folders {
		// The files of a thread that has just ended count as empty.
		name, _ := os.ReadFile(filepath.Join(folder, "comm"))
		stat, _ := os.ReadFile(filepath.Join(folder, "schedstat"))
		var spent time.Duration
		if _, err := fmt.Sscan(string(stat), &spent); err == nil && !bytes.Contains(name, []byte("Compiler")) {
			threads[folder] = spent
		}
	}
	return threads
}

// Since returns the CPU time that the threads have spent since an earlier sample.
func (t Threads) Since(earlier Threads) (spent time.Duration) {
	for thread, total := range t {
		spent += total - earlier[thread]
	}
	return spent
}
