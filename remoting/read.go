package remoting

import (
	"errors"
	"io"
	"os"
	"time"

	"fingerpost/remoting/wire"
)

const (
	// An input buffer grows fourfold up to fastGrowthLimit, and doubles beyond it. The buffer of a registered broker
	// grows to fastGrowthLimit in one step.
	fastGrowthLimit = 1 << 20
	// idleCheckInterval caps the read deadline, so that a changed idle timeout also applies to open connections.
	idleCheckInterval = 30 * time.Second
)

// fillInput reads more bytes into the input buffer. Between requests, it frees the buffer while it
// waits for data.
func (c *conn) fillInput() error {
	if c.in != nil && len(c.in.data) > 0 {
		if err := c.growInput(); err != nil {
			return err
		}
	}

	for {
		n, err := c.read()
		if n > 0 {
			c.in.data = c.in.data[:len(c.in.data)+n]
			c.lastRead = time.Now()
			c.traffic.received.Store(c.traffic.received.Load() + uint64(n))
			if c.bytesToSkip > 0 && !c.skipBody(n) {
				continue
			}
			return nil
		}
		if errors.Is(err, os.ErrDeadlineExceeded) {
			err = c.renewDeadlineOrFail()
		}
		if err != nil {
			return err
		}
	}
}

// growInput enlarges a full buffer for the rest of a frame, and waits if there is no memory. The buffer
// grows with the bytes that arrive, not with the announced size.
func (c *conn) growInput() error {
	oldSize := len(c.in.data)
	if oldSize < cap(c.in.data) {
		return nil
	}

	newSize := max(2*oldSize, min(4*oldSize, fastGrowthLimit))
	if c.frameRank == RankLive {
		newSize = max(2*oldSize, fastGrowthLimit)
	}
	if c.frameSize > 0 {
		newSize = min(newSize, c.frameSize)
	}

	if !c.srv.memoryBudget.acquire(c.srv.ctx, &c.memoryClaim, c.frameRank,
		int64(newSize-oldSize), c.remoteIP, c.frameSize) {
		return errNoMemory
	}
	c.lastRead = time.Now() // do not count the wait for memory as idle time of the connection

	larger := newBuffer(newSize)
	larger.data = append(larger.data, c.in.data...)
	c.in.freeInput()
	c.in = larger
	return nil
}

// inspectLargeFrame looks at the header of a large frame that is still arriving, and sets its rank:
// its priority when memory is short. If the request needs no body or will be refused, the body is
// discarded as it arrives and takes no memory.
func (c *conn) inspectLargeFrame(f wire.Frame) {
	if f.Header == nil {
		c.frameRank = c.rank()
		return
	}

	c.headerInspected = true
	if c.request.Decode(f) == nil {
		reqType := &requestTypes[requestTypeIndex(c.request.Code)]
		c.frameRank = c.requestRank(reqType.sender)
		c.clearRequest()
		if reqType.readsRequestBody && c.port.serves(reqType) && c.srv.Access.mightAllow(reqType, c.remoteIP) {
			return
		}
	}

	c.bytesToSkip = c.frameSize - (len(c.in.data) - c.inStart)
	c.in.data = wire.DropBody(c.in.data, c.inStart, len(f.Header))
	c.frameSize = len(c.in.data) - c.inStart + smallBufferSize // leave space to read the discarded body in chunks
}

// skipBody removes up to bytesToSkip of the n bytes just read. It reports whether the whole body
// has now been skipped.
func (c *conn) skipBody(n int) bool {
	dropCount := min(n, c.bytesToSkip)
	readStart := len(c.in.data) - n
	c.bytesToSkip -= dropCount
	c.in.data = append(c.in.data[:readStart], c.in.data[readStart+dropCount:]...)
	return c.bytesToSkip == 0
}

