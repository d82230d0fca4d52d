package wire

import (
	"slices"
	"strconv"
	"strings"
)

// Language is RocketMQ's LanguageCode, the programming language of the sender. It does not affect decoding.
type Language uint8

// Values of [Language], numbered as in the binary header. Fingerpost sends Java, which every version of RocketMQ knows.
// Received headers may have values that are not listed here.
const (
	Java Language = 0
	Go   Language = 9
	// UnknownLanguage stands for any unrecognized language name in a JSON header. It is not written to JSON headers.
	UnknownLanguage Language = 255
)

var languageNames = [...]string{
	"JAVA", "CPP", "DOTNET", "PYTHON", "DELPHI", "ERLANG", "RUBY", "OTHER", "HTTP", "GO", "PHP", "OMS", "RUST", "NODE_JS",
}

// String returns the language's name as written in JSON headers. For an unrecognized code it
// returns the number.
func (l Language) String() string {
	if l.hasName() {
		return languageNames[l]
	}
	if l == UnknownLanguage {
		return unknownLanguageName
	}
	return strconv.Itoa(int(l))
}

func (l Language) hasName() bool { return int(l) < len(languageNames) }

// languageOf returns the language with this name, ignoring case.
func languageOf(name string) Language {
	i := slices.IndexFunc(languageNames[:], func(n string) bool { return strings.EqualFold(n, name) })
	return Language(i) // -1 (not found) wraps around to UnknownLanguage
}
