package simulation

import (
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"
)

const (
	// sampleSize is the number of schedules that go test plays.
	sampleSize = 20
	// enoughForRatios is the number of schedules from which their sums say something.
	enoughForRatios = 500
)

// TestRandomSchedules plays SIMULATE_SCHEDULES schedules with consecutive seeds. The first is SIMULATE_SEED, which may
// be "fresh".
func TestRandomSchedules(t *testing.T) {
	count, firstSeed := numberFromEnv(t, "SIMULATE_SCHEDULES", sampleSize), numberFromEnv(t, "SIMULATE_SEED", 0)
	t.Logf("the first seed is %d", firstSeed)
	r, began := &report{costs: make(map[string]int)}, time.Now()
	var taken atomic.Uint64
	t.Run("workers", func(t *testing.T) {
		for worker := range runtime.GOMAXPROCS(0) {
			t.Run(strconv.Itoa(worker), func(t *testing.T) {
				t.Parallel()
				for n := taken.Add(1); n <= count; n = taken.Add(1) {
					search(t, firstSeed+n-1, r)
				}
			})
		}
	})
	t.Log("\n" + r.summary(time.Since(began)))
	if count >= enoughForRatios {
		checkSums(t, r.ours.harm, r.java.harm)
	}
}

func search(t *testing.T, seed uint64, r *report) {
	s := generate(seed)
	for _, f := range r.add(playTwins(t, s)) {
		shrunk := shrink(s, func(s schedule) bool { return slices.ContainsFunc(playTwins(t, s).findings(), f.isLike) })
		t.Errorf("%v\nplay it again with: make simulate SEED=%d SCHEDULES=1\nshrunk to %v\n%s",
			f, seed, shrunk, playTwins(t, shrunk).timeline())
	}
}

func checkSums(t *testing.T, ours, java harm) {
	if ours[avoidableSends] >= java[avoidableSends] {
		t.Error("we fail as many sends that another master could have taken as Java")
	}
	if ours[preventableSends] > java[preventableSends]/3 {
		t.Error("of the sends that a probe and a poll could have prevented, we fail more than a third of Java's")
	}
}

func numberFromEnv(t *testing.T, name string, fallback uint64) uint64 {
	text := os.Getenv(name)
	switch text {
	case "":
		return fallback
	case "fresh":
		return rand.Uint64N(1e12)
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return n
}
