package handlers

import (
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/text/shell"
	"fingerpost/registry"
)

func names(l api.TopicList) string {
	var out []string
	for _, t := range l.Items {
		out = append(out, t.Topic)
	}
	return strings.Join(out, " ")
}

func TestListTopics(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "Order1", "Order2", "%RETRY%g", "%DLQ%g", "DefaultCluster_REPLY_TOPIC")
	e.register(registry.MemberInfo{Cluster: "Other", Name: "broker-b", Addr: "10.0.0.2:1", Timeout: time.Minute}, "Order2", "broker-b")
	for query, want := range map[string]string{
		"":                             "%DLQ%g %RETRY%g DefaultCluster_REPLY_TOPIC Order1 Order2 TBW102 broker-b",
		"type=normal":                  "Order1 Order2",
		"type=retry&type=dlq":          "%DLQ%g %RETRY%g",
		"type=system":                  "TBW102 broker-b",
		"type=reply":                   "DefaultCluster_REPLY_TOPIC",
		"cluster=Other":                "Order2 TBW102 broker-b",
		"match=*er?":                   "Order1 Order2",
		"broker=broker-a&match=Order*": "Order1 Order2",
		"match=nothing-like-it":        "",
		"limit=2":                      "%DLQ%g %RETRY%g",
		"limit=2&after=%25RETRY%25g":   "DefaultCluster_REPLY_TOPIC Order1",
		"limit=2&after=zzz":            "",
	} {
		var l api.TopicList
		e.get("/api/v1/topics?"+query).wantStatus(t, 200).decode(t, &l)
		if names(l) != want || l.Items == nil {
			t.Errorf("%s: %s, want %s", query, names(l), want)
		}
	}
}

