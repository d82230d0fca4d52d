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

// Limits bounds the resources that connections can use. A zero field selects its default.
type Limits struct {
	// Frame is the maximum size of a frame in bytes, 16 MiB by default as in RocketMQ.
	Frame int
	// Connections is the maximum number of connections; 0 means no limit. At the limit, a new connection
	// replaces an existing one, but never the connection of a registered broker.
	Connections int
	// WeightedConnections is a second such limit, in which a TLS connection counts twice because it needs more memory.
	WeightedConnections int
	// Memory is the total number of bytes for partly received requests and unsent responses
	// (default 512 MiB). Up to three connections, one of each priority ([Rank]), may exceed the
	// limit. Otherwise half-received requests could fill the memory, and none could finish.
	Memory int64
	// OverloadDelay is how long requests may wait for a CPU before clients are refused with SYSTEM_BUSY; 0
	// disables this protection.
	OverloadDelay time.Duration
	// PerAddress is the maximum number of connections from one address; 0 means no limit.
	PerAddress int
	// WriteTimeout is how long the remote end may take to read a response (default 30 s).
	WriteTimeout time.Duration
	// HandshakeTimeout limits the time for a TLS handshake or a PROXY header (default 10 s).
	HandshakeTimeout time.Duration
	// Wire limits the sizes of request headers and registration bodies.
	Wire wire.Limits
}

// The defaults of [Limits].
const (
	defaultWriteTimeout     = 30 * time.Second
	defaultHandshakeTimeout = 10 * time.Second
)

// Server serves the remoting port. Its fields must be set before Serve and not changed later.
// Registry, Settings and Log are required.
type Server struct {
	Registry *registry.Registry
	Settings Settings
	Log      *slog.Logger
	Limits   Limits
	// TLS returns the configuration for a new TLS connection, and may be called concurrently. If the field is
	// nil, FallbackTLS applies.
	TLS func() *tls.Config
	// FallbackTLS is only for incoming connections, so its certificate is never offered in a notice. If both
	// fields are nil, TLS connections are refused.
	FallbackTLS *tls.Config
	// RequireTLS refuses plain connections.
	RequireTLS bool
	// HeaderType is the encoding of response headers.
	HeaderType wire.HeaderType
	// Idle returns the idle timeout of connections; 0 means no timeout. It is called regularly, so
	// that a changed setting also applies to open connections. nil means 120 s, as in Java.
	Idle func() time.Duration
	// BrokerTimeout is the heartbeat timeout of brokers that send none; 0 means [registry.DefaultTimeout].
	BrokerTimeout time.Duration
	// TrustedProxies are the load balancers whose PROXY headers are accepted.
	TrustedProxies []netip.Prefix
	// Access restricts requests by address.
	Access Access
	// AdvertiseTo lists the networks of outside clients. They get the brokers' advertised
	// (external) addresses instead of the registered ones, on every port. A host that runs a broker
	// counts as an outside client only if its exact address is listed.
	AdvertiseTo []netip.Prefix
	// Peers supplies routes and cluster info from other name servers when this server may be missing broker
	// registrations, for example after a restart. It may be nil.
	Peers *peers.Watcher
	// TopicDeleted, if not nil, is called after each DELETE_TOPIC_IN_NAMESRV, even if the topic had no route. An
	// empty cluster means all clusters.
	TopicDeleted func(topic, cluster string)
	// Stats are the server's counters.
	Stats Stats

	initOnce          sync.Once
	hashSeed          maphash.Seed
	responseTemplates struct{ success, noRoute, busy responseTemplate }
	memoryBudget      budget   // see [Limits.Memory]
	cpuSlots          budget   // for decoding large registrations and for TLS handshakes
	decodeHeap        budget   // bytes of heap for the large bodies that are being decoded
	listCaches        sync.Map // request code -> *listCache
	heap              heapGuard
	// heapFullAt is when a broker was last refused for lack of memory.
	heapFullAt atomic.Pointer[time.Time]
	// overloaded is true while client requests are refused. Tests set checkOverload to replace the overload detection.
	overloaded         atomic.Bool
	checkOverload      func() bool
	ctx                context.Context
	cancel             context.CancelFunc
	sendsGoAway        atomic.Bool // set by StartLeaving and Drain
	lastOpaque         atomic.Int32
	latestMinIDNotices sync.Map    // broker address -> newest NOTIFY_MIN_BROKER_ID_CHANGE being sent (*delivery)
	listensOnLocalhost atomic.Bool // whether the main port is bound to a loopback address or to all addresses
	lastConnID         atomic.Uint64
	wg                 sync.WaitGroup
	dialBroker         func(ctx context.Context, addr string) (net.Conn, error) // connects to brokers for NOTIFY_MIN_BROKER_ID_CHANGE

	mu        sync.Mutex
	listeners []net.Listener
	stopped   bool
	conns     map[*conn]struct{}
	tlsConns  int // how many of conns have begun a TLS handshake
	// connsPerAddress counts connections if [Limits.PerAddress] is set.
	connsPerAddress map[netip.Addr]int
}

