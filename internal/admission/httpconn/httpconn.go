// Package httpconn bounds the connections to the HTTP ports. When there are too many, a new one
// takes the place of the one that has been silent longest, of the address with most of them, but
// never of a caller with a valid credential.
package httpconn

import (
	"cmp"
	"context"
	"crypto/tls"
	"math"
	"net"
	"net/netip"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/internal/admission/share"
)

const (
	// patience is how long each connection keeps its place, so that a burst of new connections waits
	// for those that are being served.
	patience = 100 * time.Millisecond
	// WriteTimeout is how long a client may take to receive what was written at once.
	WriteTimeout = 30 * time.Second
	// usualRequest is a length that few requests exceed. maxExcess is how many bytes all others may
	// have sent beyond it without an answer. Parsed, a header can take twenty times its length.
	usualRequest = 2 << 10
	maxExcess    = 2 << 20
	// sendBuffer is the size of the system's buffer for what one of the others has not received yet.
	// By default it grows to megabytes, and when all memory for TCP is used, nobody is served. With half of this,
	// browsers on the same machine get 2 MB in a second, because only one packet at a time is sent.
	sendBuffer = 64 << 10
	// handshakeTimeout is how long a client that starts TLS waits at most for a slot.
	handshakeTimeout = 4 * time.Second
)

// Pool has the places for connections. Its listeners share them.
type Pool struct {
	// MaxConns is the maximum number of connections, at least 2. An eighth is only for callers
	// without a credential, such as probes.
	MaxConns int
	// MaxAnonymousConns is the maximum number of those without a credential, if not all places.
	MaxAnonymousConns int
	// Proxies are the reverse proxies, whose connections count as known.
	Proxies []netip.Prefix

	began  time.Time
	slots  *share.Queue // for TLS handshakes
	mu     sync.Mutex
	known  int
	others map[*conn]struct{}
	excess int // sum of the others
	closed uint64
	// extraPlaces are those that the others take for their HTTP/2 streams.
	extraPlaces   int
	extraPlacesOf map[netip.Addr]int
}

// conn is a connection with a place.
type conn struct {
	net.Conn
	pool *Pool
	addr netip.Addr
	// since is when it got its place.
	since int64
	// active is when bytes were last received or sent.
	active atomic.Int64
	// unanswered is the number of bytes received since bytes were last sent.
	unanswered atomic.Int64
	// deadline is the deadline of writes if it was set by Write, else 0.
	deadline atomic.Int64
	known    atomic.Bool // written with pool.mu held
	excess   int         // what it has sent beyond the usual length; guarded by pool.mu
	streams  int         // HTTP/2 requests in progress; guarded by pool.mu

	hasSlot atomic.Bool // while the server computes a TLS handshake
	ctx     context.Context
	cancel  context.CancelFunc
}

// now returns the time since the first connection, which does not depend on changes of the clock.
func (p *Pool) now() int64 { return int64(time.Since(p.began)) }

// Listen returns a listener whose connections have a place in the pool.
func (p *Pool) Listen(ln net.Listener) net.Listener { return &listener{ln, p} }

type listener struct {
	net.Listener
	pool *Pool
}

// Accept returns a new connection, once there is a place for it.
func (l *listener) Accept() (net.Conn, error) {
	nc, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.pool.add(nc), nil
}

