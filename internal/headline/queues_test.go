package headline

import (
	"testing"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func TestQueueChangesAreTrueOfAllBrokers(t *testing.T) {
	change := func(broker string, read, write int32) *registry.TopicChange {
		return &registry.TopicChange{
			Op: registry.OpChanged, Broker: broker, Topics: []string{"T"},
			Before: registry.QueueSpec{ReadQueues: 2, WriteQueues: 2}, After: registry.QueueSpec{ReadQueues: read, WriteQueues: write},
		}
	}
	for want, changes := range map[string][]*registry.TopicChange{
		"on a · read queues from 2 to 4":                            {change("a", 4, 2)},
		"on a · write queues from 2 to 1 · read queues from 2 to 4": {change("a", 4, 1)},
		"on a and b · from 2 to 4":                                  {change("a", 4, 4), change("b", 4, 4)},
		"on a, b and 1 more":                                        {change("a", 4, 4), change("b", 8, 8), change("c", 8, 8)},
	} {
		joined := Summarize(&registry.Change{Topics: changes[:1]})[0]
		for i := 1; i < len(changes); i++ {
			joined.Join(Summarize(&registry.Change{Topics: changes[i : i+1]})[0])
		}
		for _, s := range []*Summary{joined, Summarize(&registry.Change{Topics: changes})[0]} {
			if got := textOf(lang.English, s); got != "Queues of T changed · "+want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}
