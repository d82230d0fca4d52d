package remoting

import (
	"crypto/tls"
	"io"
	"runtime"
	"runtime/metrics"
	"slices"
	"time"

	"fingerpost/remoting/wire"
)

// Rank is the priority class of a connection or request when connections, memory or CPU run short. Part of
// each resource is reserved for the ranks with higher priority.
type Rank uint8

// The ranks, from highest to lowest priority.
const (
	RankLive    Rank = iota // connections of brokers that are registered now
	RankBrokers             // brokers that are allowed to register but are not registered yet
	RankOthers              // clients, administrators and everybody else
	rankCount
)

// String returns the name of the rank in the metrics.
func (r Rank) String() string { return [rankCount]string{"live", "brokers", "others"}[r] }

// rank returns the connection's priority, based on the requests that it has sent so far. Any
// goroutine may call it.
func (c *conn) rank() Rank { return c.requestRank(Clients) }

// requestRank returns the priority of a request. sender says who normally sends that type of
// request. A broker's request, such as REGISTER_BROKER, can get priority even on a new connection.
// Goroutines other than the connection's own must use [conn.rank].
func (c *conn) requestRank(sender Sender) Rank {
	if c.port == advertisePort {
		return RankOthers
	}
	countsAsBroker := c.isBroker() || (sender == Brokers && c.srv.Access.grantsBrokerPriority(c.remoteIP))
	switch {
	case !countsAsBroker:
		return RankOthers
	case c.srv.Registry.Holds(c):
		return RankLive
	}
	return RankBrokers
}

// The server is overloaded when requests wait too long for a CPU. Requests of RankOthers then get
// SYSTEM_BUSY, which is cheap to send. After the first refusal the server briefly stops reading the
// connection, and after the second it closes the connection. Brokers are served as usual.

const (
	// loadCheckInterval is the time between two checks of the load.
	loadCheckInterval = 20 * time.Millisecond
	// overloadRunnablePerCPU is the minimum number of runnable goroutines per CPU for the server to count as overloaded.
	// With fewer, the load does not come from requests, and refusing requests would not help.
	overloadRunnablePerCPU = 64
	// minOverloadConnections is the number of connections below which there is no overload. Each
	// connection has one goroutine, so fewer could not overload even one CPU.
	minOverloadConnections = overloadRunnablePerCPU
	// OverloadDelay is how long Fingerpost lets requests wait for a CPU; see [Limits.OverloadDelay].
	// It is half the timeout of a broker's heartbeat request.
	OverloadDelay = 50 * time.Millisecond
)

// remarkOverload is the remark that RocketMQ sends when a request queue is full.
const remarkOverload = "[OVERLOAD]system busy, start flow control for a while"

// Overloaded reports whether requests of clients are being refused.
func (s *Server) Overloaded() bool { return s.overloaded.Load() }

// watchLoad checks the load until the server stops.
func (s *Server) watchLoad() {
	checkOverload := s.checkOverload
	if checkOverload == nil {
		checkOverload = s.newOverloadCheck()
	}

	for sleep(s.ctx, loadCheckInterval) {
		s.heap.sample()
		isOverloaded := checkOverload()
		if wasOverloaded := s.overloaded.Swap(isOverloaded); isOverloaded && !wasOverloaded {
			s.Log.Warn("overload: requests of clients are refused", "waited", s.Limits.OverloadDelay)
		}
	}
}

// newOverloadCheck returns a function that reports whether the server was overloaded since the previous
// call. It uses the Go runtime's scheduling latencies, which sample about one goroutine wake-up in eight.
func (s *Server) newOverloadCheck() func() bool {
	samples := []metrics.Sample{{Name: "/sched/latencies:seconds"}, {Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(samples)
	previousCounts := slices.Clone(samples[0].Value.Float64Histogram().Counts)

	return func() bool {
		metrics.Read(samples)
		waits := samples[0].Value.Float64Histogram()

		var lateCount, totalCount uint64
		for i, n := range waits.Counts {
			totalCount += n - previousCounts[i]
			if waits.Buckets[i] >= s.Limits.OverloadDelay.Seconds() {
				lateCount += n - previousCounts[i]
			}
		}
		copy(previousCounts, waits.Counts)

		return s.Open() >= minOverloadConnections &&
			isSchedulerOverloaded(lateCount, totalCount, samples[1].Value.Uint64(), runtime.GOMAXPROCS(0))
	}
}

// isSchedulerOverloaded reports whether at least a tenth of the goroutines scheduled since the last
// check had waited too long, and many goroutines are still waiting to run.
func isSchedulerOverloaded(lateCount, totalCount, runnableCount uint64, cpuCount int) bool {
	return lateCount*10 >= totalCount &&
		lateCount > 0 &&
		runnableCount >= overloadRunnablePerCPU*uint64(cpuCount)
}

// refuseIfOverloaded refuses a request of RankOthers during overload, and reports whether it did.
func (c *conn) refuseIfOverloaded(reqType *requestType, resp *response) bool {
	if !c.shouldRefuseClients || c.requestRank(reqType.sender) < RankOthers {
		return false
	}
	c.sentBusy = true
	resp.resetAndFail(wire.SystemBusy, remarkOverload)
	return true
}

// pauseOrCloseAfterBusy slows down a client that has just been sent SYSTEM_BUSY. The first time,
// the server briefly stops reading, so new requests stay in the socket buffers. The second time,
// the server ends the connection, because a Java client switches to another name server only when
// it is disconnected.
//
// Pausing first keeps clients from reconnecting in a tight loop. It also gives a broker time to register if
// its first request made it look like a client.
func (c *conn) pauseOrCloseAfterBusy() error {
	if !c.sentBusy {
		return nil
	}

	c.sentBusy = false
	c.freeOrChargeBuffers()
	if c.pausedAfterBusy && c.isClientBetweenRequests() {
		c.halfCloseAndDiscardInput()
		return io.EOF
	}

	c.pausedAfterBusy = true
	sleep(c.srv.ctx, c.srv.Limits.OverloadDelay)
	return nil
}

const (
	// lingerTime and lingerBytes limit the wait for a client to close its side.
	lingerTime  = time.Second
	lingerBytes = 1 << 20
)

// halfCloser is a connection whose write side can be closed separately.
type halfCloser interface{ CloseWrite() error }

// halfCloseAndDiscardInput closes the write side and discards the input until the client closes too. Closing a socket
// with unread input would reset the connection, and the client could lose the responses.
func (c *conn) halfCloseAndDiscardInput() {
	if tlsConn, ok := c.stream.(*tls.Conn); ok {
		_ = tlsConn.CloseWrite() // if this fails, the client still sees the TCP half-close
	}

	socket, ok := c.socket.(halfCloser)
	if !ok || socket.CloseWrite() != nil {
		return
	}

	c.socket.SetReadDeadline(time.Now().Add(lingerTime))
	_, _ = io.CopyN(io.Discard, c.socket, lingerBytes) // the connection ends either way
}
