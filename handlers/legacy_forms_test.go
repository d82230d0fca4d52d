package handlers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/legacy"
	"fingerpost/registry"
)

const formsBridge = `{"clusterName":"Other","brokerAddr":"127.0.0.1:1","heartbeatTimeoutMillis":99999999999999999,"topicConfigTable":{
	"Fifo":{"readQueueNums":1,"writeQueueNums":1,"topicSysFlag":1,"attributes":{"message.type":"FIFO"}},
	"RMQ_SYS_mine":{"readQueueNums":1,"writeQueueNums":1,"topicSysFlag":2,"perm":4}}}`

// formsEnv has the broker a, registered over remoting, the broker b, registered over REST, and two connections.
func formsEnv(t *testing.T, legacyForms bool) *env {
	t.Helper()
	e := newEnv(t, func(d *Deps) {
		d.Legacy.Forms = legacyForms
		d.Connections = func() []api.Connection {
			return []api.Connection{{ID: "1", Kind: "broker", Version: "5.5.0"}, {ID: "2", Kind: "client", Language: "GO"}}
		}
	})
	e.register(registry.MemberInfo{Cluster: "C", Name: "a", Addr: "10.0.0.1:1", Timeout: time.Hour, PeerVersion: 513}, "Orders")
	for time.Now().UnixMilli() <= e.reg.Snapshot().Topic("Orders").ChangedMillis { // for distinct values of updatedAt
		time.Sleep(time.Millisecond)
	}
	e.admin("PUT", v1+"/brokers/b/members/0", formsBridge).wantStatus(t, 201)
	return e
}

// containsAll fails the test unless the body has all parts. Runs of white space count as one blank.
func (a *testResponse) containsAll(t *testing.T, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(string(a.body)), " "), part) {
			t.Errorf("%s: no %s in %s", a.Request.URL.RequestURI(), part, a)
		}
	}
}

// Each list is read as NDJSON, one item at a time, by following the header Link.
func TestLegacyListParameters(t *testing.T) {
	e := formsEnv(t, false)
	for _, c := range [][3]string{
		{"topics?prefix=Or", "topic", "Orders"},
		{"topics?prefix=*", "topic", ""},
		{"topics?q=DER", "topic", "Orders"},
		{"topics?sort=-topic", "topic", "TBW102 RMQ_SYS_mine Orders Fifo"},
		{"topics?sort=updatedAt", "topic", "Orders TBW102 Fifo RMQ_SYS_mine"},
		{"topics?sort=-updatedAt", "topic", "Fifo RMQ_SYS_mine Orders TBW102"},
		{"topics?messageType=fifo", "topic", "Fifo"},
		{"topics?perm=r--", "topic", "RMQ_SYS_mine"},
		{"topics?perm=7", "topic", "TBW102"},
		{"topics?unit=1", "topic", "Fifo"},
		{"topics?unitSub", "topic", "RMQ_SYS_mine"},
		{"topics?stale=true", "stale", "[read-only-everywhere]"},
		{"topics?stale=0", "topic", "Fifo Orders TBW102"},
		{"routes?q=o&sort=-topic", "topic", "Orders Fifo"},
		{"brokers?sort=-brokerName", "brokerName", "b a"},
		{"clusters?prefix=O", "clusterName", "Other"},
		{"connections?sort=-id", "id", "2 1"},
		{"connections?kind=client", "id", "2"},
		{"connections?q=v5_5", "id", "1"},
		{"events?sort=revision", "revision", "1 2"},
		{"events?sort=-revision", "revision", "2 1"},
		{"events?face=rest", "revision", "2"},
		{"events?action=registerBroker", "revision", "1"},
		{"events?until=1h", "revision", ""},
		{"events/1?kind=topic", "op", "created created"},
	} {
		path, field, want := c[0], c[1], c[2]
		var got []string
		for next := v1 + "/" + path + "&limit=1&format=ndjson"; next != "" && len(got) < 10; {
			a := e.get(next).wantStatus(t, 200)
			if len(a.body) > 0 {
				var item map[string]any
				a.decode(t, &item)
				got = append(got, strings.TrimPrefix(fmt.Sprint(item[field]), e.reg.Epoch()+"."))
			}
			next, _, _ = strings.Cut(strings.TrimPrefix(a.Header.Get("Link"), "<"), ">")
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", path, got, want)
		}
	}
	for _, path := range []string{
		"topics?perm=Q", "topics?sort=size", "topics?sort=updatedAt&after=Orders", "events?until=x", "version?format=ndjson",
	} {
		e.get(v1+"/"+path).wantProblem(t, 400, "validation-failed")
	}
	if p := e.get(v1+"/topics?x").wantProblem(t, 400, "unknown-parameter"); strings.Contains(p.Detail, "prefix") {
		t.Errorf("a deprecated parameter is suggested: %s", p.Detail)
	}
}

