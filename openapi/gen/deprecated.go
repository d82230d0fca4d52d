package main

import "strings"

// markDeprecated flags the parameters, headers and fields whose description begins with
// "Deprecated:", because swag has an annotation only for operations.
func markDeprecated(v any) {
	switch v := v.(type) {
	case node:
		if description, _ := v["description"].(string); strings.HasPrefix(description, "Deprecated:") {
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
