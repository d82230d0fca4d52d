package mirror

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestLateTimersDoNotSlowAReading(t *testing.T) {
	const lookups = 4000
	for _, lateness := range []time.Duration{0, routePause} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			r := routeReading{batchDueAt: began}
			for range lookups {
				if delay := r.scheduleBatch(1); delay > 0 {
					time.Sleep(delay + lateness)
				}
			}
			if got, want := time.Since(began), lookups*routePause; got != want {
				t.Errorf("with timers that are %s late, the reading took %s, want %s", lateness, got, want)
			}
		})
	}
}

func TestSlowResponseIsNotFollowedByABurst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 10
		r := routeReading{batchDueAt: time.Now()}
		time.Sleep(time.Second)
		for i, want := range []time.Duration{0, size * routePause} {
			if got := r.scheduleBatch(size); got != want {
				t.Errorf("batch %d waits %s, want %s", i, got, want)
			}
		}
	})
}
