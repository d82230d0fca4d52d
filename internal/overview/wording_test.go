package overview

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// wantNotSaid is wantHidden for the overview's own phrases. It also fails if the package no longer has a phrase,
// because the assertion could then never fail.
func wantNotSaid(t *testing.T, a *Rendered, phrases ...string) {
	t.Helper()
	wantHidden(t, a, phrases...)

	var code strings.Builder
	files, _ := filepath.Glob("*.go") // the pattern is valid
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		code.Write(text)
	}

	for _, phrase := range phrases {
		if !strings.Contains(code.String(), phrase) {
			t.Errorf("the overview never says %q: put the current wording into this test", phrase)
		}
	}
}
