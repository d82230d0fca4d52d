package peers

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// Server is a name server to compare: an [nsclient.Client], or this server's own registry. A
// request that it refuses returns an [nsclient.Error].
type Server interface {
	Node(ctx context.Context) (*nsclient.Node, error)
	NodeWithServices(ctx context.Context) (*nsclient.Node, error)
	Topics(ctx context.Context) ([]string, error)
	Route(ctx context.Context, topic string) (*wire.Route, error)
	KVList(ctx context.Context, namespace string) ([]wire.Field, error)
}

// ErrSame is returned if both addresses belong to the same server.
var ErrSame = errors.New("both addresses belong to the same server")

// Comparison is the result of comparing two servers.
type Comparison struct {
	// Node describes the second server. Topics is the number of its topics, nil if it does
	// not list them.
	Node        *nsclient.Node
	Topics      *int
	Differences []api.PeerDifference // sorted by kind and name
	Notes       []string             // what could not be compared

	routePause               time.Duration // between two requests for a route
	routesAsked, routesTotal int
}

// routesPerSecond is the default limit of requests for routes to one server.
const routesPerSecond = 2000

// Compare compares two servers. It ignores heartbeats, times and versions, which always differ.
// It compares only the given namespaces of the key-value table, because servers do not list them.
func Compare(ctx context.Context, here, there Server, namespaces []string) (*Comparison, error) {
	return compareAtRate(ctx, here, there, namespaces, routesPerSecond)
}

