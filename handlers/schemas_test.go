package handlers

import (
	"bytes"
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/santhosh-tekuri/jsonschema/v6"
)

// responseSchemas has a function for each described body, which compiles its schema on first use.
var responseSchemas = sync.OnceValues(func() (map[*openapi3.MediaType]func() (*jsonschema.Schema, error), error) {
	doc, err := description()
	if err != nil {
		return nil, err
	}
	var mu sync.Mutex // guards compiler
	compiler := jsonschema.NewCompiler()
	compiler.AssertFormat()
	schemas := make(map[*openapi3.MediaType]func() (*jsonschema.Schema, error))
	for path, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			for status, response := range op.Responses.Map() {
				at := cmp.Or(response.Ref, "#"+pointer("paths", path, strings.ToLower(method), "responses", status))
				for name, media := range response.Value.Content {
					schemas[media] = sync.OnceValues(func() (*jsonschema.Schema, error) {
						mu.Lock()
						defer mu.Unlock()
						return compiler.Compile(descriptionFile + at + pointer("content", name, "schema"))
					})
				}
			}
		}
	}
	return schemas, nil
})

// pointer returns a JSON pointer as it is written in a URL.
func pointer(keys ...string) string {
	var b strings.Builder
	for _, key := range keys {
		b.WriteString("/" + url.PathEscape(strings.ReplaceAll(key, "/", "~1")))
	}
	return b.String()
}

// validateBody checks a JSON body by the rules of JSON Schema 2020-12, if the operation describes one.
func validateBody(op *openapi3.Operation, a *testResponse) error {
	response := cmp.Or(op.Responses.Status(a.StatusCode), op.Responses.Default())
	if response == nil || a.StatusCode == http.StatusNotModified {
		return nil
	}
	media := response.Value.Content.Get(a.Header.Get("Content-Type"))
	if media == nil {
		return nil
	}
	schemas, err := responseSchemas()
	if err != nil {
		return err
	}
	schema, err := schemas[media]()
	if err != nil {
		return err
	}
	body, err := jsonschema.UnmarshalJSON(bytes.NewReader(a.body))
	if err != nil {
		return err
	}
	return schema.Validate(body)
}

func TestBodiesThatDifferFromTheirSchemaAreFound(t *testing.T) {
	doc, err := description()
	if err != nil {
		t.Fatal(err)
	}
	e := newEnv(t)
	for path, a := range map[string]*testResponse{
		v1 + "/version":        e.get(v1+"/version").wantStatus(t, 200),
		v1 + "/topics/{topic}": e.get(v1+"/topics/none").wantStatus(t, 404),
	} {
		a.body = []byte("{}")
		err := validateBody(doc.Paths.Value(path).Get, a)
		if _, isInvalid := errors.AsType[*jsonschema.ValidationError](err); !isInvalid {
			t.Errorf("%s with an empty object: %v, want a validation error", path, err)
		}
	}
}
