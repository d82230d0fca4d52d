package handlers

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"fingerpost/api"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/overview"
	"fingerpost/internal/peers"
	"fingerpost/registry"
	"fingerpost/remoting"
)

// peer is another name server, which the server under test reaches at peer:9876. It is up unless down is set.
type peer struct {
	reg  *registry.Registry
	addr string

	mu    sync.Mutex
	down  bool
	conns []net.Conn
}

// Text returns the settings of the peer.
func (p *peer) Text() []byte { return []byte("orderMessageEnable=false\n") }

// Update is not used.
func (p *peer) Update([]byte, registry.Cause) ([]string, error) { return nil, errors.New("no") }

func (p *peer) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.down || addr != "peer:9876" {
		return nil, errors.New("connection refused")
	}
	c, err := new(net.Dialer).DialContext(ctx, network, p.addr)
	p.conns = append(p.conns, c)
	return c, err
}

// withPeer starts a peer and adds it to the server's peers. Any additional peers do not respond.
// A difference counts once two comparisons have found it, however short the interval between them.
func withPeer(t testing.TB, p *peer, more ...string) option {
	return func(d *Deps) {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		p.reg, p.addr = registry.New(registry.Options{}), ln.Addr().String()
		d.Overview = overview.New(d.Registry) // Run is not called: its cached diagnosis could lag behind the peer
		srv := &remoting.Server{Registry: p.reg, Settings: p, Log: slog.New(slog.DiscardHandler)}
		d.Peers = peers.New(peers.Options{
			Registry: d.Registry, Addrs: append([]string{"peer:9876"}, more...), Interval: 10 * time.Millisecond, RecheckDelay: time.Millisecond,
			Client: nsclient.Options{Dial: p.dial, Timeout: 30 * time.Second},
		})
		ctx, cancel := context.WithCancel(context.Background())
		var wg sync.WaitGroup
		wg.Go(func() {
			if err := srv.Serve(ln); err != nil {
				t.Error(err)
			}
		})
		wg.Go(func() { d.Peers.Run(ctx) })
		t.Cleanup(func() {
			cancel()
			if err := srv.Shutdown(context.Background()); err != nil {
				t.Error(err)
			}
			wg.Wait()
		})
	}
}

// awaitPeer waits until the peer is in a state and has a number of differences.
func (e *env) awaitPeer(state string, differences int) api.Peer {
	e.t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		var diff api.PeerDiff
		e.get("/api/v1/peers/peer:9876/diff").wantStatus(e.t, 200).decode(e.t, &diff)
		if p := diff.Peer; p.State == state && p.Differences == differences {
			return p
		}
		if time.Now().After(end) {
			e.t.Fatalf("want %s with %d differences, got %+v", state, differences, diff.Peer)
		}
	}
}

func TestPeers(t *testing.T) {
	reg := prometheus.NewRegistry()
	p := new(peer)
	e := newEnv(t, withPeer(t, p), func(d *Deps) { d.Registerer = reg })
	metric := func(name string, labels ...string) float64 {
		t.Helper()
		return gauge(t, reg, name, labels...)
	}
	if got := e.awaitPeer("reachable", 0); got.Software != "fingerpost" || got.CheckedAt == nil || got.TopicCount == nil {
		t.Errorf("equal: %+v, want the software fingerpost, a check time and a topic count", got)
	}
	if up, n := metric("peer_up"), metric("peer_differences", "broker"); up != 1 || n != 0 {
		t.Errorf("metrics of equal nodes: %v, %v, want 1 and 0", up, n)
	}
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	if got := e.awaitPeer("reachable", 1); got.ByKind["broker"] != 1 {
		t.Errorf("a broker more: %+v, want 1 difference of the kind broker", got)
	}
	if n := metric("peer_differences", "broker"); n != 1 {
		t.Errorf("the metric says %v, want 1", n)
	}
	var diff api.PeerDiff
	e.get("/api/v1/peers/peer:9876/diff").wantStatus(t, 200).decode(t, &diff)
	if diff.Total != 1 || diff.Next != "" || diff.Items[0].Since == nil {
		t.Fatalf("got %+v, want one difference with a start time", diff)
	}
	diff.Items[0].Since = nil
	if d := cmp.Diff(api.PeerDifference{
		Kind: "broker", BrokerName: "broker-a", Difference: "only-here", TopicCount: 2,
		Here: map[string]any{"clusterName": "DefaultCluster", "zoneName": "", "enableActingMaster": false, "brokerAddrs": []any{"10.0.0.1:10911"}},
	}, diff.Items[0]); d != "" {
		t.Errorf("the difference (-want +got):\n%s", d)
	}
	if s := string(e.get("/api/v1/peers?format=text").wantStatus(t, 200).body); !strings.Contains(s, "peer:9876  reachable  fingerpost") || !strings.Contains(s, "\n# peer:9876: broker broker-a only-here\n") {
		t.Errorf("as text:\n%s\nwant a reachable peer, and a note that broker-a is only here", s)
	}
	var rest api.PeerDiff
	if e.get("/api/v1/peers/peer:9876/diff?after=1").wantStatus(t, 200).decode(t, &rest); rest.Total != 1 || len(rest.Items) != 0 {
		t.Errorf("after the first: %+v, want a total of 1 and no items", rest)
	}
	set, events := api.EventList{}, e.get("/api/v1/events?kind=peer").wantStatus(t, 200)
	if events.decode(t, &set); set.Total != 1 || set.Items[0].Changes[0].Op != "diverged" || set.Items[0].Changes[0].Peer != "peer:9876" {
		t.Errorf("events: %s, want one event, in which peer:9876 diverged", events)
	}
	p.change(true)
	if got := e.awaitPeer("unreachable", 1); got.LastError == "" {
		t.Errorf("down: %+v, want LastError set", got)
	}
	if up := metric("peer_up"); up != 0 {
		t.Errorf("peer_up is %v, want 0", up)
	}
}

