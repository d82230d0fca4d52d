package peers_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/internal/testing/faultnet"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// nodeSet is a set of name servers, each with its registry and remoting port. They are connected by pipes, so that the
// test can run in a synctest bubble.
type nodeSet struct {
	t     testing.TB
	mu    sync.Mutex // for dial and restart
	nodes map[string]*node

	versions     int64
	relaysRoutes bool // whether nodes relay their peers' routes; call watch before any client connects
}

// node is a name server of a set.
type node struct {
	set  *nodeSet
	addr string
	reg  *registry.Registry
	srv  *remoting.Server
	ln   *nstest.Pipes
	stop func()

	mu            sync.Mutex
	down          bool
	java          bool // ignores request fields that only a Fingerpost sends
	requestCounts map[wire.RequestCode]int
	fakeServer    func(net.Conn) // replaces the server
	// lookupTime, if it is not zero, is how long the node takes for each lookup on a connection.
	lookupTime time.Duration
	distance   time.Duration // the time of a round trip
	dialCount  int
}

func newSet(t testing.TB, addrs ...string) *nodeSet {
	s := &nodeSet{t: t, nodes: make(map[string]*node)}
	for _, a := range addrs {
		s.nodes[a] = s.start(a)
	}
	return s
}

// inSet runs a test with three nodes that relay a peer's routes while they lack brokers.
func inSet(t *testing.T, test func(*testing.T, *nodeSet)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSet(t, "a:1", "b:1", "c:1")
		s.relaysRoutes = true
		test(t, s)
	})
}

func (s *nodeSet) start(addr string) *node {
	n := &node{
		set: s, addr: addr, reg: registry.New(registry.Options{}), ln: nstest.NewPipes(),
		requestCounts: make(map[wire.RequestCode]int),
	}
	srv := &remoting.Server{Registry: n.reg, Settings: n, Log: slog.New(slog.DiscardHandler)}
	n.srv = srv
	done := make(chan error, 1)
	go func() { done <- srv.Serve(n.ln) }()
	n.stop = sync.OnceFunc(func() {
		if err := srv.Shutdown(context.Background()); err != nil {
			s.t.Error(err)
		}
		if err := <-done; err != nil {
			s.t.Error(err)
		}
	})
	s.t.Cleanup(n.stop)
	return n
}

// restart replaces a node with a new process, which has an empty registry.
func (s *nodeSet) restart(addr string) {
	s.nodes[addr].stop()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nodes[addr] = s.start(addr)
}

// restartWarm is like restart, but restores the brokers and topics that the node had.
func (s *nodeSet) restartWarm(addr string) {
	s.t.Helper()
	saved := s.nodes[addr].reg.Snapshot().Image()
	s.restart(addr)
	if err := s.nodes[addr].reg.Restore(saved, registry.Cause{}); err != nil {
		s.t.Fatal(err)
	}
}

// Text returns the node's settings.
func (n *node) Text() []byte { return nil }

func (n *node) Update([]byte, registry.Cause) ([]string, error) { return nil, nil }

// change calls f with the node's lock held.
func (n *node) change(f func(*node)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f(n)
}

// dial connects to a node and counts the requests.
func (s *nodeSet) dial(_ context.Context, _, addr string) (net.Conn, error) {
	s.mu.Lock()
	n := s.nodes[addr]
	s.mu.Unlock()
	var distance time.Duration
	n.change(func(n *node) { distance = n.distance })
	conn, err := n.dial()
	if err != nil || distance == 0 {
		return conn, err
	}
	time.Sleep(distance) // the handshake
	return faultnet.Distant(conn, distance), nil
}

func (n *node) dial() (net.Conn, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.dialCount++
	if n.down {
		return nil, errors.New("connection refused")
	}
	if n.fakeServer != nil {
		client, server := net.Pipe()
		go n.fakeServer(server)
		return client, nil
	}
	client, err := n.ln.Dial()
	if err != nil {
		return nil, err
	}
	return &countingConn{Conn: client, n: n}, nil
}

// countingConn counts the requests over a connection.
type countingConn struct {
	net.Conn
	n    *node
	rest []byte // the start of a request
}

func (c *countingConn) Write(b []byte) (int, error) {
	for c.rest = append(c.rest, b...); ; {
		f, size, ok, err := wire.SplitFrame(c.rest, 0)
		if !ok || err != nil {
			return len(b), err
		}
		if err := c.writeFrame(f); err != nil {
			return 0, err
		}
		c.rest = c.rest[size:]
	}
}

func (c *countingConn) writeFrame(f wire.Frame) error {
	var cmd wire.Command
	if err := cmd.Decode(f); err != nil {
		return err
	}
	var delay time.Duration
	c.n.change(func(n *node) {
		n.requestCounts[wire.RequestCode(cmd.Code)]++
		if n.java {
			cmd.Ext = slices.DeleteFunc(cmd.Ext, func(x wire.Field) bool { return x.Name == wire.FieldDigests })
		}
		if wire.RequestCode(cmd.Code) == wire.GetRouteInfoByTopic {
			delay = n.lookupTime
		}
	})
	time.Sleep(delay)
	out, err := cmd.AppendTo(nil, f.Type)
	if err == nil {
		_, err = c.Conn.Write(out)
	}
	return err
}

// takeRequestCount returns the number of requests with this code since the last call.
func (n *node) takeRequestCount(code wire.RequestCode) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	count := n.requestCounts[code]
	n.requestCounts[code] = 0
	return count
}

// takeDialCount returns the number of connection attempts since the last call.
func (n *node) takeDialCount() (count int) {
	n.change(func(n *node) { count, n.dialCount = n.dialCount, 0 })
	return count
}

