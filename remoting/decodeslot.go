package remoting

import (
	"context"
	"net/netip"
	"time"
)

// A body of at least this many bytes is large; see acquireDecodeSlot. A compressed registration of 1 KiB has about a
// hundred topics.
const (
	largeJSONRegistrationSize       = 16 << 10
	largeCompressedRegistrationSize = 1 << 10
)

// newDecodeHeap returns a budget that gives concurrent bodies together what [Server.HasRoom] gives a single one.
func newDecodeHeap(memoryLimit int64) budget {
	return budget{
		limits:            [rankCount]int64{memoryLimit / 8 * 5, memoryLimit / 2, memoryLimit / 2},
		waiterCountByAddr: make(map[netip.Addr]int),
	}
}

// acquireDecodeSlot limits how many large bodies are decoded at once, and returns the body's [Server.sizeAsJSON].
//
// A large body first waits for a free slot. There are slots for half of the CPUs, so that clients are still served when
// all brokers register at once. It then waits for its share of the heap, because a node can have many CPUs and little
// memory. One extra slot and some heap are reserved for brokers that are already registered.
func (c *conn) acquireDecodeSlot(body []byte) (size int, release func()) {
	s := c.srv
	if len(body) < largeCompressedRegistrationSize ||
		(len(body) < largeJSONRegistrationSize && body[0] == '{') {
		return s.sizeAsJSON(body), func() {}
	}

	var slot, heap claim
	rank := c.requestRank(Brokers)
	s.cpuSlots.acquire(context.Background(), &slot, rank, 1, c.remoteIP, len(body))

	size = s.sizeAsJSON(body) // inflating needs the slot too
	neededHeap := min(heapPerBodyByte*int64(size), s.decodeHeap.limits[RankBrokers])
	if waiting := s.decodeHeap.grantOrQueue(&heap, rank, neededHeap, c.remoteIP, size); waiting != nil {
		s.cpuSlots.release(&slot) // meanwhile, TLS handshakes and smaller bodies can use it
		<-waiting.granted
		s.cpuSlots.acquire(context.Background(), &slot, rank, 1, c.remoteIP, len(body))
	}

	return size, func() {
		s.decodeHeap.release(&heap)
		s.cpuSlots.release(&slot)
		c.lastRead = time.Now() // do not count this wait as idle time of the connection
	}
}

// sizeAsJSON returns the size of a body, or the least size that a compressed registration would have as JSON.
func (s *Server) sizeAsJSON(body []byte) int {
	return max(len(body), jsonBytesPerInflatedByte*s.Limits.Wire.InflatedSize(body))
}
