package remoting

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"math"
	"net"
	"net/netip"
	"runtime"
	"slices"
	"time"

	"github.com/pires/go-proxyproto"

	"fingerpost/internal/admission/share"
)

// firstBytes must arrive before the protocol is detected, as in Java. Every valid first frame is
// longer.
const firstBytes = 12

const tlsHandshake = 0x16

var proxyV2 = []byte("\r\n\r\n\x00\r\nQUIT\n")

// handlePrologue handles what precedes the first frame, detected by its first bytes: a PROXY
// header or a TLS handshake. It refuses other protocols.
func (c *conn) handlePrologue() error {
	if err := c.fillFirst(); err != nil {
		return err
	}
	if bytes.HasPrefix(c.in.b, []byte("PROXY")) || bytes.HasPrefix(c.in.b, proxyV2) {
		if err := c.readProxyHeader(); err != nil {
			return err
		}
		if err := c.fillFirst(); err != nil {
			return err
		}
	}
	c.advertiseMatch = c.srv.advertiseMatchOf(c.addr)
	c.checkLookups = c.srv.Access.guardsLookups(c.addr)
	if c.in.b[0] == tlsHandshake {
		return c.startTLS()
	}
	if c.srv.RequireTLS {
		return c.refuseProtocol("connection closed: TLS is required", "setting", "tls.server.mode=enforcing")
	}
	if name, use := otherProtocol(c.in.b); name != "" {
		return c.refuseProtocol("connection closed: another protocol on the remoting port", "protocol", name, "use", use)
	}
	return c.serveBuffered()
}

// fillFirst waits for the bytes needed to detect the protocol.
func (c *conn) fillFirst() error {
	for c.in == nil || len(c.in.b) < firstBytes {
		if err := c.fill(); err != nil {
			return err
		}
	}
	return nil
}

// refuseProtocol counts and logs a connection with another protocol, and ends it.
func (c *conn) refuseProtocol(msg string, args ...any) error {
	if c.srv.ctx.Err() != nil {
		return io.EOF
	}
	c.srv.Stats.WrongProtocol.Add(1)
	c.warn(msg, args...)
	return errLogged
}

// otherProtocol returns the name of a protocol that is often sent here by mistake, and what to
// use instead.
func otherProtocol(b []byte) (name, use string) {
	if bytes.HasPrefix(b, []byte("PRI * HTTP")) {
		return "HTTP/2 or gRPC", "a RocketMQ proxy for gRPC clients, the HTTP port for REST"
	}
	for _, method := range []string{"GET ", "POST", "PUT ", "HEAD", "DELE", "OPTI", "PATC", "CONN", "TRAC"} {
		if bytes.HasPrefix(b, []byte(method)) {
			return "HTTP", "the HTTP port for REST and the dashboard"
		}
	}
	return "", ""
}

// readProxyHeader reads the PROXY header of a trusted load balancer and uses the address in it.
func (c *conn) readProxyHeader() error {
	const refused = "connection closed: the PROXY header was refused"
	if !c.fromProxy() {
		return c.refuseProtocol(refused, "err", "the address is not in remoting.trustedProxies")
	}
	var h *proxyproto.Header
	r := bufio.NewReaderSize(io.MultiReader(bytes.NewReader(bytes.Clone(c.in.b)), c.base), smallBuffer)
	err := c.negotiate(func() (err error) {
		h, err = proxyproto.Read(r)
		return err
	})
	if err != nil {
		return c.refuseProtocol(refused, "err", err)
	}
	rest, _ := r.Peek(r.Buffered())
	c.in.b = append(c.in.b[:0], rest...)
	if !h.Command.IsProxy() || h.SourceAddr == nil {
		return nil // a health check of the balancer, or an unknown client
	}
	c.peer = h.SourceAddr.String()
	c.remoteAddr.Store(new(c.peer))
	return c.setAddress(ipOf(h.SourceAddr))
}

// fromProxy reports whether the peer is a trusted load balancer.
func (c *conn) fromProxy() bool {
	return slices.ContainsFunc(c.srv.TrustedProxies, func(p netip.Prefix) bool { return p.Contains(c.addr) })
}

// ipOf returns the IP address of a, or the zero Addr if it has none.
func ipOf(a net.Addr) netip.Addr {
	ap, _ := netip.ParseAddrPort(a.String())
	return ap.Addr().Unmap()
}

// startTLS performs the handshake.
func (c *conn) startTLS() error {
	if c.srv.TLS == nil {
		return c.refuseProtocol("TLS connection closed: the server has no certificate, or TLS is off",
			"setting", "tls.server.mode, tls.server.certPath, tls.server.keyPath")
	}
	h := &handshake{Conn: c.base, head: bytes.NewReader(bytes.Clone(c.in.b)), conn: c}
	t := tls.Server(h, c.srv.TLS())
	c.in.free() // thousands may wait
	c.in = nil
	if err := c.negotiate(func() error { return h.run(t) }); err != nil {
		c.srv.Stats.Handshakes.Add(1)
		return c.refuseProtocol("TLS handshake failed", "err", err)
	}
	c.nc, c.raw = t, nil
	c.encrypted.Store(true)
	return nil
}

// negotiate calls read, which reads what precedes the first frame, and bounds its time.
func (c *conn) negotiate(read func() error) error {
	c.base.SetDeadline(time.Now().Add(c.srv.handshakeTimeout()))
	if c.srv.ctx.Err() == nil { // Shutdown ends it and then sets a deadline
		if err := read(); err != nil {
			return err
		}
	}
	c.base.SetDeadline(time.Time{})
	c.writeUntil, c.lastRead = time.Time{}, time.Now()
	return c.updateDeadline()
}

// handshake is a connection that starts TLS. A signature takes milliseconds, so while the server
// computes it has a slot as for a registration. Otherwise brokers would wait behind thousands of
// handshakes.
type handshake struct {
	net.Conn
	head *bytes.Reader // what has been read already
	conn *conn
	slot claim
	ctx  context.Context // while it may wait for a slot
}

func (h *handshake) run(t *tls.Conn) error {
	ctx, cancel := context.WithTimeout(h.conn.srv.ctx, h.conn.srv.handshakeTimeout()*4/5) // else there is no time for the rest
	defer cancel()
	h.conn.srv.mu.Lock()
	h.conn.cancel = cancel
	h.conn.srv.mu.Unlock()
	h.ctx = ctx
	defer h.end()
	if err := h.begin(); err != nil {
		return err
	}
	return t.HandshakeContext(h.conn.srv.ctx)
}

func (h *handshake) begin() error {
	h.conn.srv.slots.take(h.ctx, &h.slot, h.conn.rank(Brokers), 1, h.conn.addr, math.MaxInt) // after registrations
	runtime.Gosched()                                                                        // with one CPU, the next in the queue would run before everybody else
	return h.ctx.Err()
}

func (h *handshake) end() { h.conn.srv.slots.release(&h.slot) }

// Read waits for the rest of a hello, or for another one, without a slot.
func (h *handshake) Read(b []byte) (int, error) {
	if h.head.Len() > 0 {
		return h.head.Read(b)
	}
	again := h.slot.held > 0
	if again {
		h.end()
	}
	n, err := h.Conn.Read(b)
	if again && err == nil {
		err = h.begin()
	}
	return n, err
}

// Write releases the slot, because the server has finished its key exchange and signature when it sends its hello.
// A HelloRetryRequest comes before that work, and keeps the slot.
func (h *handshake) Write(b []byte) (int, error) {
	if h.slot.held > 0 && !share.AsksAgain(b) {
		h.end()
	}
	return h.Conn.Write(b)
}
