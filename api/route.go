package api

// TopicRoute is the route of a topic: RocketMQ's TopicRouteData, as sent to clients of 5.x.
type TopicRoute struct {
	// BrokerDatas are the brokers that have the topic, sorted by name.
	BrokerDatas []BrokerData `json:"brokerDatas"`
	// FilterServerTable are the filter servers by broker address.
	FilterServerTable map[string][]string `json:"filterServerTable"`
	// OrderTopicConf is the topic's order configuration, if orderMessageEnable is on.
	OrderTopicConf *string `json:"orderTopicConf,omitempty" example:"broker-a:4;broker-b:4"`
	// QueueDatas are the topic's queues on each broker, sorted by broker name.
	QueueDatas []QueueData `json:"queueDatas"`
	// TopicQueueMappingByBroker are the queue mappings of a static topic.
	TopicQueueMappingByBroker map[string]QueueMapping `json:"topicQueueMappingByBroker,omitempty"`
}

// BrokerData is the brokers with one name: an address for each id, where 0 is the master.
type BrokerData struct {
	BrokerAddrs        map[string]string `json:"brokerAddrs"`
	BrokerName         string            `json:"brokerName" example:"broker-a"`
	Cluster            string            `json:"cluster" example:"DefaultCluster"`
	EnableActingMaster bool              `json:"enableActingMaster"`
	ZoneName           *string           `json:"zoneName,omitempty" example:"cn-hz-a"`
}

// QueueData is the queues of a topic on one broker.
type QueueData struct {
	BrokerName string `json:"brokerName" example:"broker-a"`
	// Perm is the sum of 4 (read), 2 (write) and 1 (inherit).
	Perm           int32 `json:"perm" example:"6"`
	ReadQueueNums  int32 `json:"readQueueNums" example:"8"`
	TopicSysFlag   int32 `json:"topicSysFlag" example:"0"`
	WriteQueueNums int32 `json:"writeQueueNums" example:"8"`
}

// QueueMapping is the logical queues of a static topic on one broker.
type QueueMapping struct {
	BName       string           `json:"bname,omitempty"`
	CurrIDMap   map[string]int32 `json:"currIdMap"`
	Dirty       bool             `json:"dirty"`
	Epoch       BigInt           `json:"epoch" swaggertype:"integer"`
	Scope       *string          `json:"scope,omitempty"`
	Topic       string           `json:"topic,omitempty"`
	TotalQueues int32            `json:"totalQueues"`
}

// NamedRoute is a route in a list.
type NamedRoute struct {
	Topic string     `json:"topic" example:"OrderCreated"`
	Route TopicRoute `json:"route"`

	// Deprecated: Digest is equal on servers that have the same route.
	Digest string `json:"digest,omitempty" example:"9c1f0a8b7d3e5f21"`
}

// RouteList is a list of routes at one revision.
type RouteList struct {
	Page
	Items []NamedRoute `json:"items"`
	// NotFound are the requested topics that no broker has.
	NotFound []string `json:"notFound"`
	// Hint says how to ask instead, in the caller's language, if a name that was not found looks like a pattern or a list.
	Hint string `json:"hint,omitempty"`
}

// Explanation says why the route of a topic is as it is.
type Explanation struct {
	Topic    string `json:"topic" example:"OrderCreated"`
	Revision string `json:"revision" example:"k7f2mq3a.1842"`
	// Zone is the requested zone.
	Zone *string `json:"zone,omitempty"`
	// ActingMasterAllowed is the setting supportActingMaster.
	ActingMasterAllowed bool `json:"actingMasterAllowed"`
	// OrderConf describes the topic's order configuration.
	OrderConf OrderExplanation `json:"orderConf"`
	// Brokers are the brokers that have the topic, and those that had it and left within the last
	// day, sorted by name.
	Brokers []BrokerExplanation `json:"brokers"`
	// WritableQueues and ReadableQueues are the numbers of queues that clients can use, on all
	// brokers in the route.
	WritableQueues int `json:"writableQueues"`
	ReadableQueues int `json:"readableQueues"`
	// Notes are explanations in the caller's language.
	Notes []Note `json:"notes"`
}

// OrderExplanation says whether a topic has an order configuration and whether its route contains
// it.
type OrderExplanation struct {
	Set     bool   `json:"set"`
	Value   string `json:"value,omitempty"`
	Carried bool   `json:"carried"`
}

// BrokerExplanation describes one broker in an [Explanation].
type BrokerExplanation struct {
	BrokerName  string `json:"brokerName" example:"broker-a"`
	ClusterName string `json:"clusterName" example:"DefaultCluster"`
	// InRoute is whether the route contains the broker.
	InRoute bool `json:"inRoute"`
	// Perm is the permission in the route, RegisteredPerm the one that the broker registered.
	Perm           int32 `json:"perm"`
	RegisteredPerm int32 `json:"registeredPerm"`
	ReadQueueNums  int32 `json:"readQueueNums"`
	WriteQueueNums int32 `json:"writeQueueNums"`
	// WritableQueues and ReadableQueues are the numbers of those that clients can use.
	WritableQueues int `json:"writableQueues"`
	ReadableQueues int `json:"readableQueues"`
	// WipedBy says who wiped the write permission, if it is wiped.
	WipedBy *WritePermCause `json:"wipedBy,omitempty"`
	// ActingMasterID is the id of the slave that acts as master, if there is one.
	ActingMasterID *int64 `json:"actingMasterId,omitempty"`
	// Members are the registered brokers with this name, sorted by id.
	Members []Member `json:"members"`
	// Gone are the brokers with this name that left within the last day and are not back.
	Gone []Member `json:"gone"`
	// Notes are explanations about this broker in the caller's language.
	Notes []Note `json:"notes"`
}

// Note is a remark with a code for programs. More codes may be added.
type Note struct {
	Code   string `json:"code" example:"write-perm-wiped"`
	Detail string `json:"detail" example:"Its write permission was wiped by admin at 10.0.0.9."`
}

// RouteQuery is the body of a request for several routes.
type RouteQuery struct {
	// Topics are at most 1000 names. Duplicates are ignored.
	Topics []string `json:"topics" validate:"required,min=1,max=1000,dive,min=1,max=255" example:"OrderCreated"`
	// Zone requests the routes for clients in this zone.
	Zone *string `json:"zone,omitempty" validate:"omitempty,max=255"`
	// ActingMaster is auto (the default) or off.
	ActingMaster string `json:"actingMaster,omitempty" validate:"omitempty,oneof=auto off" enums:"auto,off"`
	// Advertised requests advertised broker addresses, like the parameter of that name.
	Advertised bool `json:"advertised,omitempty"`
}
