package httpconn

import (
	"context"
	"errors"
	"net"
	"runtime"
	"time"
)

// maxHandshakeWait limits the wait for a handshake slot. Many clients give up after 10 seconds, so a later handshake
// would be computed in vain.
const maxHandshakeWait = 8 * time.Second

// AcquireHandshakeSlot waits until the server may compute a TLS handshake, which takes up to milliseconds of CPU
// time. Call it when the ClientHello has arrived. There are slots for half of the CPUs.
func AcquireHandshakeSlot(nc net.Conn) error {
	c := nc.(*conn)
	err := c.pool.handshakeSlots.Enter(c.ctx, c.addr, maxHandshakeWait)
	switch {
	case err == nil:
		c.hasHandshakeSlot.Store(true)
		runtime.Gosched() // with one CPU, the next in the queue would run before everybody else
	case errors.Is(err, context.DeadlineExceeded):
		c.pool.warnClosed(c, "wait for a TLS handshake")
	}
	return err
}

// releaseHandshakeSlot releases the slot, and reports whether c held one.
func (c *conn) releaseHandshakeSlot() (held bool) {
	if held = c.hasHandshakeSlot.Swap(false); held {
		c.pool.handshakeSlots.Leave()
	}
	return held
}
