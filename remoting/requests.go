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
	// alwaysSendsExtFields makes the response include extFields even if it is empty.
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
	unknownTypeIndex: {0, "UNKNOWN", (*conn).refuseUnknownCode, Clients, ClassUnknown, false, false},
	routeTypeIndex:   {wire.GetRouteInfoByTopic, "GET_ROUTEINFO_BY_TOPIC", (*conn).getRouteByTopic, Clients, ClassRoute, false, false},
	{wire.PutKVConfig, "PUT_KV_CONFIG", (*conn).putKV, Admins, ClassKV, false, false},
	{wire.GetKVConfig, "GET_KV_CONFIG", (*conn).getKV, Admins, ClassKV, true, false},
	{wire.DeleteKVConfig, "DELETE_KV_CONFIG", (*conn).deleteKV, Admins, ClassKV, false, false},
	{wire.RegisterBroker, "REGISTER_BROKER", (*conn).registerBroker, Brokers, ClassRegister, true, true},
	{wire.UnregisterBroker, "UNREGISTER_BROKER", (*conn).unregisterBroker, Brokers, ClassUnregister, false, false},
	{wire.GetBrokerClusterInfo, "GET_BROKER_CLUSTER_INFO", (*conn).getClusterInfo, Clients, ClassList, false, false},
	{wire.WipeWritePermOfBroker, "WIPE_WRITE_PERM_OF_BROKER", (*conn).wipeWritePerm, Admins, ClassAdmin, true, false},
	{wire.GetAllTopicListFromNamesrv, "GET_ALL_TOPIC_LIST_FROM_NAMESERVER", (*conn).listAllTopics, Admins, ClassList, false, false},
	{wire.DeleteTopicInNamesrv, "DELETE_TOPIC_IN_NAMESRV", (*conn).deleteTopic, Admins, ClassAdmin, false, false},
	{wire.RegisterTopicInNamesrv, "REGISTER_TOPIC_IN_NAMESRV", (*conn).registerTopic, Brokers, ClassAdmin, false, true},
	{wire.GetKVListByNamespace, "GET_KVLIST_BY_NAMESPACE", (*conn).listKV, Admins, ClassKV, false, false},
	{wire.GetTopicsByCluster, "GET_TOPICS_BY_CLUSTER", (*conn).listTopicsOfCluster, Admins, ClassList, false, false},
	{wire.GetSystemTopicListFromNS, "GET_SYSTEM_TOPIC_LIST_FROM_NS", (*conn).listSystemTopics, Admins, ClassList, false, false},
	{wire.GetUnitTopicList, "GET_UNIT_TOPIC_LIST", (*conn).listUnitTopics, Admins, ClassList, false, false},
	{wire.GetHasUnitSubTopicList, "GET_HAS_UNIT_SUB_TOPIC_LIST", (*conn).listUnitTopics, Admins, ClassList, false, false},
	{wire.GetHasUnitSubUnunitTopicList, "GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST", (*conn).listUnitTopics, Admins, ClassList, false, false},
	{wire.UpdateNamesrvConfig, "UPDATE_NAMESRV_CONFIG", (*conn).updateConfig, Admins, ClassConfig, false, true},
	{wire.GetNamesrvConfig, "GET_NAMESRV_CONFIG", (*conn).getConfig, Admins, ClassConfig, false, false},
	{wire.QueryDataVersion, "QUERY_DATA_VERSION", (*conn).queryDataVersion, Brokers, ClassHeartbeat, true, true},
	{wire.AddWritePermOfBroker, "ADD_WRITE_PERM_OF_BROKER", (*conn).addWritePerm, Admins, ClassAdmin, true, false},
	{wire.GetBrokerMemberGroup, "GET_BROKER_MEMBER_GROUP", (*conn).getMemberGroup, Brokers, ClassList, false, false},
	{wire.BrokerHeartbeat, "BROKER_HEARTBEAT", (*conn).heartbeat, Brokers, ClassHeartbeat, false, false},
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
