package handlers

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/testing/testenv"
)

// Invalid input returns a problem that names its location, and changes nothing.
func TestBadInput(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	const member = "/api/v1/brokers/bridge-1/members/0"
	body := func(s string) string { return `{"clusterName":"C","brokerAddr":"10.0.0.9:1",` + s + `}` }
	topic := func(s string) string { return body(`"topicConfigTable":{"T":` + s + `}`) }
	for _, x := range []struct {
		name, path, body string
		status           int
		code             string
		where            string // JSON pointer or parameter of the first field error
		says             string // text expected in the error's detail
	}{
		{"unknown field", member, body(`"zoneNam":"z"`), 400, "unknown-field", "/zoneNam", "use zoneName"},
		{"unknown field within", member, topic(`{"readQueueNums":1,"writeQueueNums":1,"prem":6}`), 400, "unknown-field", "/topicConfigTable/T/prem", ""},
		{"field of another level", member, topic(`{"clusterName":"C"}`), 400, "unknown-field", "/topicConfigTable/T/clusterName", ""},
		{"unknown field with escapes", member, body(`"DataVersion":{"a/\"":1}`), 400, "unknown-field", `/DataVersion/a~1"`, ""},
		{"wrong type in an array", member, body(`"filterServerList":["h:1",2]`), 400, "validation-failed", "/filterServerList/1", "a string"},
		{"array for an object", member, topic(`[1]`), 400, "validation-failed", "/topicConfigTable/T", "an object"},
		{"wrong attribute", member, topic(`{"attributes":{"a":"","b.c":{}}}`), 400, "validation-failed", "/topicConfigTable/T/attributes/b.c", "a string"},
		{"topic with brackets", member, body(`"topicConfigTable":{"[a]b[0]":{}}`), 400, "validation-failed", "/topicConfigTable/[a]b[0]", "letters"},
		{"another topicName", member, topic(`{"topicName":"U","readQueueNums":1,"writeQueueNums":1}`), 400, "validation-failed", "/topicConfigTable/T/topicName", "its key T"},
		{"trailing data", member, body(`"zoneName":"z"`) + "x", 400, "malformed-json", "-", "data after"},
		{"two values", member, body(`"zoneName":"z"`) + " {}", 400, "malformed-json", "-", "data after"},
		{"cut short", member, `{"clusterName":"C"`, 400, "malformed-json", "-", "incomplete"},
		{"broken syntax", member, `{"clusterName":C}`, 400, "malformed-json", "-", testenv.JSONError("C")},
		{"GBK, as from a Windows console", member, "{\"clusterName\":\"\xb6\xa9\xb5\xa5\",\"brokerAddr\":\"h:1\"}", 400, "malformed-json", "-", "UTF-8"},
		{"empty", member, ` `, 400, "malformed-json", "-", "empty"},
		{"an array", member, `[]`, 400, "validation-failed", "", "an object"},
		{"null", member, `null`, 400, "validation-failed", "/clusterName", "is required"},
		{"wrong type", member, body(`"enableActingMaster":"yes"`), 400, "validation-failed", "/enableActingMaster", "true or false"},
		{"wrong type within", member, topic(`{"readQueueNums":"8","writeQueueNums":8}`), 400, "validation-failed", "/topicConfigTable/T/readQueueNums", "a 32-bit integer, not string, near byte 89"},
		{"a fraction", member, topic(`{"readQueueNums":1.5,"writeQueueNums":8}`), 400, "validation-failed", "/topicConfigTable/T/readQueueNums", "a 32-bit integer"},
		{"beyond 32 bits", member, topic(`{"readQueueNums":99999999999,"writeQueueNums":8}`), 400, "validation-failed", "/topicConfigTable/T/readQueueNums", "32-bit"},
		{"out of range", member, topic(`{"readQueueNums":65537,"writeQueueNums":8}`), 400, "validation-failed", "/topicConfigTable/T/readQueueNums", "at most 65536, not 65537"},
		{"negative", member, topic(`{"readQueueNums":-1,"writeQueueNums":8}`), 400, "validation-failed", "/topicConfigTable/T/readQueueNums", "at least 0"},
		{"perm out of range", member, topic(`{"readQueueNums":1,"writeQueueNums":1,"perm":8}`), 400, "validation-failed", "/topicConfigTable/T/perm", "at most 7"},
		{"no queues", member, topic(`{"readQueueNums":0,"writeQueueNums":0}`), 400, "validation-failed", "/topicConfigTable/T", "at least one"},
		{"missing", member, `{"brokerAddr":"h:1"}`, 400, "validation-failed", "/clusterName", "is required"},
		{"missing within", member, topic(`{"writeQueueNums":1}`), 400, "validation-failed", "/topicConfigTable/T/readQueueNums", "is required"},
		{"name with a blank", member, `{"clusterName":"a b","brokerAddr":"h:1"}`, 400, "validation-failed", "/clusterName", "printable"},
		{"name with a control character", member, `{"clusterName":"a\u0000b","brokerAddr":"h:1"}`, 400, "validation-failed", "/clusterName", "printable"},
		{"name too long", member, `{"clusterName":"` + strings.Repeat("x", 256) + `","brokerAddr":"h:1"}`, 400, "validation-failed", "/clusterName", "at most 255"},
		{"topic with a blank", member, body(`"topicConfigTable":{"a b":{"readQueueNums":1,"writeQueueNums":1}}`), 400, "validation-failed", "/topicConfigTable/a b", "letters, digits"},
		{"topic with dots", member, body(`"topicConfigTable":{"a.b-c.d":{"readQueueNums":1,"writeQueueNums":1}}`), 400, "validation-failed", "/topicConfigTable/a.b-c.d", "letters, digits"},
		{"topic too long", member, body(`"topicConfigTable":{"` + strings.Repeat("x", 128) + `":{"readQueueNums":1,"writeQueueNums":1}}`), 400, "validation-failed", "-", "at most 127"},
		{"attribute with a line end", member, topic(`{"readQueueNums":1,"writeQueueNums":1,"attributes":{"message.type":"x\ny"}}`), 400, "validation-failed", "/topicConfigTable/T/attributes/message.type", "control"},
		{"data version negative", member, body(`"dataVersion":{"counter":-1}`), 400, "validation-failed", "/dataVersion/counter", "at least 0"},
		{"bad escape in the query", member + "?takeover=%zz", body(`"zoneName":"z"`), 400, "malformed-query", "-", "%zz"},
		{"unknown parameter", member + "?takover=true", body(`"zoneName":"z"`), 400, "unknown-parameter", "takover", "takeover"},
		{"bad flag", member + "?takeover=maybe", body(`"zoneName":"z"`), 400, "validation-failed", "takeover", "true, false"},
		{"id with a sign", "/api/v1/brokers/b/members/-1", body(`"zoneName":"z"`), 400, "malformed-path", "brokerId", "from 0"},
		{"id too large", "/api/v1/brokers/b/members/9007199254740992", body(`"zoneName":"z"`), 400, "malformed-path", "brokerId", "9007199254740991"},
		{"id no number", "/api/v1/brokers/b/members/x", body(`"zoneName":"z"`), 400, "malformed-path", "brokerId", "an integer"},
		{"broker name with a blank", "/api/v1/brokers/a%20b/members/0", body(`"zoneName":"z"`), 400, "malformed-path", "brokerName", "printable"},
	} {
		t.Run(x.name, func(t *testing.T) {
			before := e.reg.Snapshot()
			p := e.admin("PUT", x.path, x.body).wantProblem(t, x.status, x.code)
			if e.reg.Snapshot() != before {
				t.Error("a refused request changed the registry")
			}
			where, says := "-", p.Detail
			if len(p.Errors) > 0 {
				where, says = p.Errors[0].Parameter, p.Errors[0].Detail
				if p.Errors[0].Pointer != nil {
					where = *p.Errors[0].Pointer
				}
			}
			if x.where == "-" && len(p.Errors) > 0 {
				where = "-"
			}
			if where != x.where || !strings.Contains(says, x.says) && !strings.Contains(p.Detail, x.says) {
				t.Errorf("at %q: %s (%s), want %q at %q", where, says, p.Detail, x.says, x.where)
			}
			zh := e.admin("PUT", x.path, x.body, "Accept-Language", "zh-CN").wantProblem(t, x.status, x.code)
			if zh.Title == p.Title || zh.Detail == p.Detail {
				t.Errorf("in Chinese: %s: %s, want title and detail translated", zh.Title, zh.Detail)
			}
		})
	}
}

