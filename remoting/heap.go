package remoting

import (
	"runtime/metrics"

	"fingerpost/remoting/wire"
)

// A process that exceeds its memory limit may be killed, and then all routes are lost. Requests that add
// data to the registry are therefore refused well before the heap reaches that limit.

const (
	// heapPerBodyByte estimates the heap needed to decode and store one byte of a registration with new topics.
	heapPerBodyByte = 8
	// jsonBytesPerInflatedByte converts the inflated size of a compressed registration to its least size as JSON,
	// which names each topic twice.
	jsonBytesPerInflatedByte = 2
)

// sampleHeap records the live heap as of the last garbage collection, minus the request and response buffers.
func (s *Server) sampleHeap() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	s.heapInUse.Store(int64(live[0].Value.Uint64()) - s.memoryBudget.usedAmount())
}

// HasRoom reports whether the heap has room for a registration of size bytes. A new broker may fill
// the heap up to 50% of the process's memory limit, and an already registered broker up to 62.5%.
func (s *Server) HasRoom(size int, isRegistered func() bool) bool {
	s.init()
	newBrokerLimit, projectedHeapBytes := s.heapLimit/2, s.heapInUse.Load()+heapPerBodyByte*int64(size)
	return projectedHeapBytes <= newBrokerLimit || projectedHeapBytes <= newBrokerLimit+newBrokerLimit/4 && isRegistered()
}

// refuseIfHeapFull refuses a request whose data might not fit into memory, and reports whether it did.
func (c *conn) refuseIfHeapFull(req *wire.Command, resp *response) bool {
	size := max(len(req.Body), jsonBytesPerInflatedByte*c.srv.Limits.Wire.InflatedSize(req.Body))
	if c.srv.HasRoom(size, func() bool { return c.requestRank(Brokers) == RankLive }) {
		return false
	}
	c.warn("request refused: the registry would need too much memory", "code", req.Code, "size", len(req.Body))
	resp.resetAndFail(wire.SystemBusy, "the name server has no memory for more topics")
	return true
}
