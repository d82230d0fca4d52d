package remoting

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"runtime/debug"
	"sync/atomic"
	"syscall"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// conn is an accepted connection. Its fields are used only by the goroutine that runs serve, except where
// noted. It implements [registry.Holder], which ties a broker's registration to the connection that sent it.
type conn struct {
	srv *Server
	id  uint64
	// port says which of the server's listeners accepted the connection. It never changes.
	port portKind
	// socket is the accepted connection. Any goroutine may close it or set deadlines.
	socket net.Conn
	// stream is socket itself, or the TLS connection on top of it.
	stream net.Conn
	// raw lets a read wait for data without holding a buffer. It is nil with TLS and on systems
	// other than Unix.
	raw        syscall.RawConn
	remoteAddr string     // remote address for logs and events, from the PROXY header if there is one
	remoteIP   netip.Addr // remote IP address, changed only under Server.mu
	// cancelHandshake aborts a TLS handshake that is waiting for its turn to use the CPU. It is nil
	// until a handshake starts, and guarded by Server.mu.
	cancelHandshake func()
	countsAsTLS     bool // included in Server.tlsConns; guarded by Server.mu

	in              *buffer // input buffer; may be nil while no bytes are pending
	inStart         int     // offset of the first unserved byte in the input buffer
	frameSize       int     // size of the next frame, if known
	frameRank       Rank    // the next frame's priority for memory; set only if frameSize > smallBufferSize
	headerInspected bool    // whether inspectLargeFrame has seen the header of the next frame
	bytesToSkip     int     // remaining bytes of a body that is being discarded
	out             *buffer // responses that have not been written

	request wire.Command

	lastRead      time.Time // time of the last received bytes
	lastWrite     time.Time // when the last handler or large write finished (both can take long)
	writeDeadline time.Time
	memoryClaim   claim                 // this connection's share of the server's memory budget
	rawRead       func(fd uintptr) bool // callback for raw.Read; sets readN and readErr
	readN         int
	readErr       error
	rawWrite      func(fd uintptr) bool // callback for raw.Write; consumes unsent and sets writeErr
	unsent        []byte
	sendRank      Rank // the connection's priority for memory while it sends a large response
	writeErr      error

	batch                 batchCounts // counts the batch: the requests served since the last flush
	latestCode            int32       // code of the most recent request
	hasLanguageAndVersion bool        // whether c.language and c.version have been set

	lastLookupMeasuredAt time.Time // when the duration of a route lookup was last measured

	// outsideClient says whether remoteIP is in [Server.AdvertiseTo]. Clients in that list get
	// rewritten broker addresses, for example because they are on the other side of a NAT.
	outsideClient outsideClientStatus
	peerRole      atomic.Uint32 // roleNone, unless the remote end is another Fingerpost server

	isCountedPerAddress    bool // whether srv.connsPerAddress includes this connection; guarded by Server.mu
	lookupsNeedAccessCheck bool // if true, route lookups skip the fast path, which checks no access list
	shouldRefuseClients    bool // whether the server was overloaded when the current batch began
	sentBusy               bool // whether a request of the current batch was refused for overload
	pausedAfterBusy        bool // whether reading was ever paused after a SYSTEM_BUSY response

	// The following may be read by any goroutine.
	acceptedAt        time.Time
	atomicRemoteAddr  atomic.Pointer[string] // copy of remoteAddr
	encrypted         atomic.Bool
	senderKind        atomic.Uint32 // the most privileged kind of request so far: Clients < Admins < Brokers
	closeWhenIdle     atomic.Bool   // set by disconnectIdleClients
	closedToMakeRoom  atomic.Bool   // set by closeLeastNeededConn
	stalled           atomic.Bool   // closed for sending or reading too slowly while memory was short
	language          atomic.Uint32
	version           atomic.Int32
	atomicLatestCode  atomic.Int32 // copy of latestCode, updated by flush
	requestCount      atomic.Uint64
	lastRequestMillis atomic.Int64 // Unix time; equal to acceptedAt until the first request
	traffic           traffic
}

// batchCounts counts the current batch: the requests served since the last flush.
type batchCounts struct {
	requests      uint64
	lookupResults [len(resultNames)]uint64 // route lookups served on the fast path, by result
}

// Evict closes the connection because its brokers have expired.
func (c *conn) Evict(reason string) {
	c.srv.Stats.Evicted.Add(1)
	c.srv.Log.Info("connection closed because its broker expired", "peer", *c.atomicRemoteAddr.Load(), "why", reason)
	c.socket.Close()
}

// RequestNumber returns the opaque of the current request if the sender is written in Java. A Java process
// numbers its requests from 0 across all its connections, so the registry can use the opaque to detect a
// broker restart.
func (c *conn) RequestNumber() (n uint32, ok bool) {
	if c.request.Language != wire.Java {
		return 0, false
	}
	return uint32(c.request.Opaque), true //nolint:gosec // the counter wraps around
}

