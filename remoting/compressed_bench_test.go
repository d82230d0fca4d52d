package remoting_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// BenchmarkCompressedRegistration measures a compressed registration with one changed topic.
func BenchmarkCompressedRegistration(b *testing.B) {
	for _, n := range []int{2000, 50_000} {
		b.Run(fmt.Sprint("uniform/", n), func(b *testing.B) { benchmarkCompressed(b, uniformTopics(n)) })
		b.Run(fmt.Sprint("mixed/", n), func(b *testing.B) { benchmarkCompressed(b, mixedTopics(n)) })
	}
}

// uniformTopics returns topics that differ only in a serial number.
func uniformTopics(n int) []wire.TopicConfig {
	list := make([]wire.TopicConfig, n)
	for i := range list {
		list[i] = topic(fmt.Sprintf("BenchTopic_order_event_%07d", i), 8, 6)
	}
	return list
}

// mixedTopics returns plain, retry and FIFO topics in random order, as in a broker's hash table.
func mixedTopics(n int) []wire.TopicConfig {
	list := uniformTopics(n)
	for i := range list {
		switch i % 4 {
		case 0:
			list[i] = topic("%RETRY%"+list[i].Name, 1, 6)
		case 1:
			list[i].Attributes = fields("message.type", "FIFO")
		}
	}
	rand.New(rand.NewPCG(1, 2)).Shuffle(n, func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

func benchmarkCompressed(b *testing.B, list []wire.TopicConfig) {
	b.Helper()
	var bodies [2][]byte
	for i := range bodies {
		list[0].ReadQueues = int32(8 + i)
		version := wire.DataVersion{Timestamp: stamp, Counter: int64(i)}
		bodies[i] = nstest.DeflatedRegister(&wire.RegisterBody{DataVersion: version, Topics: list}, wire.V5_5_0)
	}
	c, ext := startTCP(b).client(wire.JSONHeader), newBroker("b1", "a:1").ext()
	succeed(b, c, wire.RegisterBroker, ext, bodies[1])
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		succeed(b, c, wire.RegisterBroker, ext, bodies[i%2])
	}
}
