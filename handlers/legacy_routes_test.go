package handlers

//lint:file-ignore SA1019 These are the tests of the deprecated methods.

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

const fullRegistration = `{"clusterName":"C","brokerAddr":"127.0.0.1:1","haServerAddr":"127.0.0.1:2","zoneName":"z",
	"filterServerList":["127.0.0.1:3"],"dataVersion":{"stateVersion":1,"timestamp":2,"counter":3},
	"topicConfigTable":{"A":{"readQueueNums":4,"writeQueueNums":2},
	"B":{"readQueueNums":1,"writeQueueNums":1,"order":true,"attributes":{"message.type":"FIFO"}}}}`

// The hashes are those that release 0.1.0 returns after the same requests.
func TestDigestsEqualThoseOfTheFirstRelease(t *testing.T) {
	e := newEnv(t)
	c, ctx := e.client(), t.Context()
	e.admin("PUT", memberPath, fullRegistration).wantStatus(t, 201)
	e.admin("PUT", v1+"/kv/n/k", `{"value":"v"}`).wantStatus(t, 201)
	expectEqual(t, "all", must(c.Digest(ctx, api.Read{}))(t).All, "db7a8b64872f7d49")
	expectEqual(t, "broker", must(c.Broker(ctx, "bridge-1", api.Read{}))(t).Digest, "24f45f41f4e467b9")
	routes := []api.TopicDigest{{Topic: "A", Digest: "00856afcf064e237"}, {Topic: "B", Digest: "671df7df5413d752"}}
	expectEqual(t, "routes", must(c.TopicDigests(ctx, api.Read{}))(t), routes)
	must(c.WipeWritePerm(ctx, "bridge-1", api.Apply))(t)
	expectEqual(t, "after a wipe", must(c.Digest(ctx, api.Read{}))(t).All, "8741d81016673449")
}

func TestPatchMember(t *testing.T) {
	e := newEnv(t)
	e.admin("PATCH", memberPath, `{}`).wantProblem(t, 404, "member-not-found")
	e.admin("PUT", memberPath, fullRegistration).wantStatus(t, 201)
	const patch = `{"brokerAddr":"127.0.0.1:9","zoneName":null,"topicConfigTable":{"A":null,"B":{"perm":4}}}`
	before := e.reg.Snapshot()
	e.admin("PATCH", memberPath+"?dryRun", patch).wantStatus(t, 200)
	for _, invalid := range []string{
		`{"brokerAddr":null}`,
		`{"topicConfigTable":{"New":{"perm":4}}}`,
		`{"topicConfigTable":{"A":{"perm":99}}}`,
		`{"topicConfigTable":{"a b":{"readQueueNums":1,"writeQueueNums":1}}}`,
	} {
		e.admin("PATCH", memberPath, invalid).wantProblem(t, 400, "validation-failed")
	}
	expectEqual(t, "revision", e.reg.Snapshot().Revision, before.Revision)

	e.admin("PATCH", memberPath, patch).wantStatus(t, 200)
	after := e.reg.Snapshot()
	m := after.Member("bridge-1", 0)
	expectEqual(t, "member", []string{m.Addr, m.HAAddr, m.Zone}, []string{"127.0.0.1:9", "127.0.0.1:2", ""})
	expectEqual(t, "filter servers", after.Group("bridge-1").Members[0].Filters, []string{"127.0.0.1:3"})
	expectEqual(t, "topics", after.TopicNames(), []string{"B"})
	want, _ := before.Registered("bridge-1", "B")
	want.Perm = 4
	got, _ := after.Registered("bridge-1", "B")
	expectEqual(t, "topic", got, want)
}

