package remoting

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"hash/maphash"
	"log/slog"
	"net"
	"net/netip"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/internal/peers"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// Limits bound what peers can use. A zero field means its default.
type Limits struct {
	// Frame is the maximum size of a frame in bytes, 16 MiB by default as in RocketMQ.
	Frame int
	// Connections is the maximum number of connections; 0 means no limit. Beyond it, each new one
	// replaces one that is not a live broker's.
	Connections int
	// Memory is the number of bytes for requests that are arriving and responses that are not
	// read, over all connections (512 MiB). One large request of each [Rank] may exceed it.
	Memory int64
	// OverloadDelay is how long requests may wait for a processor before those of clients are
	// refused with code 2; 0 disables this.
	OverloadDelay time.Duration
	// PerAddress is the maximum number of connections from one address; 0 means no limit.
	PerAddress int
	// WriteTimeout is how long a peer may take to read a response (30 s).
	WriteTimeout time.Duration
	// HandshakeTimeout bounds a TLS handshake, and a PROXY header (10 s).
	HandshakeTimeout time.Duration
	// Wire bounds headers and registrations.
	Wire wire.Limits
}

// The defaults of [Limits].
const (
	writeTimeout     = 30 * time.Second
	handshakeTimeout = 10 * time.Second
)

// Server serves the remoting port. Its fields must be set before Serve and not changed later.
// Registry, Settings and Log are required.
type Server struct {
	Registry *registry.Registry
	Settings Settings
	Log      *slog.Logger
	Limits   Limits
	// TLS returns the configuration for a new connection that is encrypted, and may be called
	// concurrently. nil refuses such connections.
	TLS func() *tls.Config
	// RequireTLS refuses plain connections.
	RequireTLS bool
	// HeaderType is the encoding of response headers.
	HeaderType wire.HeaderType
	// Idle returns how long a connection may be idle; 0 means no limit. It is called
	// regularly, so that a changed setting also applies to open connections. nil means
	// 120 s, as in Java.
	Idle func() time.Duration
	// TrustedProxies are the load balancers whose PROXY headers are accepted.
	TrustedProxies []netip.Prefix
	// Access restricts requests by address.
	Access Access
	// AdvertiseTo are the networks whose clients get advertised broker addresses from Serve too.
	// A broker's host is among them only if it is listed as a single address.
	AdvertiseTo []netip.Prefix
	// Peers supplies routes and cluster info while this server is behind. It may be nil.
	Peers *peers.Watcher
	// TopicDeleted, if not nil, is called after each request to delete a topic, even one without a route.
	// cluster is "" for all.
	TopicDeleted func(topic, cluster string)
	// Stats are the server's counters.
	Stats Stats

	initOnce  sync.Once
	seed      maphash.Seed
	templates struct{ success, noRoute, busy template }
	memory    budget   // see [Limits.Memory]
	slots     budget   // for decoding registrations
	lists     sync.Map // of *list by request code
	// heap is the memory in use, and heapLimit the memory limit of the process.
	heap      atomic.Int64
	heapLimit int64
	// overloaded is whether requests of clients are refused, according to isOverloaded,
	// which tests may replace.
	overloaded   atomic.Bool
	isOverloaded func() bool
	ctx          context.Context
	cancel       context.CancelFunc
	stopping     atomic.Bool // respond with GoAway
	opaque       atomic.Int32
	notices      sync.Map // the last *delivery by address, while it is sent
	ids          atomic.Uint64
	wg           sync.WaitGroup
	dial         func(ctx context.Context, addr string) (net.Conn, error) // to brokers, for notices

	mu        sync.Mutex
	listeners []net.Listener
	stopped   bool
	conns     map[*conn]struct{}
	// perAddress counts connections if [Limits.PerAddress] is set.
	perAddress map[netip.Addr]int
}

// DefaultMemory is the default of [Limits.Memory].
const DefaultMemory = 512 << 20

func (s *Server) init() {
	s.initOnce.Do(func() {
		s.seed = maphash.MakeSeed()
		slots := int64(max(1, runtime.GOMAXPROCS(0)/2))
		s.slots = budget{limits: [ranks]int64{slots + 1, slots, slots}, stats: &s.Stats.Ranks, from: make(map[netip.Addr]int)}
		most := cmp.Or(s.Limits.Memory, DefaultMemory)
		s.memory = budget{
			limits: [ranks]int64{most, most / 4 * 3, most / 2}, patience: brokerPatience, oneMore: true, stats: &s.Stats.Ranks,
			moving: make(map[*claim]struct{}), lent: make(map[*byte]int), from: make(map[netip.Addr]int),
		}
		s.templates.success = newTemplate(wire.Success, "")
		s.templates.noRoute = newTemplate(wire.TopicNotExist, remarkNoRoute+markTopic+remarkNoRouteHelp)
		s.templates.busy = newTemplate(wire.SystemBusy, remarkOverload)
		s.ctx, s.cancel = context.WithCancel(context.Background())
		s.conns = make(map[*conn]struct{})
		s.perAddress = make(map[netip.Addr]int)
		s.heapLimit = debug.SetMemoryLimit(-1)
		if s.dial == nil {
			d := net.Dialer{Timeout: connectTimeout}
			s.dial = func(ctx context.Context, addr string) (net.Conn, error) { return d.DialContext(ctx, "tcp", addr) }
		}
	})
}