// DefaultMemory is the default of [Limits.Memory].
const DefaultMemory = 512 << 20

func (s *Server) init() {
	s.initOnce.Do(func() {
		s.hashSeed = maphash.MakeSeed()

		slots := int64(max(1, runtime.GOMAXPROCS(0)/2))
		s.cpuSlots = budget{
			limits:            [rankCount]int64{slots + 1, slots, slots},
			stats:             &s.Stats.Ranks,
			waiterCountByAddr: make(map[netip.Addr]int),
		}

		maxMemory := cmp.Or(s.Limits.Memory, DefaultMemory)
		s.memoryBudget = budget{
			limits:             [rankCount]int64{maxMemory, maxMemory / 4 * 3, maxMemory / 2},
			maxWait:            brokerRegisterTimeout,
			allowsOverdraft:    true,
			stats:              &s.Stats.Ranks,
			transferringClaims: make(map[*claim]struct{}),
			bodyRefCounts:      make(map[*byte]int),
			waiterCountByAddr:  make(map[netip.Addr]int),
		}

		s.responseTemplates.success = newResponseTemplate(wire.Success, "")
		s.responseTemplates.noRoute = newResponseTemplate(wire.TopicNotExist,
			remarkNoRoute+topicPlaceholder+remarkNoRouteHelp)
		s.responseTemplates.busy = newResponseTemplate(wire.SystemBusy, remarkOverload)

		s.ctx, s.cancel = context.WithCancel(context.Background())
		s.conns = make(map[*conn]struct{})
		s.connsPerAddress = make(map[netip.Addr]int)
		s.heap = heapGuard{
			limit:           debug.SetMemoryLimit(-1),
			measure:         s.measureHeap,
			collect:         collectGarbageAndPools,
			limitRouteCache: s.Registry.LimitRouteCache,
		}
		s.decodeHeap = newDecodeHeap(s.heap.limit)

		if s.dialBroker == nil {
			d := net.Dialer{Timeout: brokerDialTimeout}
			s.dialBroker = func(ctx context.Context, addr string) (net.Conn, error) {
				return d.DialContext(ctx, "tcp", addr)
			}
		}
	})
}

// Serve accepts connections until Shutdown is called, and then returns nil. The listener is closed even if
// Shutdown was called before Serve.
func (s *Server) Serve(ln net.Listener) error {
	if addr, isTCP := ln.Addr().(*net.TCPAddr); isTCP && (addr.IP.IsUnspecified() || addr.IP.IsLoopback()) {
		s.listensOnLocalhost.Store(true)
	}
	return s.acceptLoop(ln, mainPort)
}

func (s *Server) acceptLoop(ln net.Listener, port portKind) error {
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
			s.startConn(nc, port)
		case s.ctx.Err() != nil || s.isStopped():
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("accept: %w", err)
		default:
			// Probably out of file descriptors. Back off until other connections close.
			pause = min(max(2*pause, 5*time.Millisecond), time.Second)
			s.Log.Warn("accepting a connection failed", "err", err, "pause", pause)
			sleep(s.ctx, pause)
		}
	}
}

