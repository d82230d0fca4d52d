package handlers

import (
	"context"
	"time"

	"fingerpost/internal/readgate"
	"fingerpost/internal/watch"
)

// A relayed response has a peer's data, but this server's revision. No later change of this registry need correct it,
// so followers are reset when relaying ends.

// noteRelayed notes a response with a peer's data. Call it once the response has its snapshot, so that the end of
// relaying gets a later revision.
func (h *Handler) noteRelayed() {
	select {
	case h.relayed <- struct{}{}:
	default:
	}
}

// announceEndsOfRelaying tells the feeds when lookups return from a peer's data to this server's, until ctx ends.
func (h *Handler) announceEndsOfRelaying(ctx context.Context) {
	var recheck <-chan time.Time
	for {
		select {
		case <-h.relayed:
		case <-recheck:
		case <-ctx.Done():
			return
		}
		if h.deps.Gate.Read().Answer == readgate.Use {
			h.deps.Registry.EndRelaying()
			recheck = nil
		} else {
			recheck = time.After(watch.RecheckInterval)
		}
	}
}
