package nsclient

import (
	"context"

	"fingerpost/remoting/wire"
)

// Node describes a name server and its brokers.
type Node struct {
	*wire.ClusterInfo
	// Version and Language are those of the response. A Fingerpost sends those of the Java server
	// that it is compatible with.
	Version  wire.Version
	Language wire.Language
	// Epoch identifies the process of a Fingerpost and is "" for other servers. If it is set,
	// Topics is the digest of the server's topics.
	Epoch, Topics string
	// Advertised is whether the server gives this client advertised broker addresses.
	Advertised bool
	// Services is whether the brokers that do not answer tools are listed too.
	Services bool
}

// Node returns all brokers and clusters, and what the server is (request 106).
// From then on, a Fingerpost answers the connection from its own registry, with suspended brokers.
func (c *Client) Node(ctx context.Context) (*Node, error) { return c.node(ctx) }

// NodeWithServices is like [Client.Node], and asks a Fingerpost to list services too.
func (c *Client) NodeWithServices(ctx context.Context) (*Node, error) {
	return c.node(ctx, wire.Field{Name: wire.FieldPeer, Value: wire.PeerCompares})
}

// NodeForFetching is like [Client.NodeWithServices], but later routes leave out suspended brokers.
func (c *Client) NodeForFetching(ctx context.Context) (*Node, error) {
	return c.node(ctx, wire.Field{Name: wire.FieldPeer, Value: wire.PeerFetches})
}

func (c *Client) node(ctx context.Context, fields ...wire.Field) (*Node, error) {
	fields = append(fields, wire.Field{Name: wire.FieldDigests, Value: "true"})
	resp, err := c.Call(ctx, wire.GetBrokerClusterInfo, fields, nil)
	if err != nil {
		return nil, err
	}
	info, err := wire.DecodeClusterInfo(resp.Body)
	if err != nil {
		return nil, err
	}
	return &Node{
		ClusterInfo: info, Version: resp.Version, Language: resp.Language, Epoch: resp.Ext.Text(wire.FieldEpoch).Value,
		Topics: resp.Ext.Text(wire.FieldTopicsDigest).Value, Advertised: resp.Ext.Text(wire.FieldAdvertised).Present,
		Services: resp.Ext.Text(wire.FieldPeer).Present,
	}, nil
}

// ClusterInfo returns all brokers and clusters as a RocketMQ client gets them (request 106).
func (c *Client) ClusterInfo(ctx context.Context) (*wire.ClusterInfo, error) {
	return callAndDecode(ctx, c, wire.GetBrokerClusterInfo, nil, wire.DecodeClusterInfo)
}

// Topics returns the names of all topics in the server's order (request 206). It fails with an
// [Error] if the server does not list them.
func (c *Client) Topics(ctx context.Context) ([]string, error) {
	list, err := callAndDecode(ctx, c, wire.GetAllTopicListFromNamesrv, nil, wire.DecodeTopicList)
	if err != nil {
		return nil, err
	}
	return list.Topics, nil
}

// Route returns the route of a topic (request 105). For a topic without a broker it returns an
// [Error] with the code TopicNotExist.
func (c *Client) Route(ctx context.Context, topic string) (*wire.Route, error) {
	return callAndDecode(ctx, c, wire.GetRouteInfoByTopic, wire.Fields{
		{Name: wire.FieldTopic, Value: topic},
		{Name: wire.FieldAcceptStrictJSON, Value: "true"},
	}, wire.DecodeRoute)
}

// KVList returns the entries of a namespace in the server's order (request 219). For an unknown
// namespace it returns an [Error] with the code QueryNotFound.
func (c *Client) KVList(ctx context.Context, namespace string) ([]wire.Field, error) {
	return callAndDecode(ctx, c, wire.GetKVListByNamespace, wire.Fields{{Name: wire.FieldNamespace, Value: namespace}}, wire.DecodeKVTable)
}

// callAndDecode sends a request and decodes the body of the response. The connection remains
// usable if the body is invalid.
func callAndDecode[T any](ctx context.Context, c *Client, code wire.RequestCode, ext wire.Fields, decode func([]byte) (T, error)) (T, error) {
	resp, err := c.Call(ctx, code, ext, nil)
	if err != nil {
		var none T
		return none, err
	}
	return decode(resp.Body)
}
