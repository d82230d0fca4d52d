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

// trafficSummary limits how often the console's figures are summed up for the overview.
type trafficSummary struct {
	mu sync.Mutex
	at time.Time
}

// readTraffic gives the overview the console's figures, if there is a console. Like any request for figures,
// it makes the console read brokers for a while.
func (h *Handler) readTraffic() {
	console, summary := h.deps.Console, &h.traffic
	if console == nil {
		return
	}
	summary.mu.Lock()
	defer summary.mu.Unlock()
	if time.Since(summary.at) < trafficMaxAge {
		return
	}
	ctx, cancel := context.WithTimeout(h.server.Context(), trafficWait)
	defer cancel()
	left := h.deps.Overview.LeftByTopic()
	traffic := &overview.Traffic{Brokers: console.Brokers(ctx), Groups: console.Groups(ctx, left)}
	summary.at = time.Now()
	traffic.At = summary.at
	h.deps.Overview.SetTraffic(traffic)
}
