package config

import (
	"regexp"
	"strings"
)

// likelyMistakes are parts of a value that were hardly meant to belong to it.
var likelyMistakes = []struct {
	pattern *regexp.Regexp
	cause   string
}{
	{pattern: regexp.MustCompile(`(^|\s)#|\s(//|[;!])|#\s`), cause: "a comment needs a line of its own"},
	{pattern: regexp.MustCompile(`^["'“‘]|["'”’]$`), cause: "quotes are part of the value"},
	{pattern: regexp.MustCompile(`[;,；，]$`), cause: "the punctuation at its end is part of the value"},
	{pattern: regexp.MustCompile(`^~|\$[{A-Za-z]|%\w+%`), cause: "~ and variables are not expanded"},
	{pattern: regexp.MustCompile(`^[A-Za-z]:[^/\\]`), cause: `a properties file needs / or \\ between directories`},
}

// freeTextKey matches the keys of paths and other settings whose syntax is not checked.
var freeTextKey = regexp.MustCompile(`(Path|File|Dir|productEnvName|configBlackList|allowedHosts)$`)

// warnOfDoubtfulValues warns of values that probably differ from what was meant. They are used as Java
// reads them, because data may already be stored at such a path.
func (l *loader) warnOfDoubtfulValues() {
	for _, s := range settings {
		v, given := l.given[s.Key]
		if !given || !freeTextKey.MatchString(s.Key) {
			continue
		}
		text := strings.TrimSpace(v.text)
		if s.Type() == "list" {
			text = strings.Join(s.split(text), ",")
		}
		for _, mistake := range likelyMistakes {
			if mistake.pattern.MatchString(text) {
				l.warn("%s: %s is read as %q: %s", v.where, s.Key, text, mistake.cause)
				break
			}
		}
	}
}
