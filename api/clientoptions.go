package api

import (
	"errors"
	"fmt"
	"net/url"
	"time"
)

// ErrUnchanged is the error of a read whose [State] is still current.
var ErrUnchanged = errors.New("api: it has not changed since it was read")

// State is the version of a resource, for conditional requests. It must not be shared between
// resources or concurrent calls.
type State struct {
	// ETag is the resource's entity tag, "" before the first request.
	ETag string
	// Revision is that of the whole registry at the time of the response.
	Revision string
}

// Read contains the options of a read. The zero value reads unconditionally.
type Read struct {
	// State, if not nil, is updated by the read. If it is already current, the error is
	// [ErrUnchanged].
	State *State
	// Wait is how long the server waits for a change from State, at most 5 minutes.
	Wait time.Duration
}

// Effect says whether a change is applied.
type Effect bool

const (
	// Apply makes the change.
	Apply Effect = false
	// DryRun validates the change and reports its result without making it.
	DryRun Effect = true
)

// Write contains the options of a change. The zero value applies it unconditionally.
type Write struct {
	Effect Effect
	// State, if not nil, is updated by the change. If it is out of date, the change fails with the
	// code precondition-failed.
	State *State
}

// List selects a page of a list.
type List struct {
	Read
	// Limit is the page size, from 1 to 10000. The default is 200.
	Limit int
	// After is Next of the previous page.
	After string
	// Sort is the order, such as "-topic". The default is by name.
	Sort string
	// Prefix, Contains and Match filter by name. Contains ignores case; Match is a pattern with * and
	// ?.
	Prefix, Contains, Match string
}

func (l List) query() url.Values {
	return url.Values{
		"limit":  optional(l.Limit),
		"after":  optional(l.After),
		"sort":   optional(l.Sort),
		"prefix": optional(l.Prefix),
		"q":      optional(l.Contains),
		"match":  optional(l.Match),
	}
}

// optional returns the values of a query parameter that is omitted if it is zero.
func optional[T comparable](value T) []string {
	var zero T
	if value == zero {
		return nil
	}
	return []string{fmt.Sprint(value)}
}
