package handlers

import (
	"context"
	"sync"
	"time"

	"fingerpost/internal/overview"
)

const (
	// trafficWait is how long an overview waits for the first responses of brokers.
	trafficWait = 1500 * time.Millisecond
	// trafficMaxAge is how long overviews share a summary, which takes a pass over all groups.
	trafficMaxAge = 3 * time.Second
)

// trafficSummary caches the trouble that the console has found.
type trafficSummary struct {
	mu   sync.Mutex
	at   time.Time
	last overview.Traffic
}

// recentTraffic returns the brokers and groups in trouble, none without a console. Like any request
// for figures, it makes the console read brokers for a while.
func (h *Handler) recentTraffic() overview.Traffic {
	console, cache := h.deps.Console, &h.traffic
	if console == nil {
		return overview.Traffic{}
	}
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if time.Since(cache.at) >= trafficMaxAge {
		ctx, cancel := context.WithTimeout(h.server.Context(), trafficWait)
		defer cancel()
		cache.last = overview.NewTraffic(console.Brokers(ctx), console.Groups(ctx, h.deps.Overview.LeftByTopic()))
		cache.at = time.Now()
	}
	return cache.last
}
