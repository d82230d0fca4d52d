package testenv

import (
	"cmp"
	"flag"
	"iter"
	"os"
	"strconv"
)

// seedEnv is added to all seeds. "make properties" sets it to a fresh number.
const seedEnv = "TEST_SEED"

// Seed returns the nth seed for random test cases. It is n unless TEST_SEED is set, so that "go test"
// draws the same cases in every run.
func Seed(n uint64) uint64 {
	first, err := strconv.ParseUint(cmp.Or(os.Getenv(seedEnv), "0"), 10, 64)
	if err != nil {
		panic("testenv: " + seedEnv + " must be a whole number")
	}
	return first + n
}

// Seeds yields the first count values of [Seed] if TEST_LONG is "true", and otherwise a third of them, rounded up.
func Seeds(count uint64) iter.Seq[uint64] {
	if !isLong() {
		count = (count + 2) / 3
	}
	return func(yield func(uint64) bool) {
		for n := range count {
			if !yield(Seed(n)) {
				return
			}
		}
	}
}

// SeedRapid gives a [Seed] to pgregory.net/rapid, which would otherwise draw its own. Call it from init,
// so that the flag -rapid.seed still overrides it, and in the package that imports rapid, which may be x_test.
func SeedRapid() {
	seed := Seed(1) // for rapid, 0 means a random seed
	if err := flag.Set("rapid.seed", strconv.FormatUint(seed, 10)); err != nil {
		panic("testenv: " + err.Error())
	}
}
