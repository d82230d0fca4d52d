package main

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

var heading = regexp.MustCompile(`(?m)^## (.*)$`)

// explained returns the headings of the entries on a page.
func explained(t *testing.T, page string) []string {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, m := range heading.FindAllStringSubmatch(string(text), -1) {
		names = append(names, m[1])
	}
	return names
}

// anchors returns the anchors of all expected differences.
func anchors() []string {
	names := append([]string{"exception-text", "tuning-settings"}, unscripted...)
	for _, e := range allExpected() {
		names = append(names, e.anchor)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func TestEveryExpectedDifferenceIsExplained(t *testing.T) {
	const page = "../../docs/differences.md"
	known := explained(t, page)
	for _, a := range anchors() {
		if !slices.Contains(known, a) {
			t.Errorf("%s has no entry %q", page, a)
		}
	}
	for _, name := range known {
		if !regexp.MustCompile(`^[a-z0-9-]+$`).MatchString(name) {
			t.Errorf("%s: the heading %q is no name for an entry", page, name)
		}
	}
}

func TestEveryExpectedDifferenceHasAScript(t *testing.T) {
	var shown []string
	for _, s := range scripts() {
		if slices.Contains(shown, s.anchor) {
			t.Errorf("two scripts show %q", s.anchor)
		}
		shown = append(shown, s.anchor)
	}
	for _, a := range anchors() {
		if !slices.Contains(shown, a) && !slices.Contains(unscripted, a) {
			t.Errorf("no script shows %q", a)
		}
	}
	for _, a := range shown {
		if !slices.Contains(anchors(), a) {
			t.Errorf("a script shows %q, which nothing expects", a)
		}
	}
}
