package handlers

import (
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

const bridge = `{"clusterName":"DefaultCluster","brokerAddr":"10.0.0.9:10911","topicConfigTable":{"T":{"readQueueNums":4,"writeQueueNums":4,"perm":6}}}`

func TestRegisterMember(t *testing.T) {
	e := newEnv(t)
	a := e.admin("PUT", "/api/v1/brokers/bridge-1/members/0", bridge, "User-Agent", "order-bridge/1.2").wantStatus(t, 201)
	var r api.Registered
	a.decode(t, &r)
	if a.Header.Get("Namesrv-Revision") != e.reg.Epoch()+".1" {
		t.Errorf("headers %v, want revision 1 in Namesrv-Revision", a.Header)
	}
	if r.NextHeartbeatMillis != 20_000 || r.HeartbeatTimeoutMillis != 60_000 || r.Source != "rest" ||
		r.Owner != "token:admin" || r.State != "live" || r.Role != "master" || r.DataVersion.Counter != 1 || r.Language != "order-bridge/1.2" || r.TopicCount != 1 {
		t.Errorf("got %s, want a live master of token:admin with 1 topic, data version 1 and the default timeouts", a)
	}
	if left := time.Until(r.ExpiresAt.Time); left > time.Minute || left < 0 || r.LeftMillis > 60_000 {
		t.Errorf("expires in %s, left %d, want at most a minute", left, r.LeftMillis)
	}
	if route := e.get("/api/v1/topics/T/route").wantStatus(t, 200); !strings.Contains(string(route.body), `"brokerAddrs":{"0":"10.0.0.9:10911"}`) {
		t.Errorf("the route is %s, want the master 10.0.0.9:10911", route)
	}
	// Repeating the request changes nothing, and the version stays.
	b := e.admin("PUT", "/api/v1/brokers/bridge-1/members/0", bridge, "User-Agent", "order-bridge/1.2").wantStatus(t, 200)
	b.decode(t, &r)
	if r.DataVersion.Counter != 1 || b.Header.Get("Namesrv-Revision") != a.Header.Get("Namesrv-Revision") {
		t.Errorf("again: %s %v, want data version and revision unchanged", b, b.Header)
	}
	// A full list of topics removes all others.
	e.admin("PUT", "/api/v1/brokers/bridge-1/members/0", strings.Replace(bridge, `"T"`, `"U"`, 1)).wantStatus(t, 200).decode(t, &r)
	if r.TopicCount != 1 || r.DataVersion.Counter != 2 {
		t.Errorf("another topic: %+v, want 1 topic and data version 2", r)
	}
	e.get("/api/v1/topics/T/route").wantProblem(t, 404, "topic-not-found")
	// Without a list of topics they stay unchanged.
	e.admin("PUT", "/api/v1/brokers/bridge-1/members/0", `{"clusterName":"DefaultCluster","brokerAddr":"10.0.0.9:10911"}`).wantStatus(t, 200)
	e.get("/api/v1/topics/U/route").wantStatus(t, 200)
	// An empty list removes all topics.
	e.admin("PUT", "/api/v1/brokers/bridge-1/members/0", `{"clusterName":"DefaultCluster","brokerAddr":"10.0.0.9:10911","heartbeatTimeoutMillis":1,"topicConfigTable":{}}`).wantStatus(t, 200).decode(t, &r)
	e.get("/api/v1/topics/U/route").wantProblem(t, 404, "topic-not-found")
	if r.HeartbeatTimeoutMillis != 5000 {
		t.Errorf("a timeout of %d ms, want 5000", r.HeartbeatTimeoutMillis)
	}
	// The largest possible timeout, which a client may send to mean "never", is clamped to a day.
	e.admin("PUT", "/api/v1/brokers/bridge-1/members/0", `{"clusterName":"DefaultCluster","brokerAddr":"10.0.0.9:10911","heartbeatTimeoutMillis":9223372036854775807}`).wantStatus(t, 200).decode(t, &r)
	// The heartbeat interval is at most 30 s, so the broker is back that soon after a server restart.
	if r.HeartbeatTimeoutMillis != 86_400_000 || r.NextHeartbeatMillis != 30_000 {
		t.Errorf("a timeout of %d ms, the next heartbeat after %d ms, want 86400000 and 30000", r.HeartbeatTimeoutMillis, r.NextHeartbeatMillis)
	}
}

// A service appears in the cluster list only if it declares that it answers the requests of admin tools.
func TestServicesAndTools(t *testing.T) {
	e := newEnv(t)
	for answers, want := range map[string]string{"false": "", "true": "DefaultCluster"} {
		body := strings.Replace(bridge, "{", `{"answersTools":`+answers+",", 1)
		var r api.Registered
		e.admin("PUT", "/api/v1/brokers/bridge-1/members/0", body).decode(t, &r)
		got := ""
		for _, g := range e.reg.Snapshot().GroupsForTools() {
			got += g.Cluster
		}
		if got != want || fmt.Sprint(r.AnswersTools) != answers {
			t.Errorf("answersTools=%s: tools see %q, the registration is %+v, want tools to see %q", answers, got, r.Member, want)
		}
		e.get("/api/v1/topics/T/route").wantStatus(t, 200)
	}
}

// englishWords matches several English words in a row, which no Chinese text has.
var englishWords = regexp.MustCompile(`[a-z]{2,} [a-z]{2,} `)

func TestOwnershipOfMembers(t *testing.T) {
	e := newEnv(t, withTokens("me registrar bridge-*", "you registrar", "ops admin"))
	e.broker("broker-a", 0, "10.0.0.1:10911", "Orders")
	as := func(who, method, path, body string, status int, code string) {
		t.Helper()
		a := e.do(method, "/api/v1/brokers/"+path, body, "Authorization", "Bearer "+tokenOf(who), "Accept-Language", "zh-CN")
		if code == "" {
			a.wantStatus(t, status)
		} else if p := a.wantProblem(t, status, code); englishWords.MatchString(p.Detail) || !strings.HasSuffix(p.Detail, "。") {
			t.Errorf("%s is not in Chinese: %s", code, p.Detail)
		}
	}
	as("me", "PUT", "bridge-1/members/0", bridge, 201, "")
	as("me", "PUT", "other/members/0", bridge, 403, "forbidden")
	as("you", "PUT", "bridge-1/members/0", bridge, 409, "member-held-by-other")
	as("you", "POST", "bridge-1/members/0/heartbeat", "", 409, "member-held-by-other")
	as("you", "DELETE", "bridge-1/members/0", "", 409, "member-held-by-other")
	as("you", "PUT", "bridge-2/members/0", bridge, 409, "address-in-use")
	as("you", "PUT", "broker-a/members/0", strings.Replace(bridge, "10.0.0.9", "10.0.0.8", 1), 409, "member-held-by-remoting")
	as("you", "PUT", "broker-a/members/1", strings.Replace(bridge, "DefaultCluster", "Other", 1), 409, "broker-in-other-cluster")
	as("you", "PUT", "broker-a/members/0?takeover=true", strings.Replace(bridge, "10.0.0.9", "10.0.0.8", 1), 403, "forbidden")
	as("ops", "PUT", "broker-a/members/0?takeover=true", strings.Replace(bridge, "10.0.0.9", "10.0.0.8", 1), 200, "")
	as("you", "DELETE", "broker-a/members/0?force=true", "", 403, "forbidden")
	// The same principal may change the address. A process that still uses the old address gets an error.
	as("me", "PUT", "bridge-1/members/0", strings.Replace(bridge, "10.0.0.9", "10.0.0.10", 1), 200, "")
	as("me", "POST", "bridge-1/members/0/heartbeat?brokerAddr=10.0.0.9:10911", "", 409, "member-taken-over")
	as("me", "DELETE", "bridge-1/members/0?brokerAddr=10.0.0.9:10911", "", 409, "member-taken-over")
	as("me", "POST", "bridge-1/members/0/heartbeat?brokerAddr=10.0.0.10:10911", "", 200, "")
	// A registration over remoting always wins, and the owner receives an error.
	e.register(registry.MemberInfo{Cluster: "DefaultCluster", Name: "bridge-1", Addr: "10.0.0.11:1", Timeout: time.Minute}, "T")
	as("me", "POST", "bridge-1/members/0/heartbeat", "", 409, "member-taken-over")
	as("me", "PUT", "bridge-1/members/0", bridge, 409, "member-held-by-remoting")
	as("ops", "DELETE", "bridge-1/members/0", "", 409, "member-held-by-remoting")
	as("ops", "DELETE", "bridge-1/members/0?force=true", "", 204, "")
	as("me", "DELETE", "bridge-1/members/0", "", 404, "member-not-found")
	// A registration from another address is refused if its state version is lower.
	high := strings.Replace(bridge, `"topicConfigTable"`, `"dataVersion":{"stateVersion":5,"timestamp":1,"counter":1},"topicConfigTable"`, 1)
	as("me", "PUT", "bridge-3/members/0", strings.Replace(high, "10.0.0.9", "10.0.0.20", 1), 201, "")
	as("me", "PUT", "bridge-3/members/0", strings.Replace(strings.Replace(high, "10.0.0.9", "10.0.0.21", 1), `:5,`, `:4,`, 1), 409, "stale-state-version")
	// An administrator can also take an address from another name.
	as("ops", "PUT", "bridge-4/members/0", strings.Replace(bridge, "10.0.0.9", "10.0.0.20", 1), 409, "address-in-use")
	as("ops", "PUT", "bridge-4/members/0?takeover=true", strings.Replace(bridge, "10.0.0.9", "10.0.0.20", 1), 201, "")
	as("ops", "GET", "bridge-3/members/0", "", 404, "broker-not-found")
}

// A registrar has no way into the route of a topic that its credential does not allow.
func TestTopicsOfMembers(t *testing.T) {
	e := newEnv(t, withTokens("pay registrar pay-* Pay*", "ops admin"))
	// A slave whose master is down.
	e.register(registry.MemberInfo{Cluster: "DefaultCluster", Name: "pay-1", ID: 1, Addr: "10.0.0.1:10911", Timeout: time.Minute, Acting: registry.ActingOff}, "OrderCreated", "PayDone")
	register := func(place, topics string) *testResponse {
		return e.do("PUT", "/api/v1/brokers/"+place, `{"clusterName":"DefaultCluster","brokerAddr":"6.6.6.6:1"`+topics+`}`,
			"Authorization", "Bearer "+tokenOf("pay"))
	}
	const topic = `,"topicConfigTable":{"PayDone":{"readQueueNums":1,"writeQueueNums":1},"%s":{"readQueueNums":1,"writeQueueNums":1}}`
	before := e.reg.Snapshot().Revision
	for _, a := range []*testResponse{
		register("pay-2/members/0", fmt.Sprintf(topic, "OrderCreated")), register("pay-2/members/0", fmt.Sprintf(topic, "TBW102")), register("pay-1/members/0", ""), register("pay-1/members/0", fmt.Sprintf(topic, "PayLater")),
	} {
		a.wantProblem(t, 403, "forbidden")
		if !strings.Contains(string(a.body), "token:pay may register the topics Pay*, not ") {
			t.Errorf("got %s, want a refusal that names the pattern Pay*", a)
		}
	}
	register("pay-3/members/1", "").wantProblem(t, 403, "forbidden") // the master may come later, with any topics
	if after := e.reg.Snapshot().Revision; after != before {
		t.Error("a refused registration changed something")
	}
	register("pay-2/members/0", fmt.Sprintf(topic, "PayLater")).wantStatus(t, 201)
	e.do("PUT", "/api/v1/kv/ORDER_TOPIC_CONFIG/PayDone", `{}`, "Authorization", "Bearer "+tokenOf("pay")).wantProblem(t, 403, "forbidden")
}

// When memory is short, only brokers that are already registered can register.
func TestNoMemoryForMembers(t *testing.T) {
	var full atomic.Bool
	e := newEnv(t, func(d *Deps) {
		d.HasRoom = func(_ int, registered func() bool) bool { return !full.Load() || registered() }
	})
	e.admin("PUT", "/api/v1/brokers/bridge-1/members/0", bridge).wantStatus(t, 201)
	full.Store(true)
	e.admin("PUT", "/api/v1/brokers/bridge-1/members/0", bridge).wantStatus(t, 200)
	e.admin("PUT", "/api/v1/brokers/bridge-2/members/0", bridge).wantProblem(t, 503, "overloaded")
}

func TestHeartbeatOfMember(t *testing.T) {
	e := newEnv(t)
	e.admin("PUT", "/api/v1/brokers/bridge-1/members/0", bridge).wantStatus(t, 201)
	revision := e.reg.Snapshot().Revision
	var p api.Pulse
	e.admin("POST", "/api/v1/brokers/bridge-1/members/0/heartbeat", "").wantStatus(t, 200).decode(t, &p)
	if p.NextHeartbeatMillis != 20_000 || e.reg.Snapshot().Revision != revision {
		t.Errorf("got %+v, want the next heartbeat in 20 s, and no new revision", p)
	}
	e.admin("POST", "/api/v1/brokers/nobody/members/0/heartbeat", "").wantProblem(t, 404, "member-not-found")

	if a := e.admin("DELETE", "/api/v1/brokers/bridge-1/members/0", "").wantStatus(t, 204); len(a.body) != 0 {
		t.Errorf("got %s, want no body", a)
	}
	e.get("/api/v1/brokers/bridge-1/members/0").wantProblem(t, 404, "broker-not-found")
}

// A member without heartbeats expires. Its next heartbeat returns an error, and PUT registers
// it again.
func TestMemberExpiresAndReturns(t *testing.T) {
	now := time.Now()
	clock := func() time.Time { return now }
	e := newEnv(t, func(d *Deps) { d.Registry = registry.New(registry.Options{Now: clock}) })
	const path = "/api/v1/brokers/bridge-1/members/0"
	e.admin("PUT", path, bridge).wantStatus(t, 201)
	for range 13 {
		now = now.Add(5 * time.Second)
		e.reg.Sweep(5*time.Second, registry.Cause{Face: "server", Action: "expire"})
	}
	e.get("/api/v1/topics/T/route").wantProblem(t, 404, "topic-not-found")
	e.admin("POST", path+"/heartbeat", "").wantProblem(t, 404, "member-not-found")
	e.admin("PUT", path, bridge).wantStatus(t, 201)
	e.get("/api/v1/topics/T/route").wantStatus(t, 200)
}

func TestRegistryErrorsAreTranslated(t *testing.T) {
	p := problemOf(registry.InvalidField("clusterName", "must not be longer than {n} bytes", "n", 255))
	en, zh := p.Render(lang.English, ""), p.Render(lang.Chinese, "")
	if en.Detail != "clusterName must not be longer than 255 bytes." || zh.Detail != "clusterName 不能超过 255 字节。" || zh.Errors[0].Detail != "clusterName 不能超过 255 字节" {
		t.Errorf("got %s, %s and %s, want the limit of 255 bytes once in English and twice in Chinese", en.Detail, zh.Detail, zh.Errors[0].Detail)
	}
}
