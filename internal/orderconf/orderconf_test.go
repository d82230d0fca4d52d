package orderconf

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	data, err := os.ReadFile("testdata/cases.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct {
		Value   string
		Entries []Entry // nil if the value is invalid
	}
	if err := json.Unmarshal(data, &cases); err != nil {
		t.Fatal(err)
	}
	same := func(a, b Entry) bool { return a.Broker == b.Broker && a.Queues == b.Queues }
	for _, c := range cases {
		got := Parse(c.Value)
		isValid := !slices.ContainsFunc(got, func(e Entry) bool { return !e.Valid })
		if isValid != (c.Entries != nil) || isValid && !slices.EqualFunc(got, c.Entries, same) {
			t.Errorf("Parse(%q) = %+v, want %+v", c.Value, got, c.Entries)
		}
	}
}

func TestFormatAddsAnEntry(t *testing.T) {
	if got, want := Format(append(Parse("a:04;x;"), NewEntry("b", 8))), "a:04;x;b:8"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzFormatKeepsEntries(f *testing.F) {
	f.Add("a:2;b:2;")
	f.Add(";a:+04;;b: 1;c")
	f.Fuzz(func(t *testing.T, value string) {
		if got, want := Format(Parse(value)), strings.TrimRight(value, ";"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
