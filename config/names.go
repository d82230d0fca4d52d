package config

import (
	"regexp"
	"strings"
	"sync"

	"fingerpost/internal/text/typo"
)

// EnvPrefix is the prefix of this program's environment variables.
const EnvPrefix = "FINGERPOST_"

// wordBoundaryPattern matches the start of a word within a key: listen|Port, external|URL, CA|File.
var wordBoundaryPattern = regexp.MustCompile(`([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z])`)

// flagNames caches the results of flagName by key, because startup needs every flag name several times.
var flagNames sync.Map

// flagName returns a setting's name on the command line, without the dashes: "listen-port"
// for listenPort, "http-external-url" for http.externalURL.
func flagName(key string) string {
	if name, ok := flagNames.Load(key); ok {
		return name.(string)
	}
	name := strings.ToLower(strings.ReplaceAll(wordBoundaryPattern.ReplaceAllString(key, "$1$3-$2$4"), ".", "-"))
	flagNames.Store(key, name)
	return name
}

// envName returns a setting's environment variable: FINGERPOST_LISTEN_PORT for listenPort.
func envName(key string) string {
	return EnvPrefix + strings.ToUpper(strings.ReplaceAll(flagName(key), "-", "_"))
}

// Nearest returns the known key that is most similar to an unknown one, and false if none is
// similar. Case and separators are ignored.
func Nearest(key string) (string, bool) {
	if len(key) > 100 {
		return "", false
	}

	best := ""
	normalized := normalizeKey(key)
	fewestTypos := max(2, len(key)/3) + 1
	for _, s := range settings {
		if typos := typo.Count(normalized, normalizeKey(s.Key), fewestTypos); typos < fewestTypos {
			best = s.Key
			fewestTypos = typos
		}
	}
	return best, best != ""
}

// didYouMean returns the suffix " (did you mean …?)" for a message about an unknown key. The suffix
// is empty if no key is similar. It is returned as an error only so that it can be translated; see
// [translatableError].
func didYouMean(key string) error {
	if nearestKey, ok := Nearest(key); ok {
		return translatableError(" (did you mean {key}?)", "key", nearestKey)
	}
	return translatableError("")
}

var separatorRemover = strings.NewReplacer(".", "", "-", "", "_", "")

func normalizeKey(key string) string { return separatorRemover.Replace(strings.ToLower(key)) }
