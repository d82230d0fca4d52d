package handlers

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"fingerpost/api"
)

// client returns a typed client with the admin's token.
func (e *env) client() *api.Client {
	e.t.Helper()
	c, err := api.New(e.srv.URL, api.Options{Token: e.token, Language: "en"})
	if err != nil {
		e.t.Fatal(err)
	}
	e.t.Cleanup(c.CloseIdleConnections)
	return c
}

// must returns a function that fails the test if err is not nil, and otherwise returns v.
func must[T any](v T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// wantAPIProblem returns the problem in an error and checks its code.
func wantAPIProblem(t testing.TB, err error, status int, code string) *api.Problem {
	t.Helper()
	p, ok := errors.AsType[*api.Problem](err)
	if !ok || p.Status != status || p.Code != code {
		t.Fatalf("got %v, want %d %s", err, status, code)
	}
	return p
}

func topicConfig(queues int32) api.TopicConfig {
	return api.TopicConfig{ReadQueueNums: &queues, WriteQueueNums: &queues}
}

var bridgePath = []string{"brokers", "bridge-1", "members", "0"}

// The client can read and change every resource.
func TestClient(t *testing.T) {
	e := newEnv(t)
	c, ctx := e.client(), t.Context()
	reg := api.Registration{ClusterName: "DefaultCluster", BrokerAddr: "10.0.0.9:10911", TopicConfigTable: map[string]api.TopicConfig{"%RETRY%g": topicConfig(4)}}
	if r := must(api.Send[api.Registered](ctx, c, http.MethodPut, nil, reg, bridgePath...))(t); r.TopicCount != 1 || r.NextHeartbeatMillis != 20_000 || r.Owner != "token:admin" {
		t.Errorf("registered: %+v, want 1 topic, the next heartbeat in 20 s and the owner token:admin", r)
	}
	if m := must(api.Get[api.Member](ctx, c, nil, bridgePath...))(t); m.Source != "rest" {
		t.Errorf("member: %+v, want the source rest", m)
	}
	if r := must(api.Get[api.TopicRoute](ctx, c, url.Values{"actingMaster": {"off"}}, "topics", "%RETRY%g", "route"))(t); r.BrokerDatas[0].BrokerAddrs["0"] != "10.0.0.9:10911" {
		t.Errorf("route: %+v, want the master 10.0.0.9:10911", r)
	}
	if table := string(must(c.Raw(ctx, http.MethodGet, "text/plain", nil, nil, "brokers"))(t)); !strings.HasPrefix(table, "BROKER ") {
		t.Errorf("brokers as text: %s, want a table that begins with BROKER", table)
	}
	if s := must(api.Send[api.KVSet](ctx, c, http.MethodPut, nil, api.KVPut{Value: new("v")}, "kv", "n", "a/b"))(t); !s.Created {
		t.Errorf("key: %+v, want Created", s)
	}
	if kv := must(api.Get[api.KVEntry](ctx, c, nil, "kv", "n", "a/b"))(t); kv.Value != "v" {
		t.Errorf("key: %+v, want the value v", kv)
	}
	must(api.Send[any](ctx, c, http.MethodDelete, nil, nil, "kv", "n", "a/b"))(t)
	must(api.Send[any](ctx, c, http.MethodDelete, nil, nil, bridgePath...))(t)
}

func TestClientProblems(t *testing.T) {
	e := newEnv(t)
	c, ctx := e.client(), t.Context()
	e.broker("broker-a", 0, "10.0.0.1:10911", "OrderCreated")
	_, err := api.Get[api.TopicRoute](ctx, c, nil, "topics", "OrderCreatd", "route")
	if p := wantAPIProblem(t, err, 404, "topic-not-found"); p.Suggestions[0] != "OrderCreated" || !strings.HasPrefix(p.Error(), "topic-not-found: ") {
		t.Errorf("got %+v, want the suggestion OrderCreated, and an error text that begins with the code", p)
	}
	_, err = api.Send[any](ctx, c, http.MethodPut, nil, api.Registration{ClusterName: "c", BrokerAddr: "x"}, bridgePath...)
	if p := wantAPIProblem(t, err, 400, "validation-failed"); len(p.Errors) != 1 || *p.Errors[0].Pointer != "/brokerAddr" {
		t.Errorf("got %+v, want one error at /brokerAddr", p)
	}
	for _, part := range []string{"", ".", ".."} {
		if _, err := api.Get[api.Topic](ctx, c, nil, "topics", part); err == nil {
			t.Errorf("the path segment %q is accepted, want an error", part)
		}
	}

	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "/elsewhere", http.StatusFound)
	}))
	defer other.Close()
	astray := must(api.New(other.URL, api.Options{}))(t)
	defer astray.CloseIdleConnections()
	_, err = api.Get[api.Version](ctx, astray, nil, "version")
	wantAPIProblem(t, err, http.StatusFound, api.CodeForeignAnswer)
}

func TestClientRefusesWrongOptions(t *testing.T) {
	for _, u := range []string{"", "127.0.0.1:8876", "ftp://x", "http://", "http://a:b@x", "http://x?y", "http://x#y", "http://x:y:z"} {
		if _, err := api.New(u, api.Options{}); err == nil {
			t.Errorf("the URL %q is accepted, want an error", u)
		}
	}
}