// chargeBuffers counts the connection's buffers against the server's memory budget. It is called
// before a read or write that may block. pendingBytes is the size of the frame being read, or the
// number of bytes still to send.
func (c *conn) chargeBuffers(rank Rank, pendingBytes int) {
	// For a small transfer, the rank argument may be stale, because computing it would cost a
	// registry lookup. Use an estimate instead.
	if pendingBytes <= smallBufferSize {
		rank = RankOthers
		if c.isBroker() {
			rank = RankBrokers
		}
	}

	bufferBytes := 0
	if c.in != nil {
		bufferBytes += cap(c.in.data)
	}
	if c.out != nil {
		bufferBytes += cap(c.out.data)
	}

	c.srv.memoryBudget.setClaim(&c.memoryClaim, rank, int64(bufferBytes), int64(max(1, pendingBytes)))
}

// bytesTransferred implements [monitoredConn].
func (c *conn) bytesTransferred() uint64 { return c.traffic.received.Load() + c.traffic.sent.Load() }

// closeAsStalled implements [monitoredConn].
func (c *conn) closeAsStalled() {
	c.stalled.Store(true)
	c.socket.SetDeadline(time.Now()) // interrupts a blocked read or write
}

// releaseMemory gives back all that the connection has taken from the memory budget.
func (c *conn) releaseMemory() {
	if c.memoryClaim.heldAmount > 0 {
		c.srv.memoryBudget.release(&c.memoryClaim)
	}
}

// errRefusedAndLogged ends a connection after the reason was logged.
var errRefusedAndLogged = errors.New("the connection was refused")

// read reads once into the free part of the buffer.
func (c *conn) read() (int, error) {
	if c.raw == nil {
		c.freeOrChargeBuffers()
		return c.stream.Read(c.spareInputSpace())
	}

	c.readN, c.readErr = 0, nil
	if err := c.raw.Read(c.rawRead); err != nil {
		return 0, err
	}
	if c.readN == 0 && c.readErr == nil {
		return 0, io.EOF
	}
	return c.readN, c.readErr
}

// spareInputSpace returns the free part of the input buffer, allocating the buffer if necessary. For a large
// frame, the slice ends where the frame ends.
func (c *conn) spareInputSpace() []byte {
	if c.in == nil {
		c.in = newBuffer(smallBufferSize)
	}
	end := cap(c.in.data)
	if c.frameSize > smallBufferSize {
		end = min(end, c.frameSize)
	}
	return c.in.data[len(c.in.data):end]
}

// freeOrChargeBuffers is called before waiting for input. If part of a request is buffered, it charges the buffers to
// the memory budget. Otherwise it frees them.
func (c *conn) freeOrChargeBuffers() {
	if c.in != nil {
		if len(c.in.data) > 0 {
			c.chargeBuffers(c.frameRank, c.frameSize)
			return
		}
		c.in.freeInput()
		c.in = nil
	}

	if c.out != nil && len(c.out.data) == 0 {
		c.out.freeOutput()
		c.out = nil
	}
}

// renewDeadlineOrFail sets the next read deadline after the previous one has expired, or returns an error if the
// connection is idle or must close for another reason. Renewing the deadline only when it expires is cheaper than
// renewing it for each request.
func (c *conn) renewDeadlineOrFail() error {
	now := time.Now()
	nextDeadline := now.Add(idleCheckInterval)
	if idleTimeout := c.idleTimeout(); idleTimeout > 0 {
		idleDeadline := c.lastActivity().Add(idleTimeout)
		if !idleDeadline.After(now) {
			// If this process was suspended, the client may have sent data that is still unread.
			// In that case, count the idle time from just after the suspension.
			idleDeadline = c.srv.Registry.SilentSince(c.lastActivity()).Add(idleTimeout)
		}
		if !idleDeadline.After(now) {
			return errIdle
		}
		if idleDeadline.Before(nextDeadline) {
			nextDeadline = idleDeadline
		}
	}

	if err := c.socket.SetReadDeadline(nextDeadline); err != nil {
		return err
	}
	if c.stalled.Load() {
		return errStalled
	}

	// This check must come after SetReadDeadline. Server.Shutdown and Server.Dismiss first signal
	// the connection to close and then expire its deadline. So either this check sees the signal,
	// or the next read times out.
	if c.srv.ctx.Err() != nil || c.shouldDisconnectNow() {
		return io.EOF
	}
	return nil
}