// Serve accepts connections until Shutdown, after which it returns nil. Shutdown closes the
// listener, even if it is called before Serve.
func (s *Server) Serve(ln net.Listener) error { return s.accept(ln, mainPort) }

func (s *Server) accept(ln net.Listener, p port) error {
	s.init()
	s.mu.Lock()
	if s.stopped {
		s.mu.Unlock()
		ln.Close()
		return nil
	}
	if len(s.listeners) == 0 {
		s.startTasks()
	}
	s.listeners = append(s.listeners, ln)
	s.mu.Unlock()
	for pause := time.Duration(0); ; {
		nc, err := ln.Accept()
		switch {
		case err == nil:
			pause = 0
			s.startConn(nc, p)
		case s.ctx.Err() != nil || s.isStopped():
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("accept: %w", err)
		default:
			// Probably out of file descriptors, until other connections end.
			pause = min(max(2*pause, 5*time.Millisecond), time.Second)
			s.Log.Warn("accepting a connection failed", "err", err, "pause", pause)
			sleep(s.ctx, pause)
		}
	}
}

// startTasks starts the background work. s.mu must be held, so that Shutdown waits for it.
func (s *Server) startTasks() {
	_, sub := s.Registry.Subscribe(noticeBacklog)
	s.wg.Go(func() { s.notifyLoop(sub) })
	if s.Limits.OverloadDelay > 0 {
		s.wg.Go(s.watchLoad)
	}
}

func (s *Server) isStopped() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stopped
}

// sendBuffer is the size of the system's buffer for responses that a peer has not received yet. By
// default it grows to megabytes for each peer that does not read, and when all memory for TCP is
// used, nobody can connect.
const sendBuffer = 64 << 10

// limitsConnections is what the maximum number of connections follows from.
const limitsConnections = "remoting.maxConnections, open files or memory"

// startConn starts serving a connection. If there are too many, another one ends for it.
func (s *Server) startConn(nc net.Conn, p port) {
	if t, ok := nc.(*net.TCPConn); ok {
		_ = t.SetWriteBuffer(sendBuffer) // else it has the default
	}
	now := time.Now()
	c := &conn{srv: s, id: s.ids.Add(1), port: p, base: nc, nc: nc, peer: nc.RemoteAddr().String(), since: now, lastRead: now}
	c.claim.peer = c
	c.remoteAddr.Store(new(c.peer))
	c.lastUsed.Store(now.UnixMilli())
	c.addr = ipOf(nc.RemoteAddr())
	if s.Limits.PerAddress > 0 && !c.fromProxy() && c.setAddress(c.addr) != nil {
		nc.Close()
		return
	}
	s.mu.Lock()
	full := s.Limits.Connections > 0 && len(s.conns) >= s.Limits.Connections && !s.makePlace()
	if s.stopped || full {
		s.uncountAddress(c)
		s.mu.Unlock()
		nc.Close()
		if full {
			c.warn("connection refused: there are too many of live brokers", "max", s.Limits.Connections, "limited_by", limitsConnections)
		}
		return
	}
	s.conns[c] = struct{}{}
	s.Stats.Accepted.Add(1)
	c.attachRaw()
	s.wg.Go(c.serve)
	s.mu.Unlock()
}

// forget removes a connection from the list, unless that was done before. s.mu must be held.
func (s *Server) forget(c *conn) {
	s.uncountAddress(c)
	if _, listed := s.conns[c]; listed {
		delete(s.conns, c)
		s.Stats.ended.received.Add(c.traffic.received.Load())
		s.Stats.ended.sent.Add(c.traffic.sent.Load())
	}
}

// StartLeaving starts a graceful stop: clients that support it are told to connect to another
// name server. Connections are still accepted, and older clients are served.
func (s *Server) StartLeaving() { s.stopping.Store(true) }

// stopAccepting stops accepting connections. s.mu must be held.
func (s *Server) stopAccepting() {
	s.stopped = true
	for _, ln := range s.listeners {
		ln.Close()
	}
}

// Shutdown stops accepting connections and waits until every connection has finished the requests
// it has read. When ctx ends, it closes the remaining connections, and returns an error if there were any.
func (s *Server) Shutdown(ctx context.Context) error {
	s.init()
	s.mu.Lock()
	s.stopAccepting()
	s.cancel()
	for c := range s.conns {
		// Wakes the reader, which calls updateDeadline.
		c.base.SetReadDeadline(time.Now())
	}
	s.mu.Unlock()
	done := make(chan struct{})
	go func() {
		s.wg.Wait()
		close(done)
	}()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
	}
	s.mu.Lock()
	n := len(s.conns)
	for c := range s.conns {
		c.base.Close()
	}
	s.mu.Unlock()
	<-done
	if n == 0 {
		return nil
	}
	return fmt.Errorf("%d remoting connections were interrupted: %w", n, ctx.Err())
}

func (s *Server) idle() time.Duration {
	if s.Idle == nil {
		return 120 * time.Second
	}
	return s.Idle()
}

func (s *Server) writeTimeout() time.Duration { return cmp.Or(s.Limits.WriteTimeout, writeTimeout) }

func (s *Server) handshakeTimeout() time.Duration {
	return cmp.Or(s.Limits.HandshakeTimeout, handshakeTimeout)
}
