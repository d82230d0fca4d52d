package openapi

import (
	"encoding/json"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
)

func TestDescriptionIsValid(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData(description)
	if err != nil {
		t.Fatal(err)
	}
	if err := doc.Validate(t.Context()); err != nil {
		t.Error(err)
	}
	if !strings.HasPrefix(doc.OpenAPI, "3.1.") {
		t.Errorf("it is OpenAPI %s", doc.OpenAPI)
	}
}

func TestEveryOperationSaysWhatItIs(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData(description)
	if err != nil {
		t.Fatal(err)
	}
	ids := make(map[string]string)
	for path, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			name := method + " " + path
			if op.Summary == "" || len(op.Tags) != 1 || op.OperationID == "" || op.Security == nil || op.Extensions["x-role"] == nil {
				t.Errorf("%s has no summary, tag, id, security or role", name)
			}
			if other := ids[op.OperationID]; other != "" {
				t.Errorf("%s and %s are both called %s", name, other, op.OperationID)
			}
			ids[op.OperationID] = name
			for status, r := range op.Responses.Map() {
				if r.Value.Description == nil || *r.Value.Description == "" {
					t.Errorf("%s: %s has no description", name, status)
				}
				if status >= "400" && op.Tags[0] != "probes" && r.Value.Content["application/json"] != nil && r.Value.Content["application/problem+json"] == nil {
					t.Errorf("%s: %s is JSON, but no problem", name, status)
				}
			}
			for _, p := range op.Parameters {
				if p.Value.Description == "" || p.Value.Schema == nil {
					t.Errorf("%s: the parameter %s has no description or schema", name, p.Value.Name)
				}
			}
		}
	}
}

func TestServing(t *testing.T) {
	for base, url := range map[string]string{"": "/", "/mq": "/mq/"} {
		w := httptest.NewRecorder()
		Handler(base).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), "GET", "/openapi.json", nil))
		var doc struct{ Servers []struct{ URL string } }
		if err := json.Unmarshal(w.Body.Bytes(), &doc); err != nil {
			t.Fatal(err)
		}
		if doc.Servers[0].URL != url || w.Header().Get("Content-Type") != "application/json" {
			t.Errorf("below %q the server is %q, the type %q", base, doc.Servers[0].URL, w.Header().Get("Content-Type"))
		}
	}
}

// Names that differ only in case, or a field next to hasField, collide in some languages of
// generated clients.
func TestNamesFitForGeneratedClients(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData(description)
	if err != nil {
		t.Fatal(err)
	}
	for name, s := range doc.Components.Schemas {
		for p := range s.Value.Properties {
			if _, both := s.Value.Properties["has"+strings.ToUpper(p[:1])+p[1:]]; both {
				t.Errorf("%s has %s and has%s", name, p, p)
			}
		}
	}
	for path, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			for status, r := range op.Responses.Map() {
				if op.Tags[0] != "probes" && len(r.Value.Content) > 1 && r.Value.Content["application/json"] != nil {
					t.Errorf("%s %s: %s is of several types, which makes all of them texts", method, path, status)
				}
			}
		}
	}
}