func TestTopicItem(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "Orders")
	e.broker("broker-b", 0, "10.0.0.2:10911", "Orders")
	e.reg.WipeWritePerm("broker-b", registry.Cause{})
	if _, _, err := e.reg.PutKV(registry.OrderNamespace, "Orders", "broker-a:4", registry.KVCondition{}, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	var l api.TopicList
	e.get("/api/v1/topics?match=Orders").wantStatus(t, 200).decode(t, &l)
	got := l.Items[0]
	if *got.OrderConf != "broker-a:4" {
		t.Errorf("its order configuration is %s, want broker-a:4", *got.OrderConf)
	}
	got.UpdatedAt, got.OrderConf = nil, nil
	want := api.TopicSummary{
		Topic: "Orders", Type: "normal", MessageType: "NORMAL", Clusters: []string{"DefaultCluster"}, BrokerCount: 2,
		ReadQueueNums: 16, WriteQueueNums: 16, PermText: "RW-", PermMixed: true, Writable: true, Readable: true, Revision: e.reg.Epoch() + ".3",
		HasOrderConf: true, Digest: "e4df676fc71f5bf3",
	}
	if fmt.Sprintf("%+v", got) != fmt.Sprintf("%+v", want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
	var one api.Topic
	e.get("/api/v1/topics/Orders").wantStatus(t, 200).decode(t, &one)
	if len(one.Brokers) != 2 || one.Brokers[1].PermText != "R--" || one.Brokers[1].RegisteredPerm != 6 || *one.OrderConf != "broker-a:4" {
		t.Errorf("got %+v, want 2 brokers, the second R-- but registered with perm 6, and the order broker-a:4", one)
	}
}

// Paging neither skips nor repeats a topic that exists throughout, whatever else changes.
func TestPagesAreStable(t *testing.T) {
	e := newEnv(t)
	var topics []string
	for i := range 25 {
		topics = append(topics, fmt.Sprintf("T%02d", i))
	}
	e.broker("broker-a", 0, "10.0.0.1:10911", topics...)
	var seen []string
	after := ""
	for n := 0; n == 0 || after != ""; n++ {
		var l api.TopicList
		e.get("/api/v1/topics?match=T*&limit=7&after="+after).wantStatus(t, 200).decode(t, &l)
		for _, x := range l.Items {
			if len(x.Topic) == 3 {
				seen = append(seen, x.Topic)
			}
		}
		after = l.Next
		if _, err := e.reg.DeclareTopic(fmt.Sprintf("T%02dx", 3*n), []registry.QueueData{{Broker: "broker-a", QueueSpec: registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6}}}, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	}
	if strings.Join(seen, " ") != strings.Join(topics, " ") {
		t.Errorf("saw %v, want %v", seen, topics)
	}
}

func TestListsOfAnEmptyServer(t *testing.T) {
	e := newEnv(t)
	for _, path := range []string{"topics", "brokers", "kv", "connections", "routes?topic=x"} {
		var l struct {
			Total *int              `json:"total"`
			Items []json.RawMessage `json:"items"`
		}
		e.get("/api/v1/"+path).wantStatus(t, 200).decode(t, &l)
		if l.Items == nil || len(l.Items) != 0 || l.Total == nil {
			t.Errorf("%s has no empty list", path)
		}
	}
	for path, code := range map[string]string{
		"topics/x": "topic-not-found", "topics/x/route": "topic-not-found", "topics/x/route/explain": "topic-not-found", "brokers/x": "broker-not-found",
		"brokers/x/members/0": "broker-not-found",
		"kv/x":                "kv-not-found", "kv/x/y": "kv-not-found", "events/" + e.reg.Epoch() + ".99": "event-not-found", "nothing": "no-such-endpoint",
	} {
		if p := e.get("/api/v1/"+path).wantProblem(t, 404, code); strings.HasSuffix(path, "explain") && strings.Contains(p.Help, "explain") {
			t.Errorf("%s leads to itself: %s", path, p.Help)
		}
	}
}

func TestRoutes(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "A", "B", "%RETRY%g")
	e.get("/api/v1/routes").wantProblem(t, 400, "validation-failed")
	var l api.RouteList
	a := e.get("/api/v1/routes?topic=%25RETRY%25g&topic=nope&topic=A").wantStatus(t, 200)
	a.decode(t, &l)
	if len(l.Items) != 2 || l.Items[0].Topic != "%RETRY%g" || fmt.Sprint(l.NotFound) != "[nope]" ||
		l.Items[1].Route.BrokerDatas[0].BrokerAddrs["0"] != "10.0.0.1:10911" {
		t.Errorf("got %s, want the routes of the existing topics, and the other names in notFound", a)
	}
	e.get("/api/v1/routes?match=A").wantStatus(t, 200).decode(t, &l)
	if len(l.Items) != 1 {
		t.Errorf("by prefix: %+v, want 1 route", l.Items)
	}
	var many []string
	for i := range httpapi.DefaultLimit + 1 {
		many = append(many, fmt.Sprint("T", i))
	}
	e.broker("broker-b", 0, "10.0.0.2:10911", many...)
	e.get("/api/v1/routes?topic="+strings.Join(many, "&topic=")).wantStatus(t, 200).decode(t, &l)
	if len(l.Items) != len(many) {
		t.Errorf("of %d topics asked for, the response has %d", len(many), len(l.Items))
	}
}

// However many routes are requested, each page has a limited size, and no route is missing from the pages.
func TestRoutesOfManyBrokers(t *testing.T) {
	nstest.Slow(t, "reads 1,000 routes of 60 brokers")
	t.Parallel()
	e := newEnv(t)
	var topics []string
	for i := range 1000 {
		topics = append(topics, fmt.Sprintf("Q%03d", i))
	}
	for i := range 60 {
		e.broker(fmt.Sprint("b", i), 0, fmt.Sprintf("10.0.0.%d:1", i), topics...)
	}
	seen := 0
	for after, pages := "", 1; ; pages++ {
		var l api.RouteList
		e.get("/api/v1/routes?match=Q*&limit=10000&after="+after).wantStatus(t, 200).decode(t, &l)
		if seen += len(l.Items); l.Next == "" && pages == 2 {
			break
		}
		if after = l.Next; after == "" || after != l.Items[len(l.Items)-1].Topic {
			t.Fatalf("page %d has %d routes, next %q, want the page's last topic as next", pages, len(l.Items), l.Next)
		}
	}
	if seen != len(topics) {
		t.Errorf("saw %d routes, want %d", seen, len(topics))
	}
}