func (c *conn) changeCause(action string) registry.Cause {
	return registry.Cause{Face: "remoting", Action: action, Actor: c.remoteAddr}
}

// serve handles the connection until it ends.
func (c *conn) serve() {
	defer c.recoverAndCleanUp()

	err := c.renewDeadlineOrFail()
	if err == nil {
		err = c.handleProxyHeaderAndTLS()
	}

	for err == nil {
		if err = c.fillInput(); err == nil {
			err = c.serveBuffered()
		}
		if err == nil && c.shouldDisconnectNow() {
			err = io.EOF
		}
	}

	c.logCloseReason(err)
	if errors.Is(err, errIdle) {
		c.srv.Registry.Release(c, c.changeCause("connectionIdle"))
	}

	// Unlike the Java NameServer, this server may disconnect a broker when memory is short. Unbind
	// keeps the broker registered. Otherwise it would be missing from the routes for up to 30 s.
	if c.isBroker() && c.stalled.Load() {
		c.srv.Log.Info("connection of a broker ended before it had its response", "peer", c.remoteAddr)
		c.srv.Registry.Unbind(c)
	}
}

func (c *conn) recoverAndCleanUp() {
	if p := recover(); p != nil {
		c.srv.Stats.Panics.Add(1)
		c.srv.Log.Error("panic in a connection", "peer", c.remoteAddr,
			"panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	}

	c.stream.Close()
	c.releaseMemory()
	if c.in != nil {
		c.in.freeInput()
	}
	if c.out != nil {
		c.out.freeOutput()
	}

	if !c.srv.isStopped() { // a stopping server keeps the brokers registered
		c.srv.Registry.Release(c, c.changeCause("connectionClosed"))
	}

	c.srv.mu.Lock()
	defer c.srv.mu.Unlock()
	c.srv.removeConn(c)
}

// Reasons for closing a connection.
var (
	errIdle     = errors.New("idle timeout")
	errStalled  = errors.New("the peer stalled while memory was short")
	errNoMemory = errors.New("no memory for a large request or many responses")
)

// logCloseReason counts and logs why a connection ended.
func (c *conn) logCloseReason(err error) {
	var frameErr *wire.FrameError
	switch {
	case c.closedToMakeRoom.Load():
		c.warn("connection closed for a new one: there are too many",
			"max", c.srv.Limits.Connections, "limited_by", connectionLimitSources)
	case errors.Is(err, io.EOF), errors.Is(err, net.ErrClosed),
		errors.Is(err, errNoMemory) && c.srv.ctx.Err() != nil:
		c.countTruncatedRequest()
	case errors.Is(err, errRefusedAndLogged):
	case errors.Is(err, errIdle):
		c.srv.Stats.Idle.Add(1)
		c.srv.Log.Debug("idle connection closed", "peer", c.remoteAddr, "after", c.idleTimeout())
	case c.stalled.Load(), errors.Is(err, errNoMemory):
		c.srv.Stats.Stalled.Add(1)
		if c.stalled.Load() {
			err = errStalled
		}
		c.warn("connection closed because memory is short", "err", err)
	case errors.As(err, &frameErr) && frameErr.OverLimit:
		c.srv.Stats.BadFrames.Add(1)
		c.srv.Stats.OverLimit.Add(1)
		c.warn("connection closed: a request exceeds the frame limit",
			"err", frameErr, "setting", "remoting.frameMaxLength")
	case errors.As(err, &frameErr):
		c.srv.Stats.BadFrames.Add(1)
		c.warn("connection closed: invalid request", "err", err)
	case errors.Is(err, os.ErrDeadlineExceeded):
		c.srv.Stats.SlowReaders.Add(1)
		c.warn("connection closed: responses are not read", "after", c.srv.writeTimeout())
	default:
		c.countTruncatedRequest()
		c.srv.Log.Debug("connection ended", "peer", c.remoteAddr, "err", err)
	}
}

// countTruncatedRequest counts a connection that was closed in the middle of a request, unless the server
// is stopping.
func (c *conn) countTruncatedRequest() {
	if c.hasPartialRequest() && c.srv.ctx.Err() == nil {
		c.srv.Stats.CutShort.Add(1)
	}
}

func (c *conn) hasPartialRequest() bool { return c.in != nil && len(c.in.data) > c.inStart }

// serveBuffered serves all complete requests that have arrived and writes the responses.
func (c *conn) serveBuffered() error {
	c.shouldRefuseClients = c.srv.overloaded.Load()
	for {
		frame, size, ok, err := c.srv.Limits.Wire.SplitFrame(c.in.data[c.inStart:], c.srv.Limits.Frame)
		if err != nil {
			c.flush()
			return err
		}
		if !ok {
			c.frameSize = size
			if size > smallBufferSize && !c.headerInspected {
				c.inspectLargeFrame(frame)
			}
			break
		}

		if c.out == nil {
			c.out = outputBufferPool.Get().(*buffer)
		}
		c.batch.requests++
		if c.tryFastLookup(frame) { // the fast path for route lookups
			c.measureLookup()
		} else if err := c.serveRequest(frame); err != nil {
			c.flush()
			return err
		}
		c.inStart += size
		if len(c.out.data) >= flushThreshold {
			err := c.flush()
			c.lastWrite = time.Now()
			if err != nil {
				return err
			}
		}
	}

	c.compactInput()
	if err := c.flush(); err != nil {
		return err
	}
	return c.pauseOrCloseAfterBusy()
}

// compactInput moves the remaining input to the start of the buffer, or frees the buffer.
func (c *conn) compactInput() {
	c.clearRequest()
	rest := c.in.data[c.inStart:]
	if c.inStart > 0 {
		c.headerInspected = false
		c.releaseMemory()
	}
	if len(rest) == 0 {
		if cap(c.in.data) > smallBufferSize {
			c.in.freeInput()
			c.in = nil
		} else {
			c.in.data = c.in.data[:0]
		}
	} else if c.inStart > 0 {
		c.in.data = c.in.data[:copy(c.in.data, rest)]
	}
	c.inStart = 0
}

// clearRequest removes references to the last request, so that an idle connection does not keep its memory.
func (c *conn) clearRequest() {
	if c.request.Body != nil ||
		c.request.HasExt ||
		len(c.request.Ext) > 0 ||
		c.request.HasRemark {
		clear(c.request.Ext[:cap(c.request.Ext)]) // up to the capacity, because old fields may remain beyond the length
		c.request = wire.Command{Ext: c.request.Ext[:0]}
	}
}

// serveRequest decodes a request and writes its response.
func (c *conn) serveRequest(frame wire.Frame) error {
	// The memory budget watches claims with pending bytes, to detect slow senders. The whole
	// request has arrived, so set the pending bytes to 0.
	if c.memoryClaim.pendingBytes > 0 {
		c.srv.memoryBudget.setClaim(&c.memoryClaim, c.memoryClaim.rank, c.memoryClaim.heldAmount, 0)
	}

	// Decoding a header and echoing part of it in the response can need eight times the header's size in memory.
	if n := len(frame.Header); n > smallBufferSize &&
		!c.srv.memoryBudget.acquire(c.srv.ctx, &c.memoryClaim, c.frameRank, int64(8*n), c.remoteIP, n) {
		return errNoMemory
	}

	req := &c.request
	if err := req.Decode(frame); err != nil {
		return err
	}
	if req.IsResponse() {
		c.batch.requests--
		c.srv.Stats.Unasked.Add(1)
		return nil
	}

	typeIndex := requestTypeIndex(req.Code)
	reqType := &requestTypes[typeIndex]
	c.latestCode = req.Code
	c.hasLanguageAndVersion = true
	c.language.Store(uint32(req.Language))
	c.version.Store(int32(req.Version))

	start := time.Now()
	resp := response{*wire.Response(wire.Success, req.Opaque)}
	resp.HasExt = reqType.alwaysSendsExtFields
	switch {
	case req.Version > wire.V5_3_1 && c.shouldGoAway(reqType.sender):
		resp.resetAndFail(wire.GoAway, "please go away")
	case c.refuseIfWrongPort(reqType, &resp),
		!c.checkAccess(reqType, &resp),
		c.refuseIfOverloaded(reqType, &resp):
	default:
		if reqType.sender == Brokers {
			c.extendKeepAlive()
		}
		c.senderKind.Store(max(c.senderKind.Load(), uint32(reqType.sender)))
		c.callHandler(reqType, req, &resp)
	}

	c.srv.Stats.responses[typeIndex][resultByCode[wire.ResponseCode(resp.Code)]].Add(1)
	took := time.Since(start)
	c.lastWrite = start.Add(took) // a wait for the disk must not use up the client's time to read
	c.srv.Stats.Durations[reqType.durationClass].Observe(took)

	if req.IsOneway() {
		return nil
	}
	return c.writeResponse(&resp)
}

// callHandler runs the request's handler. It recovers from a panic, so that only this request
// fails.
func (c *conn) callHandler(reqType *requestType, req *wire.Command, resp *response) {
	defer func() {
		if p := recover(); p != nil {
			c.srv.Stats.Panics.Add(1)
			c.srv.Log.Error("panic in a request", "peer", c.remoteAddr, "request", reqType.name,
				"panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			resp.resetAndFail(wire.SystemError, remarkInternal)
		}
	}()
	reqType.serve(c, req, resp)
}

// lastActivity returns the later of lastRead and lastWrite.
func (c *conn) lastActivity() time.Time {
	if c.lastWrite.After(c.lastRead) {
		return c.lastWrite
	}
	return c.lastRead
}
