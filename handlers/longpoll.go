package handlers

import (
	"context"

	"fingerpost/internal/httpapi"
	"fingerpost/internal/watch"
	"fingerpost/registry"
)

// wakeLongPolls reads the registry's changes until ctx ends, and wakes the long polls that each
// change may affect. Each long poll then checks whether its response has changed.
func (h *Handler) wakeLongPolls(ctx context.Context, cursor *watch.Cursor) {
	for {
		history := h.deps.Registry.Tail()
		for cursor.Behind(history) {
			batch, resetReason := cursor.Next(history)
			if resetReason != "" { // the cursor lost its position and may have missed changes
				h.wakeAll()
			}
			for _, change := range batch {
				h.wakeAffected(change)
			}
		}
		select {
		case <-history.Changed:
		case <-ctx.Done():
			return
		}
	}
}

func (h *Handler) wakeAll() { h.longPollWaiters.WakeFunc(func(string) bool { return true }) }

// wakeAffected wakes the long polls that change may affect. A long poll watches either the whole
// registry or the routes of specific topics.
func (h *Handler) wakeAffected(change *registry.Change) {
	if len(change.Config) > 0 {
		h.wakeAll()
		return
	}
	h.longPollWaiters.Wake(httpapi.AnyChange)
	for _, topicChange := range change.Topics {
		h.longPollWaiters.Wake(topicChange.Topics...)
	}
	for i := range change.KV {
		if change.KV[i].Namespace == registry.OrderNamespace {
			h.longPollWaiters.Wake(change.KV[i].Key)
		}
	}
	if len(change.Members) > 0 {
		snap := h.deps.Registry.Snapshot()
		h.longPollWaiters.WakeFunc(func(topic string) bool { return isOnChangedBrokerSet(snap.Topic(topic), change.Members) })
	}
}

// isOnChangedBrokerSet reports whether the topic has queues on a broker set in which a master or
// slave has changed. t may be nil.
func isOnChangedBrokerSet(t *registry.Topic, memberChanges []registry.MemberChange) bool {
	if t == nil {
		return false
	}
	for i := range memberChanges {
		if _, hasTopic := t.Queue(memberChanges[i].Broker); hasTopic && memberChanges[i].Op != registry.OpRejected {
			return true
		}
	}
	return false
}
