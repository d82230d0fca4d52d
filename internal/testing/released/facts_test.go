package released

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// facts maps a subject, such as a command, to what it has, such as flags.
// As text, each subject is a line: "kv put => --create --dry-run".
type facts map[string][]string

func (f facts) add(subject string, details ...string) {
	all := slices.Concat(f[subject], details)
	slices.Sort(all)
	f[subject] = slices.Compact(all)
}

func (f facts) subjects() []string { return slices.Sorted(maps.Keys(f)) }

func (f facts) String() string {
	var text strings.Builder
	for _, subject := range f.subjects() {
		fmt.Fprintln(&text, strings.TrimSpace(subject+" => "+strings.Join(f[subject], " ")))
	}
	return text.String()
}

func parseFacts(t *testing.T, text string) facts {
	t.Helper()
	f := facts{}
	for line := range strings.Lines(text) {
		if strings.TrimSpace(line) == "" || strings.HasPrefix(line, "#") {
			continue
		}
		subject, details, ok := strings.Cut(line, " =>")
		if !ok {
			t.Fatalf("line %q has no =>", line)
		}
		f.add(subject, strings.Fields(details)...)
	}
	return f
}

// without returns the subjects and details that other lacks.
func (f facts) without(other facts) facts {
	rest := facts{}
	for subject, details := range f {
		if _, ok := other[subject]; !ok {
			rest.add(subject)
		}
		for _, detail := range details {
			if !slices.Contains(other[subject], detail) {
				rest.add(subject, detail)
			}
		}
	}
	return rest
}

func TestOnlyLossesCount(t *testing.T) {
	before := parseFacts(t, "bare =>\ngone => a\ngrown => a\nshrunk => a b\n")
	after := parseFacts(t, "grown => a b\nnew => a\nshrunk => a\n")
	if diff := cmp.Diff("bare =>\ngone => a\nshrunk => b\n", before.without(after).String()); diff != "" {
		t.Error(diff)
	}
}