// startTasks starts the background goroutines. s.mu must be held, so that Shutdown cannot miss them.
func (s *Server) startTasks() {
	_, sub := s.Registry.Subscribe(maxQueuedChanges)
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

// sendBufferSize caps the kernel's send buffer for each socket. Without a cap, the buffer grows to
// megabytes for each client that does not read. That can use up the kernel's TCP memory, and then
// nobody can connect.
const sendBufferSize = 64 << 10

// connectionLimitSources lists what can determine the connection limit. It is used in log messages.
const connectionLimitSources = "remoting.maxConnections, open files or memory"

// startConn starts serving a connection. At the connection limit, it closes another connection to make room.
func (s *Server) startConn(nc net.Conn, port portKind) {
	if t, ok := nc.(*net.TCPConn); ok {
		_ = t.SetWriteBuffer(sendBufferSize) // on error, the socket keeps the default size
	}

	now := time.Now()
	c := &conn{
		srv:        s,
		id:         s.lastConnID.Add(1),
		port:       port,
		socket:     nc,
		stream:     nc,
		remoteAddr: nc.RemoteAddr().String(),
		acceptedAt: now,
		lastRead:   now,
	}
	c.memoryClaim.conn = c
	c.atomicRemoteAddr.Store(new(c.remoteAddr))
	c.lastRequestMillis.Store(now.UnixMilli())
	c.remoteIP = ipOf(nc.RemoteAddr())

	if s.Limits.PerAddress > 0 && !c.isFromTrustedProxy() && c.setAddress(c.remoteIP) != nil {
		nc.Close()
		return
	}

	s.mu.Lock()
	isAtLimit := s.Limits.Connections > 0 && len(s.conns) >= s.Limits.Connections
	isFull := (isAtLimit || s.isAtWeightedLimit()) && !s.closeLeastNeededConn()
	if s.stopped || isFull {
		s.releaseAddressSlot(c)
		s.mu.Unlock()
		nc.Close()
		if isFull {
			c.warn("connection refused: the limit is reached, and no other connection may be closed",
				"max", s.Limits.Connections, "limited_by", connectionLimitSources)
		}
		return
	}

	s.conns[c] = struct{}{}
	s.Stats.Accepted.Add(1)
	c.enableDirectSocketIO()
	s.wg.Go(c.serve)
	s.mu.Unlock()
}

// removeConn removes c from s.conns and adds its traffic to the totals. A second call does nothing. s.mu must be held.
func (s *Server) removeConn(c *conn) {
	s.releaseAddressSlot(c)
	if _, ok := s.conns[c]; ok {
		delete(s.conns, c)
		if c.countsAsTLS {
			s.tlsConns--
		}
		s.Stats.closedConnTraffic.received.Add(c.traffic.received.Load())
		s.Stats.closedConnTraffic.sent.Add(c.traffic.sent.Load())
	}
}

// StartLeaving makes the server respond with GO_AWAY, as Java does with enableShutdownGracefully. That moves no client to
// another name server: a Java client reconnects to the same address, so its requests fail while the server accepts
// connections. Clients that do not support GO_AWAY are still served, and so are brokers.
func (s *Server) StartLeaving() { s.sendsGoAway.Store(true) }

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
		// Interrupt a blocked read, so that the connection notices the shutdown.
		c.socket.SetReadDeadline(time.Now())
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
	interruptedCount := len(s.conns)
	for c := range s.conns {
		c.socket.Close()
	}
	s.mu.Unlock()
	<-done

	if interruptedCount == 0 {
		return nil
	}
	return fmt.Errorf("%d remoting connections were interrupted: %w", interruptedCount, ctx.Err())
}

func (s *Server) idleTimeout() time.Duration {
	if s.Idle == nil {
		return 120 * time.Second
	}
	return s.Idle()
}

func (s *Server) writeTimeout() time.Duration {
	return cmp.Or(s.Limits.WriteTimeout, defaultWriteTimeout)
}

func (s *Server) handshakeTimeout() time.Duration {
	return cmp.Or(s.Limits.HandshakeTimeout, defaultHandshakeTimeout)
}
