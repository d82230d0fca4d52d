package handlers

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
	"fingerpost/web"
)

const innerAddr = "172.18.0.5:10911"

func (e *env) advertise(text string) {
	rules := e.reg.Snapshot().Rules()
	rules.AdvertiseAddresses = text
	e.reg.SetRules(rules, []registry.ConfigChange{{Key: "advertise.addresses", After: text}}, registry.Cause{})
}

// getWaiting returns the response to a long poll during which change is called.
func (e *env) getWaiting(change func(), path string, headers ...string) *testResponse {
	done := make(chan *testResponse, 1)
	go func() { done <- e.get(path+"&wait=20s", headers...) }()
	for e.h.server.Load().LongPolls == 0 && len(done) == 0 {
		time.Sleep(time.Millisecond)
	}
	change()
	return <-done
}

func TestAdvertisedReads(t *testing.T) {
	for _, path := range []string{
		"/topics/T/route?format=json",
		"/topics/T/route?format=text",
		"/topics/T/route?zone=z",
		"/topics/T/route?actingMaster=off",
		"/routes?topic=T",
		"/routes?topic=T&format=text",
		"/cluster-info?format=json",
	} {
		t.Run(path, func(t *testing.T) {
			e := newEnv(t)
			e.register(registry.MemberInfo{Cluster: "c", Name: "a", Addr: innerAddr, Zone: "z", HasZone: true}, "T")
			plain, advertised := v1+path, v1+path+"&advertised=true"
			plainTag := e.get(plain).wantStatus(t, 200).Header.Get("Etag")
			e.get(advertised, ifNoneMatch, plainTag).wantStatus(t, http.StatusNotModified)

			tag := plainTag
			for _, host := range []string{"first", "second"} {
				a := e.getWaiting(func() { e.advertise("*=" + host) }, advertised, ifNoneMatch, tag).wantStatus(t, 200)
				if body := string(a.body); !strings.Contains(body, host+":10911") || strings.Contains(body, innerAddr) {
					t.Errorf("want only %s in %s", host, body)
				}
				tag = a.Header.Get("Etag")
				e.get(plain, ifNoneMatch, plainTag).wantStatus(t, http.StatusNotModified)
			}
			e.advertise("*=second,unrelated=x")
			e.get(advertised, ifNoneMatch, tag).wantStatus(t, http.StatusNotModified)
			e.get(plain+"&advertised=maybe").wantProblem(t, 400, "validation-failed")
		})
	}
}

func TestAdvertisedRuleFollowsActingMaster(t *testing.T) {
	e := newEnv(t)
	e.reg.SetRules(registry.Rules{SupportActingMaster: true}, []registry.ConfigChange{{Key: "supportActingMaster"}}, registry.Cause{})
	e.register(registry.MemberInfo{Cluster: "c", Name: "a", ID: 1, Addr: innerAddr, Acting: registry.ActingOn}, "T", "U")
	e.advertise("a/0=master,a/1=slave")
	for acting, id := range map[string]string{"auto": "0", "off": "1"} {
		var route api.TopicRoute
		e.get(v1+"/topics/T/route?advertised&actingMaster="+acting).wantStatus(t, 200).decode(t, &route)
		expectEqual(t, acting, route.BrokerDatas[0].BrokerAddrs, map[string]string{id: "slave:10911"})
	}
}

func TestClientRequestsAdvertisedAddresses(t *testing.T) {
	e, ctx := newEnv(t), t.Context()
	e.broker("a", 0, innerAddr, "T")
	e.advertise("*=outer")
	c := must(api.New(e.srv.URL, api.Options{}))(t)
	defer c.CloseIdleConnections()
	topics := []string{"T"}
	results := map[string]any{
		"Route":       must(c.Route(ctx, "T", api.RouteOptions{Advertised: true}))(t),
		"Routes":      must(c.Routes(ctx, api.RoutesOptions{Topics: topics, Advertised: true}))(t),
		"QueryRoutes": must(c.QueryRoutes(ctx, api.RouteQuery{Topics: topics, Advertised: true}))(t),
		"ClusterInfo": must(c.AdvertisedClusterInfo(ctx, api.Read{}))(t),
		"Events":      must(c.Events(ctx, api.EventsOptions{Advertised: true}))(t),
		"Event":       must(c.Event(ctx, e.reg.Epoch()+".1", api.EventOptions{Advertised: true}))(t),
		"POST":        e.admin(http.MethodPost, v1+"/routes/query?advertised=true", `{"topics":["T"]}`).String(),
	}
	for item, err := range c.Watch(ctx, &api.Watch{Snapshot: true, Advertised: true}) {
		if results["Watch"] = must(item, err)(t); item.Event != api.ItemHello {
			break
		}
	}
	for name, result := range results {
		if got := string(httpapi.EncodeJSON(result)); !strings.Contains(got, "outer:10911") {
			t.Errorf("%s returned %s, want the advertised address outer:10911", name, got)
		}
	}
}

