package remoting

import (
	"errors"
	"io"
	"os"
	"time"

	"fingerpost/remoting/wire"
)

const (
	// quickGrowth is the size up to which buffers grow fourfold, and at once for brokers that are
	// registered. From there on they grow twofold.
	quickGrowth = 1 << 20
	// idleCheck is the longest read deadline, after which the idle limit is read again.
	idleCheck = 30 * time.Second
)

// fill reads more bytes. Without pending input it waits without a buffer.
func (c *conn) fill() error {
	if c.in != nil && len(c.in.b) > 0 {
		if err := c.makeRoom(); err != nil {
			return err
		}
	}
	for {
		n, err := c.read()
		if n > 0 {
			c.in.b = c.in.b[:len(c.in.b)+n]
			c.lastRead = time.Now()
			c.traffic.received.Store(c.traffic.received.Load() + uint64(n))
			if c.skip > 0 && !c.skipBody(n) {
				continue
			}
			return nil
		}
		if errors.Is(err, os.ErrDeadlineExceeded) {
			err = c.updateDeadline()
		}
		if err != nil {
			return err
		}
	}
}

// makeRoom enlarges a full buffer for the rest of a frame, and waits if there is no memory. The
// buffer grows with the bytes that arrive, not with the announced size.
func (c *conn) makeRoom() error {
	have := len(c.in.b)
	if have < cap(c.in.b) {
		return nil
	}
	next := max(2*have, min(4*have, quickGrowth))
	if c.frameRank == RankLive {
		next = max(2*have, quickGrowth)
	}
	if c.frameSize > 0 {
		next = min(next, c.frameSize)
	}
	if !c.srv.memory.take(c.srv.ctx, &c.claim, c.frameRank, int64(next-have), c.addr, c.frameSize) {
		return errNoMemory
	}
	c.lastRead = time.Now() // do not count a wait as idle time of the peer
	larger := newBuffer(next)
	larger.b = append(larger.b, c.in.b...)
	c.in.free()
	c.in = larger
	return nil
}

// readHeader looks at the header of a large request whose body is arriving. If the request has no use
// for a body, or its sender has no right to send it, the body is skipped and takes no memory.
func (c *conn) readHeader(f wire.Frame) {
	if f.Header == nil {
		c.frameRank = c.rank(Clients)
		return
	}
	c.headerRead = true
	if c.cmd.Decode(f) == nil {
		r := &requests[rowOf(c.cmd.Code)]
		c.frameRank = c.rank(r.from)
		c.forgetRequest()
		if r.body && c.port.serves(r) && c.srv.Access.mayServe(r, c.addr) {
			return
		}
	}
	c.skip = c.frameSize - (len(c.in.b) - c.inStart)
	c.in.b = wire.DropBody(c.in.b, c.inStart, len(f.Header))
	c.frameSize = len(c.in.b) - c.inStart + smallBuffer // room for parts of the body
}

// skipBody removes the part of a skipped body that is among the last n bytes, and reports whether
// all of the body has arrived.
func (c *conn) skipBody(n int) bool {
	part, before := min(n, c.skip), len(c.in.b)-n
	c.skip -= part
	c.in.b = append(c.in.b[:before], c.in.b[before+part:]...)
	return c.skip == 0
}

// hold records what the connection keeps in memory while its peer must send or read this many
// bytes. rank counts only if they are many.
func (c *conn) hold(rank Rank, size int) {
	if size <= smallBuffer { // not worth asking the registry
		rank = RankOthers
		if c.isBroker() {
			rank = RankBrokers
		}
	}
	held := 0
	if c.in != nil {
		held += cap(c.in.b)
	}
	if c.out != nil {
		held += cap(c.out.b)
	}
	c.srv.memory.set(&c.claim, rank, int64(held), int64(max(1, size)))
}

// moved implements [peer].
func (c *conn) moved() uint64 { return c.traffic.received.Load() + c.traffic.sent.Load() }

// stalls implements [peer].
func (c *conn) stalls() {
	c.stalled.Store(true)
	c.base.SetDeadline(time.Now()) // ends a read, which calls updateDeadline, or a write
}

// releaseMemory ends what hold and makeRoom recorded.
func (c *conn) releaseMemory() {
	if c.claim.held > 0 {
		c.srv.memory.release(&c.claim)
	}
}

// errLogged ends a connection after the reason was logged.
var errLogged = errors.New("the connection was refused")

// read reads once into the free part of the buffer.
func (c *conn) read() (int, error) {
	if c.raw == nil {
		c.returnBuffers()
		return c.nc.Read(c.readBuffer())
	}
	c.readN, c.readErr = 0, nil
	if err := c.raw.Read(c.readOnce); err != nil {
		return 0, err
	}
	if c.readN == 0 && c.readErr == nil {
		return 0, io.EOF
	}
	return c.readN, c.readErr
}

// readBuffer returns the free part of the buffer, allocating one if necessary. Nothing is read beyond a
// large request.
func (c *conn) readBuffer() []byte {
	if c.in == nil {
		c.in = newBuffer(smallBuffer)
	}
	end := cap(c.in.b)
	if c.frameSize > smallBuffer {
		end = min(end, c.frameSize)
	}
	return c.in.b[len(c.in.b):end]
}

// returnBuffers frees empty buffers while there is nothing to read, and records others.
func (c *conn) returnBuffers() {
	if c.in != nil {
		if len(c.in.b) > 0 {
			c.hold(c.frameRank, c.frameSize)
			return
		}
		c.in.free()
		c.in = nil
	}
	if c.out != nil && len(c.out.b) == 0 {
		c.out.freeOutput()
		c.out = nil
	}
}

// updateDeadline sets the next read deadline when the last one has passed: an idle connection
// ends, others continue. This avoids setting a deadline for each request.
func (c *conn) updateDeadline() error {
	now := time.Now()
	next := now.Add(idleCheck)
	if idle := c.srv.idle(); idle > 0 {
		at := c.lastUse().Add(idle)
		if !at.After(now) {
			at = c.srv.Registry.SilentSince(c.lastUse()).Add(idle)
		}
		if !at.After(now) {
			return errIdle
		}
		if at.Before(next) {
			next = at
		}
	}
	if err := c.base.SetReadDeadline(next); err != nil {
		return err
	}
	if c.stalled.Load() {
		return errShort
	}
	// Shutdown and Dismiss first record the reason and then set a deadline, so either this
	// check or the next read notices it.
	if c.srv.ctx.Err() != nil || c.dismissible() {
		return io.EOF
	}
	return nil
}
