package handlers

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// problem is an error response. Its code determines the status; see the catalogue in codes.go.
type problem struct {
	code        string
	detail      api.Sentence
	errors      []fieldError
	suggestions []string
	retryAfter  time.Duration
	// kind is set for errors of the registry.
	kind registry.Kind
	// cause is logged and never shown.
	cause error
}

// fieldError is an invalid field or parameter of a request.
type fieldError struct {
	pointer   *string // in the body
	parameter string  // or in the query or path
	code      string
	detail    api.Sentence
}

// maxErrors is the maximum number of invalid fields in a response.
const maxErrors = 50

func (p *problem) Error() string { return p.code + ": " + lang.English.Format(p.detail) }

func (p *problem) Unwrap() error { return p.cause }

// newProblem returns a problem with a detail in English, with values as for [lang.Say].
func newProblem(code, english string, args ...any) *problem {
	return &problem{code: code, detail: lang.Say(english, args...)}
}

// kinds maps the registry's error kinds to problem codes. An error with its own code keeps that
// if the catalogue has it.
var kinds = map[registry.Kind]string{
	registry.Internal:      "internal-error",
	registry.Invalid:       "validation-failed",
	registry.TopicNotFound: "topic-not-found",
	registry.NotFound:      "not-found",
	registry.Denied:        "forbidden",
	registry.Disabled:      "listing-disabled",
	registry.Conflict:      "conflict",
	registry.NotReady:      "name-server-not-ready",
	registry.Unsaved:       "not-saved",
}

// problemOf converts an error to a problem. Unknown errors are logged but not shown.
func problemOf(err error) *problem {
	if p, ok := errors.AsType[*problem](err); ok {
		return p
	}
	if all := registryErrors(err); len(all) > 0 {
		p := problemOfKind(all[0])
		for _, e := range all {
			if e.Field != "" && len(p.errors) < maxErrors {
				p.errors = append(p.errors, fieldProblem(e.Field, cmp.Or(e.Code, string(e.Kind)), lang.Say("{sentence}", "sentence", e)))
			}
		}
		return p
	}
	return &problem{code: "internal-error", cause: err}
}

func problemOfKind(e *registry.Error) *problem {
	p := &problem{code: kinds[e.Kind], kind: e.Kind, cause: e.Err}
	if _, known := catalogue[e.Code]; known {
		p.code = e.Code
	}
	if p.code == "internal-error" {
		p.cause = e
		return p
	}
	p.detail = lang.Say("{sentence}.", "sentence", e)
	return p
}

// fieldProblem returns the error of a path parameter or a field of the body.
func fieldProblem(field, code string, detail api.Sentence) fieldError {
	switch field {
	case "brokerName", "brokerId", "topic", "namespace", "key":
		return fieldError{parameter: field, code: code, detail: detail}
	}
	return fieldError{pointer: pointerTo(field), code: code, detail: detail}
}

// registryErrors returns the registry's errors in err, including joined ones.
func registryErrors(err error) []*registry.Error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		var out []*registry.Error
		for _, e := range joined.Unwrap() {
			out = append(out, registryErrors(e)...)
		}
		return out
	}
	if e, ok := errors.AsType[*registry.Error](err); ok {
		return []*registry.Error{e}
	}
	return nil
}

// pointerTo returns the JSON pointer (RFC 6901) to a field of the body, or to the whole body if
// there are no names.
func pointerTo(names ...string) *string {
	out := ""
	for _, n := range names {
		out += "/" + pointerEscapes.Replace(n)
	}
	return &out
}

var pointerEscapes = strings.NewReplacer("~", "~0", "/", "~1")

// render returns the response body. id is the request id.
func (p *problem) render(l lang.Language, id string) *api.Problem {
	row := catalogue[p.code]
	out := &api.Problem{
		Type: "urn:problem:" + p.code, Title: l.Text(row.title), Status: row.status, Detail: l.Format(p.detail), Help: l.Text(row.help),
		Code: p.code, Errors: []api.FieldError{}, Suggestions: p.suggestions, RemotingCode: p.remotingCode(),
	}
	if id != "" {
		out.Instance = "urn:request:" + id
	}
	for _, e := range p.errors[:min(len(p.errors), maxErrors)] {
		out.Errors = append(out.Errors, api.FieldError{Pointer: e.pointer, Parameter: e.parameter, Code: e.code, Detail: l.Format(e.detail)})
	}
	return out
}

func (p *problem) status() int { return catalogue[p.code].status }

// Problems returns what all codes mean, in English, sorted by code.
func Problems() []api.Problem {
	var out []api.Problem
	for _, c := range sortedKeys(catalogue) {
		row := catalogue[c]
		out = append(out, api.Problem{Code: c, Status: row.status, Title: row.title, Help: row.help})
	}
	return out
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
