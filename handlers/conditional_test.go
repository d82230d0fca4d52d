package handlers

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

func (e *env) etag(path string, headers ...string) string {
	e.t.Helper()
	return e.get(path, headers...).wantStatus(e.t, 200).Header.Get("Etag")
}

func TestEveryReadIsConditional(t *testing.T) {
	e := newPopulatedEnv(t)
	for _, x := range examples {
		if !strings.HasPrefix(x.op, "GET "+v1) || strings.HasSuffix(x.op, "/watch") {
			continue
		}
		x.headers = []string{ifNoneMatch, "*"}
		a := e.sendExample(x, "admin")
		if a.StatusCode != 304 || a.Header.Get("Etag") == "" || a.Header.Get("Vary") != "Accept, Accept-Encoding, Accept-Language" {
			t.Errorf("%s: %s %v, want 304 with ETag and Vary", x.path, a.Status, a.Header)
		}
		x.headers = []string{ifNoneMatch, `"other"`}
		e.sendExample(x, "admin").wantStatus(t, 200)
	}
	e.get(v1+"/topics/none", ifNoneMatch, "*").wantProblem(t, 404, "topic-not-found")
}

func TestLongPollsEndOnlyWithTheirOwnChange(t *testing.T) {
	move := func(e *env) {
		e.admin("PUT", memberPath, strings.NewReplacer("10.0.0.9", "10.0.0.8", "4", "5", `{"cl`, `{"zoneName":"z","cl`).Replace(bridge)).wantStatus(e.t, 200)
	}
	setKey := func(e *env) { e.admin("PUT", v1+"/kv/n/k", `{"value":"longer"}`).wantStatus(e.t, 200) }
	for path, change := range map[string]func(*env){
		"/routes?topic=T&": move, "/topics?": move, "/topics/T?": move, "/topics/T/route?": move, "/topics/T/route?format=text&": move,
		"/brokers?": move, "/brokers/bridge-1?": move, "/brokers/bridge-1/members/0?": move,
		"/clusters?": move, "/clusters/DefaultCluster?": move, "/cluster-info?": move, "/brokers/bridge-1/topics?": move,
		"/kv?": setKey, "/kv/n?": setKey, "/kv/n/k?": setKey,
	} {
		t.Run(path, func(t *testing.T) {
			e := newEnv(t)
			e.admin("PUT", memberPath, bridge).wantStatus(t, 201)
			e.admin("PUT", v1+"/kv/n/k", `{"value":"v"}`).wantStatus(t, 201)
			before := e.etag(v1 + path)

			e.admin("POST", memberPath+"/heartbeat", "").wantStatus(t, 200)
			e.admin("PUT", v1+"/kv/n/k", `{"value":"v"}`).wantStatus(t, 200)
			if strings.HasPrefix(path, "/kv") {
				move(e)
			} else {
				setKey(e)
			}
			e.get(v1+path, ifNoneMatch, `"other", `+before).wantStatus(t, 304)

			done := make(chan *testResponse, 1)
			go func() { done <- e.get(v1+path+"wait=300s", ifNoneMatch, before) }()
			e.awaitLongPolls(1)
			change(e)
			if after := (<-done).wantStatus(t, 200).Header.Get("Etag"); after == before || after != e.etag(v1+path) {
				t.Errorf("the ETag was %s, and is %s, want a new ETag that equals that of a fresh read", before, after)
			}
		})
	}
}

func TestFormsHaveTheirOwnETags(t *testing.T) {
	e := newPopulatedEnv(t)
	for _, path := range []string{"/topics", "/topics/Orders/route", "/kv/ORDER_TOPIC_CONFIG/Orders", "/config", "/overview"} {
		json, text := e.etag(v1+path), e.etag(v1+path, "Accept", "text/plain")
		e.get(v1+path, ifNoneMatch, json, "Accept", "text/plain").wantStatus(t, 200)
		e.get(v1+path, ifNoneMatch, text).wantStatus(t, 200)
		e.get(v1+path, ifNoneMatch, text, "Accept", "text/plain", "Accept-Language", "zh").wantStatus(t, 200)
	}
}

func TestEveryWriteIsConditional(t *testing.T) {
	ops := newEnv(t, withConsole).h.server.Operations()
	for _, x := range examples {
		i := slices.IndexFunc(ops, func(o *httpapi.Operation) bool { return o.Method+" "+o.Pattern == x.op })
		if ops[i].Action == "" {
			continue
		}
		e := newPopulatedEnv(t)
		before := e.reg.Snapshot().Revision
		for _, wrong := range []string{`"other"`, `"` + e.reg.Epoch() + `.999"`, `""`, ","} {
			e.do(ops[i].Method, x.path, x.body, "Authorization", "Bearer "+tokenOf("admin"), ifMatch, wrong).wantProblem(t, 412, "precondition-failed")
		}
		if e.reg.Snapshot().Revision != before {
			t.Errorf("%s changed the registry despite a wrong ETag", x.op)
		}
	}
}

