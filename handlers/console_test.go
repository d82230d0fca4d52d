package handlers

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/registry"
)

// fakeConsole returns made-up figures.
type fakeConsole struct{ asked string }

func (*fakeConsole) Wait(context.Context) {}

func (*fakeConsole) RetainOffline([]string) {}

func (*fakeConsole) Groups(context.Context, map[string][]string) []api.ConsumerGroup {
	return []api.ConsumerGroup{
		{Group: "billing", State: "fine", InPerSecond: new(12.25), Clients: new(2)},
		{Group: "order-svc", State: "catching-up", Lag: 18204, CaughtUpInMillis: new(int64(240_000)), MissingBrokers: []string{"broker-c"}},
	}
}

func (c *fakeConsole) Group(ctx context.Context, name string, left map[string][]string) (*api.ConsumerGroupDetail, bool) {
	for _, g := range c.Groups(ctx, left) {
		if g.Group == name {
			return &api.ConsumerGroupDetail{
				ConsumerGroup: g,
				Topics:        []api.ConsumedTopic{{Topic: "Orders", Type: "normal", Queues: []api.ConsumedQueue{{BrokerName: "broker-a", End: 7, Lag: 7}}}},
				Consumers:     []api.Consumer{{ClientID: "c@1", Address: "10.0.0.9:5"}},
			}, true
		}
	}
	return nil, false
}

func (*fakeConsole) Topics(context.Context, map[string][]string) []api.TopicTraffic {
	return []api.TopicTraffic{{Topic: "Orders", Groups: []string{"billing", "order-svc"}, LargestLag: 18204, LaggingGroup: "order-svc"}}
}

func (*fakeConsole) FullDisks() []string { return []string{"broker-a", "broker-b"} }

func (*fakeConsole) Brokers(context.Context) []api.BrokerTraffic {
	return []api.BrokerTraffic{{BrokerName: "broker-a", State: "ok", DiskUsed: new(0.705), Slaves: []api.SlaveStatus{
		{BrokerID: 1, BrokerAddr: "10.0.0.2:10911", NoPositions: true}, {BrokerID: 2, Error: "refused"}, {BrokerID: 3, BehindBytes: new(int64(9))},
	}}}
}

func (*fakeConsole) Metrics([]registry.MemberInfo) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("rocketmq_broker_up 1\n")) })
}

func withConsole(d *Deps) { d.Console = new(fakeConsole) }

func TestFiguresOfBrokers(t *testing.T) {
	e := newEnv(t, withConsole)
	var l api.ConsumerGroupList
	e.get("/api/v1/groups?limit=1").wantStatus(t, 200).decode(t, &l)
	if l.Total != 2 || len(l.Items) != 1 || l.Next != "billing" {
		t.Errorf("got %+v, want 1 of 2 groups, and the cursor billing", l)
	}
	for path, lines := range map[string][]string{
		"/api/v1/groups?match=o*":  {"order-svc  catching-up  4m0s          18204", "total 1"},
		"/api/v1/groups":           {"12.3", "broker-c"},
		"/api/v1/groups/billing":   {"Orders  broker-a  0      -         7    7", "POSITION is the consumer offset", "online: c@1 at 10.0.0.9:5"},
		"/api/v1/groups/order-svc": {"lag 18204", "without broker-c"},
		"/api/v1/traffic/topics":   {`"topic": "Orders"`, `"laggingGroup": "order-svc"`},
		"/api/v1/traffic/brokers":  {`"diskUsed": `, `"noPositions": true`},
		"/metrics/brokers":         {"rocketmq_broker_up"},
		"/api/v1/overview":         {"The disk is full on broker-a", "The disk is full on broker-b"},
	} {
		text := e.get(path, "Accept", "text/plain").wantStatus(t, 200).String()
		for _, line := range lines {
			if !strings.Contains(text, line) {
				t.Errorf("%s lacks %q:\n%s", path, line, text)
			}
		}
	}
	e.get("/api/v1/groups/order-sv").wantProblem(t, 404, "group-not-found")
	if who := e.get("/api/v1/whoami").String(); !strings.Contains(who, `"traffic":true`) || strings.Contains(who, "readOnly") {
		t.Errorf("whoami returned %s, want traffic and no readOnly", who)
	}
	newEnv(t).get("/api/v1/groups").wantProblem(t, 404, "no-such-endpoint")
}

// deniedConsole has a broker that has begun to deny access.
type deniedConsole struct{ fakeConsole }

func (*deniedConsole) Brokers(context.Context) []api.BrokerTraffic {
	issue := api.BrokerIssue{BrokerName: "broker-a", Source: "none", Cause: "denied", Setting: "console.keyFile"}
	return []api.BrokerTraffic{{BrokerName: "broker-a", State: "denied", Issue: &issue, Slaves: []api.SlaveStatus{}}}
}

func (*deniedConsole) Groups(context.Context, map[string][]string) []api.ConsumerGroup {
	return []api.ConsumerGroup{
		{Group: "new", State: "unknown", LagUnknown: true},
		{Group: "pay", State: "failing", Stale: true, Attention: "failing", Reason: "consumption\x1b\nfails"},
	}
}

func TestGroupTablesExplainTrouble(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Console = new(deniedConsole) })
	const denial = "broker-a denies access: check console.keyFile"
	for path, want := range map[string][]string{
		"/api/v1/groups":                {"new unknown - - -", "stale failing", "pay needs attention: consumption fails"},
		"/api/v1/groups?attention=true": {"total 1", "pay failing"},
		"/api/v1/groups?match=none":     {denial},
		"/api/v1/groups/hidden":         {denial},
	} {
		text := strings.Join(strings.Fields(e.get(path, "Accept", "text/plain").String()), " ")
		for _, part := range want {
			if !strings.Contains(text, part) {
				t.Errorf("%s lacks %q: %s", path, part, text)
			}
		}
	}
}