func TestAddresses(t *testing.T) {
	for s, ok := range map[string]bool{
		"10.0.0.1:10911": true, "[2001:db8::1]:10911": true, "rmq_broker:10911": true, "broker-0.ns.svc.cluster.local:1": true, "h:65535": true, "中文:1": false,
		"10.0.0.1": false, ":10911": false, "10.0.0.1:": false, "10.0.0.1:0": false, "10.0.0.1:65536": false, "10.0.0.1:+1": false, "0.0.0.0:1": false, "[::]:1": false,
		"2001:db8::1:10911": false, "http://h:1": false, "h:1/x": false, "[10.0.0.1]:1": false, "999.1.1.1:1": false, "-h:1": false, "h :1": false, "[fe80::1%eth0]:1": false,
	} {
		if isBrokerAddr(s) != ok {
			t.Errorf("isBrokerAddr(%q) = %v, want %v", s, !ok, ok)
		}
	}
}

// All errors are reported at once, at most 50.
func TestAllErrorsAtOnce(t *testing.T) {
	e := newEnv(t)
	p := e.admin("PUT", "/api/v1/brokers/b/members/0", `{"brokerAddr":"x","topicConfigTable":{"T":{"readQueueNums":-1,"writeQueueNums":99999}}}`).wantProblem(t, 400, "validation-failed")
	if len(p.Errors) != 4 {
		t.Errorf("got %+v, want 4 errors", p.Errors)
	}
	p = e.get("/api/v1/topics?limit=0&type=x&format=xml").wantProblem(t, 400, "validation-failed")
	if len(p.Errors) != 3 {
		t.Errorf("got %+v, want 3 errors", p.Errors)
	}
	var many strings.Builder
	for i := range 80 {
		fmt.Fprintf(&many, `"x%d":{},`, i)
	}
	p = e.admin("PUT", "/api/v1/brokers/b/members/0", `{"topicConfigTable":{`+many.String()+`"T":{}}}`).wantProblem(t, 400, "validation-failed")
	if len(p.Errors) != 50 {
		t.Errorf("got %d errors, want 50", len(p.Errors))
	}
}