// add gives a connection a place.
func (p *Pool) add(nc net.Conn) *conn {
	c := &conn{Conn: nc, pool: p}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	a, _ := netip.ParseAddrPort(nc.RemoteAddr().String())
	c.addr = a.Addr().Unmap()
	if t, ok := nc.(*net.TCPConn); ok {
		_ = t.SetWriteBuffer(sendBuffer) // else it has the default
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.began.IsZero() {
		p.began, p.slots = time.Now(), share.NewQueue(max(runtime.GOMAXPROCS(0)/2, 1))
	}
	for p.known+len(p.others) >= p.MaxConns || p.freeForOthers() <= 0 {
		weakest := p.weakest(func(c *conn) int { return 1 + int(min(c.age(), patience)) })
		if left := patience - weakest.age(); left > 0 {
			p.mu.Unlock()
			time.Sleep(max(left, time.Millisecond)) //nolint:forbidigo // a connection may be closed only after this time
			p.mu.Lock()
			continue
		}
		p.dismiss(weakest)
		p.mu.Unlock()
		_ = weakest.Conn.Close() // returns when its file descriptor is free
		p.mu.Lock()
	}
	if p.others == nil {
		p.others = make(map[*conn]struct{})
		p.extraPlacesOf = make(map[netip.Addr]int)
	}
	p.others[c] = struct{}{}
	c.since = p.now()
	c.active.Store(c.since)
	if slices.ContainsFunc(p.Proxies, func(n netip.Prefix) bool { return n.Contains(c.addr) }) {
		p.promote(c)
	}
	return c
}

// freeForOthers returns how many more places callers without a credential may take.
func (p *Pool) freeForOthers() int {
	return cmp.Or(p.MaxAnonymousConns, p.MaxConns) - len(p.others) - p.extraPlaces
}

// weakest returns which of the others to close: one with the highest score, which must be above 0.
func (p *Pool) weakest(score func(*conn) int) *conn {
	c, _ := share.PickForEviction(func(yield func(*conn, share.Use) bool) {
		for c := range p.others {
			n := score(c)
			for range 1 + c.extraPlaces() {
				if n > 0 && !yield(c, share.Use{Addr: c.addr, KeepPriority: -n, LastActiveAt: c.active.Load()}) {
					return
				}
			}
		}
	})
	return c
}

// age returns for how long the connection has had its place.
func (c *conn) age() time.Duration { return time.Duration(c.pool.now() - c.since) }

// dismiss takes the place of a connection, which must then be closed without holding pool.mu: this
// waits for whoever is reading.
func (p *Pool) dismiss(c *conn) {
	p.remove(c)
	c.cancel()
	p.closed++
	if t, ok := c.Conn.(*net.TCPConn); ok {
		_ = t.SetLinger(0) // the system also forgets what was not received
	}
}

// remove takes the place of one of the others.
func (p *Pool) remove(c *conn) {
	delete(p.others, c)
	p.excess -= c.excess
	c.excess = 0
	p.setStreams(c, 0)
}

// promote moves a connection to the known ones, if they have a place.
func (p *Pool) promote(c *conn) {
	if _, open := p.others[c]; open && p.known < p.MaxConns-max(p.MaxConns/8, 1) {
		p.remove(c)
		p.known++
		c.known.Store(true)
		if t, ok := c.Conn.(*net.TCPConn); ok {
			_ = t.SetWriteBuffer(1 << 20) // the system may allow less
		}
	}
}

// Counts returns the number of open connections, and how many were closed to make room.
func (p *Pool) Counts() (known, others int, closed uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.known, len(p.others), p.closed
}

// AcquireHandshakeSlot waits until the server may compute a TLS handshake, which takes up to milliseconds of CPU
// time. It is called when the client's hello has arrived. Half of the CPUs are left to others.
func AcquireHandshakeSlot(nc net.Conn) error {
	c := nc.(*conn)
	err := c.pool.slots.Enter(c.ctx, c.addr, handshakeTimeout)
	if err == nil {
		c.hasSlot.Store(true)
		runtime.Gosched() // with one CPU, the next in the queue would run before everybody else
	}
	return err
}

// releaseSlot releases the slot, and reports whether there was one.
func (c *conn) releaseSlot() (had bool) {
	if had = c.hasSlot.Swap(false); had {
		c.pool.slots.Leave()
	}
	return had
}

// Read counts what was received. If the server needs a second hello, it then waits for another slot.
func (c *conn) Read(b []byte) (int, error) {
	again := c.releaseSlot()
	n, err := c.Conn.Read(b)
	c.active.Store(c.pool.now())
	if c.unanswered.Add(int64(n)) > usualRequest && !c.known.Load() {
		c.pool.charge(c, n)
	}
	if again && err == nil {
		err = AcquireHandshakeSlot(c)
	}
	return n, err
}

// charge counts bytes beyond the usual length. If there are too many, the connections that have sent
// most are closed.
func (p *Pool) charge(c *conn, n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, open := p.others[c]; !open {
		return
	}
	c.excess += n
	for p.excess += n; p.excess > maxExcess; {
		largest := p.weakest(func(c *conn) int { return c.excess })
		p.dismiss(largest)
		go func() { _ = largest.Conn.Close() }()
	}
}

// Write counts everything received before as answered.
func (c *conn) Write(b []byte) (int, error) {
	if !share.IsHelloRetryRequest(b) {
		c.releaseSlot()
	}
	if c.unanswered.Swap(0) > usualRequest {
		c.pool.mu.Lock()
		c.pool.excess -= c.excess
		c.excess = 0
		c.pool.mu.Unlock()
	}
	// Setting the deadline costs more than a small write, so it is set for several.
	if at := c.pool.now(); c.deadline.Load() < at+int64(WriteTimeout) {
		c.deadline.Store(at + int64(2*WriteTimeout))
		_ = c.Conn.SetWriteDeadline(time.Now().Add(2 * WriteTimeout))
	}
	n, err := c.Conn.Write(b)
	c.active.Store(c.pool.now())
	return n, err
}

// SetWriteDeadline sets the deadline until the next write. If it has passed, it stays.
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.deadline.Store(0)
	if !t.IsZero() && time.Until(t) <= 0 {
		c.deadline.Store(math.MaxInt64)
	}
	return c.Conn.SetWriteDeadline(t)
}

// SetDeadline sets the deadline of reads, and that of writes until the next one.
func (c *conn) SetDeadline(t time.Time) error {
	c.deadline.Store(0)
	return c.Conn.SetDeadline(t)
}

// CloseWrite is used by net/http, so that the client can read the response to a request that was
// not read completely.
func (c *conn) CloseWrite() error {
	if w, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return w.CloseWrite()
	}
	return nil
}

// Close gives the place back.
func (c *conn) Close() error {
	c.cancel()
	c.releaseSlot()
	c.leavePool()
	return c.Conn.Close()
}

func (c *conn) leavePool() {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	if c.known.Swap(false) {
		c.pool.known--
	} else if _, open := c.pool.others[c]; open {
		c.pool.remove(c)
	}
}

type key struct{}

// Context is the ConnContext of a server with such a listener.
func Context(ctx context.Context, c net.Conn) context.Context {
	if t, ok := c.(*tls.Conn); ok {
		c = t.NetConn()
	}
	return context.WithValue(ctx, key{}, c)
}

// MarkTrusted gives the connection of a request a place among the known ones. ctx is the context of the
// request.
func MarkTrusted(ctx context.Context) {
	if c, ok := ctx.Value(key{}).(*conn); ok && !c.known.Load() {
		c.pool.mu.Lock()
		defer c.pool.mu.Unlock()
		c.pool.promote(c)
	}
}
