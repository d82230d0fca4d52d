package handlers

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"fingerpost/internal/auth"
	"fingerpost/internal/httpapi/generic"
)

// operation is a route of a server.
type operation struct {
	// Pattern is the path without the base path. Segments in braces are parameters. A final
	// slash also matches all longer paths, except in "/".
	Method, Pattern string
	// Role is the required role.
	Role auth.Role
	// ID is the operationId in the OpenAPI description, Tag its group there.
	ID, Tag string
	// action names a change in its cause and in the audit log; it is "" for reads.
	action string
	// deprecated operations are left out of the index and the manual.
	deprecated bool

	name     string // for logs and metrics
	class    string // the label of operations with similar durations
	frequent bool
	streams  bool
	params   queryParams
	hook     hook
	metrics  *operationMetrics
}

// Classes of operations, unless [class] names another.
const (
	classRead  = "read"
	classList  = "list"
	classWrite = "write"
	classOther = "other" // pages, probes and metrics
)

// operationKey identifies an operation.
type operationKey struct{ method, pattern string }

func (o *operation) key() operationKey { return operationKey{method: o.Method, pattern: o.Pattern} }

// inAPI reports whether the operation is below [apiPrefix].
func (o *operation) inAPI() bool { return strings.HasPrefix(o.Pattern, apiPrefix) }

// Params returns the names of the query parameters, sorted.
func (o *operation) Params() []string { return generic.SortedKeys(o.params) }

// Offers reports whether the description lists a value for a parameter.
func (o *operation) Offers(param, value string) bool {
	schema := o.params[param]
	return schema != nil && slices.Contains(schema.Enum, value)
}

func (o *operation) defaultClass() string {
	switch {
	case !o.inAPI():
		return classOther
	case o.action != "":
		return classWrite
	case o.params["limit"] != nil:
		return classList
	}
	return classRead
}

// describer is middleware that knows something about the operations behind it.
type describer interface {
	describe(*operation)
}

// marker is middleware that only describes the operations behind it.
type marker struct {
	http.Handler
	mark func(*operation)
}

func (m marker) describe(o *operation) { m.mark(o) }

// deprecated is middleware that marks operations as deprecated.
func deprecated(next http.Handler) http.Handler {
	return marker{Handler: next, mark: func(o *operation) { o.deprecated = true }}
}

// frequent is middleware for writes that are routine. The audit log has them only at the level debug.
func frequent(next http.Handler) http.Handler {
	return marker{Handler: next, mark: func(o *operation) { o.frequent = true }}
}

// eventStream is middleware for an operation that an EventSource may call: see [call.postponeStream].
func eventStream(next http.Handler) http.Handler {
	return marker{Handler: next, mark: func(o *operation) { o.streams = true }}
}

// class returns middleware that gives operations a label of their own in the metric of durations.
func class(label string) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler {
		return marker{Handler: next, mark: func(o *operation) { o.class = label }}
	}
}

// operationsOf returns the operations of routes without serving them, sorted by path.
func operationsOf(routes func(chi.Router)) []*operation {
	router := chi.NewRouter()
	routes(router)
	return walk(router)
}

func walk(router chi.Routes) []*operation {
	var all []*operation
	_ = chi.Walk(router, func(method, pattern string, next http.Handler, middlewares ...func(http.Handler) http.Handler) error {
		o := &operation{Method: method, Pattern: strings.TrimSuffix(pattern, "*")}
		if d := descriptions()[o.key()]; d != nil {
			o.ID, o.Tag, o.params = d.ID, d.Tag, d.params
		}
		for _, wrap := range middlewares {
			if d, ok := wrap(next).(describer); ok {
				d.describe(o)
			}
		}
		o.name, o.class = o.Method+" "+o.Pattern, cmp.Or(o.class, o.defaultClass())
		all = append(all, o)
		return nil
	})
	sortOperations(all)
	return all
}

// sortOperations sorts operations by path and method.
func sortOperations(all []*operation) {
	slices.SortFunc(all, func(a, b *operation) int {
		return cmp.Or(strings.Compare(a.Pattern, b.Pattern), strings.Compare(a.Method, b.Method))
	})
}

// routed notes the operation that chi has found for the request.
func (c *call) routed(r *http.Request) {
	method := chi.RouteContext(r.Context()).RouteMethod // GET for HEAD
	c.r, c.op = r, c.srv.opsByKey[operationKey{method: method, pattern: strings.TrimSuffix(r.Pattern, "*")}]
}
