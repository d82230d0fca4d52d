package remoting

import (
	"bytes"
	"slices"
	"sync/atomic"

	"fingerpost/registry"
)

// maxCachedZones limits the number of zones cached per route, to bound memory. Filtering by zone
// keeps every broker set (brokerName) that has no master, whatever its zone. Each zone's route can
// therefore be nearly as large as the full route.
const maxCachedZones = 16

// zoneRouteCache caches the zone-filtered versions of one route. Only the zones of the route's brokers are keys,
// so clients cannot grow the cache by sending arbitrary zone names.
type zoneRouteCache struct {
	zones [][]byte
	// routes[i] is the route for zones[i]. One extra element at the end is the route for any zone that has no broker.
	routes []atomic.Pointer[registry.Route]
	// hasUncachedZones is true if the brokers are in more than maxCachedZones zones.
	hasUncachedZones bool
}

type zoneRouteCacheKey struct{}

// routeForZone is [registry.Route.ForZone] with a cache.
func routeForZone(rt *registry.Route, zone []byte) *registry.Route {
	cache := registry.Derived(&rt.Memo, zoneRouteCacheKey{}, func() *zoneRouteCache { return newZoneRouteCache(rt) })
	i := cache.indexOfZone(zone)
	if i < 0 {
		if cache.hasUncachedZones {
			return rt.ForZone(string(zone))
		}
		i = len(cache.zones)
	}
	filtered := cache.routes[i].Load()
	if filtered == nil {
		filtered = rt.ForZone(string(zone))
		cache.routes[i].Store(filtered)
	}
	return filtered
}

func newZoneRouteCache(rt *registry.Route) *zoneRouteCache {
	cache := &zoneRouteCache{}
	for _, b := range rt.Registered().Brokers {
		if !b.HasZone || cache.indexOfZone([]byte(b.Zone)) >= 0 {
			continue
		}
		if len(cache.zones) == maxCachedZones {
			cache.hasUncachedZones = true
			break
		}
		cache.zones = append(cache.zones, []byte(b.Zone))
	}
	cache.routes = make([]atomic.Pointer[registry.Route], len(cache.zones)+1)
	return cache
}

func (z *zoneRouteCache) indexOfZone(zone []byte) int {
	return slices.IndexFunc(z.zones, func(cachedZone []byte) bool { return bytes.EqualFold(cachedZone, zone) })
}