func TestLegacyFieldsAndText(t *testing.T) {
	e := formsEnv(t, false)
	s := e.reg.Snapshot()
	digest := `"digest":"` + legacy.RouteDigest(s.RouteOf(s.Topic("Orders")))
	for path, want := range map[string]string{
		"clusters?fields=clusterName,health&limit=1&format=json": `"items":[{"clusterName":"C","health":"ok"}],"next":"C"`,
		"topics/Orders/route?pretty":                             `{ "brokerDatas": [`,
		"topics/Orders":                                          `"hasOrderConf":false,"stale":[],` + digest,
		"routes?topic=Orders":                                    digest,
		"brokers/a":                                              `"problems":[],"digest":"` + legacy.GroupDigest(s, s.Group("a")),
		"config?prefix=kv":                                       `"total":1`,
		"topics/no":                                              `"remotingCode":17`,
		"brokers/aa":                                             `"suggestions":["a"`,
		"kv/no":                                                  `"remotingCode":22`,
		"routes?topic=Orders&format=text":                        "DIGEST Orders a C RW- 8 8 0=10.0.0.1:1",
		"topics/Orders/route/explain?format=text":                "NOTES a yes RW- RW- 8 8 0:live",
		"brokers/a/members/0?format=text":                        "VERSION a 0 master C",
		"connections?format=text":                                "BROKERS 1 - broker",
		"events/1?format=text":                                   "member created C a/0",
		"version?format=text":                                    "UPTIME fingerpost test",
		"whoami?format=text":                                     "METHOD anonymous viewer",
	} {
		a := e.get(v1 + "/" + path)
		a.containsAll(t, want)
		if a.Header.Get("Namesrv-Epoch") != s.Epoch {
			t.Errorf("%s: no epoch in %v", path, a.Header)
		}
	}
	e.admin("POST", v1+"/brokers/b/members/0/heartbeat?format=text", "").containsAll(t, "CHANGED b 0 30s")
	e.admin("DELETE", v1+"/brokers/a/write-perm", "").containsAll(t, `"lasts":"until-next-changed-registration"`)
	e.get(v1+"/brokers").containsAll(t, `"problems":["write-perm-wiped"]`)
	e.admin("PUT", v1+"/brokers/a/write-perm?mode=rw", "").containsAll(t, `"mode":"rw"`)
}

func TestLegacyPlainValues(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	const key = v1 + "/kv/n/a%2Fb"
	put := func(value string) *testResponse { return e.admin("PUT", key, value, "Content-Type", "text/plain") }
	if at := put("值\n").wantStatus(t, 201).Header.Get("Location"); at != key {
		t.Errorf("created at %q, want %q", at, key)
	}
	put("\xff").wantProblem(t, 400, "validation-failed")
	put(strings.Repeat("x", httpapi.MaxBody+1)).wantProblem(t, 413, "body-too-large")
	if a := e.get(key + "?raw"); string(a.body) != "值\n" {
		t.Errorf("got %s, want the value with its newline", a)
	}
}

