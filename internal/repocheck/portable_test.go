package repocheck

import (
	"bytes"
	"regexp"
	"slices"
	"testing"
)

func TestCodeDoesNotDependOnTheMachine(t *testing.T) {
	atRoot(t)
	remedies := map[*regexp.Regexp]string{
		regexp.MustCompile(`Getenv\("CI"\)`):                     "every hosted CI sets it; use testenv.RequireTools",
		regexp.MustCompile(`errors\.Is\(\w+, syscall\.ECONN\w+`): "it never matches on Windows; use internal/neterr",
		regexp.MustCompile(`for seed := range uint64\(`):         "make properties cannot vary it; use testenv.Seeds",
	}
	for _, s := range sources(t) {
		for pattern, remedy := range remedies {
			if found := pattern.Find(s.text); found != nil && s.dir != "internal/neterr" {
				t.Errorf("%s has %s: %s", s.path, found, remedy)
			}
		}
	}
}

func TestRapidIsSeeded(t *testing.T) {
	atRoot(t)
	seeded := map[string]bool{}
	for _, s := range sources(t) {
		if bytes.Contains(s.text, []byte("SeedRapid()")) {
			seeded[s.dir] = true
		}
	}
	for _, s := range sources(t) {
		if slices.Contains(s.imports(), "pgregory.net/rapid") && !seeded[s.dir] {
			t.Errorf("%s draws other cases in every run: give its package a file like registry/seed_test.go", s.path)
		}
	}
}
