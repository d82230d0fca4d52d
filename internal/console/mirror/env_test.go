package mirror_test

import (
	"bufio"
	"bytes"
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

	"fingerpost/internal/console/mirror"
	"fingerpost/internal/testing/faultnet"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// nameServer is a real name server behind pipes, so that tests can run in a synctest bubble.
type nameServer struct {
	*registry.Registry
	ln *nstest.Pipes

	mu       sync.Mutex
	settings string
	down     bool
	distance time.Duration    // the time of a round trip
	java     bool             // ignores the request field for digests
	refuses  wire.RequestCode // is answered as unknown
	odd      string           // a topic whose route is refused
	// refusal returns the response that replaces the server's, or nil.
	refusal func(req *wire.Command) *wire.Command
	asked   map[wire.RequestCode]int
	open    []net.Conn
	next    *nameServer // the process that has taken over the address
}

func serve(t testing.TB) *nameServer {
	n := &nameServer{
		Registry: registry.New(registry.Options{}), ln: nstest.NewPipes(),
		settings: "a=b\n", asked: make(map[wire.RequestCode]int),
	}
	srv := &remoting.Server{Registry: n.Registry, Settings: n, Log: slog.New(slog.DiscardHandler)}
	done := make(chan error, 1)
	go func() { done <- srv.Serve(n.ln) }()
	t.Cleanup(func() {
		if err := errors.Join(srv.Shutdown(context.Background()), <-done); err != nil {
			t.Error(err)
		}
	})
	return n
}

// Text returns the settings.
func (n *nameServer) Text() []byte {
	n.mu.Lock()
	defer n.mu.Unlock()
	return []byte(n.settings)
}

// Update is not used.
func (n *nameServer) Update([]byte, registry.Cause) ([]string, error) { return nil, nil }

// set changes the server.
func (n *nameServer) set(f func(*nameServer)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f(n)
	if n.down {
		for _, c := range n.open {
			c.Close()
		}
		n.open = nil
	}
}

// restart ends the server, and returns an empty one at its address.
func (n *nameServer) restart(t *testing.T) *nameServer {
	next := serve(t)
	n.set(func(n *nameServer) { n.down, n.next, next.java = true, next, n.java })
	return next
}

// current returns the process that has the server's address.
func (n *nameServer) current() *nameServer {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.next != nil {
		return n.next.current()
	}
	return n
}

// requests returns the number of requests since the last call.
func (n *nameServer) requests(code wire.RequestCode) (count int) {
	n.set(func(n *nameServer) { count, n.asked[code] = n.asked[code], 0 })
	return count
}

// client is the client's end of a connection.
type client struct {
	net.Conn
	n *nameServer
	// refusals holds the results of nameServer.refusal by opaque, which replace the server's responses.
	refusals *sync.Map
	in       *bufio.Reader
	unread   *bytes.Buffer
}

func (c client) Read(b []byte) (int, error) {
	if c.unread.Len() == 0 {
		frame, err := wire.ReadFrame(c.in, 0)
		resp := new(wire.Command)
		if err == nil {
			err = resp.Decode(frame)
		}
		if err != nil {
			return 0, err
		}
		if refusal, ok := c.refusals.LoadAndDelete(resp.Opaque); ok {
			resp = refusal.(*wire.Command)
		}
		out, _ := resp.AppendTo(nil, frame.Type)
		c.unread.Write(out)
	}
	return c.unread.Read(b)
}

// Write counts the request, and changes what the server must not know.
func (c client) Write(b []byte) (int, error) {
	frame, size, ok, err := wire.SplitFrame(b, 0)
	if !ok || err != nil {
		return 0, fmt.Errorf("no frame: %w", err)
	}
	var cmd wire.Command
	if err := cmd.Decode(frame); err != nil {
		return 0, err
	}
	var refusal *wire.Command
	c.n.set(func(n *nameServer) {
		if n.refusal != nil {
			refusal = n.refusal(&cmd)
		}
		n.asked[wire.RequestCode(cmd.Code)]++
		if n.java {
			cmd.Ext = slices.DeleteFunc(cmd.Ext, func(x wire.Field) bool { return x.Name == wire.FieldDigests })
		}
		if cmd.Code == int32(n.refuses) || n.odd != "" && cmd.Ext.Text(wire.FieldTopic).Value == n.odd {
			cmd.Code = 9999
		}
	})
	if refusal != nil {
		c.refusals.Store(cmd.Opaque, refusal)
		cmd.Code = 9999
	}
	out, err := cmd.AppendTo(nil, frame.Type)
	if err != nil {
		return 0, err
	}
	if _, err := c.Conn.Write(out); err != nil {
		return 0, err
	}
	if size < len(b) {
		_, err = c.Write(b[size:])
	}
	return len(b), err
}

// bed is a running mirror of name servers.
type bed struct {
	*mirror.Mirror
	t    testing.TB
	reg  *registry.Registry
	log  *bytes.Buffer
	stop func()
}

// start mirrors servers, whose addresses are s0, s1 and so on, until the test ends.
func start(t *testing.T, servers ...*nameServer) *bed { return startEvery(t, 0, servers...) }

func startEvery(t testing.TB, interval time.Duration, servers ...*nameServer) *bed {
	b := &bed{t: t, reg: registry.New(registry.Options{}), log: new(bytes.Buffer)}
	o := mirror.Options{Registry: b.reg, Interval: interval, Log: slog.New(slog.NewTextHandler(b.log, nil))}
	byAddr := make(map[string]*nameServer)
	for i, n := range servers {
		addr := fmt.Sprintf("s%d", i)
		o.Addrs, byAddr[addr] = append(o.Addrs, addr), n
	}
	o.Client.Dial = func(_ context.Context, _, addr string) (net.Conn, error) {
		n := byAddr[addr].current()
		n.mu.Lock()
		defer n.mu.Unlock()
		if n.down {
			return nil, errors.New("connection refused")
		}
		conn, err := n.ln.Dial()
		n.open = append(n.open, conn)
		if n.distance > 0 {
			conn = faultnet.Distant(conn, n.distance)
		}
		return client{Conn: conn, n: n, refusals: new(sync.Map), in: bufio.NewReader(conn), unread: new(bytes.Buffer)}, err
	}
	b.Mirror = mirror.New(o)
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { b.Run(ctx) })
	b.stop = func() { cancel(); wg.Wait() }
	t.Cleanup(b.stop)
	b.Wait(t.Context())
	return b
}

