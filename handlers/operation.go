package handlers

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"fingerpost/internal/auth"
	"fingerpost/registry"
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

	// action names a change in its cause and in the audit log; it is "" for reads.
	action string
	// deprecated operations are left out of the index and the manual.
	deprecated bool
}

// Actions with special handling.
const (
	actionRegister  = "registerMember"
	actionHeartbeat = "heartbeat"
)

// unversioned is the target of a write without a resource, which no If-Match fits.
func unversioned(*call, *registry.Snapshot) string { return "" }

// Operations returns the operations of the API and the probes, for documentation and tests.
func Operations() []*Operation {
	h := &Handler{deps: Deps{Console: struct{ Console }{}}} // has the routes of a console, and never serves them
	return slices.DeleteFunc(operationsOf(h.routes()), func(o *Operation) bool { return o.Pattern == "/metrics/brokers" })
}

// describer is middleware that knows something about the operations behind it.
type describer interface {
	describe(*Operation)
}

// operationsOf returns the operations of a router, sorted by path.
func operationsOf(router chi.Routes) []*Operation {
	var all []*Operation
	_ = chi.Walk(router, func(method, pattern string, next http.Handler, middlewares ...func(http.Handler) http.Handler) error {
		o := &Operation{Method: method, Pattern: strings.TrimSuffix(pattern, "*")}
		o.Params = strings.Join(sortedKeys(describedParams()[o.key()]), " ")
		for _, wrap := range middlewares {
			if d, ok := wrap(next).(describer); ok {
				d.describe(o)
			}
		}
		all = append(all, o)
		return nil
	})
	slices.SortFunc(all, func(a, b *Operation) int {
		return cmp.Or(strings.Compare(a.Pattern, b.Pattern), strings.Compare(a.Method, b.Method))
	})
	return all
}

// operationKey identifies an operation.
type operationKey struct{ method, pattern string }

func (o *Operation) key() operationKey { return operationKey{method: o.Method, pattern: o.Pattern} }

// endpoint is an operation of a running server.
type endpoint struct {
	op      *Operation
	name    string // for logs and metrics
	params  queryParams
	metrics *operationMetrics
}

func (h *Handler) newEndpoint(o *Operation) *endpoint {
	name := o.Method + " " + o.Pattern
	return &endpoint{op: o, name: name, params: describedParams()[o.key()], metrics: h.metrics.of(name, o.class())}
}

// routed notes the endpoint that chi has found for the request.
func (c *call) routed(r *http.Request) {
	method := chi.RouteContext(r.Context()).RouteMethod // GET for HEAD
	c.r, c.endpoint = r, c.h.endpoints[operationKey{method: method, pattern: strings.TrimSuffix(r.Pattern, "*")}]
}
