package handlers

import (
	"strings"
	"testing"

	"fingerpost/api"
)

func wantDetailSuffix(t *testing.T, r *testResponse, want string) {
	t.Helper()
	var p api.Problem
	r.decode(t, &p)
	if !strings.HasSuffix(p.Detail, want) {
		t.Errorf("got %s, want a detail that ends in %q", r, want)
	}
}

func TestErrorNamesTheRightRequest(t *testing.T) {
	e := newEnv(t)
	for request, want := range map[string]string{
		"POST /api/v1/brokers":             "PUT /api/v1/brokers/{brokerName}/members/{brokerId}?",
		"PUT /api/v1/brokers/b":            "PUT /api/v1/brokers/b/members/{brokerId}?",
		"POST /api/v1/brokers/b/members/0": "PUT /api/v1/brokers/b/members/0?",
		"GET /api/v1/routes/%25RETRY%25g":  "GET /api/v1/topics/%25RETRY%25g/route?",
		"GET /api/v1/route?topic=Orders":   "GET /api/v1/topics/{topic}/route?",
		"GET /brokers":                     "GET /api/v1/brokers?",
		"GET /api/v1/brokers/":             "GET /api/v1/brokers?",
		"GET /health":                      "GET /healthz?",
		"GET /api/v1/readyz":               "GET /readyz?",
		"GET /api/v1/routes/query":         "supports POST.",
		"POST /api/v1/brokers/register":    "PUT /api/v1/brokers/{brokerName}/members/{brokerId}?",
		"GET /api/v1/clusterInfo":          "GET /api/v1/cluster-info?",
		"GET /api/v1/groups":               "Only a console has it.",
		"GET /api/v1/topic/T/route":        "GET /api/v1/topics/T/route?",
		"GET /api/v1/cluster/info":         "GET /api/v1/cluster-info?",
		"GET /api/v1/status":               "GET /api/v1/overview?",
		"GET /dashboard":                   "GET /ui/?",
		"GET /nothing":                     "does not exist.",
	} {
		method, path, _ := strings.Cut(request, " ")
		wantDetailSuffix(t, e.admin(method, path, ""), want)
	}
}

func TestIncompleteAuthorizationIsExplained(t *testing.T) {
	e := newEnv(t)
	for header, want := range map[string]string{e.token: "and the token.", "Bearer ": "and the token.", "Bearer wrong": "is invalid."} {
		wantDetailSuffix(t, e.get("/api/v1/topics", "Authorization", header).wantStatus(t, 401), want)
	}
}

func TestErrorNamesTheRightField(t *testing.T) {
	e := newEnv(t)
	for body, want := range map[string]string{
		`{"cluster":"c"}`:  "use clusterName.",
		`{"topics":["T"]}`: "use topicConfigTable.",
		`{"address":"a"}`:  "use brokerAddr.",
		`{"topicConfigTable":{"T":{"readQueues":4}}}`: "use readQueueNums.",
		`{"takeover":true}`:                           "as the parameter takeover.",
		`{"brokerName":"other"}`:                      `must be "b" as in the path, or be left out.`,
		`{"brokerName":"b","colour":1}`:               "/colour is not a known field; see /openapi.json.",
	} {
		wantDetailSuffix(t, e.admin("PUT", "/api/v1/brokers/b/members/0", body).wantStatus(t, 400), want)
	}
}

func TestBodyMayRepeatThePathAndHaveWholeFloats(t *testing.T) {
	const path = "/api/v1/brokers/b/members/0"
	e := newEnv(t)
	e.admin("PUT", path, `{"brokerName":"b","brokerId":0,`+strings.ReplaceAll(bridge[1:], ":4", ":4.0")).wantStatus(t, 201)
	var route api.TopicRoute
	e.get("/api/v1/topics/T/route").decode(t, &route)
	if got := route.QueueDatas[0].WriteQueueNums; got != 4 {
		t.Errorf("got %d queues, want 4", got)
	}
	e.admin("PATCH", path, `{"heartbeatTimeoutMillis":6.0E4,"brokerName":"b"}`).wantStatus(t, 200)
	e.admin("PUT", "/api/v1/kv/n/k", `{"namespace":"n","key":"k","value":"v"}`).wantStatus(t, 201)
	e.admin("PUT", path, strings.ReplaceAll(bridge, ":4", ":4.5")).wantStatus(t, 400)
}

