package typo

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestMatcherAgreesWithCount(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		names := rapid.StringMatching(`[abAc]{0,7}`)
		name := names.Draw(t, "name")
		matcher := NewMatcher(name, 2)
		for _, candidate := range rapid.SliceOfN(names, 30, 60).Draw(t, "candidates") {
			got, want := matcher.Count(candidate), Count(strings.ToLower(name), strings.ToLower(candidate), 9)
			if min(got, 3) != min(want, 3) {
				t.Fatalf("%q: %d typos, want %d", candidate, got, want)
			}
		}
	})
}

func TestCount(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want int
	}{{"", "", 0}, {"a", "", 1}, {"", "ab", 2}, {"kitten", "sitting", 3}, {"abc", "abc", 0}, {"abc", "acb", 2}, {"flaw", "lawn", 2}} {
		if got := Count(c.a, c.b, 9); got != c.want {
			t.Errorf("%q to %q: %d, want %d", c.a, c.b, got, c.want)
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		a, b, c := rapid.StringMatching(`[ab]{0,6}`).Draw(t, "a"), rapid.StringMatching(`[ab]{0,6}`).Draw(t, "b"), rapid.StringMatching(`[ab]{0,6}`).Draw(t, "c")
		n := Count(a, b, 9)
		if n != Count(b, a, 9) || (n == 0) != (a == b) || Count(a, c, 9) > n+Count(b, c, 9) {
			t.Fatal("not a distance")
		}
		if few := Count(a, b, 2); few != n && (n <= 2 || few <= 2) {
			t.Fatalf("%d typos, but %d of at most 2", n, few)
		}
	})
}