func TestZonesAndActingMasters(t *testing.T) {
	rules := registry.DefaultRules()
	rules.SupportActingMaster = true
	e := newEnv(t, func(d *Deps) { d.Registry = registry.New(registry.Options{Rules: &rules}) })
	for i, z := range []string{"z1", "z2"} {
		e.register(registry.MemberInfo{Cluster: "C", Name: "b" + z, Addr: fmt.Sprintf("10.0.0.%d:1", i), Timeout: time.Minute, Zone: z, HasZone: true}, "T")
	}
	e.register(registry.MemberInfo{Cluster: "C", Name: "slaves", ID: 3, Addr: "10.0.0.9:1", Timeout: time.Minute, Acting: registry.ActingOn}, "T")
	routes := make(map[string]string)
	tags := make(map[string]bool)
	for _, q := range []string{"", "?zone=Z1", "?zone=z2", "?actingMaster=off", "?zone=z2&actingMaster=off"} {
		a := e.get("/api/v1/topics/T/route"+q).wantStatus(t, 200)
		routes[q] = string(a.body)
		tags[a.Header.Get("Etag")] = true
	}
	has := func(q, what string, want bool) {
		t.Helper()
		if strings.Contains(routes[q], what) != want {
			t.Errorf("%s: %s, want contains(%q) = %t", q, routes[q], what, want)
		}
	}
	has("", `"brokerName":"bz2"`, true)
	has("?zone=Z1", `"brokerName":"bz2"`, false)
	has("?zone=Z1", `"brokerName":"bz1"`, true)
	has("", `{"0":"10.0.0.9:1"}`, true)
	has("?actingMaster=off", `{"3":"10.0.0.9:1"}`, true)
	if len(tags) != 5 {
		t.Errorf("five forms have %d ETags, want 5", len(tags))
	}
	e.register(registry.MemberInfo{Cluster: "D", Name: "lone", ID: 1, Addr: "10.0.0.7:1", Acting: registry.ActingOff}, "T")
	shut := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "D", Name: "shut", Addr: "10.0.0.8:1", Timeout: time.Minute, Source: registry.FromREST, Owner: "me"}}
	shut.Topics.Add("T", registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 8, WriteQueues: 8, Perm: 4}})
	if _, err := e.reg.Register(shut, nil, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	for q, want := range map[string]string{
		"":         "bz1:true bz2:true lone:true no-master member-late shut:true registered-read-only topic-in-other-cluster slaves:true acting-master",
		"?zone=z1": "bz1:true bz2:false zone-filtered lone:true no-master zone-without-master member-late shut:false zone-filtered registered-read-only topic-in-other-cluster slaves:false zone-filtered",
	} {
		var x api.Explanation
		e.get("/api/v1/topics/T/route/explain"+q).wantStatus(t, 200).decode(t, &x)
		got := make(map[string]string)
		for _, b := range x.Brokers {
			got[b.BrokerName] = fmt.Sprint(b.InRoute)
			for _, n := range b.Notes {
				got[b.BrokerName] += " " + n.Code
			}
		}
		if fmt.Sprint(got) != "map["+want+"]" {
			t.Errorf("explained%s: %v, want map[%s]", q, got, want)
		}
	}
	for q, want := range map[string]string{
		"match=b*": "bz1 master, bz2 master", "zone=Z1": "bz1 master", "cluster=D": "lone slave, shut master", "source=rest": "shut master",
		"state=late": "lone slave", "source=remoting&cluster=C": "bz1 master, bz2 master, slaves actingMaster",
	} {
		var l api.BrokerList
		e.get("/api/v1/brokers?"+q).wantStatus(t, 200).decode(t, &l)
		got := make([]string, len(l.Items))
		for i, b := range l.Items {
			got[i] = b.BrokerName + " " + b.Members[0].Role
		}
		if got := strings.Join(got, ", "); got != want {
			t.Errorf("brokers with %s: %s, want %s", q, got, want)
		}
	}
}

