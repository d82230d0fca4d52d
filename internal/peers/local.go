package peers

import (
	"context"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// localServer implements [Server] for this process.
type localServer struct {
	registry *registry.Registry
	services bool // whether the registry has them
}

// Node returns no brokers, because which of them are compared depends on the peer.
func (o localServer) Node(context.Context) (*nsclient.Node, error) {
	s := o.registry.Snapshot()
	return &nsclient.Node{Epoch: s.Epoch, Topics: s.TopicsDigest(), Services: o.services}, nil
}

func (o localServer) NodeWithServices(ctx context.Context) (*nsclient.Node, error) {
	return o.Node(ctx)
}

// brokers returns the brokers with those members that a peer would list.
func (o localServer) brokers(lists func(registry.Member) bool) *wire.ClusterInfo {
	info := new(wire.ClusterInfo)
	for _, g := range o.registry.Snapshot().Groups() {
		b := wire.BrokerData{Name: g.Name, Cluster: g.Cluster, Zone: g.Zone, EnableActingMaster: g.Acting}
		for _, m := range g.Members {
			if lists(m) {
				b.Addrs = append(b.Addrs, wire.BrokerAddr{ID: m.ID, Addr: m.Addr})
			}
		}
		if len(b.Addrs) > 0 {
			info.Brokers = append(info.Brokers, b)
		}
	}
	return info
}

// listedBy returns a function that reports whether a server would list a member if it had it. Java has
// no services, and of the releases that do not say whether they list them, one does.
func listedBy(n *nsclient.Node) func(registry.Member) bool {
	if n.Services {
		return func(registry.Member) bool { return true }
	}
	listed := make(map[string]bool)
	for _, b := range n.Brokers {
		for _, a := range b.Addrs {
			listed[a.Addr] = true
		}
	}
	return func(m registry.Member) bool { return !m.Service || listed[m.Addr] }
}

func (o localServer) Topics(context.Context) ([]string, error) {
	return o.registry.Snapshot().TopicNames(), nil
}

func (o localServer) Route(_ context.Context, topic string) (*wire.Route, error) {
	t := o.registry.Snapshot().Topic(topic)
	if t == nil {
		return nil, &nsclient.Error{Code: wire.TopicNotExist}
	}
	out := new(wire.Route)
	for _, q := range t.Queues() {
		out.Queues = append(out.Queues, wire.QueueData{
			Broker: q.Broker, ReadQueues: q.ReadQueues, WriteQueues: q.WriteQueues, Perm: q.Perm, SysFlag: q.SysFlag,
		})
	}
	for _, m := range t.Mappings() {
		out.Mappings = append(out.Mappings, wire.TopicMapping{Broker: m.Broker, Epoch: m.Epoch, TotalQueues: m.TotalQueues})
	}
	return out, nil
}

func (o localServer) KVList(_ context.Context, namespace string) ([]wire.Field, error) {
	table, _ := o.registry.Snapshot().KVNamespace(namespace) // a missing namespace is compared as an empty one
	var out []wire.Field
	for k, e := range table {
		out = append(out, wire.Field{Name: k, Value: e.Value})
	}
	return out, nil
}