func TestBodiesThatAreTooLarge(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	pad := func(n int) string {
		const head = `{"clusterName":"C","brokerAddr":"h:1"`
		return head + strings.Repeat(" ", n-len(head)-1) + "}"
	}
	e.admin("PUT", "/api/v1/brokers/b/members/0", pad(8<<20)).wantStatus(t, 201)
	e.admin("PUT", "/api/v1/brokers/b/members/0", pad(8<<20+1)).wantProblem(t, 413, "body-too-large")
	chunked := func(n int) *testResponse {
		req, _ := http.NewRequestWithContext(t.Context(), "PUT", e.srv.URL+"/api/v1/brokers/b/members/0", struct{ *strings.Reader }{strings.NewReader(pad(n))})
		req.ContentLength = -1
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("Authorization", "Bearer "+e.token)
		return e.send(req)
	}
	chunked(8<<20).wantStatus(t, 200)
	chunked(8<<20+1).wantProblem(t, 413, "body-too-large")
	e.admin("PUT", "/api/v1/kv/n/k", pad(64<<10+1)).wantProblem(t, 413, "body-too-large")
	var many strings.Builder
	for i := range maxTopics + 1 {
		fmt.Fprintf(&many, `"%d":{"readQueueNums":1,"writeQueueNums":1},`, i)
	}
	table := strings.TrimSuffix(many.String(), ",")
	p := e.admin("PUT", "/api/v1/brokers/b/members/0", `{"clusterName":"C","brokerAddr":"h:1","topicConfigTable":{`+table+`}}`).wantProblem(t, 413, "body-too-large")
	if !strings.Contains(p.Detail, "100000 topics, not 100001") || e.reg.Snapshot().TopicCount() != 0 {
		t.Errorf("got %+v, want the limit of 100000 topics named, and no topic registered", p)
	}
	e.get("/api/v1/routes?topic=t"+strings.Repeat("&topic=t", 1000)).wantProblem(t, 400, "validation-failed")
}

