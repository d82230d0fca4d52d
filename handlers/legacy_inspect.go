package handlers

import (
	"cmp"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi/generic"
	"fingerpost/internal/legacy"
	"fingerpost/internal/text/texttable"
)

// listBrokerTopics returns the topics of a broker.
//
//	@ID	listBrokerTopics
//	@Summary	The topics of a broker
//	@Deprecated
//	@Tags	brokers
//	@Param	brokerName	path	string	true	"the broker name"	example(broker-a)
//	@Param	after	query	string	false	"Start of the page: the value of next in the previous page."
//	@Param	limit	query	integer	false	"Maximum number of items in a page."	minimum(1) maximum(10000) default(200)
//	@Param	match	query	string	false	"Only names that match this pattern; * stands for any text, ? for any character."
//	@Param	wait	query	string	false	"Long poll: how long to wait for a change, 500ms to 300s."	format(go-duration)
//	@Success	200	{object}	api.BrokerTopicList	"the topics"
//	@Failure	403	{object}	api.Problem	"listing-disabled, forbidden, host-not-allowed"
//	@Failure	404	{object}	api.Problem	"broker-not-found"
//	@Router	/api/v1/brokers/{brokerName}/topics [get]
func (a *legacyAPI) listBrokerTopics(c *call) (reply, error) {
	g, err := a.Brokers.Find(c)
	if err != nil {
		return reply{}, err
	}
	var names []string
	for t := range c.snap.BrokerTopics(g.Name) {
		if convert.Match(cmp.Or(c.query.one("match"), "*"), t.Name) {
			names = append(names, t.Name)
		}
	}
	slices.Sort(names)
	names, pg := page(c, names, self)
	out := api.BrokerTopicList{Revision: pg.Revision, Total: pg.Total, Next: pg.Next, Items: []api.BrokerTopic{}}
	v := a.View(c)
	for _, name := range names {
		q, _ := c.snap.Topic(name).Queue(g.Name)
		out.Items = append(out.Items, api.BrokerTopic{Topic: name, TopicPart: v.TopicPart(name, q)})
	}
	return reply{body: out, table: func() *texttable.Table {
		tb := texttable.New("TOPIC", "READ", "WRITE", "PERM", "REGISTERED", "FLAG")
		for _, t := range out.Items {
			tb.Row(t.Topic, t.ReadQueueNums, t.WriteQueueNums, t.PermText, convert.PermText(t.RegisteredPerm), t.TopicSysFlag)
		}
		tb.Note("broker %s  revision %s  total %d", texttable.Cell(g.Name), out.Revision, out.Total)
		return tb
	}}, nil
}

// getWritePerm returns the write permission of a broker.
//
//	@ID	getWritePerm
//	@Summary	The write permission of a broker
//	@Deprecated
//	@Tags	brokers
//	@Param	brokerName	path	string	true	"the broker name"	example(broker-a)
//	@Success	200	{object}	api.WritePerm	"the write permission"
//	@Failure	404	{object}	api.Problem	"broker-not-found"
//	@Router	/api/v1/brokers/{brokerName}/write-perm [get]
func (a *legacyAPI) getWritePerm(c *call) (reply, error) {
	g, err := a.Brokers.Find(c)
	if err != nil {
		return reply{}, err
	}
	out := api.WritePerm{BrokerName: g.Name, WritePerm: convert.Granted, TopicCount: c.snap.BrokerTopicCount(g.Name)}
	for t := range c.snap.BrokerTopics(g.Name) {
		if q, _ := t.Queue(g.Name); q.Writable() {
			out.WritableTopicCount++
		}
	}
	if wipe := c.snap.Wiped(g.Name); wipe != nil {
		out.WritePerm, out.Wiped, out.Lasts = convert.Wiped, a.View(c).WritePermCause(wipe), api.UntilNextChangedRegistration
	}
	etag := c.contentTag(a.Brokers.Version(c, c.snap).digest, out)
	out.Revision = c.revision(c.snap.Revision)
	return reply{body: out, etag: etag, table: func() *texttable.Table {
		wiped := generic.ValueOr(out.Wiped, api.WritePermCause{})
		tb := texttable.New("BROKER", "WRITE", "TOPICS", "WRITABLE", "SINCE", "BY")
		tb.Row(out.BrokerName, out.WritePerm, out.TopicCount, out.WritableTopicCount, wiped.At, wiped.Actor)
		return tb
	}}, nil
}

