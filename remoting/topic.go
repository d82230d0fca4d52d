package remoting

import (
	"strconv"
	"strings"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// listAllTopics handles GET_ALL_TOPIC_LIST_FROM_NAMESERVER.
func (c *conn) listAllTopics(req *wire.Command, resp *response) {
	c.respondWithTopics(req, resp, "", (*registry.Snapshot).AllTopics)
}

// listTopicsOfCluster handles GET_TOPICS_BY_CLUSTER. The header field is named "cluster", not
// "clusterName" as in other requests.
func (c *conn) listTopicsOfCluster(req *wire.Command, resp *response) {
	cluster := req.Ext.Text(wire.FieldCluster).Value
	c.respondWithTopics(req, resp, cluster, func(s *registry.Snapshot) ([]string, error) {
		return s.TopicsOfCluster(cluster)
	})
}

// unitTopicFilters maps each request code that lists unit topics to its filter. A topic matches if
// topicSysFlag&mask == value.
var unitTopicFilters = map[wire.RequestCode]struct{ mask, value int32 }{
	wire.GetUnitTopicList:             {registry.FlagUnit, registry.FlagUnit},
	wire.GetHasUnitSubTopicList:       {registry.FlagUnitSub, registry.FlagUnitSub},
	wire.GetHasUnitSubUnunitTopicList: {registry.FlagUnit | registry.FlagUnitSub, registry.FlagUnitSub},
}

// listUnitTopics handles the three requests in unitTopicFilters.
func (c *conn) listUnitTopics(req *wire.Command, resp *response) {
	filter := unitTopicFilters[wire.RequestCode(req.Code)]
	c.respondWithTopics(req, resp, "", func(s *registry.Snapshot) ([]string, error) {
		return s.UnitTopics(func(flags int32) bool { return flags&filter.mask == filter.value })
	})
}

// respondWithTopics responds with a list of topics or an error. Each request code has its own
// cache, so cacheKey only needs to hold the request's argument, if any, such as a cluster name.
func (c *conn) respondWithTopics(
	req *wire.Command, resp *response, cacheKey string, listTopics func(*registry.Snapshot) ([]string, error),
) {
	var err error
	resp.Body, err = c.cachedList(req, cacheKey, func(s *registry.Snapshot) ([]byte, error) {
		topics, err := listTopics(s)
		return (&wire.TopicList{Topics: topics}).AppendJSON(nil), err
	})
	if err != nil {
		c.respondWithError(resp, err)
	}
}

// deleteTopic handles DELETE_TOPIC_IN_NAMESRV. The response is success even if the topic does not exist.
func (c *conn) deleteTopic(req *wire.Command, resp *response) {
	topic := req.Ext.Text(wire.FieldTopic).Value
	cluster := req.Ext.Text(wire.FieldClusterName).Value
	c.srv.Registry.DeleteTopic(topic, cluster, c.changeCause("deleteTopic"))
	if c.srv.TopicDeleted != nil {
		c.srv.TopicDeleted(topic, cluster)
	}
}

// maxTopicBody limits the body of REGISTER_TOPIC_IN_NAMESRV, which can take many times its size in memory. A broker
// sends only its own queues of one topic.
const maxTopicBody = 128 << 10

// registerTopic handles REGISTER_TOPIC_IN_NAMESRV. If the request names a broker that is not registered, nothing is
// changed, but the response is still success, as in Java.
func (c *conn) registerTopic(req *wire.Command, resp *response) {
	if refuseIfBodyExceeds(maxTopicBody, req, resp) {
		return
	}

	size, release := c.acquireDecodeSlot(req.Body)
	defer release()
	if c.refuseIfHeapFull(req, resp, size) {
		return
	}

	route, err := wire.DecodeRoute(req.Body)
	if err != nil {
		resp.resetAndFail(wire.SystemError, err.Error())
		return
	}
	topic := strings.Clone(req.Ext.Text(wire.FieldTopic).Value)
	if topic == "" {
		return
	}

	queues := make([]registry.QueueData, 0, len(route.Queues))
	for _, q := range route.Queues {
		queues = append(queues, registry.QueueData{
			Broker: strings.Clone(q.Broker),
			QueueSpec: registry.QueueSpec{
				ReadQueues:  q.ReadQueues,
				WriteQueues: q.WriteQueues,
				Perm:        q.Perm,
				SysFlag:     q.SysFlag,
			},
		})
	}

	_, err = c.srv.Registry.DeclareTopic(topic, queues, c.changeCause("registerTopic"))
	if err != nil {
		c.warn("topic not registered", "topic", topic, "err", err)
	}
}

// wipeWritePerm handles WIPE_WRITE_PERM_OF_BROKER. The response contains the number of the broker's topics,
// 0 if it is not registered.
func (c *conn) wipeWritePerm(req *wire.Command, resp *response) {
	n, _ := c.srv.Registry.WipeWritePerm(strings.Clone(req.Ext.Text(wire.FieldBrokerName).Value),
		c.changeCause("wipeWritePerm"))
	resp.Ext.Set(wire.FieldWipeTopicCount, strconv.Itoa(n))
}

// addWritePerm handles ADD_WRITE_PERM_OF_BROKER and responds like wipeWritePerm.
func (c *conn) addWritePerm(req *wire.Command, resp *response) {
	n, _ := c.srv.Registry.RestoreWritePerm(strings.Clone(req.Ext.Text(wire.FieldBrokerName).Value),
		c.changeCause("addWritePerm"))
	resp.Ext.Set(wire.FieldAddTopicCount, strconv.Itoa(n))
}
