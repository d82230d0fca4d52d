package nsclient

import (
	"context"
	"slices"
	"strings"

	"fingerpost/remoting/wire"
)

// BrokerList holds the brokers of a name server, and the identity of that server.
type BrokerList struct {
	*wire.ClusterInfo
	// Version and Language are those of the response. A Fingerpost sends those of the Java server
	// that it is compatible with.
	Version  wire.Version
	Language wire.Language
	// Epoch identifies the process of a Fingerpost and is "" for other servers. If it is set,
	// TopicsDigest is the digest of the server's topics.
	Epoch, TopicsDigest string
	// Advertised is whether the server gives this client advertised broker addresses.
	Advertised bool
	// ListsServices is whether the brokers that do not answer tools are listed too.
	ListsServices bool
	// Revision changes whenever a route may have. It is "" if the server does not tell.
	Revision string
	// Unconfirmed are the addresses of the members that the server has restored, or keeps without a connection.
	Unconfirmed []string
	// WarmingUp is whether the server says that running brokers may not have registered with it yet.
	WarmingUp bool
	// TopicCounts is the content of [FieldTopicCounts].
	TopicCounts map[string]int
	// Reports are by the address of a member.
	Reports map[string]MemberReport
}

// BrokerList returns all brokers and clusters, and what the server is (request 106).
// From then on, a Fingerpost answers the connection from its own registry, as if no broker were suspended.
func (c *Client) BrokerList(ctx context.Context) (*BrokerList, error) { return askNode(ctx, c) }

// BrokerListWithServices is like [Client.BrokerList], and asks a Fingerpost to list services too.
func (c *Client) BrokerListWithServices(ctx context.Context) (*BrokerList, error) {
	return askNode(ctx, c, wire.Field{Name: wire.FieldPeer, Value: wire.PeerCompares})
}

// BrokerListForRelaying is like [Client.BrokerListWithServices], but later routes are those that clients get.
func (p *Pipeline) BrokerListForRelaying(ctx context.Context) (*BrokerList, error) {
	return askNode(ctx, p, wire.Field{Name: wire.FieldPeer, Value: wire.PeerFetches})
}

// caller is a [Client] or a [Pipeline].
type caller interface {
	Call(ctx context.Context, code wire.RequestCode, ext wire.Fields, body []byte) (*wire.Command, error)
}

func askNode(ctx context.Context, c caller, fields ...wire.Field) (*BrokerList, error) {
	fields = append(fields, wire.Field{Name: wire.FieldDigests, Value: "true"})
	resp, err := c.Call(ctx, wire.GetBrokerClusterInfo, fields, nil)
	if err != nil {
		return nil, err
	}

	info, err := decodeClusterInfo(resp.Body)
	if err != nil {
		return nil, err
	}

	return &BrokerList{
		ClusterInfo:   info,
		Version:       resp.Version,
		Language:      resp.Language,
		Epoch:         resp.Ext.Text(wire.FieldEpoch).Value,
		TopicsDigest:  resp.Ext.Text(wire.FieldTopicsDigest).Value,
		Advertised:    resp.Ext.Text(wire.FieldAdvertised).Present,
		ListsServices: resp.Ext.Text(wire.FieldPeer).Present,
		Revision:      resp.Ext.Text(wire.FieldRevision).Value,
		Unconfirmed:   slices.Collect(strings.FieldsSeq(resp.Ext.Text(wire.FieldRestored).Value)),
		WarmingUp:     resp.Ext.Text(wire.FieldWarmingUp).Present,
		TopicCounts:   decodeTopicCounts(resp.Ext.Text(FieldTopicCounts).Value),
		Reports:       decodeReports(resp.Ext.Text(FieldReports).Value),
	}, nil
}

// ClusterInfo returns all brokers and clusters as a RocketMQ client gets them (request 106).
func (c *Client) ClusterInfo(ctx context.Context) (*wire.ClusterInfo, error) {
	return callAndDecode(ctx, c, wire.GetBrokerClusterInfo, nil, decodeClusterInfo)
}

// ClusterInfo is [Client.ClusterInfo].
func (p *Pipeline) ClusterInfo(ctx context.Context) (*wire.ClusterInfo, error) {
	return callAndDecode(ctx, p, wire.GetBrokerClusterInfo, nil, decodeClusterInfo)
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
	return callAndDecode(ctx, c, wire.GetRouteInfoByTopic, RouteFields(topic, ""), wire.DecodeRoute)
}

// RouteFields returns the fields of request 105 for a client in a zone, or in none if zone is "".
func RouteFields(topic, zone string) wire.Fields {
	fields := wire.Fields{
		{Name: wire.FieldTopic, Value: topic},
		{Name: wire.FieldAcceptStrictJSON, Value: "true"},
	}
	if zone != "" {
		fields.Set(wire.FieldZoneMode, "true")
		fields.Set(wire.FieldZoneName, zone)
	}
	return fields
}

// KVList returns the entries of a namespace in the server's order (request 219). For an unknown
// namespace it returns an [Error] with the code QueryNotFound.
func (c *Client) KVList(ctx context.Context, namespace string) ([]wire.Field, error) {
	return callAndDecode(ctx, c, wire.GetKVListByNamespace,
		wire.Fields{{Name: wire.FieldNamespace, Value: namespace}}, wire.DecodeKVTable)
}

// callAndDecode sends a request and decodes the body of the response. The connection remains
// usable if the body is invalid.
func callAndDecode[T any](
	ctx context.Context, c caller, code wire.RequestCode, ext wire.Fields, decode func([]byte) (T, error),
) (T, error) {
	resp, err := c.Call(ctx, code, ext, nil)
	if err != nil {
		var none T
		return none, err
	}
	return decode(resp.Body)
}