// change stops or starts the peer.
func (p *peer) change(down bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.down = down
	for _, c := range p.conns {
		_ = c.Close()
	}
	p.conns = nil
}

// gauge returns a metric of the peer.
func gauge(t *testing.T, reg *prometheus.Registry, name string, kind ...string) float64 {
	t.Helper()
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != MetricsPrefix+name {
			continue
		}
		for _, m := range f.GetMetric() {
			labels := make(map[string]string)
			for _, l := range m.GetLabel() {
				labels[l.GetName()] = l.GetValue()
			}
			if labels["peer"] == "peer:9876" && (len(kind) == 0 || labels["kind"] == kind[0]) {
				return m.GetGauge().GetValue()
			}
		}
	}
	t.Fatalf("there is no metric %s %v", name, kind)
	return 0
}

func TestPeersBadInput(t *testing.T) {
	e := newEnv(t, withPeer(t, new(peer)))
	for _, x := range []struct {
		method, path string
		status       int
		code, where  string
	}{
		{"GET", "/api/v1/peers/other:9876/diff", 404, "peer-not-found", ""},
		{"GET", "/api/v1/peers/peer:9876/diff?after=x", 400, "validation-failed", "after"},
		{"GET", "/api/v1/peers/peer:9876/diff?limit=0", 400, "validation-failed", "limit"},
		{"GET", "/api/v1/peers/peer:9876/diff?after=-1", 400, "validation-failed", "after"},
		{"GET", "/api/v1/peers/peer:9876/diff?after=99999999999", 400, "validation-failed", "after"},
		{"GET", "/api/v1/peers?kind=x", 400, "unknown-parameter", "kind"},
	} {
		p := e.admin(x.method, x.path, "").wantProblem(t, x.status, x.code)
		if x.where != "" && (len(p.Errors) != 1 || p.Errors[0].Parameter != x.where) {
			t.Errorf("%s: %+v, want one error at %s", x.path, p.Errors, x.where)
		}
	}
	e.admin("GET", "/api/v1/peers/peer:987/diff", "").wantProblem(t, 404, "peer-not-found")
	e.get("/api/v1/peers/peer:9876/diff").wantStatus(t, 200)
}

// Differences have no topic names if the caller may not list topics.
func TestPeersHideTopics(t *testing.T) {
	e := newEnv(t, withPeer(t, new(peer)))
	rules := e.reg.Snapshot().Rules()
	rules.EnableTopicList = false
	e.reg.SetRules(rules, nil, registry.Cause{})
	e.get("/api/v1/peers/peer:9876/diff").wantProblem(t, 403, "listing-disabled")
	e.get("/api/v1/peers").wantStatus(t, 200)
	e.admin("GET", "/api/v1/peers/peer:9876/diff", "").wantStatus(t, 200)
}

func TestNoPeers(t *testing.T) {
	e := newEnv(t)
	var list api.PeerList
	if e.get("/api/v1/peers").wantStatus(t, 200).decode(t, &list); list.Total != 0 || list.Items == nil {
		t.Errorf("got %+v, want an empty list that is not null", list)
	}
}

// Simultaneous writes of one key on two nodes can reach them in different orders.
func TestPeersReportAKeyWithDifferentValues(t *testing.T) {
	p := new(peer)
	e := newEnv(t, withPeer(t, p))
	e.admin("PUT", v1+"/kv/app/mode?fanout=peers", `{"value":"first"}`).wantStatus(t, 201)
	e.admin("PUT", v1+"/kv/app/mode", `{"value":"second"}`).wantStatus(t, 200)
	expectEqual(t, "differing keys", e.awaitPeer("reachable", 1).ByKind["kv"], 1)
	e.admin("PUT", v1+"/kv/app/mode?fanout=peers", `{"value":"second"}`).wantStatus(t, 200)
	e.awaitPeer("reachable", 0)
}

// The counts of a peer that was never compared are shown as unknown, not as zero.
func TestPeerTableShowsUnknownCountsAsUnknown(t *testing.T) {
	table := peerTable(
		api.Peer{Peer: "a:1", State: "self"},
		api.Peer{Peer: "b:1", State: "unreachable", LastError: "refused"},
	)
	var got []string
	for line := range strings.Lines(string(table.Bytes())) {
		got = append(got, strings.Join(strings.Fields(line), " "))
	}
	want := []string{"a:1 self - - - - - - - -", "b:1 unreachable - - - - - - - refused"}
	if d := cmp.Diff(want, got[1:]); d != "" {
		t.Errorf("the table (-want +got):\n%s", d)
	}
}
