package handlers

import (
	"slices"
	"strings"
	"sync/atomic"

	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

// The keys of what is cached with a route, so that it is computed once for all clients.
type (
	encodedRouteKey struct{}
	zoneRoutesKey   struct{}
)

// encodedRoute is the JSON of a route and its ETag.
type encodedRoute struct {
	json []byte
	etag string
}

func encodeRoute(rt *registry.Route) encodedRoute {
	return registry.Derived(&rt.Memo, encodedRouteKey{}, func() encodedRoute {
		raw := httpapi.EncodeJSON(convert.Route(rt))
		return encodedRoute{json: raw, etag: `"` + convert.Digest(raw) + `"`}
	})
}

// routeForZone caches [registry.Route.ForZone]. A zone is identified by its first broker set, and all zones without one
// share an entry, so that clients cannot fill the cache.
func routeForZone(rt *registry.Route, zone string) *registry.Route {
	entries := registry.Derived(&rt.Memo, zoneRoutesKey{}, func() []atomic.Pointer[registry.Route] {
		return make([]atomic.Pointer[registry.Route], 1+len(rt.Brokers))
	})
	isInZone := func(b registry.RouteBroker) bool { return b.HasZone && strings.EqualFold(b.Zone, zone) }
	entry := &entries[1+slices.IndexFunc(rt.Brokers, isInZone)]
	if entry.Load() == nil {
		entry.Store(rt.ForZone(zone))
	}
	return entry.Load()
}
