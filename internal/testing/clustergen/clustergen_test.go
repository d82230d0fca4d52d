package clustergen

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"fingerpost/internal/testing/testenv"
	"fingerpost/remoting/wire"
)

func TestShapes(t *testing.T) {
	for shape, want := range map[Shape]struct{ topics, minPlacements, maxPlacements int }{
		Even:    {topics: 500, minPlacements: 1, maxPlacements: 1},
		Typical: {topics: 500, minPlacements: 15, maxPlacements: 100},
		Grown:   {topics: 500, minPlacements: 50, maxPlacements: 250},
		Random:  {topics: 1000, minPlacements: 990, maxPlacements: 1000},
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

func TestTopicsAreMixedAndStayInHashOrder(t *testing.T) {
	for _, shape := range Shapes {
		topics := Spec{Shape: shape, Sets: 4, TopicsPerSet: 300, Seed: testenv.Seed(1)}.Generate().Sets[0]
		unlikeNeighbours := 0
		for i, topic := range topics[1:] {
			if topic.ReadQueues != topics[i].ReadQueues {
				unlikeNeighbours++
			}
		}
		if unlikeNeighbours < len(topics)/3 {
			t.Errorf("%s: %d of %d topics differ from the previous one, want a third or more", shape, unlikeNeighbours, len(topics))
		}
		for i := range len(topics) { // the table doubles on the way
			want := len(topics) + 1
			topics = Insert(topics, wire.TopicConfig{Name: fmt.Sprint("new-", i)})
			if len(topics) != want || !slices.IsSortedFunc(topics, hashOrder(bucketCount(want))) {
				t.Fatalf("%s: got %v, want %d topics in hash order", shape, topics, want)
			}
		}
	}
}
