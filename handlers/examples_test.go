package handlers

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/registry"
)

// example is a request that succeeds for authorised callers.
type example struct {
	op      string // method and pattern
	path    string
	body    string
	headers []string
	status  int // 200 if 0
}

// examples has at least one request for each operation; a test checks that.
var examples = []example{
	{op: "GET /api/v1/overview", path: "/api/v1/overview"},
	{op: "GET /api/v1/overview", path: "/api/v1/overview?format=text"},
	{op: "GET /api/v1/overview", path: "/api/v1/overview?at=1h"},
	{op: "GET /api/v1/timeline", path: "/api/v1/timeline?span=24h"},
	{op: "GET /api/v1/topics/{topic}/route", path: "/api/v1/topics/Orders/route"},
	{op: "GET /api/v1/topics/{topic}/route", path: "/api/v1/topics/Orders/route?format=text&zone=z&actingMaster=off"},
	{op: "GET /api/v1/topics/{topic}/route/explain", path: "/api/v1/topics/Orders/route/explain?zone=z"},
	{op: "GET /api/v1/routes", path: "/api/v1/routes?topic=Orders&topic=nope"},
	{op: "GET /api/v1/topics", path: "/api/v1/topics?type=normal&limit=1"},
	{op: "GET /api/v1/topics", path: "/api/v1/topics?format=text"},
	{op: "GET /api/v1/topics/{topic}", path: "/api/v1/topics/Orders"},
	{op: "DELETE /api/v1/topics/{topic}", path: "/api/v1/topics/Orders"},
	{op: "DELETE /api/v1/topics/{topic}/brokers/{brokerName}", path: "/api/v1/topics/Orders/brokers/broker-a"},
	{op: "GET /api/v1/cluster-info", path: "/api/v1/cluster-info"},
	{op: "GET /api/v1/clusters", path: "/api/v1/clusters"},
	{op: "GET /api/v1/clusters/{cluster}", path: "/api/v1/clusters/DefaultCluster"},
	{op: "GET /api/v1/brokers", path: "/api/v1/brokers?state=all"},
	{op: "GET /api/v1/brokers/{brokerName}", path: "/api/v1/brokers/broker-a"},
	{op: "DELETE /api/v1/brokers/{brokerName}/gone", path: "/api/v1/brokers/broker-a/gone", status: 204},
	{op: "GET /api/v1/brokers/{brokerName}/members/{brokerId}", path: "/api/v1/brokers/broker-a/members/0"},
	{op: "PUT /api/v1/brokers/{brokerName}/members/{brokerId}", path: "/api/v1/brokers/bridge-2/members/0", body: strings.Replace(bridge, "10.0.0.9", "10.0.0.8", 1), status: 201},
	{op: "DELETE /api/v1/brokers/{brokerName}/members/{brokerId}", path: "/api/v1/brokers/bridge-1/members/0", status: 204},
	{op: "POST /api/v1/brokers/{brokerName}/members/{brokerId}/heartbeat", path: "/api/v1/brokers/bridge-1/members/0/heartbeat"},
	{op: "PUT /api/v1/brokers/{brokerName}/write-perm", path: "/api/v1/brokers/broker-a/write-perm"},
	{op: "DELETE /api/v1/brokers/{brokerName}/write-perm", path: "/api/v1/brokers/broker-a/write-perm"},
	{op: "GET /api/v1/kv", path: "/api/v1/kv"},
	{op: "GET /api/v1/kv/{namespace}", path: "/api/v1/kv/ORDER_TOPIC_CONFIG"},
	{op: "GET /api/v1/kv/{namespace}/{key}", path: "/api/v1/kv/ORDER_TOPIC_CONFIG/Orders"},
	{op: "PUT /api/v1/kv/{namespace}/{key}", path: "/api/v1/kv/ORDER_TOPIC_CONFIG/Orders", body: `{"value":"broker-a:8"}`},
	{op: "DELETE /api/v1/kv/{namespace}/{key}", path: "/api/v1/kv/ORDER_TOPIC_CONFIG/Orders", status: 204},
	{op: "GET /api/v1/config", path: "/api/v1/config"},
	{op: "PATCH /api/v1/config", path: "/api/v1/config", body: `{"scanNotActiveBrokerInterval":6000}`},
	{op: "GET /api/v1/watch", path: "/api/v1/watch?format=ndjson"},
	{op: "GET /api/v1/events", path: "/api/v1/events"},
	{op: "GET /api/v1/events/{revision}", path: "/api/v1/events/{epoch}.1"},
	{op: "GET /api/v1/peers", path: "/api/v1/peers"},
	{op: "GET /api/v1/peers", path: "/api/v1/peers?format=text"},
	{op: "GET /api/v1/peers/{peer}/diff", path: "/api/v1/peers/peer:9876/diff?limit=5"},
	{op: "GET /api/v1/peers/{peer}/diff", path: "/api/v1/peers/peer:9876/diff?format=text"},
	{op: "GET /api/v1/connections", path: "/api/v1/connections"},
	{op: "GET /api/v1/groups", path: "/api/v1/groups?match=*"},
	{op: "GET /api/v1/groups/{group}", path: "/api/v1/groups/billing"},
	{op: "GET /api/v1/traffic/topics", path: "/api/v1/traffic/topics"},
	{op: "GET /api/v1/traffic/brokers", path: "/api/v1/traffic/brokers"},
	{op: "PUT /api/v1/topics/{topic}/brokers", path: "/api/v1/topics/Orders/brokers?dryRun=true", body: `{"readQueueNums":8}`},
	{op: "DELETE /api/v1/topics/{topic}/brokers", path: "/api/v1/topics/Orders/brokers", status: 207},
	{op: "GET /api/v1/version", path: "/api/v1/version"},
	{op: "GET /api/v1/whoami", path: "/api/v1/whoami"},
	{op: "POST /api/v1/session", path: "/api/v1/session", body: `{"token":"` + tokenOf("viewer") + `"}`},
	{op: "DELETE /api/v1/session", path: "/api/v1/session", status: 204},
	{op: "POST /api/v1/session/link", path: "/api/v1/session/link"},
	{op: "GET /livez", path: "/livez"},
	{op: "GET /readyz", path: "/readyz?verbose"},
	{op: "GET /healthz", path: "/healthz?verbose"},
	{op: "GET /", path: "/"},
	{op: "POST /api/v1/routes/query", path: "/api/v1/routes/query", body: `{"topics":["Orders","nope"]}`},
	{op: "POST /api/v1/heartbeats", path: "/api/v1/heartbeats", body: `{"members":[{"brokerName":"bridge-1","brokerId":0}]}`},
	{op: "GET /api/v1/export", path: "/api/v1/export"},
	{op: "GET /api/v1/drain", path: "/api/v1/drain"},
	{op: "PUT /api/v1/drain", path: "/api/v1/drain"},
	{op: "DELETE /api/v1/drain", path: "/api/v1/drain"},

	{op: "GET /api/v1/brokers/{brokerName}/topics", path: "/api/v1/brokers/bridge-1/topics"},
	{op: "GET /api/v1/brokers/{brokerName}/topics", path: "/api/v1/brokers/bridge-1/topics?format=text"},
	{op: "GET /api/v1/brokers/{brokerName}/write-perm", path: "/api/v1/brokers/bridge-1/write-perm"},
	{op: "GET /api/v1/brokers/{brokerName}/write-perm", path: "/api/v1/brokers/bridge-1/write-perm?format=text"},
	{op: "GET /api/v1/stale-topics", path: "/api/v1/stale-topics"},
	{op: "GET /api/v1/stale-topics", path: "/api/v1/stale-topics?format=text"},
	{op: "GET /api/v1/digest", path: "/api/v1/digest"},
	{op: "GET /api/v1/digest", path: "/api/v1/digest?format=text"},
	{op: "GET /api/v1/conflicts", path: "/api/v1/conflicts"},
	{op: "GET /api/v1/conflicts", path: "/api/v1/conflicts?format=text"},
	{op: "GET /api/v1/stats", path: "/api/v1/stats"},
	{op: "GET /api/v1/stats", path: "/api/v1/stats?format=text"},
	{op: "DELETE /api/v1/stale-topics", path: "/api/v1/stale-topics"},
	{op: "PATCH /api/v1/brokers/{brokerName}/members/{brokerId}", path: "/api/v1/brokers/bridge-1/members/0", body: `{"zoneName":"z"}`},
	{op: "PUT /api/v1/topics/{topic}/brokers/{brokerName}", path: "/api/v1/topics/Orders/brokers/bridge-1", body: `{"readQueueNums":1,"writeQueueNums":1,"perm":6}`, status: 201},
	{op: "POST /api/v1/peers/{peer}/check", path: "/api/v1/peers/peer:9876/check"},
	{op: "GET /problems/{code}", path: "/problems/forbidden"},
	{op: "DELETE /api/v1/kv/{namespace}/{key}", path: "/api/v1/kv/ORDER_TOPIC_CONFIG/Orders?fanout=peers"},
}

