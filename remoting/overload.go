package remoting

import (
	"context"
	"crypto/tls"
	"io"
	"runtime"
	"runtime/metrics"
	"slices"
	"time"

	"fingerpost/remoting/wire"
)

// Rank orders connections and requests when something is short: connections, memory or
// processors. Each rank has room that the next one cannot take.
type Rank uint8

// The ranks, first served first.
const (
	RankLive    Rank = iota // connections of brokers that are registered now
	RankBrokers             // brokers that may register
	RankOthers              // clients, administrators and everybody else
	ranks
)

// String returns the name of the rank in the metrics.
func (r Rank) String() string { return [ranks]string{"live", "brokers", "others"}[r] }

// rank returns the rank of the connection while it sends a request of this kind; Clients stands
// for none. Any goroutine may ask about Clients.
func (c *conn) rank(from Sender) Rank {
	switch {
	case c.port == clientPort:
		return RankOthers
	case !c.isBroker() && (from != Brokers || !c.srv.Access.ranksAsBroker(c.addr)):
		return RankOthers
	case c.srv.Registry.Holds(c):
		return RankLive
	}
	return RankBrokers
}

// When requests wait too long for a processor, those of the last rank get response code 2, which
// is cheap. Their connections are not read for a moment, and closed after the next refusal.
// Brokers are served as usual.

const (
	// loadInterval is the time between two checks of the load.
	loadInterval = 20 * time.Millisecond
	// waitingPerCPU is how many goroutines per processor must be waiting. With fewer, the load
	// does not come from requests, and refusing them would not help.
	waitingPerCPU = 64
	// minConnections is the number of connections below which there is no overload.
	minConnections = waitingPerCPU
	// OverloadDelay is the default of [Limits.OverloadDelay]: half of what a broker's heartbeat
	// may take.
	OverloadDelay = 50 * time.Millisecond
)

// remarkOverload is the remark that clients know as the sign of a full queue.
const remarkOverload = "[OVERLOAD]system busy, start flow control for a while"

// Overloaded reports whether requests of clients are being refused.
func (s *Server) Overloaded() bool { return s.overloaded.Load() }

// watchLoad checks the load until the server stops.
func (s *Server) watchLoad() {
	tooMuch := s.isOverloaded
	if tooMuch == nil {
		tooMuch = s.overloadCheck()
	}
	for sleep(s.ctx, loadInterval) {
		s.readHeap()
		over := tooMuch()
		if before := s.overloaded.Swap(over); over && !before {
			s.Log.Warn("overload: requests of clients are refused", "waited", s.Limits.OverloadDelay)
		}
	}
}

// overloadCheck returns a function that reports whether the server was overloaded since its last
// call. The Go runtime tells how long goroutines wait until they run; it measures about one in eight.
func (s *Server) overloadCheck() func() bool {
	samples := []metrics.Sample{{Name: "/sched/latencies:seconds"}, {Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(samples)
	before := slices.Clone(samples[0].Value.Float64Histogram().Counts)
	return func() bool {
		metrics.Read(samples)
		waits := samples[0].Value.Float64Histogram()
		var late, all uint64
		for i, n := range waits.Counts {
			all += n - before[i]
			if waits.Buckets[i] >= s.Limits.OverloadDelay.Seconds() {
				late += n - before[i]
			}
		}
		copy(before, waits.Counts)
		return s.Open() >= minConnections && tooBusy(late, all, samples[1].Value.Uint64(), runtime.GOMAXPROCS(0))
	}
}

// tooBusy evaluates the goroutines that started running since the last check: late of all had
// waited too long, and waiting are still waiting.
func tooBusy(late, all, waiting uint64, processors int) bool {
	return late*10 >= all && late > 0 && waiting >= waitingPerCPU*uint64(processors)
}

// refusedAsBusy reports whether a request is refused because resources are reserved for brokers.
func (c *conn) refusedAsBusy(r *request, a *answer) bool {
	if !c.refuseClients || c.rank(r.from) < RankOthers {
		return false
	}
	c.refusedSome = true
	a.refuse(wire.SystemBusy, remarkOverload)
	return true
}

// afterRefusal follows the responses to refused requests. The first time it pauses, and what the
// client sends meanwhile remains in the system's buffers. The second time it ends the connection,
// because a Java client keeps its name server until then. The pause keeps clients from reconnecting
// in a tight loop, and lets a broker whose first request was a client's register.
func (c *conn) afterRefusal() error {
	if !c.refusedSome {
		return nil
	}
	c.refusedSome = false
	c.returnBuffers()
	if c.refusedBefore && c.clientBetweenRequests() {
		c.linger()
		return io.EOF
	}
	c.refusedBefore = true
	sleep(c.srv.ctx, c.srv.Limits.OverloadDelay)
	return nil
}

const (
	// lingerTime and lingerBytes limit the wait for a client to close its side.
	lingerTime  = time.Second
	lingerBytes = 1 << 20
)

// halfCloser is a connection that can end its output and still be read.
type halfCloser interface{ CloseWrite() error }

// linger ends the output and discards the input until the peer closes too. Closing a socket with
// unread input would reset it, and the peer could lose the responses.
func (c *conn) linger() {
	if secure, ok := c.nc.(*tls.Conn); ok {
		_ = secure.CloseWrite() // after an error, the end of the socket tells the peer
	}
	socket, ok := c.base.(halfCloser)
	if !ok || socket.CloseWrite() != nil {
		return
	}
	c.base.SetReadDeadline(time.Now().Add(lingerTime))
	_, _ = io.CopyN(io.Discard, c.base, lingerBytes) // the connection ends either way
}

// longBody is the size in bytes from which the decoding of a registration is limited, and
// longDeflated that of a compressed one, which has about a hundred topics.
const (
	longBody     = 16 << 10
	longDeflated = 1 << 10
)

// limitDecoding waits until a registration can be decoded, and returns a function to call
// afterwards. Long registrations use at most half of the processors, so that clients are served
// and memory is bounded when all brokers register at the same time. There is one more slot for
// brokers that are registered.
func (c *conn) limitDecoding(body []byte) (done func()) {
	if len(body) < longDeflated || len(body) < longBody && body[0] == '{' {
		return func() {}
	}
	var slot claim
	c.srv.slots.take(context.Background(), &slot, c.rank(Brokers), 1, c.addr, len(body))
	return func() {
		c.srv.slots.release(&slot)
		c.lastRead = time.Now() // do not count this wait as idle time of the peer
	}
}