// move points addr at the node that listens on another address.
func (s *nodeSet) move(addr, to string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nodes[addr] = s.nodes[to]
}

// alterResponses lets f change a node's responses.
func (n *node) alterResponses(f func(req, resp *wire.Command)) {
	n.change(func(n *node) { n.fakeServer = func(c net.Conn) { n.forward(c, f) } })
}

// forward serves a connection with the node's responses, after passing each response through f.
func (n *node) forward(c net.Conn, f func(req, resp *wire.Command)) {
	defer c.Close()
	conn, err := n.ln.Dial()
	if err != nil {
		return
	}
	defer conn.Close()
	server := &countingConn{Conn: conn, n: n}
	for req := peers.ReadCommand(c); req != nil; req = peers.ReadCommand(c) {
		peers.WriteCommand(server, req)
		resp := peers.ReadCommand(server)
		if resp == nil {
			return
		}
		f(req, resp)
		peers.WriteCommand(c, resp)
	}
}

// refuse replaces a node's responses to one kind of request with a refusal.
func (n *node) refuse(request wire.RequestCode, code wire.ResponseCode) {
	n.alterResponses(func(req, resp *wire.Command) {
		if wire.RequestCode(req.Code) == request {
			*resp = *wire.Response(code, req.Opaque)
		}
	})
}

// watch compares a node with all others until the test ends.
func (s *nodeSet) watch(at string, change func(*peers.Options)) *peers.Watcher {
	w, _ := s.watchUntilStopped(at, change)
	return w
}

// watchUntilStopped is like watch, and also returns a function that stops the watcher.
func (s *nodeSet) watchUntilStopped(at string, change func(*peers.Options)) (_ *peers.Watcher, stop func()) {
	n := s.nodes[at]
	o := peers.Options{
		Registry: n.reg, Client: nsclient.Options{Dial: s.dial},
	}
	for a := range s.nodes {
		if a != at {
			o.Addrs = append(o.Addrs, a)
		}
	}
	if change != nil {
		change(&o)
	}
	w := peers.New(o)
	if s.relaysRoutes {
		n.srv.Peers = w
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { w.Run(ctx) })
	stop = func() {
		cancel()
		wg.Wait()
	}
	s.t.Cleanup(stop)
	return w, stop
}

// withPeers is an option that replaces the peers.
func withPeers(addrs ...string) func(*peers.Options) {
	return func(o *peers.Options) { o.Addrs = addrs }
}

// broker is a broker to register.
type broker struct {
	name    string
	id      int64
	addr    string
	service bool
	zone    string
	cluster string   // "c" unless set
	topics  []string // "name" with 4 queues, or "name:queues"
}

// register registers a broker with the nodes.
func (s *nodeSet) register(b broker, with ...string) {
	s.t.Helper()
	if b.cluster == "" {
		b.cluster = "c"
	}
	for _, a := range with {
		reg := registry.Registration{MemberInfo: registry.MemberInfo{
			Cluster: b.cluster, Name: b.name, ID: b.id, Addr: b.addr, Timeout: 24 * time.Hour, Source: registry.FromREST, Service: b.service,
			Zone: b.zone, HasZone: b.zone != "",
			Version: registry.DataVersion{Counter: s.nextVersion()},
		}, Replace: true, Topics: registry.Topics{}}
		for _, t := range b.topics {
			name, queues, _ := strings.Cut(t, ":")
			n := int32(4)
			if queues != "" {
				if _, err := fmt.Sscan(queues, &n); err != nil {
					s.t.Fatal(err)
				}
			}
			reg.Topics.Add(name, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: n, WriteQueues: n, Perm: 6}})
		}
		if _, err := s.nodes[a].reg.Register(reg, nil, registry.Cause{}); err != nil {
			s.t.Fatal(err)
		}
	}
}

// nextVersion returns a new data version, because a broker's data version always differs between nodes.
func (s *nodeSet) nextVersion() int64 {
	s.versions++
	return s.versions
}

// confirmedDifferences returns the confirmed differences with a peer, one per line.
func confirmedDifferences(t *testing.T, w *peers.Watcher, addr string) string {
	t.Helper()
	r := w.Report(addr)
	if r == nil {
		t.Fatalf("Report(%s) = nil, want a report", addr)
	}
	var lines []string
	for _, d := range r.Items {
		lines = append(lines, peers.FormatDifference(&d))
	}
	return strings.Join(lines, "\n")
}

// peerEvents returns the peer events in a registry's history.
func peerEvents(r *registry.Registry) (out []string) {
	changes, _ := r.History()
	for _, c := range changes {
		for _, p := range c.Peers {
			out = append(out, fmt.Sprintf("%s %s %d→%d %s", p.Peer, p.Op, p.Before, p.After, p.Detail))
		}
	}
	return out
}

func (s *nodeSet) putKV(addr, ns, key, value string) {
	s.t.Helper()
	if _, _, err := s.nodes[addr].reg.PutKV(ns, key, value, registry.KVCondition{}, registry.Cause{}); err != nil {
		s.t.Fatal(err)
	}
}

// advertisedClient connects to a node's port for advertised addresses.
func (s *nodeSet) advertisedClient(addr string) *nsclient.Client {
	s.t.Helper()
	ln := nstest.NewPipes()
	go func() { _ = s.nodes[addr].srv.ServeAdvertised(ln) }()
	dial := func(context.Context, string, string) (net.Conn, error) { return ln.Dial() }
	c, err := nsclient.Dial(s.t.Context(), addr, nsclient.Options{Dial: dial})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = c.Close() })
	return c
}
