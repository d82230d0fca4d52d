package remoting

import (
	"strconv"

	"fingerpost/remoting/wire"
)

// requestType describes how one request code is handled.
type requestType struct {
	code wire.RequestCode
	name string // as in RocketMQ's code
	// serve fills in the response, which is success by default.
	serve  func(c *conn, req *wire.Command, resp *response)
	sender Sender
	// durationClass selects the duration histogram in the metrics.
	durationClass Class
	// alwaysSendsExtFields makes the response include an empty extFields instead of omitting it.
	alwaysSendsExtFields bool
	readsRequestBody     bool
}

// Sender is the kind of program that sends a request. A connection that carries requests of several
// kinds counts as the kind with the highest priority.
type Sender uint8

// The senders, by increasing priority.
const (
	Clients Sender = iota // producers, consumers and proxies
	Admins                // mqadmin and consoles
	Brokers
	senderCount
)

// String returns the name of the sender in settings, logs and metrics.
func (s Sender) String() string { return [senderCount]string{"client", "admin", "broker"}[s] }

const (
	unknownTypeIndex = iota
	routeTypeIndex

	// requestTypeCount is the number of rows in requestTypes. Increase it when you add a row.
	requestTypeCount = 24
)

// requestTypes has a row for each supported request code. The first row handles all unsupported codes.
var requestTypes = [requestTypeCount]requestType{
	unknownTypeIndex: {
		name:  "UNKNOWN",
		serve: (*conn).refuseUnknownCode, sender: Clients, durationClass: ClassUnknown,
	},
	routeTypeIndex: {
		code: wire.GetRouteInfoByTopic, name: "GET_ROUTEINFO_BY_TOPIC",
		serve: (*conn).getRouteByTopic, sender: Clients, durationClass: ClassRoute,
	},
	{
		code: wire.PutKVConfig, name: "PUT_KV_CONFIG",
		serve: (*conn).putKV, sender: Admins, durationClass: ClassKV,
	},
	{
		code: wire.GetKVConfig, name: "GET_KV_CONFIG",
		serve: (*conn).getKV, sender: Admins, durationClass: ClassKV,
		alwaysSendsExtFields: true,
	},
	{
		code: wire.DeleteKVConfig, name: "DELETE_KV_CONFIG",
		serve: (*conn).deleteKV, sender: Admins, durationClass: ClassKV,
	},
	{
		code: wire.RegisterBroker, name: "REGISTER_BROKER",
		serve: (*conn).registerBroker, sender: Brokers, durationClass: ClassRegister,
		alwaysSendsExtFields: true, readsRequestBody: true,
	},
	{
		code: wire.UnregisterBroker, name: "UNREGISTER_BROKER",
		serve: (*conn).unregisterBroker, sender: Brokers, durationClass: ClassUnregister,
	},
	{
		code: wire.GetBrokerClusterInfo, name: "GET_BROKER_CLUSTER_INFO",
		serve: (*conn).getClusterInfo, sender: Clients, durationClass: ClassList,
	},
	{
		code: wire.WipeWritePermOfBroker, name: "WIPE_WRITE_PERM_OF_BROKER",
		serve: (*conn).wipeWritePerm, sender: Admins, durationClass: ClassAdmin,
		alwaysSendsExtFields: true,
	},
	{
		code: wire.GetAllTopicListFromNamesrv, name: "GET_ALL_TOPIC_LIST_FROM_NAMESERVER",
		serve: (*conn).listAllTopics, sender: Admins, durationClass: ClassList,
	},
	{
		code: wire.DeleteTopicInNamesrv, name: "DELETE_TOPIC_IN_NAMESRV",
		serve: (*conn).deleteTopic, sender: Admins, durationClass: ClassAdmin,
	},
	{
		code: wire.RegisterTopicInNamesrv, name: "REGISTER_TOPIC_IN_NAMESRV",
		serve: (*conn).registerTopic, sender: Brokers, durationClass: ClassAdmin,
		readsRequestBody: true,
	},
	{
		code: wire.GetKVListByNamespace, name: "GET_KVLIST_BY_NAMESPACE",
		serve: (*conn).listKV, sender: Admins, durationClass: ClassKV,
	},
	{
		code: wire.GetTopicsByCluster, name: "GET_TOPICS_BY_CLUSTER",
		serve: (*conn).listTopicsOfCluster, sender: Admins, durationClass: ClassList,
	},
	{
		code: wire.GetSystemTopicListFromNS, name: "GET_SYSTEM_TOPIC_LIST_FROM_NS",
		serve: (*conn).listSystemTopics, sender: Admins, durationClass: ClassList,
	},
	{
		code: wire.GetUnitTopicList, name: "GET_UNIT_TOPIC_LIST",
		serve: (*conn).listUnitTopics, sender: Admins, durationClass: ClassList,
	},
	{
		code: wire.GetHasUnitSubTopicList, name: "GET_HAS_UNIT_SUB_TOPIC_LIST",
		serve: (*conn).listUnitTopics, sender: Admins, durationClass: ClassList,
	},
	{
		code: wire.GetHasUnitSubUnunitTopicList, name: "GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST",
		serve: (*conn).listUnitTopics, sender: Admins, durationClass: ClassList,
	},
	{
		code: wire.UpdateNamesrvConfig, name: "UPDATE_NAMESRV_CONFIG",
		serve: (*conn).updateConfig, sender: Admins, durationClass: ClassConfig,
		readsRequestBody: true,
	},
	{
		code: wire.GetNamesrvConfig, name: "GET_NAMESRV_CONFIG",
		serve: (*conn).getConfig, sender: Admins, durationClass: ClassConfig,
	},
	{
		code: wire.QueryDataVersion, name: "QUERY_DATA_VERSION",
		serve: (*conn).queryDataVersion, sender: Brokers, durationClass: ClassHeartbeat,
		alwaysSendsExtFields: true, readsRequestBody: true,
	},
	{
		code: wire.AddWritePermOfBroker, name: "ADD_WRITE_PERM_OF_BROKER",
		serve: (*conn).addWritePerm, sender: Admins, durationClass: ClassAdmin,
		alwaysSendsExtFields: true,
	},
	{
		code: wire.GetBrokerMemberGroup, name: "GET_BROKER_MEMBER_GROUP",
		serve: (*conn).getMemberGroup, sender: Brokers, durationClass: ClassList,
	},
	{
		code: wire.BrokerHeartbeat, name: "BROKER_HEARTBEAT",
		serve: (*conn).heartbeat, sender: Brokers, durationClass: ClassHeartbeat,
	},
}

// typeIndexByCode maps request codes to indexes in requestTypes.
var typeIndexByCode = func() map[wire.RequestCode]int {
	m := make(map[wire.RequestCode]int, requestTypeCount)
	for i := range requestTypes[1:] {
		m[requestTypes[i+1].code] = i + 1
	}
	return m
}()

// requestTypeIndex returns the index of a request code in requestTypes, or unknownTypeIndex if the code is not
// supported.
func requestTypeIndex(code int32) int { return typeIndexByCode[wire.RequestCode(code)] }

// refuseUnknownCode responds to an unsupported request.
func (c *conn) refuseUnknownCode(req *wire.Command, resp *response) {
	resp.fail(wire.RequestCodeNotSupported, " request type "+strconv.Itoa(int(req.Code))+" not supported")
}
