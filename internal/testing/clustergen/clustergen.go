// Package clustergen generates the topics of a cluster's broker sets from a seed, for tests and benchmarks.
//
// Topics with the same queues on the same sets share their memory and their route in the registry, so costs depend on
// a cluster's shape as much as on its size.
package clustergen

import (
	"fmt"
	"math/rand/v2"

	"fingerpost/internal/topicname"
	"fingerpost/remoting/wire"
)

// Shape says how topics are spread over broker sets.
type Shape string

const (
	// Even is the best case: all sets have the same topics with the same queues.
	Even Shape = "even"
	// Grown is a cluster that grew in five steps, so that older topics are only on older sets. A fifth of the topics are
	// on a few chosen sets. Queue counts and message types differ, and half of the topics are retry or dead letter topics.
	Grown Shape = "grown"
	// Random is the worst case: each topic is on its own half of the sets.
	Random Shape = "random"
)

// Shapes are all shapes.
var Shapes = []Shape{Even, Grown, Random}

// Spec describes a cluster. Equal specs generate equal clusters.
type Spec struct {
	Shape Shape
	Sets  int
	// TopicsPerSet is exact for Even, an upper bound for Grown, and the mean for Random.
	TopicsPerSet int
	Seed         uint64
}

// Cluster is a generated cluster.
type Cluster struct {
	// Topics are the names of all topics. Clusters with different seeds share none.
	Topics []string
	// Sets has the topics of each broker set. Their kinds are mixed, as in a broker's hash table.
	Sets [][]wire.TopicConfig
}

// Generate returns the cluster that s describes.
func (s Spec) Generate() Cluster {
	random := rand.New(rand.NewPCG(s.Seed, 0))
	cluster := Cluster{Sets: make([][]wire.TopicConfig, s.Sets)}
	topicCount, half := s.TopicsPerSet, max(1, s.Sets/2)
	if s.Shape == Random {
		topicCount = s.TopicsPerSet * s.Sets / half
	}
	for i := range topicCount {
		topic := wire.TopicConfig{
			Name: fmt.Sprintf("order-service-events-%d-%06d", s.Seed, i), ReadQueues: 8, WriteQueues: 8, Perm: wire.DefaultPerm,
		}
		var sets []int
		switch s.Shape {
		case Even:
			sets = random.Perm(s.Sets)
		case Grown:
			topic, sets = grownTopic(random, topic, s.Sets)
		case Random:
			sets = random.Perm(s.Sets)[:half]
		}
		cluster.Topics = append(cluster.Topics, topic.Name)
		for _, set := range sets {
			cluster.Sets[set] = append(cluster.Sets[set], topic)
		}
	}
	return cluster
}

// grownTopic varies a topic, and chooses its sets.
func grownTopic(random *rand.Rand, topic wire.TopicConfig, setCount int) (wire.TopicConfig, []int) {
	const growthSteps = 5
	setCountAtCreation := max(1, setCount*(1+random.IntN(growthSteps))/growthSteps)
	sets := random.Perm(setCountAtCreation)
	if isOnChosenSets := random.IntN(5) == 0; isOnChosenSets {
		sets = random.Perm(setCount)[:min(setCount, 2+random.IntN(3))]
	}
	queues := int32(1)
	switch percentile := random.IntN(100); {
	case percentile < 50:
		queues = oneOf[int32](random, 4, 8, 8, 16, 32)
		messageType := "NORMAL"
		if percentile < 15 {
			messageType = oneOf(random, "FIFO", "DELAY", "TRANSACTION")
		}
		topic.Attributes = []wire.Field{{Name: "message.type", Value: messageType}}
	case percentile < 90:
		topic.Name = topicname.RetryPrefix + topic.Name
	default:
		topic.Name = topicname.DLQPrefix + topic.Name
		sets = sets[:1+random.IntN(len(sets))] // only where a message has failed
	}
	topic.ReadQueues, topic.WriteQueues = queues, queues
	return topic, sets
}

func oneOf[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }
