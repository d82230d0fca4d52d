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

// conn is a connection. Its fields are used only by the goroutine that runs serve, except where
// noted. It is the registry's Holder for the brokers that register over it.
type conn struct {
	srv  *Server
	id   uint64
	port port // never changes
	// base is the accepted connection; any goroutine may close it or set deadlines. nc is
	// base, or TLS over it. raw is base's descriptor if reads can wait without a buffer, nil
	// over TLS and on systems that do not support it.
	base net.Conn
	nc   net.Conn
	raw  syscall.RawConn
	peer string     // address in logs and events, from the PROXY header if there is one
	addr netip.Addr // IP address of peer, changed only under Server.mu
	// cancel ends the wait for a slot of a TLS handshake; nil before, guarded by Server.mu.
	cancel func()

	in         *buffer // received bytes that have not been served, nil if there are none
	inStart    int     // start of these bytes in in
	frameSize  int     // size of the next frame, if known
	frameRank  Rank    // its rank, if it is large
	headerRead bool    // whether its header has been looked at, if it is large
	skip       int     // rest of a body that is not used
	out        *buffer // responses that have not been written

	cmd wire.Command

	lastRead   time.Time // time of the last received bytes
	lastWrite  time.Time // end of the last write that may have blocked
	writeUntil time.Time // current write deadline
	claim      claim     // its part of srv.memory
	readOnce   func(fd uintptr) bool
	readN      int
	readErr    error
	writeOnce  func(fd uintptr) bool
	unsent     []byte
	readerRank Rank // while a large response is sent
	writeErr   error

	batch    batch
	last     int32 // code of the last request
	recorded bool  // whether language and version are set

	sampled time.Time // when a lookup was measured last

	advertiseMatch advertiseMatch // decides about advertised addresses on the main port
	role           atomic.Uint32  // a role

	counted       bool // whether it is in srv.perAddress; guarded by Server.mu
	checkLookups  bool // whether the guard must see its lookups
	refuseClients bool // refuse requests that are not a broker's
	refusedSome   bool // whether a request was refused
	refusedBefore bool // whether it has been paused after a refusal

	// The following may be read by any goroutine.
	since      time.Time
	remoteAddr atomic.Pointer[string] // peer
	encrypted  atomic.Bool
	sender     atomic.Uint32 // Sender derived from its requests
	dismissed  atomic.Bool   // to be closed when it is idle
	replaced   atomic.Bool   // closed for another connection
	stalled    atomic.Bool   // to be closed because it stalled while memory was short
	language   atomic.Uint32
	version    atomic.Int32
	lastCode   atomic.Int32
	requests   atomic.Uint64
	lastUsed   atomic.Int64 // time of the last request, or of the start, in unix milliseconds
	traffic    traffic
}

// batch counts what was served since the last flush.
type batch struct {
	requests uint64
	answers  [len(resultNames)]uint64 // results of lookups in their usual form
}

// Evict closes the connection because its brokers have expired.
func (c *conn) Evict(reason string) {
	c.srv.Stats.Evicted.Add(1)
	c.srv.Log.Info("connection closed because its broker expired", "peer", *c.remoteAddr.Load(), "why", reason)
	c.base.Close()
}

// RequestNumber returns the id of the request that is being served, if the peer is written in Java. Such a
// process numbers its requests from 0 over all connections, so the registry can tell that it has restarted.
func (c *conn) RequestNumber() (n uint32, ok bool) {
	if c.cmd.Language != wire.Java {
		return 0, false
	}
	return uint32(c.cmd.Opaque), true //nolint:gosec // the counter wraps around
}

func (c *conn) cause(action string) registry.Cause {
	return registry.Cause{Face: "remoting", Action: action, Actor: c.peer}
}

// serve handles the connection until it ends.
func (c *conn) serve() {
	defer c.end()
	err := c.updateDeadline()
	if err == nil {
		err = c.handlePrologue()
	}
	for err == nil {
		if err = c.fill(); err == nil {
			err = c.serveBuffered()
		}
		if err == nil && c.dismissible() {
			err = io.EOF
		}
	}
	c.logEnd(err)
	if errors.Is(err, errIdle) {
		c.srv.Registry.Release(c, c.cause("connectionIdle"))
	}
	// A broker that this server has disconnected for lack of memory registers again up to 30 s later.
	// Java would not have closed the connection, so the broker must not be missing until then.
	if c.isBroker() && c.stalled.Load() {
		c.srv.Log.Info("connection of a broker ended before it had its response", "peer", c.peer)
		c.srv.Registry.Unbind(c)
	}
}

