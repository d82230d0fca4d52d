package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"fingerpost/api"
)

// Limits of a subscription.
const (
	maxIDBytes      = 64
	maxFilterValues = 100 // per list: kinds, topics, brokers and clusters
)

// request is a message from a websocket client.
type request struct {
	api.FeedRequest
	// problem says why the message is invalid. It is nil for a valid message.
	problem *api.Problem
}

func (r *request) hasKnownOp() bool {
	return r.Op == api.FeedSubscribe || r.Op == api.FeedUnsubscribe || r.Op == api.FeedPing
}

// parseRequest decodes and validates a message.
func parseRequest(text []byte) *request {
	r := new(request)
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&r.FeedRequest); err != nil {
		r.problem = newProblem(http.StatusBadRequest, "malformed-json", "The message is not a request: "+err.Error())
	} else if fieldErrors := r.validate(); len(fieldErrors) > 0 {
		r.problem = newProblem(http.StatusBadRequest, "validation-failed", "The request has invalid fields.")
		r.problem.Errors = fieldErrors
	}
	return r
}

func (r *request) validate() (fieldErrors []api.FieldError) {
	require := func(ok bool, field, detail string) {
		if !ok {
			fieldErrors = append(fieldErrors, api.FieldError{Pointer: new("/" + field), Code: "invalid", Detail: detail})
		}
	}
	require(r.hasKnownOp(), "op", "must be subscribe, unsubscribe or ping")
	if r.Op != api.FeedSubscribe {
		return fieldErrors
	}
	require(r.ID != "" && len(r.ID) <= maxIDBytes, "id", fmt.Sprintf("must be 1 to %d bytes long", maxIDBytes))
	isUnknown := func(kind string) bool { return !slices.Contains(api.Kinds(), kind) }
	require(!slices.ContainsFunc(r.Kinds, isUnknown), "kinds", "must contain only "+strings.Join(api.Kinds(), ", "))
	tooManyDetail := fmt.Sprintf("must have at most %d values", maxFilterValues)
	require(len(r.Kinds) <= maxFilterValues, "kinds", tooManyDetail)
	require(len(r.Topics) <= maxFilterValues, "topics", tooManyDetail)
	require(len(r.Brokers) <= maxFilterValues, "brokers", tooManyDetail)
	require(len(r.Clusters) <= maxFilterValues, "clusters", tooManyDetail)
	return fieldErrors
}

func newProblem(status int, code, detail string) *api.Problem {
	return &api.Problem{
		Type:   "urn:problem:" + code,
		Title:  http.StatusText(status),
		Status: status,
		Detail: detail,
		Code:   code,
		Errors: []api.FieldError{},
	}
}
