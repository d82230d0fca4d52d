package handlers

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fingerpost/registry"
)

// The guide lists every operation below /api/v1 and every problem code, in both languages.
func TestGuideIsComplete(t *testing.T) {
	// The codes for refusals of the registry that have no own code, and those of fanout.
	spare := []string{"conflict", "not-found", "peer-unreachable", "peer-no-answer", "peer-refused"}
	for _, page := range []string{"../docs/rest.md", "../docs/zh-CN/rest.md"} {
		b, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		text := string(b)
		for _, c := range sortedKeys(catalogue) {
			if !slices.Contains(spare, c) && !strings.Contains(text, "`"+c+"`") {
				t.Errorf("%s does not name the code %s", page, c)
			}
		}
		methods := make(map[string]string)
		for _, row := range operationRow.FindAllStringSubmatch(text, -1) {
			for path := range strings.SplitSeq(row[1], "`") {
				methods[path] = row[2]
			}
		}
		for _, o := range Operations() {
			path, below := strings.CutPrefix(o.Pattern, v1+"/")
			if below && !o.deprecated && !strings.Contains(methods[path], o.Method) {
				t.Errorf("%s does not list %s %s", page, o.Method, path)
			}
		}
	}
}

// A row of the table of operations.
var operationRow = regexp.MustCompile("(?m)^\\| `([^|]*)` \\| ([A-Z、, ]*) \\|")

// The registry's refusals of registrations over REST say what to do.
func TestEveryRefusalHasHelp(t *testing.T) {
	for _, code := range registry.RefusalCodes() {
		if _, ok := catalogue[code]; !ok && code != "single-topic" { // only over remoting
			t.Errorf("%s is not in the catalogue of codes.go", code)
		}
	}
}
