package handlers

import (
	"slices"
	"testing"
)

func TestCandidatesBeginLikeThePattern(t *testing.T) {
	names := []string{"A", "a", "ab", "abc", "b", "订单"}
	for pattern, want := range map[string][]string{
		"":    names,
		"*b":  names,
		"a?c": {"a", "ab", "abc"},
		"ab*": {"ab", "abc"},
		"b":   {"b"},
		"c*":  nil,
		"订?":  {"订单"},
	} {
		if got := narrowByPatternPrefix(pattern, names); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", pattern, got, want)
		}
	}
}
