package traffic

import (
	"fmt"
	"testing"
	"time"
)

func TestTopicsThatWaitForTheirTurn(t *testing.T) {
	for name, c := range map[string]struct {
		took              time.Duration
		topics            int
		isStale, isBlamed bool
	}{
		"distant broker": {took: 500 * time.Millisecond, topics: 100},
		"too many":       {took: 900 * time.Millisecond, topics: 150, isStale: true},
		"slow broker":    {took: 2 * time.Second, topics: 10, isStale: true, isBlamed: true},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, b *bed) {
				var topics []string
				for i := range c.topics {
					topics = append(topics, fmt.Sprint("T", i))
				}
				f := b.add("a", 0, topics...)
				f.set(func() { f.took = c.took })
				var isStale, isBlamed bool
				for end := range int64(20) {
					for _, topic := range topics {
						f.topic(topic, end)
						f.commit(topic, "G"+topic, end)
						f.online("G"+topic, topic)
					}
					for _, g := range b.Groups(t.Context()) {
						isStale, isBlamed = isStale || g.Stale, isBlamed || g.Attention == "incomplete"
					}
					sleep(30 * time.Second)
				}
				if isStale != c.isStale || isBlamed != c.isBlamed {
					t.Errorf("got stale %t and blamed %t, want %t and %t", isStale, isBlamed, c.isStale, c.isBlamed)
				}
			})
		})
	}
}
