package api

import (
	"sync/atomic"
	"time"
)

// frozenPeriod is how long after a timeout a node is not searched for missing topics, which would delay the others.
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
