package handlers

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
)

const descriptionFile = "../openapi/openapi.json"

// description is the OpenAPI description, as served.
var description = sync.OnceValues(func() (*openapi3.T, error) {
	return openapi3.NewLoader().LoadFromFile(descriptionFile)
})

// ownOperations has the operations that this package serves itself.
var ownOperations = sync.OnceValue(func() map[string]bool {
	own := make(map[string]bool)
	for _, o := range Operations() {
		own[o.Method+" "+o.Pattern] = true
	}
	return own
})

// asVersion30 makes kin-openapi use its own validator. For OpenAPI 3.1 it would compile a JSON Schema for
// every response; [validateBody] does that once for each schema.
var asVersion30 = &openapi3.T{OpenAPI: "3.0.3"}

var localTime = regexp.MustCompile(`"\d{4}-\d\d-\d\dT[\d:.]+[+-]\d\d:\d\d"`)

// checkAgainstOpenAPI fails the test if the status, type, headers or body of a response do not match the
// description. It checks every response in these tests.
func (e *env) checkAgainstOpenAPI(req *http.Request, a *testResponse) {
	e.t.Helper()
	if at := localTime.Find(a.body); at != nil {
		e.t.Errorf("%s %s: the time %s is not in UTC", req.Method, req.URL, at)
	}
	doc, err := description()
	if err != nil {
		e.t.Fatal(err)
	}
	at := e.h.server.OperationOf(req)
	isOtherForm := req.URL.Query().Has("format") && req.URL.Query().Get("format") != "text"
	if at == nil || e.h.deps.Site.BasePath != "" || isOtherForm || !ownOperations()[at.Method+" "+at.Pattern] {
		return // an unknown operation, a legacy format, or a stub for another package's handler
	}
	method, path := at.Method, at.Pattern
	item := doc.Paths.Value(path)
	if item == nil {
		e.t.Errorf("%s %s is not described", method, path)
		return
	}
	op := item.GetOperation(method)
	if a.StatusCode == http.StatusNotModified && (op.Responses.Value("304") == nil || op.Parameters.GetByInAndName("header", "If-None-Match") == nil) {
		e.t.Errorf("%s %s does not describe If-None-Match and 304", method, path)
	}
	if r := op.Responses.Status(a.StatusCode); strings.HasPrefix(a.Header.Get("Content-Type"), "text/plain") && r != nil {
		if r.Value.Content["text/plain"] == nil && r.Value.Extensions["x-content"] == nil {
			e.t.Errorf("%s %s does not describe its text form", method, path)
		}
	}
	options := &openapi3filter.Options{IncludeResponseStatus: true, MultiError: true}
	// In the description, tables, pages and streams are strings.
	options.ExcludeResponseBody = strings.HasPrefix(a.Header.Get("Content-Type"), "text/")
	options.WithCustomSchemaErrorFunc(func(err *openapi3.SchemaError) string { return err.Reason })
	err = openapi3filter.ValidateResponse(context.Background(), &openapi3filter.ResponseValidationInput{
		RequestValidationInput: &openapi3filter.RequestValidationInput{Request: req, Route: &routers.Route{Spec: asVersion30, Operation: op, Method: method}},
		Status:                 a.StatusCode, Header: a.Header, Body: io.NopCloser(bytes.NewReader(a.body)),
		Options: options,
	})
	if err == nil && req.Method != http.MethodHead && !options.ExcludeResponseBody {
		err = validateBody(op, a)
	}
	if err != nil {
		e.t.Errorf("%s %s answers what the description does not: %v", req.Method, req.URL, err)
	}
}

func TestEveryRouteIsDescribedAndTheReverse(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		some := http.NotFoundHandler()
		d.Dashboard, d.Feed, d.OpenAPI, d.Metrics, d.Pprof = some, some, some, some, some
		d.Legacy.NameServers = func(string) string { return "" }
		d.Console = new(fakeConsole)
	})
	doc, err := description()
	if err != nil {
		t.Fatal(err)
	}
	served := make(map[string]bool)
	for _, o := range e.h.server.Operations() {
		served[o.Method+" "+o.Pattern] = true
		if item := doc.Paths.Value(o.Pattern); item == nil || item.GetOperation(o.Method) == nil {
			t.Errorf("%s %s is not described: run make generate", o.Method, o.Pattern)
		} else if role := item.GetOperation(o.Method).Extensions["x-role"]; role != o.Role.String() {
			t.Errorf("%s %s: the role is %v, not %s", o.Method, o.Pattern, role, o.Role)
		}
	}
	for path, item := range doc.Paths.Map() {
		for method := range item.Operations() {
			if !served[method+" "+path] {
				t.Errorf("%s %s is described and not served: run make generate", method, path)
			}
		}
	}
}

// Operations takes the console's operations from the OpenAPI description. They must match what a console serves.
func TestOperationsAreThoseOfAConsole(t *testing.T) {
	var served, listed []string
	for _, o := range newEnv(t, withConsole).h.server.Operations() {
		if o.Pattern != "/metrics/brokers" {
			served = append(served, fmt.Sprint(o.Method, o.Pattern, o.Role, strings.Join(o.QueryParamNames(), " ")))
		}
	}
	for _, o := range Operations() {
		listed = append(listed, fmt.Sprint(o.Method, o.Pattern, o.Role, o.Params))
	}
	expectEqual(t, "operations", strings.Join(listed, "\n"), strings.Join(served, "\n"))
}

func TestEveryCodeIsDescribed(t *testing.T) {
	doc, err := description()
	if err != nil {
		t.Fatal(err)
	}
	text := *doc.Components.Responses["refused"].Value.Description
	for code := range problemTypes {
		if !strings.Contains(text, code+" (") {
			t.Errorf("no answer is described to be %s", code)
		}
	}
}

func TestDurationsAndTimesAreDescribedWithTheirLimits(t *testing.T) {
	doc, err := description()
	if err != nil {
		t.Fatal(err)
	}
	e := newEnv(t)
	values := strings.Fields(`0 0s 0.5ms 1ms 499ms 500ms 0.4s 0.5s 1.5s 30s 60s 61s 1m0s 1m30s 300s 301s 300000ms 300001ms 5m 5m0s 5m1s 1h -5s
		banana 2025-11-29 2025-11-29T06:50:00Z 2025-11-29T06:50:00.123+08:00 2025-13-29T06:50:00Z 2025-11-29T06:50:00 earlier.7`)
	for _, x := range [][2]string{{"/kv", "wait"}, {"/watch", "quiet"}, {"/overview", "at"}, {"/events", "since"}, {"/events", "until"}} {
		path, name := v1+x[0], x[1]
		schema := doc.Paths.Value(path).Get.Parameters.GetByInAndName("query", name).Schema.Value
		for _, value := range values {
			status := e.do("HEAD", path+"?"+name+"="+url.QueryEscape(value), "").StatusCode
			if isDescribed := schema.VisitJSON(value) == nil; isDescribed == (status == http.StatusBadRequest) {
				t.Errorf("%s?%s=%s: the status is %d, and the schema says %t, want server and schema to agree", path, name, value, status, isDescribed)
			}
		}
	}
}

func TestTheRootOfTheAPIIsTheIndex(t *testing.T) {
	e := newEnv(t)
	for _, path := range []string{v1, v1 + "/"} {
		expectEqual(t, path, string(e.get(path).wantStatus(t, 200).body), string(e.get("/").body))
	}
}
