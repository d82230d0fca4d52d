// Package lang translates and formats texts. Texts in the code are English templates with
// placeholders such as {broker} (see [Say]), and the catalogue zh-CN.json contains their Chinese
// translations. A text without a translation stays English.
package lang

import (
	"embed"
	"encoding/json"
	"sync"
)

// Language is a supported language.
type Language uint8

// The languages.
const (
	English Language = iota
	Chinese
)

// Files contains the catalogue, zh-CN.json, for the dashboard.
//
//go:embed zh-CN.json
var Files embed.FS

var chinese = sync.OnceValue(func() map[string]string {
	var texts map[string]string
	catalogue, err := Files.ReadFile("zh-CN.json")
	if err == nil {
		err = json.Unmarshal(catalogue, &texts)
	}
	if err != nil {
		panic("lang: zh-CN.json: " + err.Error()) // embedded, and read by a test
	}
	return texts
})

// String returns the tag of the language, as in Accept-Language.
func (l Language) String() string {
	if l == Chinese {
		return "zh-CN"
	}
	return "en"
}

// translate returns the template in this language.
func (l Language) translate(template string) string {
	if l == Chinese {
		if t, ok := chinese()[template]; ok {
			return t
		}
	}
	return template
}

// Has reports whether there is a translation of an English text.
func (l Language) Has(english string) bool {
	_, ok := chinese()[english]
	return ok || l == English
}
