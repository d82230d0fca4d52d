package repocheck

import (
	"go/ast"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"fingerpost/internal/text/lang"
)

var namedPlaceholder = regexp.MustCompile(`\{(\w+)\}`)

// TestPlaceholdersHaveValues does for translated templates what go vet does for format strings.
func TestPlaceholdersHaveValues(t *testing.T) {
	atRoot(t)
	checked := 0
	for _, s := range sources(t) {
		for node := range ast.Preorder(s.ast) {
			call, ok := node.(*ast.CallExpr)
			if !ok || call.Ellipsis.IsValid() || called(call) == "newEvent" || s.isTest() {
				continue
			}
			i := slices.IndexFunc(call.Args, isTemplate)
			if i < 0 || i == len(call.Args)-1 || called(call) == "fill" {
				continue // without values, braces are text; fill takes a map
			}
			checked++
			var names []string
			for j := i + 1; j+1 < len(call.Args); j += 2 {
				names = append(names, literalText(call.Args[j]))
			}
			template := literalText(call.Args[i])
			for _, m := range namedPlaceholder.FindAllStringSubmatch(template, -1) {
				if !slices.Contains(names, m[1]) {
					t.Errorf("%s: %q has no value for %s", s.dir, template, m[0])
				}
			}
		}
	}
	if checked < 100 {
		t.Errorf("found only %d templates", checked)
	}
}

func isTemplate(e ast.Expr) bool {
	text := literalText(e)
	return namedPlaceholder.MatchString(text) && lang.Chinese.Has(text)
}

// literalText returns the value of a string literal, and "" for other expressions.
func literalText(e ast.Expr) string {
	lit, ok := e.(*ast.BasicLit)
	if !ok {
		return ""
	}
	text, _ := strconv.Unquote(lit.Value)
	return text
}
