package clustergen

import (
	"cmp"
	"math/bits"
	"slices"

	"fingerpost/remoting/wire"
)

// Insert returns a copy of a set's topics with one more, which is where a broker's hash table would have it.
func Insert(topics []wire.TopicConfig, topic wire.TopicConfig) []wire.TopicConfig {
	grown := bucketCount(len(topics) + 1)
	topics = slices.Clone(topics)
	if grown != bucketCount(len(topics)) {
		slices.SortStableFunc(topics, hashOrder(grown))
	}
	at, _ := slices.BinarySearchFunc(topics, topic, hashOrder(grown))
	return slices.Insert(topics, at, topic)
}

// bucketCount returns the size of a Java hash table, which doubles when it is three quarters full.
func bucketCount(entries int) uint32 { return 1 << bits.Len(uint(entries*4/3)) }

// hashOrder compares topics by their place in a Java hash table with this many buckets.
func hashOrder(buckets uint32) func(a, b wire.TopicConfig) int {
	bucketOf := func(name string) (hash uint32) {
		for i := range len(name) {
			hash = 31*hash + uint32(name[i])
		}
		return (hash ^ hash>>16) % buckets
	}
	return func(a, b wire.TopicConfig) int { return cmp.Compare(bucketOf(a.Name), bucketOf(b.Name)) }
}
