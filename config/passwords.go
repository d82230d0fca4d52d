package config

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"fingerpost/internal/input/javaopt"
	"fingerpost/internal/text/redact"
)

// This file keeps passwords out of other settings, whose values reach logs, messages and the names of folders.
// Package redact hides those that remain.

// secretSetting matches the end of each of [secretKeys], if a value follows. A key alone may be an entry of a list.
const secretSetting = redact.SecretKey + `([ \t\f]*[=:]|[ \t\f]+[^\s;,\\])`

var (
	// passwordPattern matches a secret setting inside a value.
	passwordPattern = regexp.MustCompile(secretSetting)
	// swallowedPasswordPattern matches a secret setting on a continuation line.
	swallowedPasswordPattern = regexp.MustCompile(`[\r\n].*` + secretSetting)
	// userInfoPattern matches the credentials of a URL, or the password of user:password@host.
	userInfoPattern = regexp.MustCompile(`(?s)(:(?://)?)[^/\\].*@`)
)

// checkContinuedLines returns an error if a trailing backslash makes a password part of another setting. It looks at
// the lines of text and not at the values, because a saved value has one line and must be accepted whatever it holds.
func checkContinuedLines(text string, props []property) error {
	for _, p := range props {
		source := text[p.start:p.end]
		if match := swallowedPasswordPattern.FindStringIndex(source); match != nil && !secretKeys[p.key] {
			return fmt.Errorf("line %d ends with a backslash, so the password on the next line is part of its value: remove the backslash",
				p.line+strings.Count(source[:match[0]], "\n"))
		}
	}
	return nil
}

// checkJoinedOptions returns an error if a variable, a flag or a Java option holds a password, as when a trailing
// backslash joins two lines of a script.
func checkJoinedOptions(overrides rawValues, env map[string]string) error {
	const format = "%s: the value of %s includes a password: remove the backslash or add a blank before the next option"
	for _, key := range slices.Sorted(maps.Keys(overrides)) {
		if v := overrides[key]; passwordPattern.MatchString(v.text) {
			return fmt.Errorf(format, v.location, key)
		}
	}
	for _, p := range javaopt.Properties(env) {
		if rocketMQPropertyPattern.MatchString(p.Key) && !secretKeys[p.Key] && passwordPattern.MatchString(p.Value) {
			return fmt.Errorf(format, p.Variable, p.Key)
		}
	}
	return nil
}