func TestEveryOperationHasAnExample(t *testing.T) {
	have := make(map[string]bool)
	for _, x := range examples {
		have[x.op] = true
	}
	for _, o := range Operations() {
		if !have[o.Method+" "+o.Pattern] {
			t.Errorf("examples has no request for %s %s", o.Method, o.Pattern)
		}
		delete(have, o.Method+" "+o.Pattern)
	}
	for op := range have {
		t.Errorf("there is an example of %s, which is no operation", op)
	}
}

// newPopulatedEnv returns a server with the data for every example. Its REST members belong to the
// registrar.
func newPopulatedEnv(t testing.TB, opts ...option) *env {
	e := newEnv(t, append([]option{withTokens("viewer viewer", "registrar registrar bridge-*", "admin admin"), func(d *Deps) {
		d.Registry = registry.New(registry.Options{KV: registry.KV{registry.OrderNamespace: {"Orders": "broker-a:4"}}})
		d.Drain = new(instantDrain)
		d.Connections = func() []api.Connection {
			return []api.Connection{{ID: "c1", RemoteAddress: "10.0.0.1:51022", Kind: "broker", FirstSeenAt: api.TimeOf(time.Now()), Brokers: []string{"broker-a/0"}}}
		}
	}, withPeer(t, new(peer)), withConsole}, opts...)...)
	e.broker("broker-a", 0, "10.0.0.1:10911", "Orders", "%RETRY%g")
	e.do("PUT", "/api/v1/brokers/bridge-1/members/0", bridge, "Authorization", "Bearer "+tokenOf("registrar")).wantStatus(t, 201)
	return e
}

