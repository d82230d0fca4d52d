package handlers

import (
	"net/http"

	"fingerpost/api"
	"fingerpost/internal/texttable"
)

// putTopicOnBrokers creates or changes a topic on brokers.
//
//	@ID	putTopicOnBrokers
//	@Summary	Create or change a topic on brokers
//	@Description	[17] What is not given stays as it is; a new topic gets 8 queues and the permission 6. The response has the result of each broker and name server. Repeating the request repeats only what is missing.
//	@Tags	console
//	@Param	topic	path	string	true	"the topic; % is written %25"	format(topic) example(OrderCreated)
//	@Param	dryRun	query	boolean	false	"Return what would change, without changing it."
//	@Param	body	body	api.TopicSettings	true	"the settings"
//	@Success	200	{object}	api.TopicSteps	"all steps succeeded"
//	@Success	207	{object}	api.TopicSteps	"some steps failed"
//	@Failure	404	{object}	api.Problem	"broker-not-found, cluster-not-found"
//	@Router	/api/v1/topics/{topic}/brokers [put]
func (h *Handler) putTopicOnBrokers(c *call) (reply, error) {
	name, err := c.newTopic()
	if err != nil {
		return reply{}, err
	}
	body, err := decode[api.TopicSettings](c, maxBody)
	if err != nil {
		return reply{}, err
	}
	ctx, cancel := c.untilClose()
	defer cancel()
	return steps(h.deps.Console.PutTopic(ctx, name, body, c.dry))
}

// deleteTopicOnBrokers deletes a topic everywhere.
//
//	@ID	deleteTopicOnBrokers
//	@Summary	Delete a topic on all brokers and name servers
//	@Description	[215, 216] Its messages are lost. The response has the result of each broker and name server. Repeating the request repeats only what is missing.
//	@Tags	console
//	@Param	topic	path	string	true	"the topic; % is written %25"	format(topic) example(OrderCreated)
//	@Param	dryRun	query	boolean	false	"Return what would change, without changing it."
//	@Success	200	{object}	api.TopicSteps	"all steps succeeded"
//	@Success	207	{object}	api.TopicSteps	"some steps failed"
//	@Router	/api/v1/topics/{topic}/brokers [delete]
func (h *Handler) deleteTopicOnBrokers(c *call) (reply, error) {
	name, err := c.newTopic()
	if err != nil {
		return reply{}, err
	}
	ctx, cancel := c.untilClose()
	defer cancel()
	return steps(h.deps.Console.DeleteTopic(ctx, name, c.dry))
}

// newTopic returns the topic in the path, which may not exist yet.
func (c *call) newTopic() (string, error) {
	name := c.param("topic")
	if !isTopic(name) {
		return "", malformedPath("topic", "must consist of letters, digits and %% | _ -, with at most %d characters", maxTopic)
	}
	return name, nil
}

func steps(out api.TopicSteps, err error) (reply, error) {
	status := http.StatusOK
	if !out.Done && !out.DryRun {
		status = http.StatusMultiStatus
	}
	return reply{status: status, body: out, table: func() *texttable.Table {
		tb := texttable.New("WHERE", "NAME", "ADDRESS", "ACTION", "RESULT", "DETAIL")
		for _, s := range out.Steps {
			tb.Row(s.Where, s.Name, s.Addr, s.Action, s.Result, s.Detail)
		}
		return tb
	}}, err
}
