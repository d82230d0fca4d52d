package handlers

import (
	"context"
	"errors"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/overview"
	"fingerpost/internal/peers"
	"fingerpost/registry"
)

func TestFanout(t *testing.T) {
	p := new(peer)
	e := newEnv(t, withPeer(t, p, "unreachable:9876"))
	c, ctx := e.client().OnPeersToo(), t.Context()
	e.broker("a", 0, "10.0.0.1:10911", "%RETRY%g")
	dry := must(c.WipeWritePerm(ctx, "a", api.DryRun))(t).Results
	expectEqual(t, "codes", []string{dry[0].Problem.Code, dry[1].Problem.Code}, []string{"broker-not-found", "peer-unreachable"})

	there := &env{t: t, reg: p.reg}
	there.broker("a", 0, "10.0.0.1:10911", "%RETRY%g")
	there.register(registry.MemberInfo{Cluster: "Other", Name: "b", Addr: "10.0.0.2:10911", Timeout: hangTimeout}, "%RETRY%g")
	before := p.reg.Snapshot().Revision
	expectEqual(t, "dry run", must(c.DeleteTopic(ctx, "%RETRY%g", "", api.DryRun))(t).Results[0].Status, 200)
	e.admin("PUT", v1+"/kv/n/k?fanout=peers", `{"value":"v"}`, ifMatch, "*").wantProblem(t, 412, "precondition-failed")
	expectEqual(t, "revision of the peer", p.reg.Snapshot().Revision, before)

	expectEqual(t, "topics", must(c.WipeWritePerm(ctx, "a", api.Apply))(t).Results[0].TopicCount, new(2))
	expectEqual(t, "wiped", p.reg.Snapshot().Wiped("a") != nil, true)
	text := e.admin("PUT", v1+"/brokers/a/write-perm?fanout=peers&format=text", "").wantStatus(t, 200).String()
	expectEqual(t, text, strings.Contains(text, "peer unreachable:9876 503"), true)
	expectEqual(t, "restored", p.reg.Snapshot().Wiped("a"), nil)

	must(c.DeleteTopic(ctx, "%RETRY%g", "DefaultCluster", api.Apply))(t)
	expectEqual(t, "remaining broker", p.reg.Snapshot().Topic("%RETRY%g").Queues()[0].Broker, "b")

	must(c.PutKV(ctx, "n", "a/b", "v", api.KVWrite{}))(t)
	expectEqual(t, "keys", p.reg.Snapshot().AllKV()["n"], map[string]string{"a/b": "v"})
	_, partly := errors.AsType[*api.PeersFailed](c.DeleteKV(ctx, "n", "a/b", api.Write{}))
	expectEqual(t, "failed on a peer", partly, true)
	expectEqual(t, "keys", len(p.reg.Snapshot().AllKV()["n"]), 0)
}

func TestSilentPeerMayHaveAppliedTheChange(t *testing.T) {
	for _, c := range []struct{ isConnected, isDryRun, want bool }{
		{isConnected: true, want: true},
		{isConnected: true, isDryRun: true},
		{isConnected: false},
	} {
		call := &httpapi.Call{Request: httptest.NewRequestWithContext(t.Context(), "PUT", "/", nil), DryRun: c.isDryRun}
		p := peerProblem(call, peerAction{}, peers.Outcome{Connected: c.isConnected, Err: context.DeadlineExceeded})
		expectEqual(t, p.Detail, strings.Contains(p.Detail, "may have applied"), c.want)
	}
}

func TestFanoutWithoutPeersChangesNothing(t *testing.T) {
	e := newEnv(t)
	e.admin("PUT", v1+"/kv/n/k?fanout=peers", `{"value":"v"}`).wantProblem(t, 400, "validation-failed")
	e.get(v1+"/kv/n/k").wantProblem(t, 404, "kv-not-found")
}

func (p *peer) setDown(down bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.down = down
}

