package advertise

import (
	"net/netip"
	"slices"
	"testing"

	"fingerpost/registry"
)

// tableOf returns the table of the broker set "a".
func tableOf(t *testing.T, text string, members ...registry.Member) (*Table, []*registry.Group) {
	t.Helper()
	rules, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	groups := []*registry.Group{{Name: "a", Members: members}}
	return newTable(rules, groups), groups
}

func TestTableIsCachedUntilTheRulesChange(t *testing.T) {
	reg := registry.New(registry.Options{})
	with := func(text string) *Table {
		reg.SetRules(registry.Rules{AdvertiseAddresses: text}, nil, registry.Cause{})
		return Of(reg.Snapshot())
	}
	first := with("*=x")
	if first == nil || Of(reg.Snapshot()) != first {
		t.Error("the table is not cached")
	}
	if with("*=y") == first || with("") != nil {
		t.Error("the table outlives its rules")
	}
}

func TestNilTableChangesNothing(t *testing.T) {
	var table *Table
	route, groups := new(registry.Route), []*registry.Group{{Name: "a"}}
	if table.Route(route) != route || !slices.Equal(table.Groups(groups), groups) {
		t.Error("a route or group was replaced")
	}
	if got := table.Entry(Broker{Addr: "h:1"}); got.Advertised.Addr != "h:1" || table.Entries() != nil {
		t.Errorf("got %+v", got)
	}
}

func TestDuplicates(t *testing.T) {
	members := []registry.Member{{ID: 0, Addr: "m:1"}, {ID: 1, Addr: "s:1"}, {ID: 2, Addr: "s:2"}}
	for text, want := range map[string][]bool{
		"*=x":           {true, true, false},
		"*=x{brokerId}": {false, false, false},
		"m=s:2":         {true, false, true}, // with a broker that has no rule
		"m=s,s=m":       {false, false, false},
	} {
		table, _ := tableOf(t, text, members...)
		var got []bool
		for _, e := range table.Entries() {
			got = append(got, e.Duplicate)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}

func TestRuleFollowsAnActingMaster(t *testing.T) {
	table, _ := tableOf(t, "a/0=master,*=id{brokerId}", registry.Member{ID: 2, Addr: "s:1"})
	acting := []registry.Member{{ID: 0, Addr: "s:1"}}
	route := &registry.Route{Brokers: []registry.RouteBroker{{Name: "a", Addrs: acting, ActingID: 2}}}
	got := table.Route(route)
	if m := got.Brokers[0].Addrs[0]; m.ID != 0 || m.Addr != "id2:1" {
		t.Errorf("got %+v", m)
	}
	if route.Brokers[0].Addrs[0].Addr != "s:1" {
		t.Error("the registry's route was changed")
	}
	if table.Route(route) != got {
		t.Error("the route is not cached")
	}
}

func TestFilterServers(t *testing.T) {
	for text, want := range map[string]string{"*=x": "x:7", "a/0=x:2": "x:7", "*=x,m:7=y:8": "y:8", "m:1=x:2": "m:7"} {
		table, groups := tableOf(t, text, registry.Member{Addr: "m:1", Filters: []string{"m:7", "no port"}})
		if got := table.Groups(groups)[0].Members[0].Filters; !slices.Equal(got, []string{want, "no port"}) {
			t.Errorf("%q: got %v, want %s", text, got, want)
		}
		if m := groups[0].Members[0]; m.Addr != "m:1" || m.Filters[0] != "m:7" {
			t.Errorf("%q changed the registry: %+v", text, m)
		}
	}
}

func TestHasBrokerAt(t *testing.T) {
	table, _ := tableOf(t, "*=x", registry.Member{Addr: "fd00:0::5:10911"}, registry.Member{ID: 1, Addr: "127.0.0.1:1"})
	for ip, want := range map[string]bool{"fd00::5": true, "fd00::6": false, "127.0.0.1": false} {
		if got := table.HasBrokerAt(netip.MustParseAddr(ip)); got != want {
			t.Errorf("%s: got %v", ip, got)
		}
	}
}
