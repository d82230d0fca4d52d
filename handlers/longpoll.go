package handlers

import (
	"context"

	"fingerpost/internal/httpapi"
	"fingerpost/internal/watch"
	"fingerpost/registry"
)

// wakeLongPolls follows the registry's history until ctx ends, and wakes the long polls that each change may affect.
// Each long poll then checks whether its response has changed. If the cursor is reset, changes may have been missed, so
// all long polls are woken.
func (h *Handler) wakeLongPolls(ctx context.Context, cursor *watch.Cursor) {
	for {
		tail := h.deps.Registry.Tail()
		for cursor.Behind(tail) {
			batch, reset := cursor.Next(tail)
			if reset != "" {
				h.wakeAll()
			}
			for _, change := range batch {
				h.wakeAffected(change)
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

// wakeAffected wakes the long polls that wait for any change, and those on topics whose routes this change may affect.
func (h *Handler) wakeAffected(c *registry.Change) {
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
		h.waiters.WakeFunc(func(topic string) bool { return isOnChangedBroker(snap.Topic(topic), c.Members) })
	}
}

// isOnChangedBroker reports whether the topic has queues on a broker that one of the member changes affects. t may be nil.
func isOnChangedBroker(t *registry.Topic, members []registry.MemberChange) bool {
	if t == nil {
		return false
	}
	for i := range members {
		if _, hasTopic := t.Queue(members[i].Broker); hasTopic && members[i].Op != registry.OpRejected {
			return true
		}
	}
	return false
}
