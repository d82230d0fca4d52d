package api

import (
	"sync/atomic"
	"time"
)

// frozenPeriod is how long a node that has timed out is skipped in the search for a missing topic. Waiting for that
// node again would delay the lookup.
const frozenPeriod = 30 * time.Second

// frozenMark remembers a node's timeout for frozenPeriod. It may be used concurrently.
type frozenMark struct {
	timedOutAt atomic.Pointer[time.Time]
}

func (m *frozenMark) set()   { m.timedOutAt.Store(new(time.Now())) }
func (m *frozenMark) clear() { m.timedOutAt.Store(nil) }

func (m *frozenMark) isSet() bool {
	at := m.timedOutAt.Load()
	return at != nil && time.Since(*at) < frozenPeriod
}