func TestExplainRoute(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	e.broker("broker-a", 1, "10.0.0.2:10911")
	e.admin("DELETE", "/api/v1/brokers/broker-a/write-perm", "").wantStatus(t, 200)
	if _, err := e.reg.Unregister("DefaultCluster", "broker-a", "10.0.0.2:10911", 1, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	var x api.Explanation
	a := e.get("/api/v1/topics/T/route/explain").wantStatus(t, 200)
	a.decode(t, &x)
	b := x.Brokers[0]
	if !b.InRoute || b.Perm != 4 || b.RegisteredPerm != 6 || b.WipedBy == nil || b.WipedBy.Actor != "token:admin" || b.WipedBy.Face != "rest" ||
		len(b.Gone) != 1 || b.Gone[0].BrokerID != 1 || b.Gone[0].State != "gone" || b.Notes[0].Code != "write-perm-wiped" || x.Notes[0].Code != "nothing-writable" || x.ReadableQueues != 8 {
		t.Errorf("got %s, want a wiped broker whose slave 1 is gone, nothing writable and 8 readable queues", a)
	}
	var l api.BrokerList
	e.get("/api/v1/brokers?state=all").wantStatus(t, 200).decode(t, &l)
	if len(l.Items) != 1 || len(l.Items[0].Members) != 2 || l.Items[0].Members[1].State != "gone" {
		t.Errorf("state=all: %+v, want one set of 2 members, the second gone", l.Items)
	}
	if m := l.Items[0].Members[1]; m.GoneSince == nil || m.Reason == nil || m.Reason.Text != "shut down" {
		t.Errorf("got %+v, want GoneSince and the reason: shut down", m)
	}
	e.admin("DELETE", "/api/v1/brokers/broker-a/gone", "").wantStatus(t, 204)
	e.admin("DELETE", "/api/v1/brokers/broker-a/gone", "").wantProblem(t, 404, "broker-not-found")
	e.get("/api/v1/brokers?state=gone").wantStatus(t, 200).decode(t, &l)
	if len(l.Items) != 0 {
		t.Errorf("after it was forgotten: %+v, want no brokers", l.Items)
	}
}

func TestWriteTopics(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	before := e.reg.Snapshot()
	e.admin("DELETE", "/api/v1/topics/T?dryRun=true", "").wantStatus(t, 200)
	e.admin("DELETE", "/api/v1/brokers/broker-a/write-perm?dryRun=true", "").wantStatus(t, 200)
	e.admin("PUT", "/api/v1/brokers/broker-a/write-perm?dryRun=true", "").wantStatus(t, 200)
	if e.reg.Snapshot() != before {
		t.Fatal("dry runs have changed something")
	}
	var d api.TopicDeleted
	e.admin("DELETE", "/api/v1/topics/T", "").wantStatus(t, 200).decode(t, &d)
	if fmt.Sprint(d.RemovedFrom) != "[broker-a]" || len(d.MayReturnFrom) != 1 || d.MayReturnFrom[0] != "broker-a" {
		t.Errorf("got %+v, want broker-a in RemovedFrom and MayReturnFrom", d)
	}
	if want := "[" + shell.Local().Mqadmin("deleteTopic", "-n", "localhost:9876", "-c"); !strings.HasPrefix(fmt.Sprint(d.DeleteWith), want) {
		t.Errorf("got %q, want %s", d.DeleteWith, want)
	}
	e.admin("PUT", "/api/v1/brokers/bridge/members/0", `{"clusterName":"C","brokerAddr":"10.0.0.3:1","topicConfigTable":{"Bridged":{"readQueueNums":1,"writeQueueNums":1}}}`).wantStatus(t, 201)
	if got := e.admin("DELETE", "/api/v1/topics/Bridged?dryRun=true", "").wantStatus(t, 200).body; strings.Contains(string(got), "deleteWith") {
		t.Errorf("mqadmin does not know the service, but got %s", got)
	}
	e.admin("DELETE", "/api/v1/topics/T", "").wantProblem(t, 404, "topic-not-found")
	e.declare("New", "broker-a", 2)
	e.admin("DELETE", "/api/v1/topics/New/brokers/broker-a", "").wantStatus(t, 200).decode(t, &d)
	if len(d.MayReturnFrom) != 0 {
		t.Errorf("got %+v, want an empty MayReturnFrom", d)
	}
	e.admin("DELETE", "/api/v1/topics/TBW102?cluster=nope", "").wantProblem(t, 404, "cluster-not-found")
}

func TestWritePermission(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	var w api.WritePermChanged
	e.admin("DELETE", "/api/v1/brokers/broker-a/write-perm", "").wantStatus(t, 200).decode(t, &w)
	if w.TopicCount != 2 || w.WritePerm != "wiped" {
		t.Errorf("got %+v, want 2 topics wiped", w)
	}
	e.admin("PUT", "/api/v1/brokers/broker-a/write-perm", "").wantStatus(t, 200).decode(t, &w)
	if q, _ := e.reg.Snapshot().Topic("TBW102").Queue("broker-a"); q.Perm != 7 {
		t.Errorf("restored to %d, %+v, want perm 7", q.Perm, w)
	}
	e.admin("PUT", "/api/v1/brokers/broker-a/write-perm?mode=rw", "").wantStatus(t, 200)
	if q, _ := e.reg.Snapshot().Topic("TBW102").Queue("broker-a"); q.Perm != 6 {
		t.Errorf("read and write is %d, want 6", q.Perm)
	}
	e.admin("PUT", "/api/v1/brokers/broker-a/write-perm?mode=x", "").wantProblem(t, 400, "validation-failed")
	e.admin("DELETE", "/api/v1/brokers/nobody/write-perm", "").wantProblem(t, 404, "broker-not-found")
}

// The response for a topic names the brokers that no longer list it.
func TestUnlistedTopic(t *testing.T) {
	now := time.Now().Add(-time.Hour)
	e := newEnv(t, func(d *Deps) { d.Registry = registry.New(registry.Options{Now: func() time.Time { return now }}) })
	e.register(registry.MemberInfo{Cluster: "C", Name: "b", Addr: "h:1", Timeout: time.Hour}, "Kept", "Left")
	for range 2 {
		now = now.Add(90 * time.Second) // a broker may take this long to register all its topics
		e.register(registry.MemberInfo{Cluster: "C", Name: "b", Addr: "h:1", Timeout: time.Hour}, "Kept")
	}
	for topic, want := range map[string]bool{"Kept": false, "Left": true} {
		var out api.Topic
		e.get("/api/v1/topics/"+topic).wantStatus(t, 200).decode(t, &out)
		if out.Brokers[0].Unlisted != want {
			t.Errorf("%s: %+v, want Unlisted = %t", topic, out, want)
		}
		var why api.Explanation
		e.get("/api/v1/topics/"+topic+"/route/explain").wantStatus(t, 200).decode(t, &why)
		if got := slices.ContainsFunc(why.Brokers[0].Notes, func(n api.Note) bool { return n.Code == "unlisted" }); got != want {
			t.Errorf("%s: %+v, want the note unlisted: %t", topic, why, want)
		}
	}
}

func TestListingIsForThoseWithACredential(t *testing.T) {
	rules := registry.DefaultRules()
	rules.EnableAllTopicList = false
	e := newEnv(t, func(d *Deps) { d.Registry = registry.New(registry.Options{Rules: &rules}) })
	e.get("/api/v1/topics").wantProblem(t, 403, "listing-disabled")
	rules.EnableAllTopicList, rules.EnableTopicList = true, false
	e.reg.SetRules(rules, nil, registry.Cause{})
	e.broker("broker-a", 0, "10.0.0.1:10911", "T", "Orders")
	e.get("/api/v1/topics").wantProblem(t, 403, "listing-disabled")
	for _, path := range []string{"routes?match=T"} {
		e.get("/api/v1/"+path).wantProblem(t, 403, "listing-disabled")
	}
	if p := e.get("/api/v1/topics/Order").wantProblem(t, 404, "topic-not-found"); p.Suggestions != nil || strings.Contains(p.Detail, "Did you mean") {
		t.Errorf("a name that may not be listed is proposed: %+v", p)
	}
	e.admin("GET", "/api/v1/topics", "").wantStatus(t, 200)
	e.get("/api/v1/topics/T").wantStatus(t, 200)
	e.get("/api/v1/routes?topic=T").wantStatus(t, 200)
}

func TestNamesInPaths(t *testing.T) {
	e := newEnv(t)
	odd := []string{"%RETRY%a_b", "%DLQ%a|b", "a b", "中文主题", "a+b", "a;b", "a?b#c", "%41", "~x", "a%2Fb"}
	e.broker("broker-a", 0, "10.0.0.1:10911", odd...)
	for _, n := range odd {
		var topic api.Topic
		e.get("/api/v1/topics/"+url.PathEscape(n)).wantStatus(t, 200).decode(t, &topic)
		if topic.Topic != n {
			t.Errorf("asked for %q, got %q", n, topic.Topic)
		}
		// The same with every byte escaped, for which the router uses the raw path.
		all := ""
		for _, b := range []byte(n) {
			all += fmt.Sprintf("%%%02X", b)
		}
		e.get("/api/v1/topics/"+all).wantStatus(t, 200).decode(t, &topic)
		if topic.Topic != n {
			t.Errorf("asked for %q escaped, got %q", n, topic.Topic)
		}
		var l api.RouteList
		e.get("/api/v1/routes?topic="+url.QueryEscape(n)).wantStatus(t, 200).decode(t, &l)
		if len(l.Items) != 1 || l.Items[0].Topic != n {
			t.Errorf("by query: got %+v, want only %q", l.Items, n)
		}
	}
	for path, part := range map[string]string{
		"/api/v1/topics/%00": "topic", "/api/v1/topics/a%0Ab/route": "topic",
		"/api/v1/topics/%FF": "topic", "/api/v1/brokers/b/members/x": "brokerId",
	} {
		if path == "/api/v1/brokers/b/members/x" {
			path = "/api/v1/brokers/broker-a/members/x"
		}
		p := e.get(path).wantProblem(t, 400, "malformed-path")
		if len(p.Errors) != 1 || p.Errors[0].Parameter != part {
			t.Errorf("%s: %+v, want one error at %s", path, p, part)
		}
	}
}

// A topic without a route is explained by the history: which broker had it, and why it is gone.
func TestExplainLostTopic(t *testing.T) {
	e := newEnv(t)
	explain := func(topic string) string {
		t.Helper()
		var x api.Explanation
		e.get("/api/v1/topics/"+topic+"/route/explain").wantStatus(t, 200).decode(t, &x)
		out := ""
		for _, n := range x.Notes {
			out += n.Code + ": " + stamp.ReplaceAllString(n.Detail, "TIME") + "\n"
		}
		return out
	}
	e.broker("broker-a", 0, "10.0.0.1:10911", "T", "Shared")
	e.broker("broker-b", 0, "10.0.0.2:10911", "Shared")
	e.reg.DeleteTopic("T", "", registry.Cause{Action: "deleteTopicInNamesrv", Actor: "10.0.0.9:4711"})
	if got, want := explain("T"), "topic-removed: It was removed from broker broker-a at TIME: deleteTopicInNamesrv by 10.0.0.9:4711.\n"+
		"still-listed: Broker broker-a listed it in its latest registrations: the next one restores it, unless it was deleted on the broker too.\n"; got != want {
		t.Errorf("a deleted topic:\n%s\nwant %s", got, want)
	}
	if _, err := e.reg.Unregister("DefaultCluster", "broker-a", "10.0.0.1:10911", 0, registry.Cause{Action: "unregisterBroker", Actor: "10.0.0.1:5"}); err != nil {
		t.Fatal(err)
	}
	const left = "broker-left: Broker broker-a had the topic and went offline at TIME: shut down.\n"
	if got := explain("Shared"); got != left {
		t.Errorf("a topic that another broker has:\n%s\nwant %s", got, left)
	}
	if _, _, err := e.reg.PutKV(registry.OrderNamespace, "Shared", "broker-a:4;broker-b:4;broker-c:4", registry.KVCondition{}, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	if got, want := explain("Shared"), left+
		"order-conf-broker-missing: The order configuration lists broker broker-a, which went offline at TIME: shut down.\n"+
		"order-conf-broker-missing: The order configuration lists broker broker-c, which is not registered.\n"+
		"order-conf-not-carried: The topic has an order configuration, but orderMessageEnable is off.\n"; got != want {
		t.Errorf("with an order configuration:\n%s\nwant %s", got, want)
	}
	if _, err := e.reg.Unregister("DefaultCluster", "broker-b", "10.0.0.2:10911", 0, registry.Cause{Action: "unregisterBroker", Actor: "10.0.0.2:5"}); err != nil {
		t.Fatal(err)
	}
	if got := explain("Shared"); !strings.HasPrefix(got, left+"broker-left: Broker broker-b had the topic and went offline at TIME: shut down.\n") {
		t.Errorf("after the last broker:\n%s\nwant broker-left notes for both brokers", got)
	}
	var x api.Explanation
	e.get("/api/v1/topics/Shared/route/explain").wantStatus(t, 200).decode(t, &x)
	if len(x.Brokers) != 2 || x.Brokers[0].BrokerName != "broker-a" || len(x.Brokers[0].Gone) != 1 || x.Brokers[1].Gone[0].BrokerAddr != "10.0.0.2:10911" {
		t.Errorf("the brokers that left: %+v, want broker-a and broker-b with their gone members", x.Brokers)
	}
	e.admin("PUT", "/api/v1/brokers/bridge/members/0", `{"clusterName":"C","brokerAddr":"10.0.0.3:1","topicConfigTable":{"Bridged":{"readQueueNums":1,"writeQueueNums":1}}}`).wantStatus(t, 201)
	e.admin("DELETE", "/api/v1/brokers/bridge/members/0", "").wantStatus(t, 204)
	if got, want := explain("Bridged"), "broker-left: Broker bridge had the topic and went offline at TIME: shut down.\n"; got != want {
		t.Errorf("after the service that had it:\n%s\nwant %s", got, want)
	}
	e.get("/api/v1/topics/Never/route/explain").wantProblem(t, 404, "topic-not-found")
	e.broker("broker-d", 0, "10.0.0.4:10911", "Shared2")
	for _, path := range []string{"", "/route"} {
		p := e.get("/api/v1/topics/Shared"+path).wantProblem(t, 404, "topic-not-found")
		if got := stamp.ReplaceAllString(p.Detail, "TIME"); got != "No registered broker has topic Shared. Broker broker-a had the topic and went offline at TIME: shut down." {
			t.Errorf("%s: %s, want it to say that broker-a had the topic and shut down", path, got)
		}
	}
}

// Only some queues of an ordered topic are writable, but producers select every queue in its order configuration.
func TestOrderedTopicThatFailsInPart(t *testing.T) {
	e := newEnv(t)
	rules := e.reg.Snapshot().Rules()
	rules.OrderMessageEnable = true
	e.reg.SetRules(rules, []registry.ConfigChange{{Key: "orderMessageEnable"}}, registry.Cause{})
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	if _, _, err := e.reg.PutKV(registry.OrderNamespace, "T", "broker-a:4;broker-b:4", registry.KVCondition{}, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"route?format=text", "route/explain"} {
		if a := e.get("/api/v1/topics/T/"+path).wantStatus(t, 200); !strings.Contains(string(a.body), orderConfFailsNote) {
			t.Errorf("%s: %s, want the note %q", path, a.body, orderConfFailsNote)
		}
	}
}

var stamp = regexp.MustCompile(`\d{4}-\S+(Z|[+-]\d\d:\d\d)`)
