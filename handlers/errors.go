package handlers

import (
	"cmp"
	"errors"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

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

// problemOf converts an error to a problem, and completes it from the catalogue. Unknown errors are
// logged but not shown.
func problemOf(err error) *httpapi.Problem {
	p, ok := errors.AsType[*httpapi.Problem](err)
	if !ok {
		p = fromRegistry(err)
	}
	row := catalogue[p.Code]
	p.Status, p.Title, p.Help = row.status, row.title, row.help
	if code, ok := remotingCodes[p.Code]; ok && p.RemotingCode == nil {
		p.RemotingCode = new(int(code))
	}
	return p
}

// remotingCodes are the response codes of the same errors over remoting.
var remotingCodes = map[string]wire.ResponseCode{
	"topic-not-found":       wire.TopicNotExist,
	"not-found":             wire.QueryNotFound,
	"broker-not-found":      wire.QueryNotFound,
	"member-not-found":      wire.QueryNotFound,
	"cluster-not-found":     wire.QueryNotFound,
	"kv-not-found":          wire.QueryNotFound,
	"name-server-not-ready": wire.SystemError,
	"listing-disabled":      wire.SystemError,
}

// fromRegistry returns the problem for the registry's errors in err.
func fromRegistry(err error) *httpapi.Problem {
	all := registryErrors(err)
	if len(all) == 0 {
		return &httpapi.Problem{Code: "internal-error", Cause: err}
	}
	p := problemOfKind(all[0])
	for _, e := range all {
		if e.Field != "" && len(p.Errors) < httpapi.MaxErrors {
			p.Errors = append(p.Errors, fieldProblem(e.Field, cmp.Or(e.Code, string(e.Kind)), lang.Say("{sentence}", "sentence", e)))
		}
	}
	return p
}

func problemOfKind(e *registry.Error) *httpapi.Problem {
	p := &httpapi.Problem{Code: kinds[e.Kind], Cause: e.Err}
	switch e.Kind {
	case registry.Internal:
	case registry.Denied:
		p.RemotingCode = new(int(wire.NoPermission))
	default:
		p.RemotingCode = new(int(cmp.Or(remotingCodes[p.Code], wire.SystemError)))
	}
	if _, known := catalogue[e.Code]; known {
		p.Code = e.Code
	}
	if p.Code == "internal-error" {
		p.Cause = e
		return p
	}
	p.Detail = lang.Say("{sentence}.", "sentence", e)
	return p
}

// fieldProblem returns the error of a path parameter or a field of the body.
func fieldProblem(field, code string, detail api.Sentence) httpapi.FieldError {
	switch field {
	case "brokerName", "brokerId", "topic", "namespace", "key":
		return httpapi.FieldError{Parameter: field, Code: code, Detail: detail}
	}
	return httpapi.FieldError{Pointer: httpapi.PointerTo(field), Code: code, Detail: detail}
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
