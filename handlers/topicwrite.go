package handlers

import (
	"cmp"
	"slices"
	"strconv"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/texttable"
	"fingerpost/registry"
)

// deleteTopic deletes a topic, or deletes it only from one cluster.
//
//	@ID	deleteTopic
//	@Summary	Delete a topic
//	@Description	[216] Brokers keep the topic: a broker that still has it registers it again.
//	@Tags	topics
//	@Param	topic	path	string	true	"the topic; % is written %25"	example(OrderCreated)
//	@Param	cluster	query	string	false	"Delete the topic only from the brokers of this cluster."
//	@Param	dryRun	query	boolean	false	"Return what would change, without changing it."
//	@Param	fanout	query	string	false	"peers makes the change on all peers too. Check results: the status is 200 even if some have failed."	enums(none,peers)
//	@Success	200	{object}	api.TopicDeleted	"the brokers that had the topic, and those that may register it again"
//	@Failure	404	{object}	api.Problem	"topic-not-found, cluster-not-found"
//	@Router	/api/v1/topics/{topic} [delete]
func (h *Handler) deleteTopic(c *call) (reply, error) {
	t, err := h.findTopic(c)
	if err != nil {
		return reply{}, err
	}
	cluster := c.query.one("cluster")
	if c.query.has("cluster") && c.snap.Clusters()[cluster] == nil { // "" must not mean all
		return reply{}, newProblem("cluster-not-found", "No broker of cluster {cluster} is registered.",
			"cluster", strconv.Quote(cluster))
	}
	out := c.snap.WouldDelete(t.Name, func(g *registry.Group) bool { return cluster == "" || g.Cluster == cluster })
	if !c.dry {
		if out, err = h.conditional(c).DeleteTopic(t.Name, cluster, c.cause()); err != nil {
			return reply{}, err
		}
	}
	return topicDeleted(c, t.Name, out, h.deleteWith(c, t.Name, out.MayReturn)), nil
}

// deleteTopicPart deletes a topic from one broker.
//
//	@ID	deleteTopicPart
//	@Summary	Delete a topic from one broker
//	@Tags	topics
//	@Param	topic	path	string	true	"the topic; % is written %25"	example(OrderCreated)
//	@Param	brokerName	path	string	true	"the broker name"	example(broker-a)
//	@Param	dryRun	query	boolean	false	"Return what would change, without changing it."
//	@Success	200	{object}	api.TopicDeleted	"the brokers that had the topic, and those that may register it again"
//	@Failure	404	{object}	api.Problem	"topic-not-found, broker-not-found"
//	@Router	/api/v1/topics/{topic}/brokers/{brokerName} [delete]
func (h *Handler) deleteTopicPart(c *call) (reply, error) {
	t, err := h.findTopic(c)
	if err != nil {
		return reply{}, err
	}
	g, err := findBroker(c)
	if err != nil {
		return reply{}, err
	}
	out := c.snap.WouldDelete(t.Name, func(x *registry.Group) bool { return x.Name == g.Name })
	if !c.dry {
		if out, err = h.conditional(c).DeleteTopicOf(t.Name, g.Name, c.cause()); err != nil {
			return reply{}, err
		}
	}
	if len(out.From) == 0 {
		return reply{}, newProblem("topic-not-found", "Broker {broker} does not have topic {topic}.",
			"broker", g.Name, "topic", t.Name)
	}
	return topicDeleted(c, t.Name, out, nil), nil // mqadmin deletes from whole clusters only
}

// deleteWith returns the commands that delete a topic on brokers.
func (h *Handler) deleteWith(c *call, topic string, brokers []string) (commands []string) {
	a := h.deps.Addresses(c.r.Host)
	at := cmp.Or(a.Remote, a.Local)
	for _, g := range c.snap.GroupsForTools() {
		if slices.Contains(brokers, g.Name) {
			commands = append(commands, "sh bin/mqadmin deleteTopic -n "+at+" -c "+convert.ShellWord(g.Cluster)+" -t "+convert.ShellWord(topic))
		}
	}
	slices.Sort(commands)
	return slices.Compact(commands)
}

// nothingDeleted is the reply for a topic that only peers have.
func nothingDeleted(c *call) reply {
	return topicDeleted(c, c.param("topic"), registry.Deleted{From: []string{}, Revision: c.snap.Revision}, nil)
}

func topicDeleted(c *call, topic string, d registry.Deleted, deleteWith []string) reply {
	out := api.TopicDeleted{
		Topic: topic, RemovedFrom: d.From, MayReturnFrom: append([]string{}, d.MayReturn...), DeleteWith: deleteWith,
		DryRun: c.dry, Revision: c.revision(d.Revision),
	}
	return reply{body: out, table: func() *texttable.Table {
		tb := texttable.New("TOPIC", "REMOVED-FROM", "MAY-RETURN-FROM")
		tb.Row(topic, d.From, d.MayReturn)
		for _, command := range deleteWith {
			tb.Note("%s", c.Language().Text("to delete it on the brokers too: {command}", "command", command))
		}
		return tb
	}}
}
