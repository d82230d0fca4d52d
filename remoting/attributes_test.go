package remoting

import (
	"strconv"
	"testing"

	"fingerpost/remoting/wire"
)

// Each topic keeps its attributes, even if there are more distinct sets than attributeCache holds.
func TestRepeatedAttributes(t *testing.T) {
	for _, kinds := range []int{1, 3, 20} {
		from, want := make([]wire.TopicConfig, 100), make([]string, 100)
		for i := range from {
			if kind := i / 2 % kinds; kind > 0 {
				value := strconv.Itoa(kind)
				from[i].Attributes, want[i] = []wire.Field{{Name: "a", Value: value}}, "a="+value
			}
		}
		for i, got := range toRegistryTopics(from) {
			if got.Config.Attributes != want[i] {
				t.Errorf("%d kinds: topic %d has %q, want %q", kinds, i, got.Config.Attributes, want[i])
			}
		}
	}
}
