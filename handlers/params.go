package handlers

import (
	"encoding/json"
	"maps"
	"math"
	"net/url"
	"slices"
	"strings"
	"sync"

	"fingerpost/internal/auth"
	"fingerpost/internal/httpapi/generic"
	"fingerpost/internal/text/lang"
	"fingerpost/openapi"
)

// queryParams are the query parameters of an operation, by name.
type queryParams map[string]*paramSchema

// paramSchema is what the description allows for a parameter.
type paramSchema struct {
	Type             string
	Enum             []string
	Minimum, Maximum *int
	Items            *paramSchema

	deprecated bool
}

// descriptions returns the operations in the OpenAPI description, so that the server accepts what it describes.
var descriptions = sync.OnceValue(func() map[operationKey]*operation {
	var doc struct {
		Paths map[string]map[string]struct {
			OperationID string
			Tags        []string
			Role        string `json:"x-role"`
			Parameters  []struct {
				Name, In   string
				Deprecated bool
				Schema     *paramSchema
			}
		}
	}
	if err := json.Unmarshal(openapi.Description(), &doc); err != nil {
		panic("httpapi: openapi.json: " + err.Error()) // embedded, and read by every test
	}
	all := make(map[operationKey]*operation)
	for pattern, operations := range doc.Paths {
		for method, described := range operations {
			o := &operation{
				Method:  strings.ToUpper(method),
				Pattern: pattern,
				ID:      described.OperationID,
				Tag:     strings.Join(described.Tags, ","),
				params:  make(queryParams),
			}
			o.Role, _ = auth.ParseRole(described.Role) // it fails for "none", which is the zero value
			for _, p := range described.Parameters {
				if p.In == "query" {
					p.Schema.deprecated = p.Deprecated
					o.params[p.Name] = p.Schema
				}
			}
			all[o.key()] = o
		}
	}
	return all
})

// describedOperations returns the operations in the OpenAPI description, in no order. They must not be changed.
func describedOperations() []*operation { return slices.Collect(maps.Values(descriptions())) }

// readParams checks the parameters in the query and the path, and reads those that all operations share.
func (c *call) readParams() (err error) {
	if raw := c.r.URL.RawQuery; raw != "" {
		if c.query, err = parseQuery(raw, c.op.params); err != nil {
			return err
		}
	}
	for name, value := range c.pathParams() {
		if !isText(value) {
			return malformedPath(name, "must be UTF-8 without control characters")
		}
	}
	c.dry, c.text = c.query.flag("dryRun"), c.wantsText()
	return c.query.err()
}

// checkDeclaredParams checks the parameters that the operation declares, and ignores others. It is for
// handlers behind [serveAnyQuery].
func (c *call) checkDeclaredParams() error {
	q := query{values: c.r.URL.Query()}
	for _, name := range c.op.Params() {
		if q.has(name) {
			q.check(name, c.op.params[name])
		}
	}
	return q.err()
}

// parseQuery parses a query, and notes invalid values in it. Unknown parameters are refused, because a misspelled
// filter must not return everything.
func parseQuery(raw string, params queryParams) (q query, err error) {
	if q.values, err = url.ParseQuery(raw); err != nil {
		return q, newProblem("malformed-query", "The query string is invalid: {reason}.", "reason", err)
	}
	var unknown []fieldError
	for _, name := range generic.SortedKeys(q.values) {
		switch schema := params[name]; {
		case schema != nil:
			q.check(name, schema)
		case name == "format":
			q.word(name, "json", "text")
		default:
			unknown = append(unknown, fieldError{parameter: name, code: "unknown-parameter", detail: lang.Say("is not one of {allowed}",
				"allowed", params.names())})
		}
	}
	if len(unknown) > 0 {
		return q, wrongParameters("unknown-parameter", unknown)
	}
	return q, nil
}

// names lists the parameters for a message.
func (p queryParams) names() string {
	names := slices.DeleteFunc(generic.SortedKeys(p), func(name string) bool { return p[name].deprecated })
	if !slices.Contains(names, "format") {
		names = append(names, "format")
	}
	return strings.Join(names, ", ")
}

// check notes an error if a parameter does not fit its schema.
func (q *query) check(name string, schema *paramSchema) {
	switch {
	case name == "wait": // a schema has no bounds for durations
		q.duration(name, minWait, maxWait)
	case schema.Type == "array":
		if len(schema.Items.Enum) > 0 {
			q.words(name, schema.Items.Enum...)
		}
	case schema.Type == "boolean":
		q.flag(name)
	case schema.Type == "integer":
		q.number(name, 0, generic.ValueOr(schema.Minimum, math.MinInt), generic.ValueOr(schema.Maximum, math.MaxInt))
	case len(schema.Enum) > 0:
		q.word(name, schema.Enum...)
	default:
		q.one(name)
	}
}