// wait lets time pass, and then everything that is due happen.
func (b *bed) wait(d time.Duration) {
	b.t.Helper()
	time.Sleep(d + time.Second)
	synctest.Wait()
}

// state returns all members and topics of a registry.
func state(r *registry.Registry) string {
	s, out := r.Snapshot(), new(strings.Builder)
	for _, g := range s.Groups() {
		fmt.Fprintf(out, "%s %s", g.Cluster, g.Name)
		for _, m := range g.Members {
			fmt.Fprintf(out, " %d=%s", m.ID, m.Addr)
		}
		if s.Wiped(g.Name) != nil {
			out.WriteString(" stopped")
		}
		out.WriteByte('\n')
	}
	for _, name := range s.TopicNames() {
		out.WriteString(name)
		t := s.Topic(name)
		for _, q := range t.Queues() {
			fmt.Fprintf(out, " %s:%d:%d", q.Broker, q.WriteQueues, q.Perm)
		}
		for _, m := range t.Mappings() {
			fmt.Fprintf(out, " %+v", *m)
		}
		out.WriteByte('\n')
	}
	return out.String()
}

// expect compares the mirror with a registry.
func (b *bed) expect(want *registry.Registry) {
	b.t.Helper()
	if got, want := state(b.reg), state(want); got != want {
		b.t.Errorf("the mirror has\n%s\nnot\n%s", got, want)
	}
	if err := b.Ready(); err != nil {
		b.t.Error(err)
	}
}

// news returns the changes after a revision in short: the action and what changed how.
func (b *bed) news(since uint64) (out []string) {
	changes, _ := b.reg.History()
	for _, c := range changes {
		if c.Revision <= since {
			continue
		}
		for _, x := range c.Members {
			out = append(out, fmt.Sprintf("%s: %s/%d %s", c.Cause.Action, x.Broker, x.ID, x.Op))
		}
		for _, x := range c.Topics {
			for _, topic := range x.Topics {
				out = append(out, fmt.Sprintf("%s: %s on %s %s", c.Cause.Action, topic, x.Broker, x.Op))
			}
		}
		for _, x := range c.WritePerms {
			out = append(out, fmt.Sprintf("%s: writes to %s %s", c.Cause.Action, x.Broker, x.Op))
		}
	}
	return out
}

// register registers a broker such as "a/0" with the address a0. Topics have the form
// NAME:QUEUES:PERMISSION.
func register(t testing.TB, broker string, acting registry.Acting, topics string, with ...*nameServer) {
	t.Helper()
	name, id, _ := strings.Cut(broker, "/")
	reg := registry.Registration{MemberInfo: registry.MemberInfo{
		Cluster: "c", Name: name, ID: int64(id[0] - '0'), Addr: name + id, Timeout: 24 * time.Hour, Acting: acting,
		Version: registry.DataVersion{Timestamp: time.Now().UnixNano()},
	}, Replace: true, Topics: registry.Topics{}}
	for text := range strings.FieldsSeq(topics) {
		f := strings.Split(text, ":")
		var q registry.QueueSpec
		if _, err := fmt.Sscan(f[1]+" "+f[2], &q.WriteQueues, &q.Perm); err != nil {
			t.Fatal(err)
		}
		q.ReadQueues = q.WriteQueues
		reg.Topics.Add(f[0], registry.TopicConfig{QueueSpec: q})
	}
	for _, n := range with {
		if _, err := n.Register(reg, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	}
}

// unregister removes a broker such as "a/0".
func unregister(t *testing.T, broker string, from ...*nameServer) {
	t.Helper()
	name, id, _ := strings.Cut(broker, "/")
	for _, n := range from {
		if ok, err := n.Unregister("c", name, name+id, int64(id[0]-'0'), registry.Cause{}); err != nil || !ok {
			t.Fatal(ok, err)
		}
	}
}
