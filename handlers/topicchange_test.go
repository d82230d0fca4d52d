package handlers

import (
	"context"
	"slices"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/console/topicplan"
	"fingerpost/registry"
)

func (c *fakeConsole) PutTopic(_ context.Context, topic string, s api.TopicSettings, dry bool) (api.TopicSteps, error) {
	c.asked = "put " + topic + " " + strings.Join(s.ClusterNames, ",")
	if slices.Contains(s.ClusterNames, "none") {
		return api.TopicSteps{}, &registry.Error{Kind: registry.NotFound, Code: "cluster-not-found", Message: "no such cluster"}
	}
	return api.TopicSteps{Topic: topic, Done: !dry, DryRun: dry, Steps: []api.TopicStep{{Where: "broker", Action: "create", Result: "done"}}}, nil
}

func (c *fakeConsole) DeleteTopic(_ context.Context, topic string, dry bool) (api.TopicSteps, error) {
	c.asked = "delete " + topic
	return api.TopicSteps{Topic: topic, DryRun: dry, Steps: []api.TopicStep{{Where: "name-server", Action: "delete", Result: "failed", Detail: "refused"}}}, nil
}

func (c *fakeConsole) ChangeTopic(ctx context.Context, r topicplan.Request) (api.TopicSteps, error) {
	if r.Delete {
		return c.DeleteTopic(ctx, r.Topic, r.DryRun)
	}
	return c.PutTopic(ctx, r.Topic, r.Settings, r.DryRun)
}

func TestTopicsOnBrokers(t *testing.T) {
	c := new(fakeConsole)
	e := newEnv(t, func(d *Deps) { d.Console, d.Mirrored = c, true })
	const path = "/api/v1/topics/Orders/brokers"
	text := e.admin("PUT", path, `{"clusterNames":["C"],"writeQueueNums":4}`, "Accept", "text/plain").wantStatus(t, 200).String()
	if c.asked != "put Orders C" || !strings.Contains(text, "create  done") {
		t.Errorf("%s: %s, want put Orders C, with the step create done", c.asked, text)
	}
	if text = e.admin("DELETE", path, "", "Accept", "text/plain").wantStatus(t, 207).String(); c.asked != "delete Orders" || !strings.Contains(text, "delete  failed  refused") {
		t.Errorf("%s: %s, want delete Orders, with the step delete failed", c.asked, text)
	}
	e.admin("PUT", path, `{"clusterNames":["none"]}`).wantProblem(t, 404, "cluster-not-found")
	e.admin("PUT", path, `{"writeQueueNums":-1}`).wantProblem(t, 400, "validation-failed")
	if p := e.admin("PUT", path, `{"perm":99}`).wantProblem(t, 400, "validation-failed"); !strings.Contains(p.Detail, "must be one of 0, 2, 4, 6, not 99") {
		t.Errorf("got %+v, want the valid permissions listed", p)
	}
	e.admin("PUT", "/api/v1/topics/a%20b/brokers", `{}`).wantProblem(t, 400, "malformed-path")
	e.do("DELETE", path, "").wantProblem(t, 401, "unauthenticated")

	// A mirrored registry is read-only.
	e.broker("broker-a", 0, "10.0.0.1:10911", "Orders")
	e.admin("DELETE", "/api/v1/brokers/broker-a/write-perm", "").wantProblem(t, 403, "read-only")
	e.admin("PATCH", "/api/v1/config", `{"scanNotActiveBrokerInterval":6000}`).wantProblem(t, 403, "read-only")
	e.get("/api/v1/topics/Orders").wantStatus(t, 200)
}

// fakePlanner has every topic, and refuses to change it.
type fakePlanner struct {
	fakeConsole
	request topicplan.Request
}

func (p *fakePlanner) ChangeTopic(_ context.Context, r topicplan.Request) (api.TopicSteps, error) {
	p.request = r
	if r.CreateOnly {
		return api.TopicSteps{}, &registry.Error{Kind: registry.Conflict, Message: "it exists"}
	}
	before := &api.TopicOnBroker{ReadQueueNums: 8, WriteQueueNums: 4, Perm: 6, Attributes: map[string]string{"message.type": "FIFO"}}
	return api.TopicSteps{
		Topic: r.Topic, Refused: !r.Force, Done: r.Force,
		Steps:    []api.TopicStep{{Where: "broker", Action: "change", Result: "failed", Before: before}},
		Findings: []api.TopicFinding{{Severity: topicplan.Risk, Code: "static-topic", BrokerName: "a", Detail: "It is static."}},
	}, nil
}

func TestPlannedTopicChanges(t *testing.T) {
	p := new(fakePlanner)
	e := newEnv(t, func(d *Deps) { d.Console = p })
	const path = "/api/v1/topics/Orders/brokers"
	text := e.admin("PUT", path, `{}`, "Accept", "text/plain").wantStatus(t, 207).String()
	for _, want := range []string{"write=4,read=8,perm=6,message.type=FIFO", "risk on a: It is static.", "--force"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	e.admin("PUT", path+"?force=true", `{}`).wantStatus(t, 200)
	e.admin("PUT", path+"?createOnly=true", `{}`).wantProblem(t, 409, "conflict")
	e.admin("PUT", path, `{}`, "If-None-Match", "*").wantProblem(t, 412, "precondition-failed")

	const popRetry = "/api/v1/topics/%25RETRY%25g+T/brokers?force=true"
	e.admin("PUT", popRetry, `{}`).wantProblem(t, 400, "malformed-path")
	e.admin("DELETE", popRetry, "").wantStatus(t, 200)
	if !p.request.Delete || p.request.Topic != "%RETRY%g+T" {
		t.Errorf("got %+v, want the deletion of %%RETRY%%g+T", p.request)
	}
}

func TestDeletionInOneCluster(t *testing.T) {
	p := new(fakePlanner)
	e := newEnv(t, func(d *Deps) { d.Console = p })
	const path = "/api/v1/topics/Orders/brokers?force=true&cluster="
	e.admin("DELETE", path, "").wantProblem(t, 404, "cluster-not-found")
	e.admin("DELETE", path+"Test", "").wantStatus(t, 200)
	if p.request.Cluster != "Test" {
		t.Errorf("got %+v, want the cluster Test", p.request)
	}
}

func TestOnlyNewTopicNamesAreChecked(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Console = new(fakePlanner) })
	const path = "/api/v1/topics/shop.orders/brokers?force=true"
	e.admin("PUT", path, `{}`).wantProblem(t, 400, "malformed-path")
	e.admin("DELETE", path, "").wantStatus(t, 200)
	e.broker("broker-a", 0, "10.0.0.1:10911", "shop.orders")
	e.admin("PUT", path, `{}`).wantStatus(t, 200)
}
