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
	maxID     = 64  // bytes of its id
	maxValues = 100 // in each list of its filter
)

// request is a message from a client.
type request struct {
	api.FeedRequest
	// problem is why the message is invalid, or nil.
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
	} else if invalid := r.validate(); len(invalid) > 0 {
		r.problem = newProblem(http.StatusBadRequest, "validation-failed", "The request has invalid fields.")
		r.problem.Errors = invalid
	}
	return r
}

func (r *request) validate() (invalid []api.FieldError) {
	require := func(ok bool, field, detail string) {
		if !ok {
			invalid = append(invalid, api.FieldError{Pointer: new("/" + field), Code: "invalid", Detail: detail})
		}
	}
	require(r.hasKnownOp(), "op", "must be subscribe, unsubscribe or ping")
	if r.Op != api.FeedSubscribe {
		return invalid
	}
	require(r.ID != "" && len(r.ID) <= maxID, "id", fmt.Sprintf("must be 1 to %d bytes long", maxID))
	isUnknown := func(kind string) bool { return !slices.Contains(api.Kinds(), kind) }
	require(!slices.ContainsFunc(r.Kinds, isUnknown), "kinds", "must contain only "+strings.Join(api.Kinds(), ", "))
	tooLong := fmt.Sprintf("must have at most %d values", maxValues)
	require(len(r.Kinds) <= maxValues, "kinds", tooLong)
	require(len(r.Topics) <= maxValues, "topics", tooLong)
	require(len(r.Brokers) <= maxValues, "brokers", tooLong)
	require(len(r.Clusters) <= maxValues, "clusters", tooLong)
	return invalid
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
