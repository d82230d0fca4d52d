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
