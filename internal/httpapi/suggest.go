package httpapi

import (
	"slices"
	"strings"

	"fingerpost/internal/text/typo"
)

const (
	maxSuggestions = 3
	maxTypos       = 2
	// maxCompared is the maximum number of names that are compared.
	maxCompared = 20_000
)

// Nearest returns the names that are most similar to name, best first.
func Nearest(name string, names []string) []string {
	var found [maxTypos + 1][]string // by number of typos
	lower := strings.ToLower(name)
	for _, n := range names[:min(len(names), maxCompared)] {
		if d := len(n) - len(name); d > maxTypos || d < -maxTypos {
			continue
		}
		if d := typo.Count(lower, strings.ToLower(n), maxTypos); d <= maxTypos && d < len(name) {
			found[d] = append(found[d], n)
		}
	}
	all := slices.Concat(found[:]...)
	return all[:min(len(all), maxSuggestions)]
}
