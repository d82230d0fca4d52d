package peers

import (
	"cmp"
	"slices"
	"strings"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// brokerSetsOf returns the broker sets in a peer name server's cluster info, sorted by name. The
// result is not nil.
func brokerSetsOf(info *wire.ClusterInfo) []*registry.Group {
	brokerSets := make([]*registry.Group, 0, len(info.Brokers))
	for _, b := range info.Brokers {
		if len(b.Addrs) == 0 {
			continue
		}
		brokerSets = append(brokerSets, &registry.Group{
			Name:    b.Name,
			Cluster: b.Cluster,
			Zone:    b.Zone,
			HasZone: b.HasZone,
			Acting:  b.EnableActingMaster,
			Members: slices.SortedFunc(slices.Values(membersOf(&b, nil)), byID),
		})
	}
	slices.SortFunc(brokerSets, func(a, b *registry.Group) int { return strings.Compare(a.Name, b.Name) })
	return brokerSets
}

func byID(a, b registry.Member) int { return cmp.Compare(a.ID, b.ID) }

// membersOf returns the master and slaves of a broker set. filterServers is keyed by broker
// address.
func membersOf(b *wire.BrokerData, filterServers map[string][]string) []registry.Member {
	out := make([]registry.Member, len(b.Addrs))
	for i, a := range b.Addrs {
		out[i] = registry.Member{ID: a.ID, Addr: a.Addr, Cluster: b.Cluster, Filters: filterServers[a.Addr]}
	}
	return out
}

// routeOf converts a peer's route and sorts its broker sets by name. It returns nil if none of them
// has queues.
//
// brokerSets is the peer's broker list. It supplies the real id of an acting master, because the
// route shows that slave with id 0.
func routeOf(topic string, peerRoute *wire.Route, brokerSets []*registry.Group) *registry.Route {
	queues := make(map[string]registry.QueueSpec, len(peerRoute.Queues))
	for _, q := range peerRoute.Queues {
		queues[q.Broker] = registry.QueueSpec{
			ReadQueues:  q.ReadQueues,
			WriteQueues: q.WriteQueues,
			Perm:        q.Perm,
			SysFlag:     q.SysFlag,
		}
	}

	filterServers := make(map[string][]string, len(peerRoute.FilterServers))
	for _, f := range peerRoute.FilterServers {
		filterServers[f.Addr] = f.Servers
	}

	route := &registry.Route{OrderConf: peerRoute.OrderTopicConf, HasOrder: peerRoute.HasOrderTopicConf}
	slices.SortFunc(peerRoute.Brokers, func(a, b wire.BrokerData) int { return strings.Compare(a.Name, b.Name) })
	for _, b := range peerRoute.Brokers {
		spec, hasQueues := queues[b.Name]
		if !hasQueues || len(b.Addrs) == 0 {
			continue
		}
		delete(queues, b.Name) // a broker set that is repeated counts once

		route.Queues = append(route.Queues, registry.QueueData{Broker: b.Name, QueueSpec: spec})
		route.Brokers = append(route.Brokers, registry.RouteBroker{
			Name:     b.Name,
			Cluster:  b.Cluster,
			Zone:     b.Zone,
			HasZone:  b.HasZone,
			Acting:   b.EnableActingMaster,
			Addrs:    membersOf(&b, filterServers),
			ActingID: actingMasterID(&b, brokerSets),
		})
	}
	if len(route.Brokers) == 0 {
		return nil
	}

	for _, m := range peerRoute.Mappings {
		route.Mappings = append(route.Mappings, &registry.Mapping{
			Topic:       topic,
			Said:        m.Topic,
			Broker:      m.Broker,
			TotalQueues: m.TotalQueues,
			Epoch:       m.Epoch,
			Scope:       m.Scope,
			HasScope:    m.HasScope,
			Dirty:       m.Dirty,
			CurrIDs:     m.IDs,
		})
	}
	return route
}

// actingMasterID returns the registered id of the slave that acts as master in b, or 0 if no slave does.
func actingMasterID(b *wire.BrokerData, brokerSets []*registry.Group) int64 {
	masterIndex := slices.IndexFunc(b.Addrs, func(a wire.BrokerAddr) bool { return a.ID == 0 })
	brokerSet := brokerSetNamed(brokerSets, b.Name)
	if !b.EnableActingMaster || masterIndex < 0 || brokerSet == nil {
		return 0
	}

	for _, m := range brokerSet.Members {
		if m.Addr == b.Addrs[masterIndex].Addr {
			return m.ID
		}
	}
	return 0
}

// withRegisteredIDs returns a route in which slaves that act as master have their registered ids instead of 0.
func withRegisteredIDs(route *registry.Route) *registry.Route {
	return route.WithAddrs(func(b registry.RouteBroker) []registry.Member {
		addrs := slices.Clone(b.Addrs)
		for i, m := range addrs {
			addrs[i].ID = cmp.Or(m.ID, b.ActingID)
		}
		return addrs
	})
}
