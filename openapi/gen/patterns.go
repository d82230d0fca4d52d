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

const (
	fraction = `(\.[0-9]{1,9})?`
	// waitPattern is the durations from 500ms to 5m, as people and Go write them.
	waitPattern = `^(([5-9][0-9]{2}|[1-9][0-9]{3,4}|[12][0-9]{5}|300000)ms|0\.[5-9][0-9]{0,8}s|([1-9][0-9]?|[12][0-9]{2})` + fraction + `s|300s` +
		`|[1-4]m([1-5]?[0-9]` + fraction + `s)?|5m(0s)?)$`
	// quietPattern is those from 1ms to 1m.
	quietPattern = `^(([1-9][0-9]{0,3}|[1-5][0-9]{4})` + fraction + `ms|60000ms|0\.0{0,2}[1-9][0-9]{0,6}s|([1-9]|[1-5][0-9])` + fraction + `s|60s|1m(0s)?)$`

	datePattern  = `[0-9]{4}-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])`
	clockPattern = `([01][0-9]|2[0-3]):[0-5][0-9]`
	// timeOrAge is a time of RFC 3339, or a duration before now.
	timeOrAge = datePattern + `T` + clockPattern + `:[0-5][0-9]` + fraction + `(Z|[+-]` + clockPattern + `)` +
		`|0|([0-9]{1,5}` + fraction + `h|[0-9]{1,7}` + fraction + `(ms|s|m)){1,4}`
)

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
