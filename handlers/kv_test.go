package handlers

import (
	"errors"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/registry"
)

func TestKV(t *testing.T) {
	e := newEnv(t)
	const path = "/api/v1/kv/ORDER_TOPIC_CONFIG/a%2Fb"
	var s api.KVSet
	e.broker("broker-a", 0, "10.0.0.1:10911", "Orders")
	e.broker("broker-b", 0, "10.0.0.2:10911", "Orders")
	a := e.admin("PUT", path, `{"value":"broker-a:4;broker-b:4"}`).wantStatus(t, 201)
	a.decode(t, &s)
	if !s.Created || s.Key != "a/b" || s.Value != "broker-a:4;broker-b:4" {
		t.Errorf("got %s, want the key a/b created with broker-a:4;broker-b:4", a)
	}
	e.admin("PUT", path, `{"value":"broker-a:1"}`, "If-None-Match", "*").wantProblem(t, 412, "precondition-failed")
	e.admin("PUT", path, `{"value":"broker-a:1"}`, "If-Match", `"`+e.reg.Epoch()+`.99"`).wantProblem(t, 412, "precondition-failed")
	e.admin("PUT", path, `{"value":"broker-a:1"}`, "If-Match", `"other.1"`).wantProblem(t, 412, "precondition-failed")
	e.admin("PUT", path, `{"value":"broker-a:1"}`, "If-Match", `nonsense`).wantProblem(t, 412, "precondition-failed")
	e.admin("PUT", "/api/v1/kv/n/new", `{"value":"broker-a:1"}`, "If-Match", `*`).wantProblem(t, 412, "precondition-failed")
	e.admin("PUT", path+"?dryRun=true", `{"value":"broker-a:1"}`, "If-None-Match", "*").wantProblem(t, 412, "precondition-failed")
	e.admin("PUT", path+"?dryRun=true", `{"value":"broker-a:1"}`).wantStatus(t, 200)
	b := e.admin("PUT", path, `{"value":"broker-a:2"}`, "If-Match", a.Header.Get("Etag")).wantStatus(t, 200)
	b.decode(t, &s)
	if s.Created {
		t.Errorf("got %s, want created to be false", b)
	}
	g := e.get(path).wantStatus(t, 200)
	if g.Header.Get("Etag") != b.Header.Get("Etag") {
		t.Error("the ETag of the answer is not that of the key")
	}
	if r := e.get(path+"?format=text").wantStatus(t, 200); string(r.body) != "broker-a:2" {
		t.Errorf("as text: %q, want broker-a:2", r.body)
	}
	var ns api.KVNamespaces
	e.get("/api/v1/kv").wantStatus(t, 200).decode(t, &ns)
	if len(ns.Items) != 1 || ns.Items[0] != (api.KVNamespace{Namespace: "ORDER_TOPIC_CONFIG", Keys: 1, Bytes: 13}) {
		t.Errorf("got %+v, want only ORDER_TOPIC_CONFIG, with 1 key and 13 bytes", ns)
	}
	var table api.KVTable
	e.get("/api/v1/kv/ORDER_TOPIC_CONFIG").wantStatus(t, 200).decode(t, &table)
	if table.Table["a/b"] != "broker-a:2" {
		t.Errorf("got %+v, want a/b = broker-a:2", table)
	}
	e.admin("DELETE", path+"?dryRun=true", "", "If-Match", a.Header.Get("Etag")).wantProblem(t, 412, "precondition-failed")
	e.admin("DELETE", path+"?dryRun=true", "").wantStatus(t, 204)
	e.admin("DELETE", path, "", "If-Match", a.Header.Get("Etag")).wantProblem(t, 412, "precondition-failed")
	e.admin("DELETE", path, "").wantStatus(t, 204)
	e.admin("DELETE", path, "").wantProblem(t, 404, "kv-not-found")
	e.get("/api/v1/kv/ORDER_TOPIC_CONFIG").wantStatus(t, 200)
}

// The limits of a value and of the table, and a failing disk.
func TestKVRefusals(t *testing.T) {
	t.Parallel()
	broken := false
	e := newEnv(t, func(d *Deps) {
		d.Registry = registry.New(registry.Options{KV: registry.KV{"n": {"old": "1"}}, SaveKV: func(registry.KV) error {
			if broken {
				return errors.New("/secret/path: no space left")
			}
			return nil
		}})
	})
	e.admin("PUT", "/api/v1/kv/n/k", `{"value":"`+strings.Repeat("x", 64<<10)+`"}`).wantProblem(t, 413, "body-too-large")
	e.admin("PUT", "/api/v1/kv/n/k", "x", "Content-Type", "text/html").wantProblem(t, 415, "unsupported-media-type")
	e.admin("PUT", "/api/v1/kv/n/"+strings.Repeat("k", 256), `{"value":"x"}`).wantProblem(t, 400, "malformed-path")
	// A key loaded at the start can also be changed conditionally.
	tag := e.get("/api/v1/kv/n/old").Header.Get("Etag")
	broken = true
	p := e.admin("PUT", "/api/v1/kv/n/old", `{"value":"2"}`, "If-Match", tag).wantProblem(t, 503, "not-saved")
	if strings.Contains(p.Detail, "secret") || !strings.Contains(e.log.String(), "no space left") {
		t.Errorf("the detail is %q, want the cause only in the log", p.Detail)
	}
	broken = false
	e.admin("PUT", "/api/v1/kv/n/old", `{"value":"2"}`, "If-Match", tag).wantStatus(t, 200)
	e.admin("PUT", "/api/v1/kv/n/old", `{"value":"3"}`, "If-Match", tag).wantProblem(t, 412, "precondition-failed")
}

