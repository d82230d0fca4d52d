package remoting

import (
	"strconv"
	"strings"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// allTopics serves 206.
func (c *conn) allTopics(req *wire.Command, a *answer) {
	c.topicList(req, a, "", (*registry.Snapshot).AllTopics)
}

// topicsOfCluster serves 224. Its field is cluster, not clusterName as in other requests.
func (c *conn) topicsOfCluster(req *wire.Command, a *answer) {
	cluster := req.Ext.Text(wire.FieldCluster).Value
	c.topicList(req, a, cluster, func(s *registry.Snapshot) ([]string, error) { return s.TopicsOfCluster(cluster) })
}

// unitFlags are the flags that matter to the requests for topics of units, and those that must be set.
var unitFlags = map[wire.RequestCode]struct{ among, set int32 }{
	wire.GetUnitTopicList:             {registry.FlagUnit, registry.FlagUnit},
	wire.GetHasUnitSubTopicList:       {registry.FlagUnitSub, registry.FlagUnitSub},
	wire.GetHasUnitSubUnunitTopicList: {registry.FlagUnit | registry.FlagUnitSub, registry.FlagUnitSub},
}

// unitTopics serves 311, 312 and 313.
func (c *conn) unitTopics(req *wire.Command, a *answer) {
	want := unitFlags[wire.RequestCode(req.Code)]
	c.topicList(req, a, "", func(s *registry.Snapshot) ([]string, error) {
		return s.UnitTopics(func(flags int32) bool { return flags&want.among == want.set })
	})
}

// topicList responds with a list of topics or an error.
func (c *conn) topicList(req *wire.Command, a *answer, arg string, names func(*registry.Snapshot) ([]string, error)) {
	var err error
	a.Body, err = c.list(req, arg, func(s *registry.Snapshot) ([]byte, error) {
		topics, err := names(s)
		return (&wire.TopicList{Topics: topics}).AppendJSON(nil), err
	})
	if err != nil {
		c.refuse(a, err)
	}
}

// deleteTopic serves 216. The response is success even if the topic does not exist.
func (c *conn) deleteTopic(req *wire.Command, a *answer) {
	topic, cluster := req.Ext.Text(wire.FieldTopic).Value, req.Ext.Text(wire.FieldClusterName).Value
	c.srv.Registry.DeleteTopic(topic, cluster, c.cause("deleteTopic"))
	if c.srv.TopicDeleted != nil {
		c.srv.TopicDeleted(topic, cluster)
	}
}

// registerTopic serves 217. Brokers that are not registered are ignored, and the response is
// success, as in Java.
func (c *conn) registerTopic(req *wire.Command, a *answer) {
	if c.refusedAsFull(req, a) {
		return
	}
	rt, err := wire.DecodeRoute(req.Body)
	if err != nil {
		a.refuse(wire.SystemError, err.Error())
		return
	}
	topic := strings.Clone(req.Ext.Text(wire.FieldTopic).Value)
	if topic == "" {
		return
	}
	queues := make([]registry.QueueData, 0, len(rt.Queues))
	for _, q := range rt.Queues {
		queues = append(queues, registry.QueueData{Broker: strings.Clone(q.Broker), QueueSpec: registry.QueueSpec{
			ReadQueues: q.ReadQueues, WriteQueues: q.WriteQueues, Perm: q.Perm, SysFlag: q.SysFlag,
		}})
	}
	_, err = c.srv.Registry.DeclareTopic(topic, queues, c.cause("registerTopic"))
	if err != nil {
		c.warn("topic not registered", "topic", topic, "err", err)
	}
}

// wipeWritePerm serves 205. The response contains the number of the broker's topics, 0 if it is
// not registered.
func (c *conn) wipeWritePerm(req *wire.Command, a *answer) {
	n, _ := c.srv.Registry.WipeWritePerm(strings.Clone(req.Ext.Text(wire.FieldBrokerName).Value), c.cause("wipeWritePerm"))
	a.Ext.Set(wire.FieldWipeTopicCount, strconv.Itoa(n))
}

// addWritePerm serves 327 and responds like wipeWritePerm.
func (c *conn) addWritePerm(req *wire.Command, a *answer) {
	n, _ := c.srv.Registry.RestoreWritePerm(strings.Clone(req.Ext.Text(wire.FieldBrokerName).Value), c.cause("addWritePerm"))
	a.Ext.Set(wire.FieldAddTopicCount, strconv.Itoa(n))
}
