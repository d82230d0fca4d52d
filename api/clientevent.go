package api

import (
	"context"
	"net/url"
)

// ChangeFilter selects changes. A change must match one value of every field that is not empty.
type ChangeFilter struct {
	// Kinds are values of [Kinds].
	Kinds []string
	// Topics, Brokers and Clusters are patterns with * and ?.
	Topics, Brokers, Clusters []string
}

func (f ChangeFilter) query() url.Values {
	return url.Values{"kind": f.Kinds, "topic": f.Topics, "broker": f.Brokers, "cluster": f.Clusters}
}

// EventsOptions select a page of the history. Of List, only Limit, After and Sort apply.
type EventsOptions struct {
	List
	ChangeFilter
	Actors, Faces, Actions []string
	// Since and Until are times in RFC 3339, or durations such as 10m for ten minutes ago.
	Since, Until string
	// Advertised requests advertised broker addresses, by the current rules.
	Advertised bool
}

// Events lists the change sets in the history, newest first.
func (c *Client) Events(ctx context.Context, o EventsOptions) (*EventList, error) {
	q := url.Values{
		"actor":      o.Actors,
		"face":       o.Faces,
		"action":     o.Actions,
		"since":      optional(o.Since),
		"until":      optional(o.Until),
		"advertised": optional(o.Advertised),
	}
	return fetch[EventList](ctx, c, resource("events").withQuery(o.List.query(), o.ChangeFilter.query(), q))
}

// EventOptions select a page of the changes in a change set.
type EventOptions struct {
	ChangeFilter
	// Limit and After are as in [List].
	Limit int
	After string
	// Advertised requests advertised broker addresses, by the current rules.
	Advertised bool
}

// Event returns a change set with one page of its changes.
func (c *Client) Event(ctx context.Context, revision string, o EventOptions) (*EventPage, error) {
	page := List{Limit: o.Limit, After: o.After}
	q := url.Values{"advertised": optional(o.Advertised)}
	return fetch[EventPage](ctx, c, resource("events", revision).withQuery(page.query(), o.query(), q))
}
