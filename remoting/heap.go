package remoting

import (
	"errors"
	"strconv"
	"time"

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
	// unhealthyAfterRefusal is how long a refusal fails the health check. A broker tries again within a minute.
	unhealthyAfterRefusal = 75 * time.Second
)

// HasRoom reports whether the heap has room for a registration of size bytes. A new broker may fill
// the heap up to 50% of the process's memory limit, and an already registered broker up to 62.5%.
// Before it says no, it frees cached routes and waits for a garbage collection. After a no, [Server.CheckRoom] fails.
func (s *Server) HasRoom(size int, isRegistered func() bool) bool {
	s.init()
	maxInUse := s.heap.limit/2 - heapPerBodyByte*int64(size)
	inUse := s.heap.inUse.Load()
	if inUse > maxInUse && isRegistered() {
		maxInUse += s.heap.limit / 8
	}

	couldEverFit := maxInUse > 0
	if inUse <= maxInUse || (couldEverFit && s.heap.reclaim(maxInUse)) {
		return true
	}

	s.heapFullAt.Store(new(time.Now()))
	return false
}

// CheckRoom fails while brokers or REST services are refused for lack of memory.
func (s *Server) CheckRoom() error {
	if at := s.heapFullAt.Load(); at != nil && time.Since(*at) < unhealthyAfterRefusal {
		return errors.New("registrations are refused for lack of memory; restart the name server with more")
	}
	return nil
}

// refuseIfHeapFull refuses a request whose data might not fit into memory, and reports whether it did. size is the
// body's [Server.sizeAsJSON].
func (c *conn) refuseIfHeapFull(req *wire.Command, resp *response, size int) bool {
	isRegistered := func() bool {
		// After a warm restart the connection is new, but the broker's topics are already in the heap.
		broker := req.Ext.RegisterBrokerHeader().Broker
		return c.requestRank(Brokers) == RankLive ||
			c.srv.Registry.Snapshot().Live(broker.Cluster.Value, broker.Addr.Value) != nil
	}

	if c.srv.HasRoom(size, isRegistered) {
		return false
	}

	c.warn("request refused: the registry would need too much memory", "code", req.Code, "size", len(req.Body))
	resp.resetAndFail(wire.SystemBusy, "the name server has no memory for more topics")
	return true
}

// refuseIfBodyExceeds refuses a request whose body has more than limit bytes, and reports whether it did.
func refuseIfBodyExceeds(limit int, req *wire.Command, resp *response) bool {
	if len(req.Body) <= limit {
		return false
	}
	resp.resetAndFail(wire.SystemError, "the request's body has more than "+strconv.Itoa(limit)+" bytes")
	return true
}
