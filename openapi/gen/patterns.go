package main

import (
	"strconv"
	"strings"
)

// patterns are the forms of strings, by their names in validate tags and in the format of parameters.
var patterns = map[string]string{
	"printable":   `^[^\x00-\x1f\x7f-\x9f]*$`,
	"name":        `^[^\x00-\x20\x7f-\xa0\s/?#]+$`,
	"topic":       `^([%|a-zA-Z0-9_-]{1,127}|%RETRY%[%|a-zA-Z0-9_-]{0,248}|%DLQ%[%|a-zA-Z0-9_-]{0,250})$`,
	"brokeraddr":  `^([a-zA-Z0-9_.-]{1,253}|\[[0-9a-fA-F:.]+\]):[0-9]{1,5}$`,
	"revision":    `^[a-z0-9]+\.[0-9]+$`,
	"go-duration": `^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`,
}

// addRules adds the rules of a validate tag that swag ignores: our own, and those for maps and their elements.
func addRules(schema node, rules []string) {
	container := schema
	for _, rule := range rules {
		name, value, _ := strings.Cut(rule, "=")
		limit, _ := strconv.Atoi(value)
		switch {
		case name == "dive" && container["type"] == "array":
			schema = object(container, "items")
		case name == "dive", name == "endkeys":
			schema = object(container, "additionalProperties")
		case name == "keys":
			schema = node{"type": "string"}
			container["propertyNames"] = schema
		case patterns[name] != "":
			schema["pattern"] = patterns[name]
		case (name == "min" || name == "max") && schema["type"] == "string":
			schema[name+"Length"] = limit
		case name == "max" && schema["type"] == "object":
			schema["maxProperties"] = limit
		}
	}
}
