package remoting_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

// waitTimeout is the time limit for events that must happen, long enough for any machine.
const waitTimeout = 30 * time.Second

// fixture is a server under test with its registry, settings and log.
type fixture struct {
	tb   testing.TB
	srv  *remoting.Server
	reg  *registry.Registry
	log  *logRecorder
	conf *settings
	ln   net.Listener
	done chan error // what Serve returned
}

// option configures the server of a test.
type option func(*fixture)

// withRules changes the initial rules of the registry.
func withRules(set func(*registry.Rules)) option {
	return func(b *fixture) {
		rules := b.reg.Snapshot().Rules()
		set(&rules)
		b.reg.SetRules(rules, nil, registry.Cause{})
	}
}

// with changes the server before it starts.
func with(set func(*remoting.Server)) option { return func(b *fixture) { set(b.srv) } }

// startTCP runs a server on loopback until the test ends.
func startTCP(tb testing.TB, changes ...option) *fixture {
	tb.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	return start(tb, ln, changes...)
}

// startPipes runs a server in memory, also in a synctest bubble.
func startPipes(tb testing.TB, changes ...option) *fixture {
	tb.Helper()
	return start(tb, newPipeListener(), changes...)
}

func start(tb testing.TB, ln net.Listener, changes ...option) *fixture {
	tb.Helper()
	b := &fixture{
		tb: tb, reg: registry.New(registry.Options{}), log: newLogRecorder(),
		conf: &settings{text: "listenPort=9876\n"}, ln: ln, done: make(chan error, 1),
	}
	b.srv = &remoting.Server{Registry: b.reg, Settings: b.conf, Log: slog.New(b.log)}
	for _, c := range changes {
		c(b)
	}
	go func() { b.done <- b.srv.Serve(ln) }()
	tb.Cleanup(b.stop)
	return b
}

// stop shuts the server down, if that has not been done before.
func (b *fixture) stop() {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	if err := b.srv.Shutdown(ctx); err != nil {
		b.tb.Errorf("shutdown: %v", err)
	}
	if err := <-b.done; err != nil {
		b.tb.Errorf("Serve: %v", err)
	}
	b.done <- nil
	for _, e := range b.log.find("panic") {
		if e.attrs["panic"] != wantedPanic {
			b.tb.Errorf("the log tells of a panic: %s %v", e.msg, e.attrs)
		}
	}
	checkRoutes(b.tb, b.reg.Snapshot())
}

// wantedPanic is the value of intended panics.
const wantedPanic = "as the test wants it"

// conn opens a connection to the server.
func (b *fixture) conn() net.Conn {
	b.tb.Helper()
	if p, ok := b.ln.(*pipeListener); ok {
		return p.dial(nil)
	}
	c, err := net.DialTimeout("tcp", b.ln.Addr().String(), waitTimeout)
	if err != nil {
		b.tb.Fatal(err)
	}
	return c
}

// client connects a client that is closed when the test ends.
func (b *fixture) client(t wire.HeaderType) *nstest.Client {
	b.tb.Helper()
	c := nstest.NewClient(b.conn(), t)
	b.tb.Cleanup(func() { c.Close() })
	return c
}

// changes subscribes to the registry until the test ends.
func (b *fixture) changes() <-chan *registry.Change {
	_, sub := b.reg.Subscribe(1024)
	b.tb.Cleanup(sub.Close)
	return sub.C
}

// await returns the next change that matches want.
func await(tb testing.TB, c <-chan *registry.Change, want func(*registry.Change) bool) *registry.Change {
	tb.Helper()
	late := time.After(waitTimeout)
	for {
		select {
		case ch, ok := <-c:
			if !ok {
				tb.Fatal("the subscription ended")
			}
			if want(ch) {
				return ch
			}
		case <-late:
			tb.Fatal("the change did not come")
		}
	}
}

// memberGone matches a change in which the member left for that reason.
func memberGone(op registry.Op, broker string) func(*registry.Change) bool {
	return func(c *registry.Change) bool {
		for _, m := range c.Members {
			if m.Op == op && m.Broker == broker {
				return true
			}
		}
		return false
	}
}

// checkRoutes checks that every route is consistent: each queue has a broker, and each broker
// has an address.
func checkRoutes(tb testing.TB, s *registry.Snapshot) {
	tb.Helper()
	for t := range s.Topics() {
		rt := s.RouteOf(t)
		brokers := map[string]bool{}
		for _, b := range rt.Brokers {
			brokers[b.Name] = true
			if len(b.Addrs) == 0 {
				tb.Errorf("topic %q: broker %q has no address", t.Name, b.Name)
			}
		}
		for _, q := range rt.Queues {
			if !brokers[q.Broker] {
				tb.Errorf("topic %q: queues of %q, which is no broker of the route", t.Name, q.Broker)
			}
		}
	}
}

// call sends a request and fails the test if there is no response.
func call(tb testing.TB, c *nstest.Client, code wire.RequestCode, ext wire.Fields, body []byte) *wire.Command {
	tb.Helper()
	resp, err := c.Call(code, ext, body)
	if err != nil {
		tb.Fatal(err)
	}
	return resp
}

