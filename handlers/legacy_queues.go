package handlers

import (
	"net/http"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi/generic"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// putTopicPart sets the queues of a topic on one broker.
//
//	@ID	putTopicPart
//	@Summary	Set the queues of a topic on one broker
//	@Deprecated
//	@Tags	topics
//	@Description	[217] Changes routes until the broker registers the topic otherwise. The broker itself is not changed.
//	@Param	topic	path	string	true	"the topic; % is written %25"	format(topic) example(OrderCreated)
//	@Param	brokerName	path	string	true	"the broker name"	example(broker-a)
//	@Param	dryRun	query	boolean	false	"Return what would change, without changing it."
//	@Param	body	body	api.QueueSpec	true	"the queues"
//	@Success	200	{object}	api.TopicPartSet	"the broker had the topic"
//	@Success	201	{object}	api.TopicPartSet	"the topic is new on the broker"
//	@Failure	404	{object}	api.Problem	"broker-not-found"
//	@Router	/api/v1/topics/{topic}/brokers/{brokerName} [put]
func (a *legacyAPI) putTopicPart(c *call) (reply, error) {
	topic := c.param("topic")
	if !convert.IsTopicName(topic) {
		c.query.bad("topic", "out-of-range", "is not a valid topic name")
		return reply{}, c.query.err()
	}
	g, err := a.Brokers.Find(c)
	if err != nil {
		return reply{}, err
	}
	body, err := decode[api.QueueSpec](c, maxBody)
	if err != nil {
		return reply{}, err
	}
	q := registry.QueueData{Broker: g.Name, QueueSpec: registry.QueueSpec{
		ReadQueues:  *body.ReadQueueNums,
		WriteQueues: *body.WriteQueueNums,
		Perm:        *body.Perm,
		SysFlag:     generic.ValueOr(body.TopicSysFlag, 0),
	}}
	if q.ReadQueues == 0 && q.WriteQueues == 0 {
		return reply{}, wrongBody("validation-failed", []fieldError{{
			pointer: pointerTo(), code: "no-queues", detail: lang.Say("must have at least one read queue or write queue"),
		}})
	}
	out := api.TopicPartSet{Topic: topic, TopicPart: a.View(c).TopicPart(topic, q), Lasts: api.UntilNextChangedRegistration, DryRun: c.dry}
	status := http.StatusOK
	if !c.dry {
		created, err := a.Registry.If(c.checkPreconditions).DeclareTopic(topic, []registry.QueueData{q}, c.cause())
		if err != nil {
			return reply{}, err
		}
		if created {
			status, out.RegisteredPerm = http.StatusCreated, q.Perm
		}
		c.Refresh()
	}
	out.Revision = c.revision(c.snap.Revision)
	return reply{status: status, body: out, etag: c.contentTag(a.Topics.Version(c, c.snap).digest, out)}, nil
}
