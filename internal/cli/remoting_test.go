package cli

import (
	"maps"
	"strings"
	"testing"
)

func TestParseSettings(t *testing.T) {
	got := parseSettings("stray\npath=C:\\new\r\ntext=a=b\nmore\nempty=")
	want := map[string]string{"path": `C:\new`, "text": "a=b\nmore", "empty": ""}
	if !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzParseSettings(f *testing.F) {
	f.Add("a=1\nmore\r\nb=\n=\n")
	f.Fuzz(func(t *testing.T, text string) {
		for key, value := range parseSettings(text) {
			firstLine, _, _ := strings.Cut(value, "\n")
			if !strings.Contains(text, key+"="+firstLine) {
				t.Errorf("%q=%q is not in the text", key, value)
			}
		}
	})
}
