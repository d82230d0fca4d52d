package handlers

import (
	"cmp"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"fingerpost/api"
	"fingerpost/internal/auth"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/testing/manual"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// The go:generate line is in package openapi, because the description must be written first.
var updateManual = flag.Bool("update", false, "write the tables of the REST reference instead of comparing them")

// translated is a text in English and Chinese that only the manual uses.
type translated struct{ english, chinese string }

func (t translated) in(l lang.Language) string {
	if l == lang.Chinese {
		return t.chinese
	}
	return t.english
}

// operationGroup is a section of the reference, with the operations that have one of these tags.
type operationGroup struct {
	heading translated
	tags    []string
}

var operationGroups = []operationGroup{
	{translated{"Routes and topics", "路由和 Topic"}, []string{"routes", "topics"}},
	{translated{"Brokers and clusters", "Broker 和集群"}, []string{"brokers", "members"}},
	{translated{"Keys", "KV 配置"}, []string{"kv"}},
	{translated{"Status and history", "状态和历史记录"}, []string{"overview", "changes", "peers"}},
	{translated{"Server and sessions", "服务器和会话"}, []string{"server"}},
	{translated{"Console", "监控台"}, []string{"console"}},
}

// The reference lists the operations below /api/v1 that are not deprecated, and every problem code, in both languages.
func TestReferenceTables(t *testing.T) {
	description, err := openapi3.NewLoader().LoadFromFile(descriptionFile)
	if err != nil {
		t.Fatal(err)
	}
	operations := groupOperations(t, newEnv(t, withConsole).h.server.Operations())
	for page, l := range map[string]lang.Language{"../docs/rest-reference.md": lang.English, "../docs/zh-CN/rest-reference.md": lang.Chinese} {
		manual.Check(t, manual.Table{Page: page, Source: "openapi/openapi.json", Text: operationTables(operations, description, l)}, *updateManual)
		manual.Check(t, manual.Table{Page: page, Source: "handlers/codes.go", Text: errorTable(l)}, *updateManual)
	}
}

// groupOperations returns the operations that the reference lists, by their index in operationGroups.
func groupOperations(t *testing.T, all []*httpapi.Operation) [][]*httpapi.Operation {
	t.Helper()
	methods := []string{http.MethodGet, http.MethodPut, http.MethodPost, http.MethodPatch, http.MethodDelete}
	byPathAndMethod := func(a, b *httpapi.Operation) int {
		return cmp.Or(strings.Compare(a.Pattern, b.Pattern), slices.Index(methods, a.Method)-slices.Index(methods, b.Method))
	}
	grouped := make([][]*httpapi.Operation, len(operationGroups))
	for _, o := range slices.SortedFunc(slices.Values(all), byPathAndMethod) {
		if o.Deprecated || !strings.HasPrefix(o.Pattern, v1+"/") {
			continue
		}
		i := slices.IndexFunc(operationGroups, func(g operationGroup) bool { return slices.Contains(g.tags, o.Tag) })
		if i < 0 {
			t.Fatalf("%s %s has the tag %q, which is not in operationGroups", o.Method, o.Pattern, o.Tag)
		}
		grouped[i] = append(grouped[i], o)
	}
	return grouped
}

func operationTables(grouped [][]*httpapi.Operation, description *openapi3.T, l lang.Language) string {
	head := translated{"| Operation | Role | Purpose |", "| 接口 | 角色 | 用途 |"}
	var out strings.Builder
	for i, operations := range grouped {
		fmt.Fprintf(&out, "\n### %s\n\n%s\n|---|---|---|\n", operationGroups[i].heading.in(l), head.in(l))
		for _, o := range operations {
			role := fmt.Sprintf("`%s`", o.Role)
			if o.Role == auth.None {
				role = translated{"none", "无"}.in(l)
			}
			summary := description.Paths.Value(o.Pattern).GetOperation(o.Method).Summary
			fmt.Fprintf(&out, "| `%s %s` | %s | %s |\n", o.Method, strings.TrimPrefix(o.Pattern, v1+"/"), role, l.Text(summary))
		}
	}
	return out.String()
}

func errorTable(l lang.Language) string {
	problems := Problems()
	slices.SortStableFunc(problems, func(a, b api.Problem) int { return a.Status - b.Status })
	var out strings.Builder
	fmt.Fprintf(&out, "%s\n|---|---|---|\n", translated{"| Status | Code | Meaning |", "| 状态码 | 错误码 | 含义 |"}.in(l))
	for _, p := range problems {
		fmt.Fprintf(&out, "| %d | `%s` | %s |\n", p.Status, p.Code, l.Text(p.Title))
	}
	return out.String()
}

// Every reason for which the registry refuses a REST registration has a help text.
func TestEveryRefusalHasHelp(t *testing.T) {
	for _, code := range registry.RefusalCodes() {
		if _, ok := problemTypes[code]; !ok && code != "single-topic" { // only over remoting
			t.Errorf("%s is not in problemTypes in codes.go", code)
		}
	}
}
