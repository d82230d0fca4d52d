package check

import (
	"regexp"
	"strings"
	"testing"
)

// The program only warns about unknown variables, so check here that it knows each one.
func TestSettingsAreKnown(t *testing.T) {
	known, seen := keysOfTheManual(t), 0
	for _, file := range composeFiles {
		for _, s := range load(t, file).Services {
			for name := range s.Environment {
				if !strings.HasPrefix(name, "FINGERPOST_") {
					continue
				}
				if seen++; !known[name] {
					t.Errorf("%s: %s is no variable of a setting", file, name)
				}
			}
		}
	}
	if seen < 4 {
		t.Errorf("found only %d settings", seen)
	}
}

// keysOfTheManual returns the variables of all settings, by the rule in docs/configuration.md.
func keysOfTheManual(t *testing.T) map[string]bool {
	t.Helper()
	text := read(t, "../../docs/configuration.md")
	known := map[string]bool{}
	for _, m := range regexp.MustCompile("(?m)^\\| `([a-zA-Z.]+)` \\|").FindAllSubmatch(text, -1) {
		known[variable(string(m[1]))] = true
	}
	return known
}

// variable returns the environment variable of a setting: auth.anonymousRole is
// FINGERPOST_AUTH_ANONYMOUS_ROLE.
func variable(key string) string {
	words := regexp.MustCompile(`([a-z0-9])([A-Z])`).ReplaceAllString(key, "${1}_$2")
	return "FINGERPOST_" + strings.ToUpper(strings.ReplaceAll(words, ".", "_"))
}