func TestTypesOfBodies(t *testing.T) {
	e := newEnv(t)
	for _, ct := range []string{"text/plain", "application/x-www-form-urlencoded", "multipart/form-data", "", "application/json-patch+json", "x"} {
		p := e.admin("PUT", "/api/v1/brokers/b/members/0", bridge, "Content-Type", ct).wantProblem(t, 415, "unsupported-media-type")
		if !strings.Contains(p.Detail, "application/json") {
			t.Errorf("got %s, want a mention of application/json", p.Detail)
		}
	}
	e.admin("PUT", "/api/v1/brokers/b/members/0", bridge, "Content-Type", "application/json; charset=utf-8").wantStatus(t, 201)
}

// Reading a request body has a timeout, which is shortest for anonymous callers.
func TestBodyThatDoesNotCome(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Legacy.Limits.BodyTimeout = 100 * time.Millisecond })
	for _, request := range []string{
		"PUT /api/v1/brokers/b/members/0 HTTP/1.1\r\nAuthorization: Bearer " + e.token,
		"POST /api/v1/session HTTP/1.1",
	} {
		conn, err := net.Dial("tcp", e.srv.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		fmt.Fprintf(conn, "%s\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 100\r\n\r\n{", request)
		resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != 408 {
			t.Errorf("%s: got %s, want 408", request, resp.Status)
		}
	}
}

// A literal % is invalid HTTP: the server refuses it before the handlers.
func TestLiteralPercentInThePath(t *testing.T) {
	e := newEnv(t)
	conn, err := net.Dial("tcp", e.srv.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "GET /api/v1/topics/%%RETRY%%g/route HTTP/1.1\r\nHost: localhost\r\n\r\n")
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != 400 {
		t.Errorf("got %s, want 400", resp.Status)
	}
}

// A single-valued parameter must not be repeated, and an empty value does not select everything.
func TestAmbiguousParameters(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	before := e.reg.Snapshot()
	for query, status := range map[string]int{
		"dryRun=false&dryRun=true": 400, "cluster=DefaultCluster&cluster=Other": 400, "format=text&format=json": 400, "cluster=": 404, "cluster=&dryRun=true": 404,
	} {
		if got := e.admin("DELETE", "/api/v1/topics/T?"+query, ""); got.StatusCode != status {
			t.Errorf("%s: %d, want %d: %s", query, got.StatusCode, status, got.body)
		}
	}
	if e.reg.Snapshot() != before {
		t.Error("a refused request changed the registry")
	}
	for _, query := range []string{"match=a*&match=b*", "limit=1&limit=2", "writable=true&writable=false"} {
		if p := e.get("/api/v1/topics?"+query).wantProblem(t, 400, "validation-failed"); len(p.Errors) != 1 || !strings.Contains(p.Detail, "only once") {
			t.Errorf("%s: %+v, want one error about a repeated parameter", query, p)
		}
	}
}

// A path with an empty segment (from an unset variable, or a base URL that ends in a slash) is refused. It is not
// redirected, because many clients report nothing when a write is redirected.
func TestPathsWithEmptyParts(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	for _, path := range []string{"//api/v1/topics/T", "/api/v1/topics//T", "/api/v1//topics/T"} {
		if p := e.admin("DELETE", path, "").wantProblem(t, 404, "no-such-endpoint"); !strings.Contains(p.Detail, path) {
			t.Errorf("%s: %s, want the path in the detail", path, p.Detail)
		}
	}
	e.get("/api/v1/topics/T").wantStatus(t, 200)
}

func TestTopicNameMayRepeatItsKey(t *testing.T) {
	e := newEnv(t)
	e.admin("PUT", memberPath, strings.Replace(teamTopics, `"TeamA":{`, `"TeamA":{"topicName":"TeamA",`, 1)).wantStatus(t, 201)
	e.get(v1+"/topics/TeamA/route").wantStatus(t, 200)
}
