package lang

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"regexp"
	"slices"
	"testing"
)

var update = flag.Bool("update", false, "sort zh-CN.json")

func TestTextFallsBackToEnglish(t *testing.T) {
	if got := Chinese.Text("{text}.", "text", "x"); got != "x。" {
		t.Error(got)
	}
	if got := Chinese.Text("Nobody translated {n}.", "n", 7); got != "Nobody translated 7." {
		t.Error(got)
	}
	if got := English.Text("100% sure"); got != "100% sure" {
		t.Error(got)
	}
}

// TestCatalogueIsSorted checks the order, which avoids merge conflicts.
func TestCatalogueIsSorted(t *testing.T) {
	var sorted bytes.Buffer
	e := json.NewEncoder(&sorted) // sorts the keys of a map
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(chinese()); err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile("zh-CN.json", sorted.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if catalogue, _ := Files.ReadFile("zh-CN.json"); !bytes.Equal(sorted.Bytes(), catalogue) {
		t.Error("zh-CN.json is not sorted, or has a text twice: run go test ./internal/text/lang -update")
	}
}

// verb matches a placeholder: a verb of fmt, or {name} in the dashboard.
var verb = regexp.MustCompile(`%(\[\d\])?[a-z]|\{\w+\}`)

var position = regexp.MustCompile(`\[\d\]`)

func TestTranslationsFillInTheSame(t *testing.T) {
	for en, zh := range chinese() {
		var verbs [2][]string
		for i, text := range []string{en, zh} {
			for _, v := range verb.FindAllString(text, -1) {
				verbs[i] = append(verbs[i], position.ReplaceAllString(v, ""))
			}
			slices.Sort(verbs[i])
		}
		if !slices.Equal(verbs[0], verbs[1]) {
			t.Errorf("%q fills in %v, its Chinese %v", en, verbs[0], verbs[1])
		}
	}
}
