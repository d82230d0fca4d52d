package released

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
)

// observeOperations reports the operations, parameters and fields of the served OpenAPI document.
// The tests of package handlers check that this document matches the routes.
func observeOperations(t *testing.T, p program, _ record) facts {
	t.Helper()
	doc, err := openapi3.NewLoader().LoadFromData(p.serve(t, t.TempDir()).must("GET", "/openapi.json", ""))
	check(t, err)
	f := facts{}
	for path, item := range doc.Paths.Map() {
		for method, operation := range item.Operations() {
			f.addOperation(method+" "+path, operation)
		}
	}
	return f
}

func (f facts) addOperation(name string, operation *openapi3.Operation) {
	f.add(name)
	for i, ref := range operation.Parameters {
		// Generated clients take the parameters as positional arguments, so a new one must come last.
		f.add(name+" positions", fmt.Sprintf("%02d:%s", i+1, ref.Value.Name))
		if ref.Value.Name == "format" || ref.Value.Name == "pretty" {
			continue // common to all operations; addForms checks their effect
		}
		parameter := ref.Value.In + ":" + ref.Value.Name
		f.add(name, parameter)
		schema := ref.Value.Schema.Value
		if schema.Items != nil {
			schema = schema.Items.Value
		}
		for _, word := range schema.Enum {
			f.add(name, fmt.Sprint(parameter, "=", word))
		}
	}
	if operation.RequestBody != nil {
		f.addContent(name+" request", operation.RequestBody.Value.Content)
	}
	for status, ref := range operation.Responses.Map() {
		if strings.HasPrefix(status, "2") {
			f.addContent(name+" response", ref.Value.Content)
		}
	}
}

func (f facts) addContent(subject string, content openapi3.Content) {
	if media := content["application/json"]; media != nil {
		f.addSchema(subject, media.Schema, nil)
	}
}

// addSchema adds the fields of a schema by their path, because names of schemas are not sent.
func (f facts) addSchema(subject string, ref *openapi3.SchemaRef, parents []*openapi3.Schema) {
	if ref == nil || slices.Contains(parents, ref.Value) {
		return
	}
	schema := ref.Value
	parents = append(parents, schema)
	for _, part := range slices.Concat(schema.AllOf, schema.AnyOf, schema.OneOf) {
		f.addSchema(subject, part, parents)
	}
	for name, field := range schema.Properties {
		f.add(subject, name+scalarType(field.Value))
		f.addSchema(subject+"."+name, field, parents)
	}
	for pattern, field := range schema.PatternProperties { // fields hidden from client generators
		f.add(subject, strings.Trim(pattern, "^$")+scalarType(field.Value))
	}
	f.addSchema(subject+"[]", schema.Items, parents)
	f.addSchema(subject+".*", schema.AdditionalProperties.Schema, parents)
}

// scalarType returns a suffix such as ":string" or ":string[]". It is empty for objects.
func scalarType(schema *openapi3.Schema) string {
	if schema.Items != nil {
		return scalarType(schema.Items.Value) + "[]"
	}
	for _, name := range []string{"string", "integer", "number", "boolean"} {
		if schema.Type.Includes(name) {
			return ":" + name
		}
	}
	return ""
}

// stableReads are paths below /api/v1 whose responses have the same fields whenever they are read.
var stableReads = []string{
	"brokers", "brokers/a", "brokers/a/members/0", "brokers/a/topics", "brokers/a/write-perm",
	"brokers/bridge/members/0", "cluster-info", "clusters", "clusters/C", "config", "digest", "drain",
	"export", "kv", "kv/N", "kv/N/k", "routes?topic=T", "topics", "topics/T", "topics/T/route",
	"topics/T/route/explain", "whoami",
}

// observeResponses reports the headers and fields that a server really sends.
func observeResponses(t *testing.T, p program, _ record) facts {
	t.Helper()
	s := p.serve(t, t.TempDir())
	s.seed()
	f := facts{}
	for _, path := range stableReads {
		if r := s.request("GET", "/api/v1/"+path, ""); r.status == http.StatusOK {
			f.addResponse(t, path, r)
			f.addForms(s, path)
		}
	}
	for _, path := range []string{"topics/unknown/route", "brokers/unknown", "kv/N/unknown", "topics?limit=x"} {
		f.addResponse(t, path, s.request("GET", "/api/v1/"+path, ""))
	}
	return f
}

// addForms adds the other forms in which a response is available.
func (f facts) addForms(s *server, path string) {
	url := "/api/v1/" + path + "?"
	if strings.Contains(path, "?") {
		url = "/api/v1/" + path + "&"
	}
	for format, mediaType := range map[string]string{"text": "text/plain", "ndjson": "application/x-ndjson"} {
		r := s.request("GET", url+"format="+format, "")
		if r.status == http.StatusOK && strings.HasPrefix(r.header.Get("Content-Type"), mediaType) {
			f.add(path, "format="+format)
		}
	}
	if r := s.request("GET", url+"pretty", ""); r.status == http.StatusOK && strings.Contains(string(r.body), "\n  ") {
		f.add(path, "pretty")
	}
}

func (f facts) addResponse(t *testing.T, path string, r response) {
	t.Helper()
	f.add(path, strconv.Itoa(r.status))
	for name := range r.header {
		if name == "Etag" || name == "X-Request-Id" || strings.HasPrefix(name, "Namesrv-") {
			f.add(path, name)
		}
	}
	var body any
	check(t, json.Unmarshal(r.body, &body))
	f.addFields(path+" body", body)
}

func (f facts) addFields(subject string, value any) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			f.addFields(subject+"[]", item)
		}
	case map[string]any:
		for name, field := range value {
			f.add(subject, name)
			f.addFields(subject+"."+name, field)
		}
	}
}
