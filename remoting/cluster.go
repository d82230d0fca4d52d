package remoting

import (
	"maps"
	"slices"
	"strconv"

	"fingerpost/internal/advertise"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// clusterInfo serves 106. Every 5.x broker sends it every 5 s and closes its connection if the
// response takes longer than 3 s, so it is encoded only once per change.
func (c *conn) clusterInfo(req *wire.Command, a *answer) {
	s := c.srv.Registry.Snapshot()
	withServices := false
	if req.Ext.Text(wire.FieldDigests).Present {
		withServices = c.greetPeer(s, req, a)
	}
	table, memo := c.advertised(s), s.GroupsMemo()
	if table != nil {
		memo = table.GroupsMemo()
	}
	if groups := c.peerGroups(); groups != nil && c.mayBuild() {
		a.Body = encodeClusterInfo(table.Groups(groups))
		return
	}
	if withServices {
		a.Body = registry.Derived(memo, withServicesKey{}, func() []byte { return encodeClusterInfo(table.Groups(s.Groups())) })
		return
	}
	a.Body = memo.Encoded(int(wire.Legacy), func() []byte { return encodeClusterInfo(table.Groups(s.GroupsForTools())) })
}

type withServicesKey struct{}

// greetPeer adds digests to the response for another Fingerpost, and reports whether that wants services
// to be listed. From then on its connection to the main port gets registered addresses.
func (c *conn) greetPeer(s *registry.Snapshot, req *wire.Command, a *answer) (withServices bool) {
	a.Ext.Set(wire.FieldEpoch, s.Epoch)
	a.Ext.Set(wire.FieldTopicsDigest, s.TopicsDigest())
	if c.getsAdvertised(s) {
		a.Ext.Set(wire.FieldAdvertised, "true")
	}
	c.advertiseMatch = notListed
	c.role.Store(roleOf(req))
	if withServices = req.Ext.Text(wire.FieldPeer).Present; withServices {
		a.Ext.Set(wire.FieldPeer, "true")
		c.describeToPeer(s, a)
	} else if c.advertised(s) == nil { // reports have the registered addresses
		reportMembers(s, a)
	}
	return withServices
}

func encodeClusterInfo(groups []*registry.Group) []byte {
	var out wire.ClusterInfo
	for _, g := range groups {
		out.Brokers = append(out.Brokers, wire.BrokerData{
			Addrs: addrs(g.Members), Name: g.Name, Cluster: g.Cluster, EnableActingMaster: g.Acting, Zone: g.Zone, HasZone: g.HasZone,
		})
	}
	clusters := registry.ClustersOf(groups)
	for _, name := range slices.Sorted(maps.Keys(clusters)) {
		out.Clusters = append(out.Clusters, wire.Cluster{Name: name, Brokers: clusters[name]})
	}
	return out.AppendJSON(nil)
}

// memberGroup serves 901. The response repeats the requested cluster without checking it and has
// the remark that Java's has.
func (c *conn) memberGroup(req *wire.Command, a *answer) {
	out := wire.MemberGroup{Cluster: req.Ext.Text(wire.FieldClusterName), Name: req.Ext.Text(wire.FieldBrokerName)}
	s := c.srv.Registry.Snapshot()
	if g := s.Group(out.Name.Value); g != nil {
		out.Addrs = addrs(confirmedMembers(s, g.Members))
	}
	a.Remark, a.HasRemark = "not set any response code", true
	a.Body = out.AppendJSON(nil)
}

// confirmedMembers returns the members of which a broker may be told. A slave copies the commit log of whoever is at
// its master's address, and another broker may have the address of an unconfirmed member.
func confirmedMembers(s *registry.Snapshot, members []registry.Member) []registry.Member {
	return slices.DeleteFunc(slices.Clone(members), func(m registry.Member) bool { return s.LiveOf(m).Unconfirmed() })
}

// systemTopics serves 304. Brokers create a topic named after each cluster and broker.
func (c *conn) systemTopics(req *wire.Command, a *answer) {
	advertised := c.getsAdvertised(c.srv.Registry.Snapshot())
	var err error
	a.Body, err = c.list(req, strconv.FormatBool(advertised), func(s *registry.Snapshot) ([]byte, error) {
		groups := s.GroupsForTools()
		if advertised {
			groups = advertise.Of(s).Groups(groups)
		}
		clusters := registry.ClustersOf(groups)
		out := wire.TopicList{Topics: slices.Sorted(maps.Keys(clusters))}
		for _, g := range groups {
			if !out.BrokerAddr.Present {
				out.BrokerAddr = wire.TextOf(g.Members[0].Addr) // where tools then read the broker's own system topics
			}
			if clusters[g.Name] == nil {
				out.Topics = append(out.Topics, g.Name)
			}
		}
		return out.AppendJSON(nil), nil
	})
	if err != nil {
		c.refuse(a, err)
	}
}