func TestConcurrentPatchesAreAllApplied(t *testing.T) {
	e := newEnv(t)
	e.admin("PUT", memberPath, bridge).wantStatus(t, 201)
	c, one := e.client(), new(int32(1))
	var wg sync.WaitGroup
	for i := range 32 {
		wg.Go(func() {
			topics := map[string]*api.TopicConfigPatch{fmt.Sprint("T", i): {ReadQueueNums: one, WriteQueueNums: one}}
			if _, err := c.Patch(t.Context(), "bridge-1", 0, api.MemberPatch{TopicConfigTable: topics}, api.Write{}); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	expectEqual(t, "topics", e.reg.Snapshot().TopicCount(), 33)
}

func TestPatchKeepsToTheRegistrarsGrant(t *testing.T) {
	e := newEnv(t, withTokens("owner registrar bridge-* T*", "other registrar *"))
	e.broker("broker-a", 0, "10.0.0.1:10911")
	e.token = tokenOf("owner")
	e.admin("PUT", memberPath, bridge).wantStatus(t, 201)
	e.admin("PATCH", memberPath, `{"topicConfigTable":{"Orders":{"readQueueNums":1,"writeQueueNums":1}}}`).wantProblem(t, 403, "forbidden")
	e.admin("PATCH", v1+"/brokers/broker-a/members/0", `{}`).wantProblem(t, 403, "forbidden")
	e.token = tokenOf("other")
	e.admin("PATCH", memberPath, `{}`).wantProblem(t, 409, "member-held-by-other")
	e.admin("PATCH", v1+"/brokers/broker-a/members/0", `{}`).wantProblem(t, 409, "member-held-by-remoting")
}

func TestTopicsOfOneBroker(t *testing.T) {
	e := newEnv(t)
	e.broker("a", 0, "10.0.0.1:10911", "Orders")
	e.broker("b", 0, "10.0.0.2:10911", "Elsewhere")
	c, ctx := e.client(), t.Context()
	readOnly := api.QueueSpec{ReadQueueNums: new(int32(3)), WriteQueueNums: new(int32(3)), Perm: new(int32(4))}
	must(c.PutTopicPart(ctx, "Dry", "a", readOnly, api.DryRun))(t)
	must(c.PutTopicPart(ctx, "New", "a", readOnly, api.Apply))(t)
	list := must(c.BrokerTopics(ctx, "a", api.List{Limit: 1}))(t)
	expectEqual(t, "page", []any{list.Total, list.Next, list.Items[0].PermText}, []any{3, "New", "R--"})
	expectEqual(t, "writable", must(c.WritePerm(ctx, "a"))(t).WritableTopicCount, 2)

	const writePerm = v1 + "/brokers/a/write-perm"
	e.admin("DELETE", writePerm, "", ifMatch, e.etag(writePerm)).wantStatus(t, 200)
	expectEqual(t, "permission", must(c.WritePerm(ctx, "a"))(t).WritePerm, "wiped")
	e.admin("PUT", v1+"/topics/a.b/brokers/a", string(httpapi.EncodeJSON(readOnly))).wantProblem(t, 400, "validation-failed")
}

func TestOnlyUnregisteredTopicsAreStale(t *testing.T) {
	var seconds atomic.Int64
	start := time.Now().Add(-time.Hour)
	e := newEnv(t, func(d *Deps) {
		d.Registry = registry.New(registry.Options{Now: func() time.Time { return start.Add(time.Duration(seconds.Load()) * time.Second) }})
	})
	c, ctx := e.client(), t.Context()
	register := func(topics ...string) {
		seconds.Add(30)
		e.broker("a", 0, "10.0.0.1:10911", topics...)
		e.broker("b", 0, "10.0.0.2:10911", topics...)
	}
	register("Live", "Old", "Back")
	register("Partial")
	expectEqual(t, "after a partial registration", must(c.StaleTopics(ctx, api.StaleOptions{}))(t).Total, 0)
	for range 6 {
		register("Live")
		register("Partial")
	}
	first := must(c.StaleTopics(ctx, api.StaleOptions{List: api.List{Limit: 3}}))(t)
	rest := must(c.StaleTopics(ctx, api.StaleOptions{List: api.List{After: first.Next}}))(t)
	expectEqual(t, "last page", []any{rest.Total, rest.Items[0].Topic, rest.Items[0].BrokerName}, []any{4, "Old", "b"})
	expectEqual(t, "count", must(c.Stats(ctx))(t).StaleTopics["not-in-last-registration"], 4)

	const stale = v1 + "/stale-topics"
	etag := e.etag(stale)
	e.admin("DELETE", stale, "", ifMatch, etag).wantStatus(t, 200) // a dry run
	for _, nothing := range []string{"olderThan=2h", "topic=L*", "broker=c", "reason=no-master"} {
		e.admin("DELETE", stale+"?dryRun=false&"+nothing, "").wantStatus(t, 200)
	}
	e.admin("DELETE", stale+"?dryRun=false&olderThan=soon", "").wantProblem(t, 400, "validation-failed")
	register("Live", "Back")
	e.admin("DELETE", stale+"?dryRun=false", "", ifMatch, etag).wantProblem(t, 412, "precondition-failed")
	expectEqual(t, "deleted after its return", len(e.reg.DeleteUnlisted(map[string][]string{"a": {"Back"}}, registry.Cause{})), 0)
	expectEqual(t, "removed", len(must(c.DeleteStaleTopics(ctx, api.StaleFilter{}, api.Write{}))(t).Removed), 2)

	e.broker("a", 1, "10.0.0.3:10911")
	must(e.reg.Unregister("DefaultCluster", "a", "10.0.0.1:10911", 0, registry.Cause{}))(t)
	e.reg.WipeWritePerm("a", registry.Cause{})
	e.reg.WipeWritePerm("b", registry.Cause{})
	must(c.DeleteStaleTopics(ctx, api.StaleFilter{}, api.Write{}))(t)
	counts := map[string]int{"not-in-last-registration": 0, "no-master": 4, "read-only-everywhere": 0}
	expectEqual(t, "counts", must(c.Stats(ctx))(t).StaleTopics, counts)
	expectEqual(t, "topics", e.reg.Snapshot().TopicNames(), []string{"Back", "Live", "Partial", "TBW102"})
}

func TestWipedTopicsAreNotStale(t *testing.T) {
	e := formsEnv(t, false)
	e.reg.WipeWritePerm("a", registry.Cause{})
	e.reg.WipeWritePerm("b", registry.Cause{})
	for _, path := range []string{"/stale-topics", "/topics?stale=true"} {
		e.admin("GET", v1+path, "").wantStatus(t, 200).containsAll(t, `"total":1,`, "RMQ_SYS_mine") // registered as read-only
	}
}

func TestConflictsAreListed(t *testing.T) {
	e := newEnv(t)
	list := func(kinds ...string) (found []string) {
		for _, x := range must(e.client().Conflicts(t.Context(), api.ConflictOptions{Kinds: kinds, Active: true}))(t).Items {
			found = append(found, fmt.Sprintf("%s %s%s %d", x.BrokerName, x.Against, x.Code, x.Count))
		}
		return found
	}
	for i := range 4 {
		expectEqual(t, "before the third takeover", list(), nil)
		e.broker("bridge-1", 0, fmt.Sprintf("10.0.0.%d:1", i%2))
		e.broker(fmt.Sprint("b", i%2), 0, "10.0.0.5:1")
	}
	e.admin("PUT", memberPath, bridge).wantProblem(t, 409, "member-held-by-remoting")
	e.register(registry.MemberInfo{Cluster: "Other", Name: "b1", ID: 1, Addr: "10.0.0.6:1", Timeout: hangTimeout})
	for kind, want := range map[string]string{
		"place-contested":      "bridge-1 10.0.0.0:1 3",
		"address-contested":    "b1 b0/0 3",
		"registration-refused": "bridge-1 member-held-by-remoting 1",
		"name-in-two-clusters": "b1 DefaultCluster 1",
	} {
		expectEqual(t, kind, list(kind), []string{want})
	}
}

func TestCheckPeerAndFilterDifferences(t *testing.T) {
	e := newEnv(t, withPeer(t, new(peer)))
	c, ctx := e.client(), t.Context()
	e.broker("a", 0, "10.0.0.1:10911")
	e.broker("b", 0, "10.0.0.2:10911")
	checked := must(c.CheckPeer(ctx, "peer:9876"))(t)
	expectEqual(t, "differences", checked.Pending+checked.Differences, 2)
	e.awaitPeer("reachable", 2)
	total := func(o api.PeerDiffOptions) int { return must(c.PeerDiff(ctx, "peer:9876", o))(t).Total }
	expectEqual(t, "by broker", total(api.PeerDiffOptions{Brokers: []string{"b*"}}), 1)
	expectEqual(t, "by kind", total(api.PeerDiffOptions{Kinds: []string{"kv"}}), 0)
	expectEqual(t, "by topic", total(api.PeerDiffOptions{Topics: []string{"T*"}}), 0)
	expectEqual(t, "interval", must(c.Peers(ctx))(t).IntervalMillis, 10)
	e.admin("POST", v1+"/peers/other:1/check", "").wantProblem(t, 404, "peer-not-found")
}

func TestStatsAndProblemPages(t *testing.T) {
	e := newPopulatedEnv(t)
	e.token = tokenOf("viewer")
	c, ctx := e.client(), t.Context()
	stats := must(c.Stats(ctx))(t)
	expectEqual(t, "members", stats.Series["members"].Value, 2)
	expectEqual(t, "requests", stats.Series["httpRequests"].Value, 1)
	expectEqual(t, "retry topics", stats.TopicTypes["retry"], 1)
	expectEqual(t, "help", must(c.ProblemPage(ctx, "forbidden"))(t).Do,
		"GET /api/v1/whoami shows your role. Use another credential, or names that match its patterns.")
	expectEqual(t, "type", e.get("/problems/forbidden?format=html").Header.Get("Content-Type"), "text/html; charset=utf-8")
	e.get("/problems/none").wantProblem(t, 404, "no-such-endpoint")
}

func TestLegacyListsOfTopicsCanBeDisabled(t *testing.T) {
	e := newPopulatedEnv(t)
	rules := registry.DefaultRules()
	rules.EnableTopicList = false
	e.reg.SetRules(rules, nil, registry.Cause{})
	for _, path := range []string{"/brokers/broker-a/topics", "/stale-topics", "/digest?perTopic"} {
		e.get(v1+path).wantProblem(t, 403, "listing-disabled")
	}
}

func TestMirrorRefusesLegacyWrites(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Mirrored = true })
	for method, path := range map[string]string{
		"PATCH": "/brokers/a/members/0", "PUT": "/topics/T/brokers/a", "DELETE": "/stale-topics", "POST": "/heartbeats",
	} {
		e.admin(method, v1+path, "{}").wantProblem(t, 403, "read-only")
	}
}

func TestDeprecatedOperationsAreMarkedAndHidden(t *testing.T) {
	e := newEnv(t)
	doc, index := must(description())(t), e.get("/").String()
	for _, o := range e.h.server.Operations() {
		line := fmt.Sprintf("%-6s %s\n", o.Method, o.Pattern)
		expectEqual(t, "deprecated: "+line, doc.Paths.Value(o.Pattern).GetOperation(o.Method).Deprecated, o.Deprecated)
		expectEqual(t, "in the index: "+line, strings.Contains(index, line), !o.Deprecated)
	}
}
