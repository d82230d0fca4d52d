package legacy

import (
	"sync"
	"sync/atomic"
	"time"
)

// saveBuckets are the upper bounds of the durations of saves, in seconds.
var saveBuckets = [...]float64{.001, .005, .01, .05, .1, .5, 1, 5, 30}

// SaveStats measures the saves of a file. The zero value is ready for concurrent use.
type SaveStats struct {
	// Errors counts the failed saves.
	Errors atomic.Uint64
	// LastSuccess is the time of the last successful save in milliseconds since 1970, or 0.
	LastSuccess atomic.Int64
	// Failing is whether the last save failed.
	Failing atomic.Bool

	mu      sync.Mutex
	count   uint64
	sum     time.Duration
	buckets [len(saveBuckets)]uint64
}

// RecordResult records the result of a save.
func (s *SaveStats) RecordResult(err error) {
	s.Failing.Store(err != nil)
	if err != nil {
		s.Errors.Add(1)
	} else {
		s.LastSuccess.Store(time.Now().UnixMilli())
	}
}

// RecordDuration records the duration of a save.
func (s *SaveStats) RecordDuration(took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.count++
	s.sum += took
	for i, bound := range saveBuckets {
		if took.Seconds() <= bound {
			s.buckets[i]++
		}
	}
}

// Durations returns the cumulative histogram of the durations, in seconds.
func (s *SaveStats) Durations() (count uint64, sum float64, buckets map[float64]uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	buckets = make(map[float64]uint64, len(saveBuckets))
	for i, bound := range saveBuckets {
		buckets[bound] = s.buckets[i]
	}
	return s.count, s.sum.Seconds(), buckets
}