func (c *conn) end() {
	if p := recover(); p != nil {
		c.srv.Stats.Panics.Add(1)
		c.srv.Log.Error("panic in a connection", "peer", c.peer, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	}
	c.nc.Close()
	c.releaseMemory()
	if c.in != nil {
		c.in.free()
	}
	if c.out != nil {
		c.out.freeOutput()
	}
	if !c.srv.isStopped() { // else its brokers are kept
		c.srv.Registry.Release(c, c.cause("connectionClosed"))
	}
	c.srv.mu.Lock()
	defer c.srv.mu.Unlock()
	c.srv.forget(c)
}

// Reasons for closing a connection.
var (
	errIdle     = errors.New("idle timeout")
	errShort    = errors.New("the peer stalled while memory was short")
	errNoMemory = errors.New("no memory for a large request or many responses")
)

// logEnd counts and logs why a connection ended.
func (c *conn) logEnd(err error) {
	var frame *wire.FrameError
	switch {
	case c.replaced.Load():
		c.warn("connection closed for a new one: there are too many", "max", c.srv.Limits.Connections, "limited_by", limitsConnections)
	case errors.Is(err, io.EOF), errors.Is(err, net.ErrClosed), errors.Is(err, errNoMemory) && c.srv.ctx.Err() != nil:
		c.countCutShort()
	case errors.Is(err, errLogged):
	case errors.Is(err, errIdle):
		c.srv.Stats.Idle.Add(1)
		c.srv.Log.Debug("idle connection closed", "peer", c.peer, "after", c.srv.idle())
	case c.stalled.Load(), errors.Is(err, errNoMemory):
		c.srv.Stats.Stalled.Add(1)
		if c.stalled.Load() {
			err = errShort
		}
		c.warn("connection closed because memory is short", "err", err)
	case errors.As(err, &frame) && frame.OverLimit:
		c.srv.Stats.BadFrames.Add(1)
		c.srv.Stats.OverLimit.Add(1)
		c.warn("connection closed: a request exceeds the frame limit", "err", frame, "setting", "remoting.frameMaxLength")
	case errors.As(err, &frame):
		c.srv.Stats.BadFrames.Add(1)
		c.warn("connection closed: invalid request", "err", err)
	case errors.Is(err, os.ErrDeadlineExceeded):
		c.srv.Stats.SlowReaders.Add(1)
		c.warn("connection closed: responses are not read", "after", c.srv.writeTimeout())
	default:
		c.countCutShort()
		c.srv.Log.Debug("connection ended", "peer", c.peer, "err", err)
	}
}

// countCutShort counts a connection that was closed in the middle of a request, unless the server
// is stopping.
func (c *conn) countCutShort() {
	if c.cutShort() && c.srv.ctx.Err() == nil {
		c.srv.Stats.CutShort.Add(1)
	}
}

// cutShort reports whether a request has arrived only in part.
func (c *conn) cutShort() bool { return c.in != nil && len(c.in.b) > c.inStart }

// serveBuffered serves all complete requests that have arrived and writes the responses.
func (c *conn) serveBuffered() error {
	c.refuseClients = c.srv.overloaded.Load()
	for {
		f, size, ok, err := c.srv.Limits.Wire.SplitFrame(c.in.b[c.inStart:], c.srv.Limits.Frame)
		if err != nil {
			c.flush()
			return err
		}
		if !ok {
			c.frameSize = size
			if size > smallBuffer && !c.headerRead {
				c.readHeader(f)
			}
			break
		}
		if c.out == nil {
			c.out = outputBuffers.Get().(*buffer)
		}
		c.batch.requests++
		if c.serveLookup(f) {
			c.measureLookup()
		} else if err := c.serveRequest(f); err != nil {
			c.flush()
			return err
		}
		c.inStart += size
		if len(c.out.b) >= flushAt {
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
	return c.afterRefusal()
}

// compactInput moves the remaining input to the start of the buffer, or frees the buffer.
func (c *conn) compactInput() {
	c.forgetRequest()
	rest := c.in.b[c.inStart:]
	if c.inStart > 0 {
		c.headerRead = false
		c.releaseMemory()
	}
	if len(rest) == 0 {
		if cap(c.in.b) > smallBuffer {
			c.in.free()
			c.in = nil
		} else {
			c.in.b = c.in.b[:0]
		}
	} else if c.inStart > 0 {
		c.in.b = c.in.b[:copy(c.in.b, rest)]
	}
	c.inStart = 0
}

// forgetRequest removes references to the last request, so that an idle connection does not keep
// its memory.
func (c *conn) forgetRequest() {
	if c.cmd.Body != nil || c.cmd.HasExt || len(c.cmd.Ext) > 0 || c.cmd.HasRemark {
		clear(c.cmd.Ext[:cap(c.cmd.Ext)]) // including removed fields
		c.cmd = wire.Command{Ext: c.cmd.Ext[:0]}
	}
}

// serveRequest decodes a request and writes its response.
func (c *conn) serveRequest(f wire.Frame) error {
	if c.claim.toMove > 0 { // the peer need not send more
		c.srv.memory.set(&c.claim, c.claim.rank, c.claim.held, 0)
	}
	// Decoding a header and repeating a part of it in the response can take eight times its length.
	if n := len(f.Header); n > smallBuffer && !c.srv.memory.take(c.srv.ctx, &c.claim, c.frameRank, int64(8*n), c.addr, n) {
		return errNoMemory
	}
	req := &c.cmd
	if err := req.Decode(f); err != nil {
		return err
	}
	if req.IsResponse() {
		c.batch.requests--
		c.srv.Stats.Unasked.Add(1)
		return nil
	}
	row := rowOf(req.Code)
	r := &requests[row]
	c.last, c.recorded = req.Code, true
	c.language.Store(uint32(req.Language))
	c.version.Store(int32(req.Version))
	at := time.Now()
	a := answer{*wire.Response(wire.Success, req.Opaque)}
	a.HasExt = r.typed
	switch {
	case req.Version > wire.V5_3_1 && c.srv.stopping.Load():
		a.refuse(wire.GoAway, "please go away")
	case c.refusedByPort(r, &a), !c.allowed(r, &a), c.refusedAsBusy(r, &a):
	default:
		c.sender.Store(max(c.sender.Load(), uint32(r.from)))
		c.answer(r, req, &a)
	}
	c.srv.Stats.answers[row][resultOf[wire.ResponseCode(a.Code)]].Add(1)
	c.srv.Stats.Durations[r.class].Observe(time.Since(at))
	if req.IsOneway() {
		return nil
	}
	return c.write(&a)
}

// answer calls the handler. A panic affects only its request.
func (c *conn) answer(r *request, req *wire.Command, a *answer) {
	defer func() {
		if p := recover(); p != nil {
			c.srv.Stats.Panics.Add(1)
			c.srv.Log.Error("panic in a request", "peer", c.peer, "request", r.name, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			a.refuse(wire.SystemError, remarkInternal)
		}
	}()
	r.serve(c, req, a)
}

func (c *conn) write(a *answer) error {
	body := a.Body
	large := len(body) >= directBody
	if large {
		a.Body = nil
	}
	start := len(c.out.b)
	b, err := a.AppendTo(c.out.b, c.srv.HeaderType)
	if err != nil {
		// The response does not fit the header's format.
		a.refuse(wire.SystemError, "the answer cannot be written: "+err.Error())
		b, _ = a.AppendTo(c.out.b, c.srv.HeaderType) // this one fits
		large = false
	}
	c.out.b = b
	if !large {
		return nil
	}
	// Write the body without copying it, after the waiting responses.
	frame := c.out.b[start:]
	size := len(frame) - 4 + len(body)
	frame[0], frame[1], frame[2], frame[3] = byte(size>>24), byte(size>>16), byte(size>>8), byte(size)
	c.srv.memory.lend(body, 1)
	defer c.srv.memory.lend(body, -1)
	if err = c.send(c.out.b); err == nil {
		err = c.send(body)
	}
	c.out.b = c.out.b[:0]
	c.lastWrite = time.Now()
	return err
}

// flush writes the waiting responses.
func (c *conn) flush() error {
	if c.batch.requests > 0 {
		c.requests.Store(c.requests.Load() + c.batch.requests)
		c.lastUsed.Store(c.lastRead.UnixMilli())
		if c.lastCode.Load() != c.last { // reading is cheaper than writing
			c.lastCode.Store(c.last)
		}
	}
	for result, n := range c.batch.answers {
		if n > 0 {
			c.srv.Stats.answers[routeRow][result].Add(n)
		}
	}
	c.batch = batch{}
	if c.out == nil || len(c.out.b) == 0 {
		return nil
	}
	err := c.send(c.out.b)
	if cap(c.out.b) > 4*flushAt {
		c.out = nil // enlarged by one huge response
	} else {
		c.out.b = c.out.b[:0]
	}
	return err
}

// lastUse returns when the peer last sent bytes, or read a response that took a while.
func (c *conn) lastUse() time.Time {
	if c.lastWrite.After(c.lastRead) {
		return c.lastWrite
	}
	return c.lastRead
}

// extendWrite extends the write deadline at most every quarter of the timeout, so a peer has
// between three quarters of it and all of it.
func (c *conn) extendWrite() {
	timeout := c.srv.writeTimeout()
	if now := c.lastUse(); c.writeUntil.Sub(now) < timeout*3/4 {
		c.writeUntil = now.Add(timeout)
		c.nc.SetWriteDeadline(c.writeUntil)
	}
}
