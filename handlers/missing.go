package handlers

import (
	"slices"
	"strings"

	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

// Clients repeat the lookup of a missing topic, so the searches that explain it are cached.

// topicKey is the key of a cached V about a topic.
type topicKey[V any] struct{ topic string }

// cachedForTopic is [convert.Cached] for a name from a request. The cache keeps neither long names nor the request.
func cachedForTopic[V any](s *registry.Snapshot, topic string, build func() V) V {
	if len(topic) > convert.MaxGroupTopicName {
		return build()
	}
	return convert.Cached(s, topicKey[V]{topic: strings.Clone(topic)}, build)
}

// suggestions are names of topics, best first.
type suggestions []string

func suggestTopics(s *registry.Snapshot, topic string) suggestions {
	return cachedForTopic(s, topic, func() suggestions { return httpapi.Nearest(topic, s.TopicNames()) })
}

// removal is a change that took a topic from a broker.
type removal struct {
	broker string
	change *registry.Change
}

// removalsOf returns the latest removals of a topic from brokers that have not got it back, newest first.
func removalsOf(tail registry.Tail, topic string) []removal {
	return cachedForTopic(tail.Snapshot, topic, func() (removals []removal) {
		for _, change := range slices.Backward(tail.Changes) {
			for _, x := range change.Topics {
				if x.Op != registry.OpDeleted || !slices.Contains(x.Topics, topic) {
					continue
				}
				_, isBack := tail.Snapshot.Registered(x.Broker, topic)
				hasLater := slices.ContainsFunc(removals, func(r removal) bool { return r.broker == x.Broker })
				if !isBack && !hasLater && len(removals) < httpapi.MaxErrors {
					removals = append(removals, removal{broker: x.Broker, change: change})
				}
			}
		}
		return removals
	})
}
