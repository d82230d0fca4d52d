package main

import (
	"slices"
	"strings"
)

// deprecation begins the description of what is deprecated.
const deprecation = "Deprecated: "

// markDeprecated flags the parameters, headers and fields whose description begins with
// "Deprecated:", because swag has an annotation only for operations.
func markDeprecated(v any) {
	switch v := v.(type) {
	case node:
		if description, _ := v["description"].(string); strings.HasPrefix(description, deprecation) {
			v["deprecated"] = true
		}
		for _, member := range v {
			markDeprecated(member)
		}
	case []any:
		for _, item := range v {
			markDeprecated(item)
		}
	}
}

// addRouteDigests describes the response of GET digest with perTopic.
func addRouteDigests(paths node) {
	content := object(paths, "/api/v1/digest", "get", "responses", "200", "content")
	list := node{"type": "array", "items": ref("schemas", "TopicDigest")}
	content["application/json"] = node{"schema": node{"oneOf": []any{ref("schemas", "Digest"), list}}}
}

// hideHasOrderConf moves the field hasOrderConf to patternProperties, which client generators ignore. In a Go client, the
// field would collide with the method HasOrderConf that is generated for orderConf.
func hideHasOrderConf(doc node) {
	const field = "hasOrderConf"
	for _, name := range []string{"Topic", "TopicSummary"} {
		schema := object(doc, "components", "schemas", name)
		schema["patternProperties"] = node{"^" + field + "$": object(schema, "properties", field)}
		schema["required"] = slices.DeleteFunc(schema["required"].([]string), func(s string) bool { return s == field })
		delete(object(schema, "properties"), field)
	}
}