func TestAnETagServesOneWrite(t *testing.T) {
	for _, x := range []struct{ read, method, suffix, body string }{
		{read: memberPath, method: "PUT", body: strings.ReplaceAll(bridge, "4", "5")},
		{read: memberPath, method: "DELETE"},
		{read: memberPath, method: "PATCH", body: `{"zoneName":"z"}`},
		{read: v1 + "/topics/T", method: "PUT", suffix: "/brokers/bridge-1", body: `{"readQueueNums":1,"writeQueueNums":1,"perm":6}`},
		{read: v1 + "/topics/T", method: "DELETE"},
		{read: v1 + "/topics/T", method: "DELETE", suffix: "/brokers/bridge-1"},
		{read: v1 + "/brokers/bridge-1", method: "DELETE", suffix: "/write-perm"},
		{read: v1 + "/kv/n/k", method: "PUT", body: `{"value":"w"}`},
		{read: v1 + "/config", method: "PATCH", body: `{"scanNotActiveBrokerInterval":6000}`},
	} {
		e := newEnv(t)
		e.admin("PUT", memberPath, bridge, ifMatch, "*").wantProblem(t, 412, "precondition-failed")
		e.admin("PUT", memberPath, bridge, ifNoneMatch, "*").wantStatus(t, 201)
		e.admin("PUT", v1+"/kv/n/k", `{"value":"v"}`).wantStatus(t, 201)
		e.admin(x.method, x.read+x.suffix, x.body, ifNoneMatch, "*").wantProblem(t, 412, "precondition-failed")
		etag := e.etag(x.read + "?format=text")
		var succeeded atomic.Int32
		var wg sync.WaitGroup
		for range 8 {
			wg.Go(func() {
				if a := e.admin(x.method, x.read+x.suffix, x.body, ifMatch, `"other", `+etag); a.StatusCode < 300 {
					succeeded.Add(1)
				} else if a.StatusCode != 412 {
					t.Errorf("%+v: %s, want success or 412", x, a)
				}
			})
		}
		if wg.Wait(); succeeded.Load() != 1 {
			t.Errorf("%+v: %d writes succeeded, want 1", x, succeeded.Load())
		}
	}
}

func TestBrokerETagCoversItsTopics(t *testing.T) {
	e := newEnv(t)
	e.admin("PUT", memberPath, bridge).wantStatus(t, 201)
	etag := e.etag(v1 + "/brokers/bridge-1")
	e.admin("PUT", memberPath, strings.Replace(bridge, `"T"`, `"U"`, 1)).wantStatus(t, 200)
	e.admin("DELETE", v1+"/brokers/bridge-1/write-perm", "", ifMatch, etag).wantProblem(t, 412, "precondition-failed")
}

func TestPreconditionsAreCheckedWithTheWrite(t *testing.T) {
	var meanwhile func()
	e := newEnv(t, func(d *Deps) {
		d.HasRoom = func(int, func() bool) bool { meanwhile(); return true }
	})
	meanwhile = func() {
		e.register(registry.MemberInfo{Cluster: "DefaultCluster", Name: "bridge-1", Addr: "10.0.0.1:1", Timeout: hangTimeout}, "U")
	}
	e.admin("PUT", memberPath+"?takeover", bridge, ifNoneMatch, "*").wantProblem(t, 412, "precondition-failed")
}

func TestParametersAreCheckedOnAnEmptyNode(t *testing.T) {
	e := newEnv(t, withConsole)
	values := strings.NewReplacer("{brokerId}", "0", "{", "", "}", "")
	doc, err := description()
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range Operations() {
		for name := range strings.FieldsSeq(o.Params) {
			each := doc.Paths.Value(o.Pattern).GetOperation(o.Method).Parameters.GetByInAndName("query", name).Schema.Value
			if each.Items != nil {
				each = each.Items.Value
			}
			if isFreeText := each.Type.Is("string") && each.Enum == nil; isFreeText && name != "wait" || !strings.HasPrefix(o.Pattern, v1) {
				continue
			}
			a := e.admin(o.Method, fmt.Sprintf("%s?%s=banana", values.Replace(o.Pattern), name), "")
			if a.StatusCode != http.StatusBadRequest || !strings.Contains(string(a.body), `"parameter":"`+name+`"`) {
				t.Errorf("%s %s with %s=banana: %s, want 400 that names the parameter", o.Method, o.Pattern, name, a)
			}
		}
	}
}
