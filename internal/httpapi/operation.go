package httpapi

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"fingerpost/internal/auth"
	"fingerpost/internal/httpapi/generic"
)

// Operation is a route of a server.
type Operation struct {
	// Pattern is the path without the base path. Segments in braces are parameters. A final
	// slash also matches all longer paths, except in "/".
	Method, Pattern string
	// Role is the required role.
	Role auth.Role
	// ID is the operationId in the OpenAPI description, Tag its group there.
	ID, Tag string
	// Action names a change in its cause and in the audit log; it is "" for reads.
	Action string
	// Deprecated operations are left out of the index and the manual.
	Deprecated bool

	name     string // for logs and metrics
	class    string // the label of operations with similar durations
	frequent bool
	streams  bool
	params   queryParams
	hook     Hook
	metrics  *operationMetrics
}

// Classes of operations, unless [Class] names another.
const (
	classRead  = "read"
	classList  = "list"
	classWrite = "write"
	classOther = "other" // pages, probes and metrics
)

// operationKey identifies an operation.
type operationKey struct{ method, pattern string }

func (o *Operation) key() operationKey { return operationKey{method: o.Method, pattern: o.Pattern} }

// InAPI reports whether the operation is below [Prefix].
func (o *Operation) InAPI() bool { return strings.HasPrefix(o.Pattern, Prefix) }

// Params returns the names of the query parameters, sorted.
func (o *Operation) Params() []string { return generic.SortedKeys(o.params) }

// Offers reports whether the description lists a value for a parameter.
func (o *Operation) Offers(param, value string) bool {
	schema := o.params[param]
	return schema != nil && slices.Contains(schema.Enum, value)
}

func (o *Operation) defaultClass() string {
	switch {
	case !o.InAPI():
		return classOther
	case o.Action != "":
		return classWrite
	case o.params["limit"] != nil:
		return classList
	}
	return classRead
}

// describer is middleware that knows something about the operations behind it.
type describer interface {
	describe(*Operation)
}

// marker is middleware that only describes the operations behind it.
type marker struct {
	http.Handler
	mark func(*Operation)
}

func (m marker) describe(o *Operation) { m.mark(o) }

// Deprecated is middleware that marks operations as deprecated.
func Deprecated(next http.Handler) http.Handler {
	return marker{Handler: next, mark: func(o *Operation) { o.Deprecated = true }}
}

// Frequent is middleware for writes that are routine. The audit log has them only at the level debug.
func Frequent(next http.Handler) http.Handler {
	return marker{Handler: next, mark: func(o *Operation) { o.frequent = true }}
}

// EventStream is middleware for an operation that an EventSource may call: see [Call.postponeStream].
func EventStream(next http.Handler) http.Handler {
	return marker{Handler: next, mark: func(o *Operation) { o.streams = true }}
}

// Class returns middleware that gives operations a label of their own in the metric of durations.
func Class(label string) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler {
		return marker{Handler: next, mark: func(o *Operation) { o.class = label }}
	}
}

// OperationsOf returns the operations of routes without serving them, sorted by path.
func OperationsOf(routes func(chi.Router)) []*Operation {
	router := chi.NewRouter()
	routes(router)
	return walk(router)
}

func walk(router chi.Routes) []*Operation {
	var all []*Operation
	_ = chi.Walk(router, func(method, pattern string, next http.Handler, middlewares ...func(http.Handler) http.Handler) error {
		o := &Operation{Method: method, Pattern: strings.TrimSuffix(pattern, "*")}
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
	SortOperations(all)
	return all
}

// SortOperations sorts operations by path and method.
func SortOperations(all []*Operation) {
	slices.SortFunc(all, func(a, b *Operation) int {
		return cmp.Or(strings.Compare(a.Pattern, b.Pattern), strings.Compare(a.Method, b.Method))
	})
}

// routed notes the operation that chi has found for the request.
func (c *Call) routed(r *http.Request) {
	method := chi.RouteContext(r.Context()).RouteMethod // GET for HEAD
	c.Request, c.Operation = r, c.srv.opsByKey[operationKey{method: method, pattern: strings.TrimSuffix(r.Pattern, "*")}]
}