func TestPatternOrListInPlaceOfATopicGetsAHint(t *testing.T) {
	e := newEnv(t)
	e.broker("a", 0, "127.0.0.1:1", "Orders", "Other")
	for topic, want := range map[string]string{
		"Ord*":         "To look up topics by a pattern, use routes?match=Order*.",
		"Orders,Other": "To look up several topics, use routes?topic=A&topic=B.",
		"Missing":      "",
	} {
		var list api.RouteList
		e.get(v1+"/routes?topic="+topic).wantStatus(t, 200).decode(t, &list)
		expectEqual(t, "notFound", list.NotFound, []string{topic})
		expectEqual(t, "hint", list.Hint, want)
		wantDetailSuffix(t, e.get(v1+"/topics/"+topic+"/route").wantStatus(t, 404), want)
	}
}

func TestSuggestedRequestIsNoWiderThanTheWrongOne(t *testing.T) {
	e := newEnv(t)
	e.broker("a", 0, "127.0.0.1:1", "Orders", "Other")
	for request, want := range map[string]string{
		"PUT /kv/n/k?dryRun=true":             "Did you mean PUT /api/v1/kv/n/k?dryRun=true?",
		"PUT /topics/Orders/brokers/a/":       "does not exist.",
		"POST /brokers/a/write-perm":          "does not exist.",
		"PUT /brokers/a/members/0/heartbeat/": "Did you mean POST /api/v1/brokers/a/members/0/heartbeat?",
		"DELETE /topics/Orders?cluster=C":     "does not exist.",
		"DELETE /api/v1/topics/Order":         "has topic Order.",
		"GET /api/v1/topics/Order":            "Did you mean Orders?",
	} {
		method, path, _ := strings.Cut(request, " ")
		wantDetailSuffix(t, e.admin(method, path, ""), want)
	}
}

func TestOnlyAWrongFieldOfARegistrationGetsItsShape(t *testing.T) {
	const member = "/api/v1/brokers/b/members/0"
	e := newEnv(t)
	for _, c := range []struct {
		path, body, code string
		hasShape         bool
	}{
		{path: member, body: `{"cluster":"c"}`, code: "unknown-field", hasShape: true},
		{path: member, body: `{}`, code: "validation-failed", hasShape: true},
		{path: member, body: `{"topicConfigTable":["T"]}`, code: "validation-failed", hasShape: true},
		{path: member, body: `{`, code: "malformed-json"},
		{path: member + "?takeover=maybe", body: bridge, code: "validation-failed"},
		{path: "/api/v1/kv/n/k", body: `{"cluster":"c"}`, code: "unknown-field"},
	} {
		p := e.admin("PUT", c.path, c.body).wantProblem(t, 400, c.code)
		if strings.Contains(p.Help, "topicConfigTable maps") != c.hasShape {
			t.Errorf("%s with %s has the help %q", c.path, c.body, p.Help)
		}
	}
}

func TestHelpNamesTheTokenOfAServerAndOfTheDemo(t *testing.T) {
	p := newEnv(t).get("/api/v1/topics", "Authorization", "Bearer wrong").wantProblem(t, 401, "unauthenticated")
	for _, want := range []string{"fingerpost curlrc", "FINGERPOST_TOKEN"} {
		if !strings.Contains(p.Help, want) {
			t.Errorf("the help %q lacks %s", p.Help, want)
		}
	}
}
