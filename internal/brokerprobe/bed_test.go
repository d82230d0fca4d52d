package brokerprobe

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"fingerpost/internal/testing/faultnet"
	"fingerpost/internal/testing/testcert"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	timeout  = 10 * time.Second
	interval = timeout / probesPerTimeout
)

// bed is a registry whose brokers are on a network in memory, in simulated time.
type bed struct {
	*testing.T
	Options
	mu      sync.Mutex
	brokers map[string]*fakeBroker // by the address that is dialled
	dialled []string

	connectionOfA registry.Holder
}

// inBed runs a test in simulated time.
func inBed(t *testing.T, test func(*bed)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b := &bed{T: t, brokers: make(map[string]*fakeBroker)}
		b.Options = Options{
			Registry: registry.New(registry.Options{}), Timeout: timeout, MaxBrokers: 100, Dial: b.connect,
			TLS:     func() *tls.Config { return &tls.Config{InsecureSkipVerify: true} },
			resolve: func(context.Context, string, string) ([]netip.Addr, error) { return nil, errors.New("no such host") },
		}
		test(b)
	})
}

// start probes until stop is called or the test ends.
func (b *bed) start() (stop func()) {
	ctx, stop := context.WithCancel(b.Context())
	var wg sync.WaitGroup
	wg.Go(func() { Run(ctx, b.Options) })
	b.Cleanup(wg.Wait)
	synctest.Wait()
	return stop
}

func (b *bed) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func register(tb testing.TB, r *registry.Registry, name, addr, from string) registry.Holder {
	tb.Helper()
	reg := registry.Registration{
		MemberInfo: registry.MemberInfo{Cluster: "c", Name: name, Addr: addr, Timeout: time.Hour},
		From:       netip.MustParseAddr(from),
	}
	h := new(connection)
	if _, err := r.Register(reg, h, registry.Cause{}); err != nil {
		tb.Fatal(err)
	}
	return h
}

// connection is what a broker registers over.
type connection struct{ _ byte }

func (*connection) Evict(string) {}

// listen adds a broker to the network.
func (b *bed) listen(addr string) *fakeBroker {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.brokers[addr] = &fakeBroker{ctx: b.Context()}
	return b.brokers[addr]
}

// brokerA adds the broker a, and registers it.
func (b *bed) brokerA() *fakeBroker {
	b.registerA()
	return b.listen("127.0.0.1:10911")
}

func (b *bed) registerA() {
	b.connectionOfA = register(b, b.Registry, "a", "127.0.0.1:10911", "127.0.0.1")
}

func (b *bed) connect(_ context.Context, _, addr string) (net.Conn, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.dialled = append(b.dialled, addr)
	broker := b.brokers[addr]
	if broker == nil {
		return nil, errors.New("connection refused")
	}
	ours, theirs := net.Pipe()
	go broker.serve(theirs)
	if broker.tls != nil {
		return faultnet.Distant(ours, 0), nil // it buffers, because TLS may send an alert while the probe is writing
	}
	return ours, nil
}

func (b *bed) dials() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.dialled)
}

func (b *bed) want(name string, state registry.ProbeState, reason string) {
	b.Helper()
	if got := b.Registry.Snapshot().Member(name, 0).Probe; got.State != state || got.Reason != reason {
		b.Errorf("%s is %v (%s: %s), want %v (%s)", name, got.State, got.Reason, got.Detail, state, reason)
	}
}

func (b *bed) wantDials(want int) {
	b.Helper()
	if got := len(b.dials()); got != want {
		b.Errorf("%d connections, want %d", got, want)
	}
}

// keepsRevision fails if the registry reports a change while f runs.
func (b *bed) keepsRevision(f func()) {
	b.Helper()
	before := b.Registry.Snapshot().Revision
	f()
	if after := b.Registry.Snapshot().Revision; after != before {
		b.Errorf("the registry has changed %d times", after-before)
	}
}

// fakeBroker responds to probes.
type fakeBroker struct {
	ctx context.Context
	// These are set before the probes start.
	tls   *tls.Config // if it enforces TLS
	reply []byte      // if it is not success

	mu       sync.Mutex
	thawed   chan struct{} // nil unless it is frozen
	delay    time.Duration
	accepted int
	dropped  int // connections up to this number lose what is sent
	open     int
	probes   int
	stuck    wire.RequestCode // requests with this code wait for ever
	conns    []net.Conn
	last     wire.RequestCode // of the last probe
}

func response(code wire.ResponseCode, body []byte) []byte {
	resp := wire.Response(code, 0)
	resp.Body = body
	out, _ := resp.AppendTo(nil, wire.JSONHeader)
	return out
}

func (f *fakeBroker) with(do func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	do()
}

func (f *fakeBroker) freeze() { f.with(func() { f.thawed = make(chan struct{}) }) }

func (f *fakeBroker) thaw() {
	f.with(func() {
		close(f.thawed)
		f.thawed = nil
	})
}

func (f *fakeBroker) serve(base net.Conn) {
	var number int
	f.with(func() {
		f.accepted++
		f.open++
		number = f.accepted
		f.conns = append(f.conns, base)
	})
	defer f.with(func() { f.open-- })
	defer base.Close()
	c := base
	if f.tls != nil {
		c = tls.Server(base, f.tls)
	}
	for code := f.receive(c); code != 0; code = f.receive(c) {
		var thawed chan struct{}
		var delay time.Duration
		var isDropped bool
		f.with(func() {
			f.probes++
			f.last = code
			thawed, delay, isDropped = f.thawed, f.delay, number <= f.dropped || code == f.stuck
		})
		if isDropped || !f.await(thawed, delay) {
			continue
		}
		reply := f.reply
		if reply == nil {
			reply = response(wire.Success, nil)
		}
		if _, err := c.Write(reply); err != nil {
			return
		}
	}
}

// reset closes the broker's connections.
func (f *fakeBroker) reset() {
	f.with(func() {
		for _, c := range f.conns {
			c.Close()
		}
	})
}

// receive reads a request and returns its code, or 0 if it is no probe.
func (f *fakeBroker) receive(c net.Conn) wire.RequestCode {
	var req wire.Command
	frame, err := wire.ReadFrame(c, 1<<10)
	if err != nil || req.Decode(frame) != nil || req.Ext.Text("topic").Value != "TBW102" {
		return 0
	}
	if req.Code == 30 || req.Code == 14 && req.Ext.Text("consumerGroup").Present {
		return wire.RequestCode(req.Code)
	}
	return 0
}

// await waits until the broker may respond, and returns false if the test ends before.
func (f *fakeBroker) await(thawed chan struct{}, delay time.Duration) bool {
	if thawed != nil {
		select {
		case <-thawed:
		case <-f.ctx.Done():
			return false
		}
	}
	select {
	case <-time.After(delay):
		return true
	case <-f.ctx.Done():
		return false
	}
}

// serverTLS returns a configuration with an expired, self-signed certificate.
func serverTLS() *tls.Config {
	cert := testcert.New(testcert.Options{NotAfter: time.Unix(1, 0)})
	return &tls.Config{Certificates: []tls.Certificate{cert.TLS()}}
}
