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
	for {
		select {
		case <-h.relayed:
		case <-ctx.Done():
			return
		}
		for hasEnded := false; !hasEnded; {
			if hasEnded = h.deps.Gate.Read().Answer == readgate.Use; hasEnded {
				h.deps.Registry.EndRelaying()
			}
			select {
			case <-time.After(watch.RecheckInterval): // also after the end, so that late responses share one more reset
			case <-ctx.Done():
				return
			}
		}
	}
}