func TestAdvertisedWatchersAreResetByNewRules(t *testing.T) {
	e := newEnv(t)
	e.advertise("*=first")
	const query = "topic=T&snapshot=true"
	plain, stream := e.openStream(query, nil), e.openStream(query+"&advertised=true", nil)
	e.broker("a", 0, innerAddr, "T")
	stream.until(t, `"brokerAddr":"first:10911"`)

	before := "advertised=true&since=" + e.get(v1+"/events").Header.Get("Namesrv-Revision")
	e.getWaiting(func() { e.advertise("*=second") }, v1+"/events?"+before).wantProblem(t, 410, "revision-compacted")
	stream.until(t, `"reason":"reconfigured"`)
	stream.until(t, `"brokerAddr":"second:10911"`)
	e.openStream(before, nil).until(t, `"reason":"reconfigured"`)

	e.broker("b", 0, "172.18.0.6:1", "T")
	stream.until(t, `"brokerAddr":"second:1"`)
	if got := plain.until(t, "172.18.0.6:1"); strings.Contains(got, "reset") || !strings.Contains(got, innerAddr) {
		t.Errorf("a watcher of registered addresses got %s, want %s and no reset", got, innerAddr)
	}
}

func TestAdvertiseProblems(t *testing.T) {
	metrics := prometheus.NewRegistry()
	e := newEnv(t, func(d *Deps) { d.Registerer = metrics })
	for _, name := range []string{"good", "none", "bad@name", "twin1", "twin2"} {
		e.broker(name, 0, strings.TrimSuffix(name, "@name")+":1", "T")
	}
	counts := func() map[string]float64 {
		out := map[string]float64{}
		for _, family := range must(metrics.Gather())(t) {
			if family.GetName() == MetricsPrefix+"advertise_problems" {
				for _, m := range family.GetMetric() {
					out[m.GetLabel()[0].GetValue()] = m.GetGauge().GetValue()
				}
			}
		}
		return out
	}
	const explain = v1 + "/topics/T/route/explain"
	if a := e.get(explain).wantStatus(t, 200); strings.Contains(a.String(), "advertise") || len(counts()) > 0 {
		t.Errorf("without rules: %v and %s, want no advertise metrics or notes", counts(), a)
	}

	e.advertise("good=outer,bad={brokerName},twin1=same,twin2=same")
	var explanation api.Explanation
	e.get(explain).wantStatus(t, 200).decode(t, &explanation)
	got := map[string]string{}
	for _, b := range explanation.Brokers {
		got[b.BrokerName] = b.Members[0].BrokerAddr + " as " + b.Members[0].Advertised.Addr
		for _, note := range b.Notes {
			got[b.BrokerName] += " " + note.Code
		}
	}
	expectEqual(t, "explanation", got, map[string]string{
		"good":     "good:1 as outer:1",
		"none":     "none:1 as none:1 advertise-no-rule",
		"bad@name": "bad:1 as bad:1 advertise-rule-failed",
		"twin1":    "twin1:1 as same:1 advertise-duplicate",
		"twin2":    "twin2:1 as same:1 advertise-duplicate",
	})
	const cause = `broker name "bad@name" cannot be part of a host name`
	if bad := explanation.Brokers[0]; bad.Members[0].Advertised.Error.Text != cause || !strings.Contains(bad.Notes[0].Detail, cause) {
		t.Errorf("the cause is missing in %s", httpapi.EncodeJSON(bad))
	}
	expectEqual(t, "metric", counts(), map[string]float64{"no-rule": 1, "rule-failed": 1, "duplicate": 2})
}

func TestSocketURLRequestsAdvertisedAddresses(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		viewer := func(*http.Request) (string, bool) { return "viewer", true }
		feed := web.NewFeed(web.FeedOptions{Registry: d.Registry, Authenticate: viewer})
		t.Cleanup(feed.Close)
		d.Feed = feed
	})
	e.broker("a", 0, innerAddr, "T")
	e.advertise("*=outer")
	for _, query := range []string{"advertised", "advertised=true", "advertised=True", "advertised=1"} {
		e.openSocket(query, nil).until(t, `"brokerAddr":"outer:10911"`)
	}
}
