package peers

import (
	"cmp"
	"slices"
	"strings"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// groupsOf converts a peer's brokers and sorts them by name. The result is not nil.
func groupsOf(info *wire.ClusterInfo) []*registry.Group {
	groups := make([]*registry.Group, 0, len(info.Brokers))
	for _, b := range info.Brokers {
		if len(b.Addrs) == 0 {
			continue
		}
		groups = append(groups, &registry.Group{
			Name: b.Name, Cluster: b.Cluster, Zone: b.Zone, HasZone: b.HasZone, Acting: b.EnableActingMaster,
			Members: slices.SortedFunc(slices.Values(membersOf(&b, nil)), byID),
		})
	}
	slices.SortFunc(groups, func(a, b *registry.Group) int { return strings.Compare(a.Name, b.Name) })
	return groups
}

func byID(a, b registry.Member) int { return cmp.Compare(a.ID, b.ID) }

// membersOf converts the addresses of a broker set. filters has the filter servers by address.
func membersOf(b *wire.BrokerData, filters map[string][]string) []registry.Member {
	out := make([]registry.Member, len(b.Addrs))
	for i, a := range b.Addrs {
		out[i] = registry.Member{ID: a.ID, Addr: a.Addr, Cluster: b.Cluster, Filters: filters[a.Addr]}
	}
	return out
}

// routeOf converts a peer's route, which may be in any order, and returns nil if it has no broker with
// queues. groups are the peer's brokers with their true ids.
func routeOf(topic string, from *wire.Route, groups []*registry.Group) *registry.Route {
	queues := make(map[string]registry.QueueSpec, len(from.Queues))
	for _, q := range from.Queues {
		queues[q.Broker] = registry.QueueSpec{ReadQueues: q.ReadQueues, WriteQueues: q.WriteQueues, Perm: q.Perm, SysFlag: q.SysFlag}
	}
	filters := make(map[string][]string, len(from.FilterServers))
	for _, f := range from.FilterServers {
		filters[f.Addr] = f.Servers
	}
	route := &registry.Route{OrderConf: from.OrderTopicConf, HasOrder: from.HasOrderTopicConf}
	slices.SortFunc(from.Brokers, func(a, b wire.BrokerData) int { return strings.Compare(a.Name, b.Name) })
	for _, b := range from.Brokers {
		spec, hasQueues := queues[b.Name]
		if !hasQueues || len(b.Addrs) == 0 {
			continue
		}
		route.Queues = append(route.Queues, registry.QueueData{Broker: b.Name, QueueSpec: spec})
		route.Brokers = append(route.Brokers, registry.RouteBroker{
			Name: b.Name, Cluster: b.Cluster, Zone: b.Zone, HasZone: b.HasZone, Acting: b.EnableActingMaster,
			Addrs: membersOf(&b, filters), ActingID: actingID(&b, groups),
		})
	}
	if len(route.Brokers) == 0 {
		return nil
	}
	for _, m := range from.Mappings {
		route.Mappings = append(route.Mappings, &registry.Mapping{
			Topic: topic, Said: m.Topic, Broker: m.Broker, TotalQueues: m.TotalQueues, Epoch: m.Epoch,
			Scope: m.Scope, HasScope: m.HasScope, Dirty: m.Dirty, CurrIDs: m.IDs,
		})
	}
	return route
}

// actingID returns the true id of the member that a route shows as master, 0 unless that is a slave.
func actingID(b *wire.BrokerData, groups []*registry.Group) int64 {
	master := slices.IndexFunc(b.Addrs, func(a wire.BrokerAddr) bool { return a.ID == 0 })
	g := groupNamed(groups, b.Name)
	if !b.EnableActingMaster || master < 0 || g == nil {
		return 0
	}
	for _, m := range g.Members {
		if m.Addr == b.Addrs[master].Addr {
			return m.ID
		}
	}
	return 0
}

// withoutActing returns a route in which slaves that act as master have their own ids.
func withoutActing(rt *registry.Route) *registry.Route {
	return rt.WithAddrs(func(b registry.RouteBroker) []registry.Member {
		addrs := slices.Clone(b.Addrs)
		for i, m := range addrs {
			addrs[i].ID = cmp.Or(m.ID, b.ActingID)
		}
		return addrs
	})
}
