package handlers

import (
	"context"
	"net/http"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/texttable"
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
//	@Param	attention	query	boolean	false	"Only groups that need attention."
//	@Success	200	{object}	api.ConsumerGroupList	"the groups"
//	@Router	/api/v1/groups [get]
func (h *Handler) listConsumerGroups(c *call) (reply, error) {
	var out api.ConsumerGroupList
	name := func(g api.ConsumerGroup) string { return g.Group }
	groups := matching(c, h.deps.Console.Groups(c.r.Context(), h.deps.Overview.LeftByTopic()), name)
	if c.query.flag("attention") {
		groups = slices.DeleteFunc(groups, func(g api.ConsumerGroup) bool { return g.Attention == "" })
	}
	out.Items, out.Page = page(c, groups, name)
	out.BrokerIssues = c.brokerIssues()
	return reply{body: out, table: func() *texttable.Table {
		tb := groupTable(out.Items...)
		noteTotal(tb, out.Page, len(out.Items))
		issues := slices.Clone(out.BrokerIssues)
		for _, g := range out.Items {
			issues = append(issues, g.BrokerIssues...)
		}
		noteIssues(tb, issues)
		return tb
	}}, nil
}

// brokerIssues returns the brokers whose master cannot be read, without waiting for them again.
func (c *call) brokerIssues() (issues []api.BrokerIssue) {
	ctx, cancel := context.WithCancel(c.r.Context())
	cancel()
	for _, b := range c.h.deps.Console.Brokers(ctx) {
		if b.Issue != nil {
			issues = append(issues, *b.Issue)
		}
	}
	return issues
}

// offlineKeeper is a [Console] that keeps the last values of offline brokers.
type offlineKeeper interface{ RetainOffline(names []string) }

// forgetRemovedBrokers makes the console drop the brokers that are no longer listed as offline.
func (h *Handler) forgetRemovedBrokers() {
	if keeper, ok := h.deps.Console.(offlineKeeper); ok {
		var names []string
		for _, l := range h.deps.Overview.Left() {
			names = append(names, l.Name)
		}
		keeper.RetainOffline(names)
	}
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
		c.h.forgetRemovedBrokers()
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
	if ok {
		return reply{body: g, table: func() *texttable.Table { return queueTable(g) }}, nil
	}
	if issues := c.brokerIssues(); len(issues) > 0 {
		return reply{}, newProblem("group-not-found", "Group {group} was not found, but not all brokers can be read: {reason}",
			"group", name, "reason", issueText(issues[0]))
	}
	return reply{}, newProblem("group-not-found", "No broker has offsets or consumers for group {group}.", "group", name)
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
