package registry

import "sync/atomic"

// routeCache holds the route of a layout or of a single topic.
type routeCache = atomic.Pointer[Route]

// cachedBytesPerBrokerSet estimates what each broker set adds to a cached route, with a few encodings and zones.
const cachedBytesPerBrokerSet = 1 << 10

func (r *Route) estimateCachedSize() int64 { return cachedBytesPerBrokerSet * int64(len(r.Brokers)) }

// cacheRoute stores rt if it replaces an outdated route, or if there is room for one more.
func (r *Registry) cacheRoute(cache *routeCache, rt *Route) {
	if cache.Load() == nil {
		if r.routeCacheRoom.Load() <= 0 {
			return
		}
		r.routeCacheRoom.Add(-rt.estimateCachedSize())
	}
	cache.Store(rt)
}

// LimitRouteCache drops about freeBytes of cached routes, and lets the cache grow by about roomBytes until the next
// call. Routes that find no room are built for each lookup. A new registry has no limit.
func (r *Registry) LimitRouteCache(freeBytes, roomBytes int64) {
	for t := range r.Snapshot().topics.all() {
		if freeBytes <= 0 {
			break
		}
		freeBytes -= t.dropCachedRoutes()
	}
	r.routeCacheRoom.Store(roomBytes)
}

// dropCachedRoutes frees a topic's route, and returns its estimated size. A topic must lose its route when it is
// replaced: an old snapshot or its batch may keep it in memory, where LimitRouteCache would not find it.
func (t *Topic) dropCachedRoutes() (freedBytes int64) {
	for _, cache := range [...]*routeCache{&t.layout.route, &t.ownRoute} {
		if rt := cache.Load(); rt != nil {
			cache.Store(nil)
			freedBytes += rt.estimateCachedSize()
		}
	}
	return freedBytes
}
