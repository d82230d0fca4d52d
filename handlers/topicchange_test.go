package handlers

import (
	"context"
	"slices"
	"strings"
	"testing"

	"fingerpost/api"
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

func TestTopicsOnBrokers(t *testing.T) {
	c := new(fakeConsole)
	e := newEnv(t, func(d *Deps) { d.Console, d.Mirrored = c, true })
	const path = "/api/v1/topics/Orders/brokers"
	text := e.admin("PUT", path, `{"clusterNames":["C"],"writeQueueNums":4}`, "Accept", "text/plain").ok(t, 200).String()
	if c.asked != "put Orders C" || !strings.Contains(text, "create  done") {
		t.Errorf("%s: %s", c.asked, text)
	}
	if text = e.admin("DELETE", path, "", "Accept", "text/plain").ok(t, 207).String(); c.asked != "delete Orders" || !strings.Contains(text, "delete  failed  refused") {
		t.Errorf("%s: %s", c.asked, text)
	}
	e.admin("PUT", path, `{"clusterNames":["none"]}`).problem(t, 404, "cluster-not-found")
	e.admin("PUT", path, `{"writeQueueNums":-1}`).problem(t, 400, "validation-failed")
	if p := e.admin("PUT", path, `{"perm":99}`).problem(t, 400, "validation-failed"); !strings.Contains(p.Detail, "must be one of 0, 2, 4, 6, not 99") {
		t.Errorf("got %+v", p)
	}
	e.admin("PUT", "/api/v1/topics/a%20b/brokers", `{}`).problem(t, 400, "malformed-path")
	e.do("DELETE", path, "").problem(t, 401, "unauthenticated")

	// What is mirrored can only be read.
	e.broker("broker-a", 0, "10.0.0.1:10911", "Orders")
	e.admin("DELETE", "/api/v1/brokers/broker-a/write-perm", "").problem(t, 403, "read-only")
	e.admin("PATCH", "/api/v1/config", `{"scanNotActiveBrokerInterval":6000}`).problem(t, 403, "read-only")
	e.get("/api/v1/topics/Orders").ok(t, 200)
}
