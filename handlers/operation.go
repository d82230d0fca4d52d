package handlers

import (
	"strings"

	"fingerpost/internal/auth"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/httpapi/generic"
)

// Operation describes a route.
type Operation struct {
	// Pattern is the path without the base path. Segments such as {topic} are parameters. A final
	// slash also matches all longer paths, except in "/".
	Method, Pattern string
	// Role is the required role.
	Role auth.Role
	// Params are the query parameters, separated by blanks. Every operation also accepts
	// format.
	Params string
}

// Operations returns the operations of the API and the probes, for documentation and tests. Those of a
// console are known only from the OpenAPI description.
func Operations() []*Operation {
	h, _ := assemble(Deps{})
	all := httpapi.OperationsOf(h.routes)
	for _, o := range httpapi.DescribedOperations() {
		if o.Tag == "console" && o.InAPI() {
			all = append(all, o)
		}
	}
	httpapi.SortOperations(all)
	return generic.Map(all, func(o *httpapi.Operation) *Operation {
		return &Operation{Method: o.Method, Pattern: o.Pattern, Role: o.Role, Params: strings.Join(o.Params(), " ")}
	})
}