// failures returns each server's problem code from the error of a write that reached only some servers.
func failures(t *testing.T, err error) map[string]string {
	t.Helper()
	failure, ok := errors.AsType[*api.PeersFailed](err)
	if !ok {
		t.Fatalf("want PeersFailed, got %v", err)
	}
	codes := make(map[string]string)
	for _, r := range failure.Failed {
		if r.Self {
			r.Peer = "self"
		}
		codes[r.Peer] = r.Problem.Code
	}
	return codes
}

func TestFanoutOfDeletionsCanBeRepeated(t *testing.T) {
	p := new(peer)
	e := newEnv(t, withPeer(t, p))
	c, ctx := e.client().OnAllServers(), t.Context()
	e.broker("a", 0, "10.0.0.1:10911", "T", "U")
	(&env{t: t, reg: p.reg}).broker("a", 0, "10.0.0.1:10911", "T", "V")
	must(c.PutKV(ctx, "n", "k", "v", api.KVWrite{}))(t)

	p.setDown(true)
	unreachable := map[string]string{"peer:9876": "peer-unreachable"}
	for range 2 {
		_, err := c.DeleteTopic(ctx, "T", "", api.Apply)
		expectEqual(t, "topic", failures(t, err), unreachable)
		expectEqual(t, "key", failures(t, c.DeleteKV(ctx, "n", "k", api.Write{})), unreachable)
	}
	p.setDown(false)
	e.admin("DELETE", v1+"/topics/T?fanout=peers&cluster=", "").wantProblem(t, 404, "topic-not-found")
	e.admin("DELETE", v1+"/topics/T?fanout=peers&cluster=Other", "").wantProblem(t, 404, "topic-not-found")
	expectEqual(t, "the peer has the topic", p.reg.Snapshot().Topic("T") != nil, true)
	must(c.DeleteTopic(ctx, "T", "DefaultCluster", api.Apply))(t)
	expectEqual(t, "the peer has the topic", p.reg.Snapshot().Topic("T") != nil, false)
	expectEqual(t, "error", c.DeleteKV(ctx, "n", "k", api.Write{}), nil)
	expectEqual(t, "keys", len(p.reg.Snapshot().AllKV()["n"]), 0)

	// At first only the peer has nothing to delete; afterwards neither server has.
	must(c.DeleteTopic(ctx, "U", "", api.DryRun))(t)
	expectEqual(t, "status", must(c.DeleteTopic(ctx, "U", "", api.Apply))(t).Results[0].Status, 200)
	e.admin("DELETE", v1+"/topics/U?fanout=peers", "").wantProblem(t, 404, "topic-not-found")
	e.admin("DELETE", v1+"/kv/n/k?fanout=peers", "").wantProblem(t, 404, "kv-not-found")
}

func TestFanoutNamesServersWithoutTheBroker(t *testing.T) {
	p := new(peer)
	e := newEnv(t, withPeer(t, p))
	c, ctx := e.client().OnAllServers(), t.Context()
	e.broker("here", 0, "10.0.0.1:10911", "T")
	(&env{t: t, reg: p.reg}).broker("there", 0, "10.0.0.2:10911", "T")

	_, err := c.WipeWritePerm(ctx, "here", api.Apply)
	expectEqual(t, "only here", failures(t, err), map[string]string{"peer:9876": "broker-not-found"})
	_, err = c.WipeWritePerm(ctx, "there", api.Apply)
	expectEqual(t, "only there", failures(t, err), map[string]string{"self": "broker-not-found"})
	expectEqual(t, "wiped there", p.reg.Snapshot().Wiped("there") != nil, true)
	e.admin("DELETE", v1+"/brokers/nowhere/write-perm?fanout=peers", "").wantProblem(t, 404, "broker-not-found")

	e.broker("there", 0, "10.0.0.2:10911", "T")
	must(c.WipeWritePerm(ctx, "there", api.Apply))(t)
	expectEqual(t, "wiped here", e.reg.Snapshot().Wiped("there") != nil, true)
}

