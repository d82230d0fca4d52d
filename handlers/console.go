package handlers

import (
	"context"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/texttable"
	"fingerpost/registry"
)

// Console asks brokers for their traffic, and changes topics on them: see package console. The
// lists are sorted by name. left has the brokers that left by topic, whose part is missing from sums.
type Console interface {
	// Wait waits until the brokers have been asked once, for some seconds at most.
	Wait(ctx context.Context)
	Groups(ctx context.Context, left map[string][]string) []api.ConsumerGroup
	Group(ctx context.Context, name string, left map[string][]string) (*api.ConsumerGroupDetail, bool)
	Topics(ctx context.Context, left map[string][]string) []api.TopicTraffic
	Brokers(ctx context.Context) []api.BrokerTraffic
	// FullDisks returns the brokers that refuse messages because a disk is full, without asking them.
	FullDisks() []string
	// PutTopic and DeleteTopic return a *registry.Error if they cannot begin. With dry they
	// return what they would do.
	PutTopic(ctx context.Context, topic string, s api.TopicSettings, dry bool) (api.TopicSteps, error)
	DeleteTopic(ctx context.Context, topic string, dry bool) (api.TopicSteps, error)
	// Metrics serves the figures of brokers to Prometheus. Those whose masters left are down.
	Metrics(left []registry.MemberInfo) http.Handler
}

// matching returns the items whose names match the query.
func matching[T any](c *call, all []T, name func(T) string) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return !c.matches(name(x)) })
}

// listConsumerGroups lists the consumer groups.
//
//	@ID	listConsumerGroups
//	@Summary	Consumer groups with their lag
//	@Description	The first request after a while waits some seconds for the brokers.
//	@Tags	console
//	@Param	after	query	string	false	"Start of the page: the value of next in the previous page."
//	@Param	limit	query	integer	false	"Maximum number of items in a page."	minimum(1) maximum(10000) default(200)
//	@Param	match	query	string	false	"Only names that match this pattern; * stands for any text, ? for any character."
//	@Success	200	{object}	api.ConsumerGroupList	"the groups"
//	@Router	/api/v1/groups [get]
func (h *Handler) listConsumerGroups(c *call) (reply, error) {
	var out api.ConsumerGroupList
	name := func(g api.ConsumerGroup) string { return g.Group }
	out.Items, out.Page = page(c, matching(c, h.deps.Console.Groups(c.r.Context(), h.deps.Overview.LeftByTopic()), name), name)
	return reply{body: out, table: func() *texttable.Table {
		tb := groupTable(out.Items...)
		noteTotal(tb, out.Page, len(out.Items))
		return tb
	}}, nil
}

// asked returns an operation that is called once the console has asked the brokers. The caller needs no
// turn for the wait, but for what do does with the figures.
func asked(do handlerFunc) handlerFunc {
	return func(c *call) (reply, error) {
		ctx, cancel := c.untilClose()
		defer cancel()
		c.EndTurn()
		c.h.deps.Console.Wait(ctx)
		if err := c.TakeTurn(); err != nil {
			return reply{}, err
		}
		return do(c)
	}
}