// compareAtRate is Compare with at most rate requests for routes per second.
func compareAtRate(ctx context.Context, here, there Server, namespaces []string, rate int) (*Comparison, error) {
	local, err := here.NodeWithServices(ctx)
	if err != nil {
		return nil, err
	}
	c := &Comparison{routePause: time.Second / time.Duration(rate)}
	if c.Node, err = nodeOf(ctx, there, local.Services); err != nil {
		return nil, err
	}
	if local.Epoch != "" && local.Epoch == c.Node.Epoch {
		return c, ErrSame
	}
	if own, ok := here.(localServer); ok {
		local.ClusterInfo = own.brokers(listedBy(c.Node))
	} else if local.Services && !c.Node.Services {
		if local, err = here.Node(ctx); err != nil {
			return nil, err
		}
	}
	both := c.brokers(local.ClusterInfo)
	equal := local.Topics != "" && local.Topics == c.Node.Topics
	if err := c.topics(ctx, here, there, both, equal); err != nil {
		return nil, err
	}
	for _, ns := range namespaces {
		if err := c.keys(ctx, here, there, ns); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(c.Differences, func(x, y api.PeerDifference) int {
		return cmp.Or(cmp.Compare(slices.Index(Kinds, x.Kind), slices.Index(Kinds, y.Kind)), cmp.Compare(Name(&x), Name(&y)))
	})
	return c, nil
}

// nodeOf returns a server's brokers, with or without services.
func nodeOf(ctx context.Context, s Server, services bool) (*nsclient.Node, error) {
	if services {
		return s.NodeWithServices(ctx)
	}
	return s.Node(ctx)
}

// brokers compares brokers and their members, and returns the names of the brokers that both
// servers have. Members and topics of other brokers are not compared: they are missing because
// the broker is.
func (c *Comparison) brokers(local *wire.ClusterInfo) (both map[string]int) {
	both = make(map[string]int)
	for _, b := range slices.Concat(local.Brokers, c.Node.Brokers) {
		both[b.Name]++
	}
	maps.DeleteFunc(both, func(_ string, servers int) bool { return servers < 2 })
	var t tables
	for side, brokers := range [][]wire.BrokerData{local.Brokers, c.Node.Brokers} {
		for _, b := range brokers {
			has := map[string]any{"clusterName": b.Cluster, "zoneName": b.Zone, "enableActingMaster": b.EnableActingMaster}
			var addrs []string
			for _, a := range b.Addrs {
				addrs = append(addrs, a.Addr)
				if both[b.Name] > 0 {
					t.put(side, api.PeerDifference{Kind: KindMember, BrokerName: b.Name, BrokerID: new(a.ID), Here: map[string]any{"brokerAddr": a.Addr}})
				}
			}
			if both[b.Name] == 0 {
				has["brokerAddrs"] = addrs
			}
			t.put(side, api.PeerDifference{Kind: KindBroker, BrokerName: b.Name, Here: has})
		}
	}
	c.add(t)
	return both
}

// topics compares the routes of all topics that either server lists. equal says that they are
// known to be equal.
func (c *Comparison) topics(ctx context.Context, here, there Server, both map[string]int, equal bool) error {
	names, err := here.Topics(ctx)
	if err != nil && !nsclient.Refused(err) {
		return err
	}
	c.Topics = new(len(names))
	if equal {
		return nil
	}
	remote, err := there.Topics(ctx)
	switch c.Topics = new(len(remote)); {
	case nsclient.Refused(err):
		c.Topics, c.Notes = nil, append(c.Notes, NoteTopicsNotListed)
	case err != nil:
		return err
	}
	if len(both) == 0 {
		return nil // one server has just started: its topics are missing because its brokers are
	}
	names = slices.Concat(names, remote)
	slices.Sort(names)
	names = slices.Compact(names)
	c.routesTotal = len(names)
	for _, topic := range names {
		select {
		case <-time.After(c.routePause):
		case <-ctx.Done():
			return ctx.Err()
		}
		var routes [2]map[string]map[string]any
		for side, s := range []Server{here, there} {
			if routes[side], err = queues(ctx, s, topic, both); err != nil {
				break
			}
		}
		switch {
		case nsclient.Refused(err):
			c.Notes = append(c.Notes, NoteRoutesNotReady)
			return nil
		case err != nil:
			return err
		}
		c.route(topic, routes)
		c.routesAsked++
	}
	return nil
}

// route compares the queues of a topic on each broker or, if one server lacks the topic, only the
// topic.
func (c *Comparison) route(topic string, routes [2]map[string]map[string]any) {
	var t tables
	both := len(routes[0]) > 0 && len(routes[1]) > 0
	for side, brokers := range routes {
		if !both && len(brokers) > 0 {
			t.put(side, api.PeerDifference{Kind: KindTopic, Topic: topic, Here: map[string]any{"brokers": slices.Sorted(maps.Keys(brokers))}})
		}
		for broker, has := range brokers {
			if both {
				t.put(side, api.PeerDifference{Kind: KindRoute, Topic: topic, BrokerName: broker, Here: has})
			}
		}
	}
	c.add(t)
}

// queues returns the properties of a topic on each of the brokers, none for an unknown topic.
func queues(ctx context.Context, s Server, topic string, brokers map[string]int) (map[string]map[string]any, error) {
	rt, err := s.Route(ctx, topic)
	if nsclient.Is(err, wire.TopicNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	out := make(map[string]map[string]any)
	for _, q := range rt.Queues {
		if brokers[q.Broker] > 0 {
			out[q.Broker] = map[string]any{"readQueueNums": q.ReadQueues, "writeQueueNums": q.WriteQueues, "perm": q.Perm, "topicSysFlag": q.SysFlag}
		}
	}
	for _, m := range rt.Mappings {
		if has := out[m.Broker]; has != nil {
			has["mappingTotalQueues"], has["mappingEpoch"] = m.TotalQueues, m.Epoch
		}
	}
	return out, nil
}

// keys compares a namespace of the key-value table, unless a server refuses the request.
func (c *Comparison) keys(ctx context.Context, here, there Server, namespace string) error {
	var t tables
	for side, s := range []Server{here, there} {
		entries, err := s.KVList(ctx, namespace)
		switch {
		case nsclient.Refused(err) && !nsclient.Is(err, wire.QueryNotFound):
			return nil
		case err != nil && !nsclient.Refused(err):
			return err
		}
		for _, e := range entries {
			t.put(side, api.PeerDifference{Kind: KindKV, Namespace: &namespace, Key: &e.Name, Here: map[string]any{"value": e.Value}})
		}
	}
	c.add(t)
	return nil
}
