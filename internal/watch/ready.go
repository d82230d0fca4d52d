package watch

import (
	"time"

	"fingerpost/registry"
)

// ReadyCheckInterval is how often a watcher whose snapshot is held back checks [Ready].
const ReadyCheckInterval = 250 * time.Millisecond

// Ready reports whether a watcher may get a snapshot, which it takes to be complete. behind reports
// whether the server is behind its peers, and may be nil.
func Ready(r *registry.Registry, behind func() bool) bool {
	return r.Snapshot().ReadyIn() <= 0 && (behind == nil || !behind())
}
