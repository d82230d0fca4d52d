package repocheck

import (
	"go/ast"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// mounts has, for each folder that the name server works without, the only files outside that import it.
var mounts = map[string][]string{
	"internal/legacy":  {"cmd/fingerpost/run.go", "handlers/deps.go", "handlers/legacy.go", "internal/server/legacy.go"},
	"internal/console": {"internal/server/console.go"},
}

func isBelow(dir, folder string) bool { return dir == folder || strings.HasPrefix(dir, folder+"/") }

func TestOptionalPartsHaveFewMounts(t *testing.T) {
	atRoot(t)
	all := sources(t)
	for folder, allowed := range mounts {
		var found []string
		for _, s := range all {
			importsIt := slices.ContainsFunc(s.imports(), func(imp string) bool { return isBelow(imp, module+"/"+folder) })
			if importsIt && !s.isTest() && !isBelow(s.dir, folder) {
				found = append(found, s.path)
			}
		}
		if !slices.Equal(found, allowed) {
			t.Errorf("%s is imported by %v, want %v", folder, found, allowed)
		}
	}
}

func TestArchitectureNamesTheMounts(t *testing.T) {
	atRoot(t)
	const page = "docs/architecture.md"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, files := range mounts {
		for _, file := range files {
			if !strings.Contains(string(text), "`"+file+"`") {
				t.Errorf("%s does not name %s", page, file)
			}
		}
	}
}

func TestHTTPMachineryKnowsNoResource(t *testing.T) {
	atRoot(t)
	resource := regexp.MustCompile(`(?i)broker|topic|cluster|member`)
	for _, s := range sources(t) {
		if s.isTest() || !isBelow(s.dir, "internal/httpapi") {
			continue
		}
		for n := range ast.Preorder(s.ast) {
			if id, ok := n.(*ast.Ident); ok && resource.MatchString(id.Name) {
				t.Errorf("%s: %s belongs beside its resource, in package handlers", s.at(id), id.Name)
			}
		}
	}
}
