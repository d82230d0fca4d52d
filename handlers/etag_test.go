package handlers

import (
	"strings"
	"testing"
	"time"

	"fingerpost/registry"
)

// twoNodes returns servers with equal content, which they got at different times and by different changes.
func twoNodes(t *testing.T) (first, second *env) {
	first = newEnv(t)
	first.broker("a", 0, "127.0.0.1:1", "T", "U")
	first.broker("b", 0, "127.0.0.1:2", "T")
	first.admin("PUT", memberPath, bridge).wantStatus(t, 201)
	first.admin("PUT", v1+"/kv/n/k", `{"value":"v"}`).wantStatus(t, 201)
	first.reg.WipeWritePerm("b", registry.Cause{Actor: "one"})

	later := registry.New(registry.Options{Now: func() time.Time { return time.Now().Add(time.Second) }})
	second = newEnv(t, func(d *Deps) { d.Registry = later })
	second.admin("PUT", v1+"/kv/n/k", `{"value":"old"}`).wantStatus(t, 201)
	second.admin("PUT", v1+"/kv/n/k", `{"value":"v"}`).wantStatus(t, 200)
	second.admin("PUT", memberPath, strings.ReplaceAll(bridge, "4", "5")).wantStatus(t, 201)
	second.admin("PUT", memberPath, bridge).wantStatus(t, 200)
	second.broker("b", 0, "127.0.0.1:2", "T")
	second.reg.WipeWritePerm("b", registry.Cause{Actor: "another"})
	second.broker("a", 0, "127.0.0.1:1", "U", "T")
	return first, second
}

func TestEqualContentHasOneETag(t *testing.T) {
	first, second := twoNodes(t)
	for _, path := range []string{
		"/topics/T/route", "/topics/T/route?format=text", "/topics/U/route/explain", "/routes?match=*", "/topics", "/topics/T",
		"/cluster-info", "/clusters", "/clusters/DefaultCluster", "/brokers", "/brokers/b", "/brokers/bridge-1",
		"/brokers/a/members/0", "/brokers/bridge-1/members/0", "/kv", "/kv/n", "/kv/n/k",
		"/brokers/a/topics", "/digest?perTopic&format=ndjson",
	} {
		if a := second.get(v1+path, ifNoneMatch, first.etag(v1+path)); a.StatusCode != 304 {
			t.Errorf("%s has another ETag on the second node:\n%s\n%s", path, first.get(v1+path), a)
		}
	}
	second.get(v1+"/config", ifNoneMatch, first.etag(v1+"/config")).wantStatus(t, 200)
}

func TestAnETagServesAWriteOnAnotherNode(t *testing.T) {
	for _, x := range []struct{ read, method, suffix, body string }{
		{read: memberPath, method: "PUT", body: strings.ReplaceAll(bridge, "4", "5")},
		{read: v1 + "/topics/T", method: "DELETE", suffix: "/brokers/a"},
		{read: v1 + "/brokers/a", method: "DELETE", suffix: "/write-perm"},
		{read: v1 + "/kv/n/k", method: "PUT", body: `{"value":"w"}`},
	} {
		first, second := twoNodes(t)
		etag := first.etag(x.read)
		second.admin(x.method, x.read+x.suffix, x.body, ifMatch, etag).wantStatus(t, 200)
		second.admin(x.method, x.read+x.suffix, x.body, ifMatch, etag).wantProblem(t, 412, "precondition-failed")
	}
}

func TestADataVersionThatWasSentIsContent(t *testing.T) {
	e := newEnv(t)
	withCounter := func(n string) string { return `{"dataVersion":{"counter":` + n + `},` + bridge[1:] }
	etag := e.admin("PUT", memberPath, withCounter("1")).wantStatus(t, 201).Header.Get("Etag")
	list := e.etag(v1 + "/brokers")
	e.admin("PUT", memberPath, withCounter("2"), ifMatch, etag).wantStatus(t, 200)
	e.admin("PUT", memberPath, withCounter("3"), ifMatch, etag).wantProblem(t, 412, "precondition-failed")
	e.get(v1+"/brokers", ifNoneMatch, list).wantStatus(t, 200)
}

func TestARevisionInIfMatchNoticesAChangeThatWasUndone(t *testing.T) {
	for path, change := range map[string]func(e *env, n int32){
		v1 + "/kv/n/k":   func(e *env, n int32) { e.admin("PUT", v1+"/kv/n/k", `{"value":"`+strings.Repeat("v", int(n))+`"}`) },
		v1 + "/topics/T": func(e *env, n int32) { e.declare("T", "a", n) },
	} {
		e := newEnv(t)
		e.broker("a", 0, "127.0.0.1:1", "U")
		var before, after struct{ Revision string }
		change(e, 1)
		e.get(path).decode(t, &before)
		change(e, 2)
		change(e, 1)
		e.get(path).decode(t, &after)
		e.admin("DELETE", path, "", ifMatch, `"`+before.Revision+`"`).wantProblem(t, 412, "precondition-failed")
		if a := e.admin("DELETE", path, "", ifMatch, `"`+after.Revision+`"`); a.StatusCode >= 300 {
			t.Errorf("%s with its current revision: %s, want success", path, a)
		}
	}
}

func TestReadsObeyIfMatch(t *testing.T) {
	e := newPopulatedEnv(t)
	for _, x := range examples {
		if !strings.HasPrefix(x.op, "GET "+v1) || strings.HasSuffix(x.op, "/watch") {
			continue
		}
		x.headers = []string{ifMatch, `"other"`}
		e.sendExample(x, "admin").wantProblem(t, 412, "precondition-failed")
		x.headers = []string{ifMatch, "*"}
		e.sendExample(x, "admin").wantStatus(t, 200)
	}
	const route = v1 + "/topics/Orders/route"
	etag := e.etag(route)
	e.get(route, ifMatch, etag).wantStatus(t, 200)
	e.get(route+"?wait=300s", ifMatch, `"other"`, ifNoneMatch, etag).wantProblem(t, 412, "precondition-failed")
	e.get(v1+"/topics/none/route", ifMatch, etag).wantProblem(t, 404, "topic-not-found")
}

func TestETagsOfCompressingProxiesMatch(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "Orders")
	for _, path := range []string{"/topics/Orders/route", "/topics/Orders", "/topics?format=text"} {
		unclosed := strings.TrimSuffix(e.get(v1+path).wantStatus(t, 200).Header.Get("ETag"), `"`)
		for suffix, status := range map[string]int{"-gzip": 304, "-br": 304, "-zstd": 304, "-other": 200} {
			e.get(v1+path, ifNoneMatch, unclosed+suffix+`"`).wantStatus(t, status)
		}
		e.get(v1+path, ifMatch, unclosed+`-gzip"`).wantStatus(t, 200)
	}
}

func TestETagsDoNotChangeWithTimeAlone(t *testing.T) {
	e, _ := twoNodes(t)
	for _, path := range []string{"/version", "/export", "/brokers", "/clusters", "/topics", "/config", "/whoami"} {
		before := e.etag(v1+path, "Authorization", "Bearer "+e.token)
		time.Sleep(2 * time.Millisecond) // responses give durations in whole milliseconds
		if after := e.etag(v1+path, "Authorization", "Bearer "+e.token); after != before {
			t.Errorf("%s has the ETag %s, want it to stay %s", path, after, before)
		}
	}
}
