package repocheck

import (
	"go/ast"
	"go/token"
	"regexp"
	"strings"
	"testing"
)

// consoleTexts returns the dashboard's sentences, and the string literals of the console and the overview.
func consoleTexts(t *testing.T) map[string]bool {
	t.Helper()
	atRoot(t)
	texts := dashboardTexts(t, new(strings.Builder))
	for _, s := range sources(t) {
		isShown := strings.HasPrefix(s.path, "internal/console/") || strings.HasPrefix(s.path, "internal/overview/")
		if !isShown || s.isTest() {
			continue
		}
		for n := range ast.Preorder(s.ast) {
			if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
				texts[lit.Value] = true
			}
		}
	}
	return texts
}

// Such commands reset or delete more than they are asked to, and only the manual has room to say so.
func TestConsoleNamesNoMqadminChange(t *testing.T) {
	change := regexp.MustCompile(`mqadmin (add|clean|clone|create|delete|elect|remap|reset|send|set|skip|update|wipe)[A-Za-z]*[A-Z]` +
		`|\b((update|delete)SubGroup|update(Static)?Topic|resetOffsetByTime|skipAccumulatedMessage)\b`)
	for text := range consoleTexts(t) {
		if change.MatchString(text) {
			t.Errorf("state the fact and link to the manual instead: %s", text)
		}
	}
}

func TestConsoleLinksToExistingSections(t *testing.T) {
	link := regexp.MustCompile(`(docs/[\w-]+\.md)#([\w-]+)`)
	links := 0
	for text := range consoleTexts(t) {
		for _, m := range link.FindAllStringSubmatch(text, -1) {
			links++
			if !hasAnchor(readPage(t, m[1]), m[2]) {
				t.Errorf("the manual has no section %s: %s", m[0], text)
			}
		}
	}
	if links == 0 {
		t.Error("no text links to the manual")
	}
}