// succeed is like call, but also fails the test unless the response is SUCCESS.
func succeed(tb testing.TB, c *nstest.Client, code wire.RequestCode, ext wire.Fields, body []byte) *wire.Command {
	tb.Helper()
	resp, err := nstest.Must(c.Call(code, ext, body))
	if err != nil {
		tb.Fatal(err)
	}
	return resp
}

// expectClosed waits until the server has closed the connection without sending more.
func expectClosed(tb testing.TB, c *nstest.Client) {
	tb.Helper()
	resp, err := c.Receive()
	switch {
	case err == nil:
		tb.Fatalf("got an answer, code %d %q, instead of the end", resp.Code, resp.Remark)
	case errors.Is(err, io.EOF), strings.Contains(err.Error(), "reset by peer"), strings.Contains(err.Error(), "closed pipe"):
	default:
		tb.Fatalf("the connection did not end: %v", err)
	}
}

// fields returns extension fields from names and values.
func fields(nameValue ...string) wire.Fields {
	f := make(wire.Fields, 0, len(nameValue)/2)
	for i := 0; i < len(nameValue); i += 2 {
		f = append(f, wire.Field{Name: nameValue[i], Value: nameValue[i+1]})
	}
	return f
}

// broker has the data of a registration.
type broker struct {
	cluster, name string
	id            int64
	addr, ha      string
	acting        wire.Bool
	zone          string
	timeout       int64
	topics        []wire.TopicConfig
	mappings      map[string]wire.TopicMapping
	filters       []string
	state         int64
	counter       int64
}

const stamp = 1_600_000_000_000 // the timestamp of data versions

func (r broker) ext() wire.Fields {
	h := wire.RegisterBrokerHeader{
		Broker: wire.BrokerIdentity{
			Cluster: wire.TextOf(r.cluster), Name: wire.TextOf(r.name), Addr: wire.TextOf(r.addr), ID: wire.IntOf(r.id),
		},
		HAServerAddr: wire.TextOf(r.ha), EnableActingMaster: r.acting,
		ZoneName: wire.Text{Value: r.zone, Present: r.zone != ""},
	}
	if r.timeout != 0 {
		h.HeartbeatTimeoutMillis = wire.IntOf(r.timeout)
	}
	return nstest.RegisterFields(&h)
}

func (r broker) body() []byte {
	b := wire.RegisterBody{
		DataVersion:   wire.DataVersion{StateVersion: r.state, Timestamp: stamp, Counter: r.counter},
		FilterServers: r.filters, Topics: r.topics, Mappings: r.mappings,
	}
	return nstest.RegisterJSON(&b)
}

func (r broker) identity() wire.Fields {
	return fields("clusterName", r.cluster, "brokerName", r.name, "brokerAddr", r.addr)
}

// register registers the broker over c.
func (r broker) register(tb testing.TB, c *nstest.Client) *wire.Command {
	tb.Helper()
	return succeed(tb, c, wire.RegisterBroker, r.ext(), r.body())
}

// topics returns plain topics with 4 queues.
func topics(names ...string) []wire.TopicConfig {
	out := make([]wire.TopicConfig, len(names))
	for i, n := range names {
		out[i] = topic(n, 4, 6)
	}
	return out
}

func topic(name string, queues, perm int32) wire.TopicConfig {
	return wire.TopicConfig{Name: name, ReadQueues: queues, WriteQueues: queues, Perm: perm}
}

// settings replaces the real settings, which another package tests.
type settings struct {
	mu     sync.Mutex
	text   string
	update func(text string) (warnings []string, err error)
	panics bool
	causes []registry.Cause
}

// Text returns the text.
func (s *settings) Text() []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.panics {
		panic(wantedPanic)
	}
	return []byte(s.text)
}

// Update appends the text, or calls the function of the test.
func (s *settings) Update(text []byte, cause registry.Cause) ([]string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.causes = append(s.causes, cause)
	if s.update != nil {
		return s.update(string(text))
	}
	s.text += string(text) + "\n"
	return nil, nil
}

// pipeListener is a listener with in-memory connections.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newPipeListener() *pipeListener {
	return &pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})}
}

// Accept returns the server's end of the next connection.
func (p *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

// Close ends Accept.
func (p *pipeListener) Close() error {
	p.once.Do(func() { close(p.closed) })
	return nil
}

// Addr returns a fixed address.
func (p *pipeListener) Addr() net.Addr { return pipeAddr{} }

// dial connects. The server sees the given address as that of the client.
func (p *pipeListener) dial(from net.Addr) net.Conn {
	client, server := net.Pipe()
	if from != nil {
		server = connWithAddr{server, from}
	}
	select {
	case p.conns <- server:
	case <-p.closed:
		server.Close()
	}
	return client
}

func (b *fixture) dialFrom(ip string) *nstest.Client {
	b.tb.Helper()
	from := net.TCPAddrFromAddrPort(netip.AddrPortFrom(netip.MustParseAddr(ip), 40000))
	c := nstest.NewClient(b.ln.(*pipeListener).dial(from), wire.JSONHeader)
	b.tb.Cleanup(func() { c.Close() })
	return c
}

type pipeAddr struct{}

func (pipeAddr) Network() string { return "pipe" }
func (pipeAddr) String() string  { return "pipe" }

type connWithAddr struct {
	net.Conn
	from net.Addr
}

// RemoteAddr returns the address that the test has set.
func (a connWithAddr) RemoteAddr() net.Addr { return a.from }
