package api

import (
	"context"
	"net/http"
	"net/url"
)

// Clusters lists clusters.
func (c *Client) Clusters(ctx context.Context, o List) (*ClusterList, error) {
	return fetch[ClusterList](ctx, c, resource("clusters").withQuery(o.query()).reading(o.Read))
}

// Cluster returns a cluster.
func (c *Client) Cluster(ctx context.Context, name string, o Read) (*Cluster, error) {
	return fetch[Cluster](ctx, c, resource("clusters", name).reading(o))
}

// ClusterInfo returns all clusters and broker addresses.
func (c *Client) ClusterInfo(ctx context.Context, o Read) (*ClusterInfo, error) {
	return fetch[ClusterInfo](ctx, c, resource("cluster-info").reading(o))
}

// AdvertisedClusterInfo is like [Client.ClusterInfo] with advertised broker addresses.
func (c *Client) AdvertisedClusterInfo(ctx context.Context, o Read) (*ClusterInfo, error) {
	r := resource("cluster-info").withQuery(url.Values{"advertised": {"true"}})
	return fetch[ClusterInfo](ctx, c, r.reading(o))
}

// BrokersOptions select a page of broker sets.
type BrokersOptions struct {
	List
	Clusters, Zones []string
	// States are live, late, gone or all.
	States []string
	// Sources are remoting or rest.
	Sources []string
}

// Brokers lists broker sets with their members.
func (c *Client) Brokers(ctx context.Context, o BrokersOptions) (*BrokerList, error) {
	q := url.Values{"cluster": o.Clusters, "zone": o.Zones, "state": o.States, "source": o.Sources}
	return fetch[BrokerList](ctx, c, resource("brokers").withQuery(o.query(), q).reading(o.Read))
}

// Broker returns a broker set with its members.
func (c *Client) Broker(ctx context.Context, name string, o Read) (*BrokerSet, error) {
	return fetch[BrokerSet](ctx, c, resource("brokers", name).reading(o))
}

// BrokerTopics lists the topics of a broker.
//
// Deprecated: Use [Client.Topics] with a filter.
func (c *Client) BrokerTopics(ctx context.Context, name string, o List) (*BrokerTopicList, error) {
	r := resource("brokers", name, "topics").withQuery(o.query()).reading(o.Read)
	return fetch[BrokerTopicList](ctx, c, r)
}

// WritePerm returns whether producers may write to a broker.
//
// Deprecated: Use [Client.Broker].
func (c *Client) WritePerm(ctx context.Context, name string) (*WritePerm, error) {
	return fetch[WritePerm](ctx, c, resource("brokers", name, "write-perm"))
}

// WipeWritePerm makes a broker's topics read-only, until it restarts or registers changed topics. A restart of the
// name server also ends the wipe, unless warm restart is on.
func (c *Client) WipeWritePerm(ctx context.Context, name string, e Effect) (*WritePermChanged, error) {
	r := resource("brokers", name, "write-perm").writing(http.MethodDelete, Write{Effect: e})
	return changeWithFanout[WritePermChanged](ctx, c, r)
}

// The modes of [Client.RestoreWritePerm].
const (
	// RestorePrevious restores the permission that the broker registered for each topic.
	RestorePrevious = "previous"
	// RestoreReadWrite makes every topic readable and writable, as the Java server does.
	RestoreReadWrite = "rw"
)

// RestoreWritePerm restores the write permission of a broker's topics.
func (c *Client) RestoreWritePerm(ctx context.Context, name, mode string, e Effect) (*WritePermChanged, error) {
	r := resource("brokers", name, "write-perm").withQuery(url.Values{"mode": optional(mode)})
	return changeWithFanout[WritePermChanged](ctx, c, r.writing(http.MethodPut, Write{Effect: e}))
}