func TestLegacyMemberDryRun(t *testing.T) {
	e := formsEnv(t, false)
	before := e.reg.Snapshot().Revision
	e.admin("PUT", v1+"/brokers/b/members/0?dryRun", strings.Replace(formsBridge, "Fifo", "rmq_sys_new", 1)).wantStatus(t, 200).containsAll(t,
		`"topics":{"created":1,"changed":0,"removed":1,"unchanged":1}`, `"heartbeatTimeoutMillis":86400000`,
		"ttl-clamped", "loopback-address", "topic-name-reserved")
	e.admin("PUT", v1+"/brokers/b/members/1?dryRun", strings.Replace(formsBridge, "0.1:1", "0.1:2", 1)).wantStatus(t, 200).containsAll(t,
		`"masterAddr":"127.0.0.1:1"`, "slave-topics-ignored")
	e.admin("PUT", v1+"/brokers/a/members/0?dryRun", formsBridge).wantStatus(t, 409)
	e.admin("DELETE", v1+"/brokers/b/members/1?dryRun", "").wantStatus(t, 404)
	if a := e.admin("DELETE", v1+"/brokers/b/members/0?dryRun", "").wantStatus(t, 204); a.Header.Get("Namesrv-Dry-Run") != "true" {
		t.Errorf("got %v, want Namesrv-Dry-Run: true", a.Header)
	}
	if e.reg.Snapshot().Revision != before {
		t.Error("a dry run changed the registry")
	}
}

func TestLegacyFormsSetting(t *testing.T) {
	for i, on := range []bool{false, true} {
		e := formsEnv(t, on)
		for request, want := range map[string][2]string{
			"GET brokers/a":                           {`"version":"5.5.0"`, `"version":"V5_5_0"`},
			"GET events/1":                            {`"version":"5.5.0"`, `"version":"V5_5_0"`},
			"GET connections?format=json":             {`"version":"5.5.0"`, `"version":"V5_5_0"`},
			"GET topics/no":                           {"urn:problem:topic-not-found", `"/problems/topic-not-found"`},
			"GET topics/no?format=text":               {`"code":"topic-not-found"`, "error: topic-not-found: "},
			"GET topics/a%2Fb":                        {"topic-not-found", "malformed-path"},
			"GET topics/%2E%2E":                       {"topic-not-found", "malformed-path"},
			"GET kv/n/a%2Fb":                          {"kv-not-found", "kv-not-found"},
			"GET topics/RMQ_SYS_mine":                 {`"type":"normal"`, `"type":"normal"`},
			"GET brokers?format=text":                 {"STATE EXPIRES-IN", "STATE LEFT"},
			"GET clusters/C?format=text":              {"STATE EXPIRES-IN", "STATE LEFT"},
			"GET topics/Orders/route?format=text":     {"STATE EXPIRES-IN", "STATE LEFT"},
			"GET topics?format=text":                  {"PERM WORKS ORDER", "PERM ORDER STALE"},
			"GET topics/Orders?format=text":           {"PERM WORKS", "PERM REGISTERED"},
			"GET events?format=text":                  {"TIME HEADLINE", "TIME FACE"},
			"GET config?format=text":                  {"Interval 5000", "Interval=5000"},
			"DELETE topics/Orders?dryRun&format=json": {`"mayReturnFrom":["a"]`, `"mayReturnFrom":[{"brokerName":"a","why":"still-registered"`},
		} {
			method, path, _ := strings.Cut(request, " ")
			e.admin(method, v1+"/"+path, "").containsAll(t, want[i])
		}
		e.admin("PUT", v1+"/kv/ORDER_TOPIC_CONFIG/Orders", `{"value":"unknown:4"}`).
			wantStatus(t, []int{400, 201}[i]).containsAll(t, "order-conf-broker-missing")

		client, err := api.New(e.srv.URL, api.Options{Token: e.token})
		if err != nil {
			t.Fatal(err)
		}
		deleted, err := api.Send[api.TopicDeleted](t.Context(), client, "DELETE", nil, nil, "topics", "Orders")
		client.CloseIdleConnections()
		if err != nil || deleted.Topic != "Orders" || !slices.Equal(deleted.MayReturnFrom, []string{"a"}) {
			t.Errorf("the client read %+v, %v, want Orders, which may return from broker a", deleted, err)
		}

		e.admin("DELETE", v1+"/brokers/a/members/0?force", "").wantStatus(t, 204)
		for end := time.Now().Add(time.Minute); len(e.h.deps.Overview.OfflineMembers()) == 0 && time.Now().Before(end); {
			time.Sleep(10 * time.Millisecond)
		}
		for _, state := range []string{"expired", "offline"} {
			e.get(v1+"/brokers?state="+state).containsAll(t, []string{`"state":"gone"`, `"state":"expired"`}[i])
		}
	}
}
