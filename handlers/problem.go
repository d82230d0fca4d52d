package handlers

import (
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// problem is an error response (RFC 9457).
type problem struct {
	code        string
	detail      api.Sentence
	errors      []fieldError
	suggestions []string
	retryAfter  time.Duration
	// cause is logged and never shown.
	cause error

	// status, title, help and remotingCode follow from the code: see [serverOptions.explain].
	status       int
	title, help  string
	remotingCode *int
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
	out := &api.Problem{
		Type:         "urn:problem:" + p.code,
		Title:        l.Text(p.title),
		Status:       p.status,
		Detail:       l.Format(p.detail),
		Help:         l.Text(p.help),
		Code:         p.code,
		Errors:       []api.FieldError{},
		Suggestions:  p.suggestions,
		RemotingCode: p.remotingCode,
	}
	if id != "" {
		out.Instance = "urn:request:" + id
	}
	for _, e := range p.errors[:min(len(p.errors), maxErrors)] {
		out.Errors = append(out.Errors, api.FieldError{Pointer: e.pointer, Parameter: e.parameter, Code: e.code, Detail: l.Format(e.detail)})
	}
	return out
}

// malformedPath returns the problem for an invalid path parameter, with a reason as for [lang.Say].
func malformedPath(name, english string, args ...any) *problem {
	why := lang.Say(english, args...)
	p := newProblem("malformed-path", "The path parameter {name} {reason}.", "name", name, "reason", why)
	p.errors = []fieldError{{parameter: name, code: "malformed-path", detail: why}}
	return p
}

// rateLimited returns the problem of a caller who must wait, or nil if wait is 0.
func rateLimited(wait time.Duration) error {
	if wait == 0 {
		return nil
	}
	p := newProblem("rate-limited", "The rate limit is exceeded. Try again in {wait}.", "wait", wait.Round(time.Second))
	p.retryAfter = wait
	return p
}
