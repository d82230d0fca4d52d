package remoting

import (
	"bytes"
	"fmt"
	"testing"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// routeInZones has a master in each of n zones, one without a zone, and a set without a master.
func routeInZones(n int) *registry.Route {
	master := []registry.Member{{Addr: "a:1"}}
	rt := &registry.Route{Brokers: []registry.RouteBroker{
		{Name: "no-zone", Addrs: master},
		{Name: "no-master", Addrs: []registry.Member{{ID: 1, Addr: "a:2"}}},
	}}
	for i := range n {
		zone := fmt.Sprint("zone-", i)
		rt.Brokers = append(rt.Brokers, registry.RouteBroker{Name: zone, Zone: zone, HasZone: true, Addrs: master})
	}
	rt.Queues = make([]registry.QueueData, len(rt.Brokers))
	return rt
}

func TestCachedZoneRoutesEqualFreshOnes(t *testing.T) {
	for _, zones := range []int{0, 1, maxCachedZones, maxCachedZones + 2} {
		rt := routeInZones(zones)
		for i := range zones + 2 {
			for _, zone := range []string{"elsewhere", fmt.Sprint("ZONE-", i), fmt.Sprint("zone-", i)} {
				got := cachedRouteBody(routeForZone(rt, []byte(zone)), wire.Strict)
				if want := encodeRoute(rt.ForZone(zone), wire.Strict); !bytes.Equal(got, want) {
					t.Errorf("%s of %d zones: got %s, want %s", zone, zones, got, want)
				}
			}
		}
	}
}

func TestZonesOfClientsDoNotFillTheCache(t *testing.T) {
	rt := routeInZones(2)
	shared := routeForZone(rt, []byte("elsewhere"))
	for i := range 1000 {
		if routeForZone(rt, fmt.Append(nil, "unknown-", i)) != shared {
			t.Fatalf("unknown zone %d has a route of its own", i)
		}
	}
	if routeForZone(rt, []byte("zone-1")) != routeForZone(rt, []byte("Zone-1")) {
		t.Error("the route of a broker's zone is not cached")
	}
	type otherKey struct{}
	registry.Derived(&rt.Memo, otherKey{}, func() int { return 1 })
	if registry.Derived(&rt.Memo, otherKey{}, func() int { return 2 }) != 1 {
		t.Error("the memo has no room for other values")
	}
}
