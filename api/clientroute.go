package api

import (
	"context"
	"net/http"
	"net/url"
)

// RouteOptions are the options of a route lookup.
type RouteOptions struct {
	Read
	// Zone requests the route for clients in this zone.
	Zone string
	// ActingMaster is "off" to show an acting master under its real id. The default is "auto".
	ActingMaster string
	// Advertised requests advertised broker addresses instead of registered ones.
	Advertised bool
}

// Route returns the route of a topic.
func (c *Client) Route(ctx context.Context, topic string, o RouteOptions) (*TopicRoute, error) {
	return fetch[TopicRoute](ctx, c, routeRequest(topic, o))
}

func routeRequest(topic string, o RouteOptions) request {
	q := url.Values{
		"zone":         optional(o.Zone),
		"actingMaster": optional(o.ActingMaster),
		"advertised":   optional(o.Advertised),
	}
	return resource("topics", topic, "route").withQuery(q).reading(o.Read)
}

// RoutesOptions select a page of routes.
type RoutesOptions struct {
	List
	TopicFilter
	// Topics are at most 1000 names.
	Topics []string
	// Zone and ActingMaster are as in [RouteOptions].
	Zone, ActingMaster string
	// Advertised requests advertised broker addresses instead of registered ones.
	Advertised bool
}

// Routes returns several routes at one revision.
func (c *Client) Routes(ctx context.Context, o RoutesOptions) (*RouteList, error) {
	return fetch[RouteList](ctx, c, routesRequest(o))
}

func routesRequest(o RoutesOptions) request {
	q := url.Values{
		"topic":        o.Topics,
		"zone":         optional(o.Zone),
		"actingMaster": optional(o.ActingMaster),
		"advertised":   optional(o.Advertised),
	}
	r := resource("routes").withQuery(o.List.query(), o.TopicFilter.query(), q)
	return r.reading(o.Read)
}

// QueryRoutes is like [Client.Routes] for more names than fit into a URL.
func (c *Client) QueryRoutes(ctx context.Context, query RouteQuery) (*RouteList, error) {
	r := resource("routes", "query").withBody(query)
	r.method = http.MethodPost
	return fetch[RouteList](ctx, c, r)
}

// ExplainRoute explains the route of a topic for clients in a zone, which may be "".
func (c *Client) ExplainRoute(ctx context.Context, topic, zone string) (*Explanation, error) {
	r := resource("topics", topic, "route", "explain").withQuery(url.Values{"zone": optional(zone)})
	return fetch[Explanation](ctx, c, r)
}