// sendExample sends an example's request as who, a principal of newPopulatedEnv. If who is "", it sends no credentials.
func (e *env) sendExample(x example, who string) *testResponse {
	e.t.Helper()
	method, _, _ := strings.Cut(x.op, " ")
	if strings.HasSuffix(x.op, "/gone") && who == "admin" { // the operation needs an offline broker
		e.broker("broker-a", 1, "10.0.0.2:10911")
		_, _ = e.reg.Unregister("DefaultCluster", "broker-a", "10.0.0.2:10911", 1, registry.Cause{})
	}
	h := x.headers
	if who != "" {
		h = append([]string{"Authorization", "Bearer " + tokenOf(who)}, h...)
	}
	return e.do(method, strings.Replace(x.path, "{epoch}", e.reg.Epoch(), 1), x.body, h...)
}

// instantDrain is the drain of a node without clients.
type instantDrain struct{ drained atomic.Bool }

func (d *instantDrain) State() api.Drain {
	if d.drained.Load() {
		return api.Drain{State: api.DrainDrained}
	}
	return api.Drain{State: api.DrainServing}
}

func (d *instantDrain) Begin(registry.Cause) { d.drained.Store(true) }

func (d *instantDrain) Cancel(registry.Cause) error {
	d.drained.Store(false)
	return nil
}

func TestClientDrains(t *testing.T) {
	c, ctx := newEnv(t, func(d *Deps) { d.Drain = new(instantDrain) }).client(), t.Context()
	must(c.Drain(ctx))(t)
	expectEqual(t, "state", must(c.DrainState(ctx))(t).State, api.DrainDrained)
	expectEqual(t, "state", must(c.CancelDrain(ctx))(t).State, api.DrainServing)
}
