package openapi

import (
	"regexp"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
)

func TestParametersAreDescribedForUsers(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData(description)
	if err != nil {
		t.Fatal(err)
	}
	for _, item := range doc.Paths.Map() {
		for _, op := range item.Operations() {
			ok := op.Responses.Value("200")
			hasText := ok != nil && ok.Value.Extensions["x-content"] != nil
			if format := op.Parameters.GetByInAndName("query", "format"); hasText && (format == nil || format.Deprecated) {
				t.Errorf("%s has a text form, but format is missing or deprecated", op.OperationID)
			}
			for _, p := range op.Parameters {
				if strings.Contains(p.Value.Description, "%25") {
					t.Errorf("%s asks users to escape %s, which generated clients do again", op.OperationID, p.Value.Name)
				}
			}
		}
	}
}

func TestFieldsAreDescribedWithoutGoNames(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData(description)
	if err != nil {
		t.Fatal(err)
	}
	goStyle := regexp.MustCompile(`^(Deprecated: )?[A-Z]\w+ (is|are) |\b[A-Z][a-z]+[A-Z][a-z]\w* (is|are) |\[[A-Z]`)
	for name, schema := range doc.Components.Schemas {
		for field, p := range schema.Value.Properties {
			if goStyle.MatchString(p.Value.Description) {
				t.Errorf("%s.%s: %s", name, field, p.Value.Description)
			}
		}
	}
}

func TestOperationsAreDescribedInSentences(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData(description)
	if err != nil {
		t.Fatal(err)
	}
	for _, item := range doc.Paths.Map() {
		for _, op := range item.Operations() {
			if op.Description != "" && !strings.HasSuffix(op.Description, ".") {
				t.Errorf("%s: %s", op.OperationID, op.Description)
			}
		}
	}
	for _, status := range []string{"200", "304", "404"} {
		if doc.Paths.Value("/api/v1/topics/{topic}/route").Get.Responses.Value(status).Value.Headers["Namesrv-Epoch"] == nil {
			t.Errorf("the response %s to a lookup lacks Namesrv-Epoch", status)
		}
	}
}

// A generated client sends only declared parameters, and expects JSON, which a probe returns only for format=json.
func TestProbesDeclareFormatAndKeepEarlierCallsValid(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData(description)
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"/livez", "/readyz", "/healthz"} {
		params := doc.Paths.Value(path).Get.Parameters
		var names []string
		for _, p := range params {
			names = append(names, p.Value.Name)
		}
		if got, want := strings.Join(names, " "), "verbose pretty format"; got != want {
			t.Fatalf("%s has the parameters %q, want %q, so that arguments keep their positions", path, got, want)
		}
		format := params.GetByInAndName("query", "format")
		if err := format.Schema.Value.VisitJSON("json"); err != nil {
			t.Errorf("%s refuses format=json: %v", path, err)
		}
		if format.Required || format.Schema.Value.Default != nil {
			t.Errorf("%s: format is required or has a default, which would change earlier calls", path)
		}
	}
}
