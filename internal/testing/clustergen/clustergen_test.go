package clustergen

import (
	"fmt"
	"reflect"
	"testing"

	"fingerpost/internal/testing/testenv"
)

func TestShapes(t *testing.T) {
	for shape, want := range map[Shape]struct{ topics, minPlacements, maxPlacements int }{
		Even:   {topics: 500, minPlacements: 1, maxPlacements: 1},
		Grown:  {topics: 500, minPlacements: 50, maxPlacements: 250},
		Random: {topics: 1000, minPlacements: 990, maxPlacements: 1000},
	} {
		spec := Spec{Shape: shape, Sets: 30, TopicsPerSet: 500, Seed: testenv.Seed(1)}
		cluster := spec.Generate()
		if !reflect.DeepEqual(cluster, spec.Generate()) {
			t.Errorf("%+v generates different clusters", spec)
		}
		setsByTopic, placements := make(map[string][]int), make(map[string]bool)
		for set, topics := range cluster.Sets {
			for _, topic := range topics {
				setsByTopic[topic.Name] = append(setsByTopic[topic.Name], set)
			}
		}
		for _, topic := range cluster.Topics {
			placements[fmt.Sprint(setsByTopic[topic])] = true
		}
		if len(setsByTopic) != want.topics || len(placements) < want.minPlacements || len(placements) > want.maxPlacements {
			t.Errorf("%+v has %d topics in %d placements, want %+v", spec, len(setsByTopic), len(placements), want)
		}
	}
}
