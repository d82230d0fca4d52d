package handlers

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/getkin/kin-openapi/openapi3"

	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

var pathParam = regexp.MustCompile(`\{\w+\}`)

// FuzzReads sends arbitrary paths, queries and headers to every read, without a credential. None may get an internal
// error or invalid JSON. A broker, a topic and a key are all named 1, so that one name fits most paths.
func FuzzReads(f *testing.F) {
	e := newEnv(f, withoutLog, withConsole)
	e.broker("1", 0, "10.0.0.1:10911", "1", "Orders", "%RETRY%billing")
	e.broker("1", 1, "10.0.0.2:10911")
	e.broker("gone", 0, "10.0.0.3:10911", "Orders", "Lost")
	e.admin("PUT", v1+"/kv/1/1", `{"value":"v"}`)
	e.admin("DELETE", v1+"/brokers/1/write-perm", "")
	_, _ = e.reg.Unregister("DefaultCluster", "gone", "10.0.0.3:10911", 0, registry.Cause{})
	epoch := e.reg.Epoch()

	isChange := func(o *httpapi.Operation) bool { return o.Method != http.MethodGet }
	operations := slices.DeleteFunc(slices.Clone(e.h.server.Operations()), isChange)
	addReadSeeds(f, operations)

	f.Fuzz(func(t *testing.T, which uint8, name, query, headers string) {
		o := operations[int(which)%len(operations)]
		target := pathParam.ReplaceAllLiteralString(o.Pattern, url.PathEscape(name)) + "?" + query
		text := "GET " + target + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + headers + "\r\n\r\n"
		req, err := http.ReadRequest(bufio.NewReader(strings.NewReader(strings.ReplaceAll(text, "EPOCH", epoch))))
		if err != nil {
			return
		}

		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Millisecond) // ends streams and long polls
		defer cancel()
		rec := httptest.NewRecorder()
		e.h.ServeHTTP(rec, req.WithContext(ctx))
		checkReadResponse(t, req, rec)
	})
}

// addReadSeeds adds a request for each query parameter of each operation. EPOCH stands for the registry's epoch.
func addReadSeeds(f *testing.F, operations []*httpapi.Operation) {
	doc, err := description()
	if err != nil {
		f.Fatal(err)
	}
	queries := []string{
		"since=EPOCH.1&topic=O*&broker=?&limit=1",
		"since=10m",
		"at=2025-11-29T06:50:00Z",
		"sort=-updatedAt&limit=1",
	}

	for i, o := range operations {
		f.Add(uint8(i), "1", "", "Accept-Language: zh;q=0.9\nIf-None-Match: W/\"a-gzip\"\nX-Forwarded-For: ::1")
		for _, p := range doc.Paths.Value(o.Pattern).Get.Parameters {
			if p.Value.In == "query" {
				f.Add(uint8(i), "1", p.Value.Name+"="+likelyValue(p.Value.Schema.Value), "Accept: */*")
			}
		}
		for _, query := range queries {
			if name, _, _ := strings.Cut(query, "="); slices.Contains(o.QueryParamNames(), name) {
				f.Add(uint8(i), "EPOCH.2", query, "Last-Event-ID: EPOCH.1")
			}
		}
	}
}

func likelyValue(schema *openapi3.Schema) string {
	switch {
	case schema.Items != nil:
		return likelyValue(schema.Items.Value)
	case len(schema.Enum) > 0:
		return fmt.Sprint(schema.Enum[0])
	case schema.Type.Is("boolean"):
		return "true"
	}
	return "1"
}

func checkReadResponse(t *testing.T, req *http.Request, rec *httptest.ResponseRecorder) {
	t.Helper()
	body := rec.Body.Bytes()
	contentType := rec.Header().Get("Content-Type")
	isJSON := strings.HasSuffix(contentType, "/json") || strings.HasSuffix(contentType, "+json")
	isCompressed := rec.Header().Get("Content-Encoding") != ""
	isValid := json.Valid(body) && utf8.Valid(body)
	if rec.Code == http.StatusInternalServerError || (isJSON && !isCompressed && !isValid) {
		t.Fatalf("%s %v gets status %d: %s", req.URL, req.Header, rec.Code, body)
	}
}
