package remoting

import (
	"bytes"
	"slices"
	"sync/atomic"

	"fingerpost/registry"
)

// maxCachedZones bounds the zones for which a route is cached, as each repeats the broker sets
// without a master.
const maxCachedZones = 16

// zoneRoutes caches a route by zone. Its keys are the zones of the route's brokers, so that the
// names that clients send take no memory.
type zoneRoutes struct {
	zones [][]byte
	// routes has the route of each zone, and last the one that all other zones share.
	routes []atomic.Pointer[registry.Route]
	// truncated is whether the brokers have more zones than these.
	truncated bool
}

type zoneRoutesKey struct{}

// routeForZone is [registry.Route.ForZone] with a cache.
func routeForZone(rt *registry.Route, zone []byte) *registry.Route {
	cache := registry.Derived(&rt.Memo, zoneRoutesKey{}, func() *zoneRoutes { return newZoneRoutes(rt) })
	i := cache.index(zone)
	if i < 0 {
		if cache.truncated {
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

func newZoneRoutes(rt *registry.Route) *zoneRoutes {
	cache := &zoneRoutes{}
	for _, b := range rt.Registered().Brokers {
		if !b.HasZone || cache.index([]byte(b.Zone)) >= 0 {
			continue
		}
		if len(cache.zones) == maxCachedZones {
			cache.truncated = true
			break
		}
		cache.zones = append(cache.zones, []byte(b.Zone))
	}
	cache.routes = make([]atomic.Pointer[registry.Route], len(cache.zones)+1)
	return cache
}

func (z *zoneRoutes) index(zone []byte) int {
	return slices.IndexFunc(z.zones, func(known []byte) bool { return bytes.EqualFold(known, zone) })
}