// incidentsNow returns the incidents whose IDs begin with prefix. It makes a new diagnosis, because the handler's
// diagnosis may be a second old.
func incidentsNow(h *Handler, prefix string) []api.Incident {
	w := overview.New(h.deps.Registry)
	w.IsMirror = h.deps.Mirrored
	w.SetServerStateSource(h.serverState)
	incidents := w.Current().Render(overview.Viewer{MayListTopics: true}).Incidents
	return slices.DeleteFunc(incidents, func(x api.Incident) bool { return !strings.HasPrefix(x.ID, prefix) })
}

// watchWipes looks for partial wipes until the test ends, and returns a function that waits for their incidents.
func watchWipes(t *testing.T, h *Handler) func(n int) []api.Incident {
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { h.deps.Peers.WatchWipes(ctx) })
	t.Cleanup(func() {
		cancel()
		wg.Wait()
	})
	return func(n int) []api.Incident {
		t.Helper()
		for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Millisecond) {
			if len(h.deps.Peers.PartialWipes()) == n {
				found := incidentsNow(h, "partly-stopped/")
				expectEqual(t, "incidents", len(found), n)
				return found
			}
		}
		t.Fatalf("want %d partial wipes, got %+v", n, h.deps.Peers.PartialWipes())
		return nil
	}
}

func TestPartialWipe(t *testing.T) {
	p := new(peer)
	e := newEnv(t, withPeer(t, p, "unreachable:9876"))
	for _, server := range []*env{e, {t: t, reg: p.reg}} {
		server.broker("a", 0, "10.0.0.1:10911", "T")
		server.broker("b", 0, "10.0.0.2:10911", "T")
	}
	await := watchWipes(t, e.h)

	p.reg.WipeWritePerm("a", registry.Cause{})
	x := await(1)[0]
	expectEqual(t, "values", x.What.Values, map[string]any{"broker": "a", "n": 1, "all": 2})
	expectEqual(t, "command", x.Help.Values["command2"], any("fingerpost brokers restore a --all-servers"))
	text := e.get(v1+"/brokers?format=text").wantStatus(t, 200).String()
	expectEqual(t, text, strings.Contains(text, "Writes to a are stopped on 1 of 2 name servers"), true)
	e.awaitPeer("reachable", 2)
	expectEqual(t, "unexplained differences", len(incidentsNow(e.h, "peer/peer:9876")), 0)

	e.reg.WipeWritePerm("a", registry.Cause{})
	await(0)
	p.reg.RestoreWritePerm("a", registry.Cause{})
	expectEqual(t, "effect", await(1)[0].Effect.Template, "Producers that ask {addr} still send to it.")
}

func TestPartialWipeInConsole(t *testing.T) {
	first, second := new(peer), new(peer)
	newEnv(t, withPeer(t, first))
	newEnv(t, withPeer(t, second))
	e := newEnv(t, func(d *Deps) {
		d.Mirrored = true
		d.Peers = peers.New(peers.Options{
			Registry: d.Registry, Addrs: []string{first.addr, second.addr}, IsMirror: true,
			Interval: 10 * time.Millisecond, Client: nsclient.Options{Timeout: 30 * time.Second},
		})
	})
	for _, reg := range []*registry.Registry{e.reg, first.reg, second.reg} {
		(&env{t: t, reg: reg}).broker("a", 0, "10.0.0.1:10911", "T")
	}
	second.reg.WipeWritePerm("a", registry.Cause{})
	x := watchWipes(t, e.h)(1)[0]
	expectEqual(t, "values", x.What.Values, map[string]any{"broker": "a", "n": 1, "all": 2})
	expectEqual(t, "help", x.Help.Text, "Check that all these name servers belong to one environment. "+
		"Stop writes on all name servers, or allow them on all. See docs/maintenance.md#stop-writes-to-a-broker.")
}
