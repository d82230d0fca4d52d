package handlers

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fingerpost/internal/httpapi/generic"
	"fingerpost/registry"
)

// The reference lists exactly the operations below /api/v1 that are not deprecated, and every problem code, in both languages.
func TestGuideIsComplete(t *testing.T) {
	// The codes for refusals of the registry that have no own code, and those of fanout.
	spare := []string{"not-found", "peer-unreachable", "peer-no-answer", "peer-refused"}
	for _, page := range []string{"../docs/rest-reference.md", "../docs/zh-CN/rest-reference.md"} {
		b, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		text := string(b)
		for _, c := range generic.SortedKeys(catalogue) {
			if !slices.Contains(spare, c) && !strings.Contains(text, "`"+c+"`") {
				t.Errorf("%s does not name the code %s", page, c)
			}
		}
		var listed, want []string
		for _, row := range operationRow.FindAllStringSubmatch(text, -1) {
			for _, path := range cellWord.FindAllString(row[1], -1) {
				for _, method := range cellWord.FindAllString(row[2], -1) {
					listed = append(listed, method+" "+path)
				}
			}
		}
		for _, o := range newEnv(t, withConsole).h.server.Operations() {
			if path, below := strings.CutPrefix(o.Pattern, v1+"/"); below && !o.Deprecated {
				want = append(want, o.Method+" "+path)
			}
		}
		slices.Sort(listed)
		slices.Sort(want)
		expectEqual(t, "the table of operations in "+page+", which needs a row for each route", listed, want)
	}
}

var cellWord = regexp.MustCompile("[^`、, ]+")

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