func TestConfig(t *testing.T) {
	e := newEnv(t)
	a := e.get("/api/v1/config").wantStatus(t, 200)
	var c api.Config
	a.decode(t, &c)
	if c.Total != 2 || c.Items[1].Key != "scanNotActiveBrokerInterval" {
		t.Errorf("got %s, want 2 settings, scanNotActiveBrokerInterval last", a)
	}
	if text := e.get("/api/v1/config?format=text"); !strings.Contains(string(text.body), "\nkvConfigPath                 /var/lib/kv.json  default  -\n") {
		t.Errorf("as text: %s, want a row for kvConfigPath", text)
	}
	if text := e.get("/api/v1/config?match=*Broker*&format=text"); strings.Contains(string(text.body), "kvConfigPath") || !strings.Contains(string(text.body), "5000") {
		t.Errorf("a filter, as text: %s, want only scanNotActiveBrokerInterval", text)
	}
	var u api.ConfigUpdate
	e.admin("PATCH", "/api/v1/config?dryRun=true", `{"scanNotActiveBrokerInterval":7000}`).wantStatus(t, 200).decode(t, &u)
	if len(u.Applied) != 1 || !u.DryRun {
		t.Errorf("got %+v, want a dry run with 1 applied setting", u)
	}
	b := e.admin("PATCH", "/api/v1/config", `{"scanNotActiveBrokerInterval":7000}`, "If-Match", a.Header.Get("Etag")).wantStatus(t, 200)
	if b.Header.Get("Etag") != e.get("/api/v1/config").Header.Get("Etag") {
		t.Error("the ETag of the answer is not that of the settings")
	}
	e.admin("PATCH", "/api/v1/config", `{"scanNotActiveBrokerInterval":"1"}`, "If-Match", a.Header.Get("Etag")).wantProblem(t, 412, "precondition-failed")
	p := e.admin("PATCH", "/api/v1/config", `{"kvConfigPath":"/tmp/evil"}`).wantProblem(t, 403, "config-key-protected")
	if *p.Errors[0].Pointer != "/kvConfigPath" {
		t.Errorf("got %+v, want an error at /kvConfigPath", p)
	}
	e.admin("PATCH", "/api/v1/config", `{"nothing":1}`).wantProblem(t, 400, "validation-failed")
	e.admin("PATCH", "/api/v1/config", `{"scanNotActiveBrokerInterval":[1]}`).wantProblem(t, 400, "validation-failed")
	e.admin("PATCH", "/api/v1/config", `[1]`).wantProblem(t, 400, "validation-failed")
	if e.settings.values["kvConfigPath"] != "/var/lib/kv.json" || e.settings.values["scanNotActiveBrokerInterval"] != "7000" {
		t.Errorf("the settings are %v, want kvConfigPath unchanged and the interval 7000", e.settings.values)
	}
}

// An order configuration that would make producers choose queues that do not exist is refused
// before it is saved.
func TestWrongOrderConfigurations(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "Orders")
	for value, code := range map[string]string{
		"": "order-conf-malformed", "broker-a": "order-conf-malformed", "broker-a:x": "order-conf-malformed", "broker-a:-1": "order-conf-malformed",
		"broker-a:8;;": "order-conf-malformed", "broker-a:8;broker-z:4": "order-conf-broker-missing", "broker-a:9": "order-conf-queues",
		"broker-a:0": "order-conf-malformed", "broker-a:4;broker-a:4": "order-conf-malformed",
		"broker-a:8;": "", "broker-a:8": "", "broker-a:5": "", // listing fewer queues prepares for shrinking a topic
	} {
		a := e.admin("PUT", "/api/v1/kv/ORDER_TOPIC_CONFIG/Orders?dryRun=true", `{"value":"`+value+`"}`)
		if code == "" {
			a.wantStatus(t, 200)
		} else if p := a.wantProblem(t, 400, "validation-failed"); p.Errors[0].Code != code {
			t.Errorf("%q: %s, want the code %s", value, a, code)
		}
	}
	e.admin("PUT", "/api/v1/kv/ORDER_TOPIC_CONFIG/Later", `{"value":"broker-a:8"}`).wantStatus(t, 201)
	e.admin("PUT", "/api/v1/kv/other/Orders", `{"value":"anything"}`).wantStatus(t, 201)
}
