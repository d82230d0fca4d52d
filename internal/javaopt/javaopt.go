package javaopt

import (
	"maps"
	"strings"
)

// variables are read by the JVM and by RocketMQ's start scripts, in this order.
var variables = []string{"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "JAVA_OPT", "JAVA_OPT_EXT", "_JAVA_OPTIONS"}

// Property is an option -DKey=Value in an environment variable.
type Property struct{ Variable, Key, Value string }

// Properties returns the system properties in the order in which Java applies them. Options end at
// every space, as in the scripts. Quotes, which Compose and env files leave in a value, are dropped.
func Properties(env map[string]string) []Property {
	const quotes = `"'`
	var all []Property
	for _, variable := range variables {
		for option := range strings.FieldsSeq(env[variable]) {
			if property, ok := strings.CutPrefix(strings.Trim(option, quotes), "-D"); ok {
				key, value, _ := strings.Cut(property, "=")
				all = append(all, Property{Variable: variable, Key: strings.Trim(key, quotes), Value: strings.Trim(value, quotes)})
			}
		}
	}
	return all
}

// Without returns a copy of the environment without Java options.
func Without(env map[string]string) map[string]string {
	env = maps.Clone(env)
	for _, variable := range variables {
		delete(env, variable)
	}
	return env
}
