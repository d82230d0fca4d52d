package openapi

import (
	"encoding/json"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi2"
	"github.com/getkin/kin-openapi/openapi2conv"
)

func TestSwaggerIsValid(t *testing.T) {
	w := httptest.NewRecorder()
	SwaggerHandler("/mq").ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), "GET", "/swagger/doc.json", nil))
	var doc openapi2.T
	if err := json.Unmarshal(w.Body.Bytes(), &doc); err != nil {
		t.Fatal(err)
	}
	route := doc.Paths["/api/v1/topics/{topic}/route"].Get.Responses.Value("200").Schema.Ref
	if doc.BasePath != "/mq/" || route != "#/definitions/TopicRoute" {
		t.Errorf("the base path is %q, a route %q", doc.BasePath, route)
	}
	for _, newer := range []string{"#/components", `"anyOf"`, `"requestBody"`} {
		if strings.Contains(w.Body.String(), newer) {
			t.Errorf("%s is not Swagger 2.0", newer)
		}
	}
	back, err := openapi2conv.ToV3(&doc)
	if err != nil {
		t.Fatal(err)
	}
	if err := back.Validate(t.Context()); err != nil {
		t.Error(err)
	}
}
