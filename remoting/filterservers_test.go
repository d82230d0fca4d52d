package remoting

import (
	"strings"
	"testing"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func TestAddressInTwoClustersHasOneListOfFilterServers(t *testing.T) {
	route := registry.Route{Brokers: []registry.RouteBroker{
		{Name: "a", Cluster: "c1", Addrs: []registry.Member{{Addr: "host:1", Filters: []string{"first"}}}},
		{Name: "b", Cluster: "c2", Addrs: []registry.Member{{Addr: "host:1", Filters: []string{"second"}}}},
		{Name: "c", Cluster: "c2", Addrs: []registry.Member{{Addr: "host:2", Filters: []string{"other"}}}},
	}}
	const want = `"filterServerTable":{"host:1":["first"],"host:2":["other"]}`
	var dialect wire.Dialect // both quote addresses
	if got := string(encodeRoute(&route, dialect)); !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}