// untilClose returns a context that ends with the request, and when the handler is closed.
func (c *call) untilClose() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(c.r.Context())
	stop := context.AfterFunc(c.h.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// scrapeBrokers serves the metrics of brokers, which contain the names of topics.
//
//	@ID	getBrokerMetrics
//	@Summary	Metrics of brokers for Prometheus
//	@Description	Only a console has them.
//	@Tags	console
//	@Success	200	{string}	string	"the metrics"
//	@x-role	"viewer"
//	@Router	/metrics/brokers [get]
func (h *Handler) scrapeBrokers(c *call) (reply, error) {
	var masters []registry.MemberInfo
	for _, l := range h.deps.Overview.Left() {
		if l.ID == 0 && !l.Service {
			masters = append(masters, l.MemberInfo)
		}
	}
	return c.delegate(h.deps.Console.Metrics(masters))
}

func groupTable(groups ...api.ConsumerGroup) *texttable.Table {
	tb := texttable.New("GROUP", "STATE", "CAUGHT-UP-IN", "LAG", "DELAY", "IN/S", "OUT/S", "RETRYING", "DEAD-LETTERS", "ONLINE", "MISSING-BROKERS")
	for _, g := range groups {
		tb.Row(g.Group, g.State, millis(g.CaughtUpInMillis), g.Lag, millis(g.DelayMillis), known(g.InPerSecond), known(g.OutPerSecond), g.Retrying, g.DeadLetters, known(g.Clients), g.MissingBrokers)
	}
	return tb
}

// getConsumerGroup returns a consumer group.
//
//	@ID	getConsumerGroup
//	@Summary	A consumer group by topic, broker and queue
//	@Tags	console
//	@Param	group	path	string	true	"the consumer group"	example(order-svc)
//	@Success	200	{object}	api.ConsumerGroupDetail	"the group"
//	@Failure	404	{object}	api.Problem	"group-not-found"
//	@Router	/api/v1/groups/{group} [get]
func (h *Handler) getConsumerGroup(c *call) (reply, error) {
	name := c.param("group")
	g, ok := h.deps.Console.Group(c.r.Context(), name, h.deps.Overview.LeftByTopic())
	if !ok {
		return reply{}, newProblem("group-not-found", "No broker knows positions or consumers of group %s.", name)
	}
	return reply{body: g, table: func() *texttable.Table {
		tb := texttable.New("TOPIC", "BROKER", "QUEUE", "POSITION", "END", "LAG")
		for _, t := range g.Topics {
			for _, q := range t.Queues {
				tb.Row(t.Topic, q.BrokerName, q.QueueID, known(q.Position), q.End, q.Lag)
			}
		}
		tb.Note("%s: %s, lag %d, %d waiting for a retry, %d dead letters", g.Group, g.State, g.Lag, g.Retrying, g.DeadLetters)
		if len(g.MissingBrokers) > 0 {
			tb.Note("without %s", strings.Join(g.MissingBrokers, ", "))
		}
		for _, client := range g.Consumers {
			tb.Note("online: %s at %s, %s %s", client.ClientID, client.Address, client.Language, client.Version)
		}
		return tb
	}}, nil
}

// listTopicTraffic lists the traffic of topics.
//
//	@ID	listTopicTraffic
//	@Summary	Messages per second and consumer groups of topics
//	@Tags	console
//	@Param	after	query	string	false	"Start of the page: the value of next in the previous page."
//	@Param	limit	query	integer	false	"Maximum number of items in a page."	minimum(1) maximum(10000) default(200)
//	@Param	match	query	string	false	"Only names that match this pattern; * stands for any text, ? for any character."
//	@Success	200	{object}	api.TopicTrafficList	"the topics"
//	@Router	/api/v1/traffic/topics [get]
func (h *Handler) listTopicTraffic(c *call) (reply, error) {
	var out api.TopicTrafficList
	name := func(t api.TopicTraffic) string { return t.Topic }
	out.Items, out.Page = page(c, matching(c, h.deps.Console.Topics(c.r.Context(), h.deps.Overview.LeftByTopic()), name), name)
	return reply{body: out}, nil
}

// listBrokerTraffic lists the masters with their traffic.
//
//	@ID	listBrokerTraffic
//	@Summary	Disk, traffic and slaves of brokers
//	@Tags	console
//	@Success	200	{object}	api.BrokerTrafficList	"the masters"
//	@Router	/api/v1/traffic/brokers [get]
func (h *Handler) listBrokerTraffic(c *call) (reply, error) {
	all := h.deps.Console.Brokers(c.r.Context())
	return reply{body: api.BrokerTrafficList{Page: c.whole(len(all)), Items: append([]api.BrokerTraffic{}, all...)}}, nil
}

// known formats a number that may be unknown.
func known[T int | int64 | float64](n *T) string {
	if n == nil {
		return ""
	}
	return strconv.FormatFloat(math.Round(10*float64(*n))/10, 'f', -1, 64)
}

func millis(n *int64) string {
	if n == nil {
		return ""
	}
	return texttable.Remaining(*n)
}
