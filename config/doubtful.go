package config

import (
	"regexp"
	"strings"
)

// pathMistakes are parts of a path that were hardly meant to belong to it.
var pathMistakes = []struct {
	pattern *regexp.Regexp
	cause   string
}{
	{pattern: regexp.MustCompile(`(^|\s)#|\s(//|[;!])|#\s`), cause: "a comment needs a line of its own"},
	{pattern: regexp.MustCompile(`^["'“‘]|["'”’]$`), cause: "quotes are part of the value"},
	{pattern: regexp.MustCompile(`[;,；，]$`), cause: "the punctuation at its end is part of the value"},
	{pattern: regexp.MustCompile(`^~|\$[{A-Za-z]|%\w+%`), cause: "~ and variables are not expanded"},
	{pattern: regexp.MustCompile(`^[A-Za-z]:[^/\\]`), cause: `a properties file needs / or \\ between directories`},
}

// pathKey matches the keys of settings whose values are paths.
var pathKey = regexp.MustCompile(`(Path|File|Dir)$`)

// warnOfDoubtfulPaths warns of paths that probably name another file than was meant. They are used as
// Java reads them, because data may already be stored there.
func (l *loader) warnOfDoubtfulPaths() {
	for _, s := range settings {
		v, given := l.given[s.Key]
		if !given || !pathKey.MatchString(s.Key) {
			continue
		}
		path := strings.TrimSpace(v.text)
		for _, mistake := range pathMistakes {
			if mistake.pattern.MatchString(path) {
				l.warn("%s: %s is the path %q: %s", v.where, s.Key, path, mistake.cause)
				break
			}
		}
	}
}