// getDigest returns hashes of the registry.
//
//	@ID	getDigest
//	@Summary	Hashes of the registry
//	@Deprecated
//	@Tags	server
//	@Param	perTopic	query	boolean	false	"Return the hash of each route instead, by default as NDJSON."
//	@Param	wait	query	string	false	"Long poll: how long to wait for a change, 500ms to 300s."	format(go-duration)
//	@Success	200	{object}	api.Digest	"the hashes, which are equal on servers with equal content"
//	@Failure	403	{object}	api.Problem	"listing-disabled, forbidden, host-not-allowed"
//	@Router	/api/v1/digest [get]
func (a *legacyAPI) getDigest(c *call) (reply, error) {
	if c.query.flag("perTopic") {
		return a.Topics.Guard(listRouteDigests)(c)
	}
	out := legacy.Digest(c.snap)
	return reply{body: out, table: func() *texttable.Table {
		tb := texttable.New("TABLE", "DIGEST", "COUNT")
		tb.Row("all", out.All, "")
		tb.Row("topics", out.Topics, out.TopicCount)
		tb.Row("brokers", out.Brokers, out.BrokerCount)
		tb.Row("kv", out.KV, out.KVCount)
		tb.Note("revision %s", out.Revision)
		return tb
	}}, nil
}

func listRouteDigests(c *call) (reply, error) {
	items := make([]api.TopicDigest, 0, c.snap.TopicCount())
	for _, name := range c.snap.TopicNames() {
		items = append(items, api.TopicDigest{Topic: name, Digest: legacy.RouteDigest(c.snap.RegisteredRoute(c.snap.Topic(name)))})
	}
	choseForm := c.query.has("format") || c.r.Header.Get("Accept") == "application/json"
	if wantsLines(c) || !choseForm {
		rep := linesReply(items)
		rep.etag = `"` + convert.Digest(rep.raw) + `"`
		return rep, nil
	}
	return reply{body: items, table: func() *texttable.Table {
		tb := texttable.New("TOPIC", "DIGEST")
		for _, item := range items {
			tb.Row(item.Topic, item.Digest)
		}
		return tb
	}}, nil
}

// listConflicts returns the conflicts between brokers.
//
//	@ID	listConflicts
//	@Summary	Conflicts between brokers in the last hour
//	@Deprecated
//	@Tags	brokers
//	@Param	active	query	boolean	false	"Only conflicts that persist or occurred in the last three minutes."
//	@Param	broker	query	[]string	false	"Only brokers with these names."
//	@Param	kind	query	[]string	false	"Only these kinds."	enums(name-in-two-clusters,registration-refused,place-contested,address-contested,removal-refused)
//	@Success	200	{object}	api.ConflictList	"the conflicts, newest first, as far as the history reaches"
//	@Router	/api/v1/conflicts [get]
func (a *legacyAPI) listConflicts(c *call) (reply, error) {
	tail := a.Registry.Tail()
	c.snap = tail.Snapshot
	items := slices.DeleteFunc(legacy.Conflicts(tail, time.Now()), func(x api.Conflict) bool {
		return !allows(&c.query, "kind", x.Kind) || !allows(&c.query, "broker", x.BrokerName) || c.query.flag("active") && !x.Active
	})
	out := api.ConflictList{Revision: c.revision(c.snap.Revision), Total: len(items), Items: items}
	return reply{body: out, table: func() *texttable.Table {
		tb := texttable.New("KIND", "BROKER", "ID", "CLUSTER", "ADDRESS", "AGAINST", "CODE", "COUNT", "LAST", "ACTIVE", "DETAIL")
		for _, x := range items {
			tb.Row(x.Kind, x.BrokerName, x.BrokerID, x.ClusterName, x.BrokerAddr, x.Against, x.Code, x.Count, x.LastAt, x.Active, x.Detail)
		}
		tb.Note("revision %s  total %d", out.Revision, out.Total)
		return tb
	}}, nil
}
