package convert

import "fingerpost/registry"

// OncePerLayout returns a function that calls compute once for all topics with the same [registry.LayoutID]. compute may
// read only the topic's queues. The function is not safe for concurrent use.
func OncePerLayout[V any](compute func(*registry.Topic) V) func(*registry.Topic) V {
	results := make(map[registry.LayoutID]V)
	return func(t *registry.Topic) V {
		result, isKnown := results[t.LayoutID()]
		if !isKnown {
			result = compute(t)
			results[t.LayoutID()] = result
		}
		return result
	}
}
