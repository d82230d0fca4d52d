package handlers

import (
	"context"

	"fingerpost/internal/httpapi"
	"fingerpost/internal/watch"
	"fingerpost/registry"
)

// wakeLongPolls follows the history from the cursor until ctx ends, and wakes the long polls that each change
// may concern; they check whether it did. After a reset it wakes all.
func (h *Handler) wakeLongPolls(ctx context.Context, cursor *watch.Cursor) {
	for {
		tail := h.deps.Registry.Tail()
		for cursor.Behind(tail) {
			batch, reset := cursor.Next(tail)
			if reset != "" {
				h.wakeAll()
			}
			for _, change := range batch {
				h.wake(change)
			}
		}
		select {
		case <-tail.Changed:
		case <-ctx.Done():
			return
		}
	}
}

func (h *Handler) wakeAll() { h.waiters.WakeFunc(func(string) bool { return true }) }

// wake wakes the long polls of lists, and those of the topics whose routes a change may affect.
func (h *Handler) wake(c *registry.Change) {
	if len(c.Config) > 0 {
		h.wakeAll()
		return
	}
	h.waiters.Wake(httpapi.AnyChange)
	for _, x := range c.Topics {
		h.waiters.Wake(x.Topics...)
	}
	for i := range c.KV {
		if c.KV[i].Namespace == registry.OrderNamespace {
			h.waiters.Wake(c.KV[i].Key)
		}
	}
	if len(c.Members) > 0 {
		snap := h.deps.Registry.Snapshot()
		h.waiters.WakeFunc(func(topic string) bool { return servesAny(snap.Topic(topic), c.Members) })
	}
}

// servesAny reports whether a topic, which may be nil, is on the broker of a changed member.
func servesAny(t *registry.Topic, members []registry.MemberChange) bool {
	if t == nil {
		return false
	}
	for i := range members {
		if _, serves := t.Queue(members[i].Broker); serves && members[i].Op != registry.OpRejected {
			return true
		}
	}
	return false
}
