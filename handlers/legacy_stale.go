package handlers

import (
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/legacy"
	"fingerpost/internal/text/texttable"
	"fingerpost/registry"
)

// listStale returns the topics that may no longer be in use.
//
//	@ID	listStale
//	@Summary	Topics that may no longer be in use
//	@Deprecated
//	@Tags	topics
//	@Param	broker	query	[]string	false	"Only brokers with these names."
//	@Param	olderThan	query	string	false	"Only topics that have been stale for this long."	format(go-duration)
//	@Param	reason	query	[]string	false	"Only these reasons."	enums(not-in-last-registration,no-master,read-only-everywhere)
//	@Param	topic	query	[]string	false	"Only topics that match these patterns."
//	@Param	after	query	string	false	"Start of the page: the value of next in the previous page."
//	@Param	limit	query	integer	false	"Maximum number of items in a page."	minimum(1) maximum(10000) default(200)
//	@Param	wait	query	string	false	"Long poll: how long to wait for a change, 500ms to 300s."	format(go-duration)
//	@Success	200	{object}	api.StaleList	"each topic on each broker, with the reason"
//	@Failure	403	{object}	api.Problem	"listing-disabled, forbidden, host-not-allowed"
//	@Router	/api/v1/stale-topics [get]
func (a *legacyAPI) listStale(c *call) (reply, error) {
	all := a.selectStale(c, c.snap, time.Now())
	items, pg := pageOfSize(c, all, staleKey, max(defaultLimit, len(c.query.all("topic"))))
	out := api.StaleList{Revision: pg.Revision, Total: pg.Total, Next: pg.Next, Items: items}
	return reply{body: out, etag: c.contentTag(versionOfStale(c, all), out), table: func() *texttable.Table {
		tb := texttable.New("TOPIC", "BROKER", "REASON", "SINCE", "PERM", "REMOVABLE")
		for _, t := range items {
			tb.Row(t.Topic, t.BrokerName, t.Reason, t.SinceAt, convert.PermText(t.LastSaid.Perm), t.Removable)
		}
		tb.Note("revision %s  total %d", out.Revision, out.Total)
		return tb
	}}, nil
}

// deleteStale deletes the topics that their brokers no longer register.
//
//	@ID	deleteStale
//	@Summary	Delete the topics that their brokers no longer register
//	@Deprecated
//	@Tags	topics
//	@Param	broker	query	[]string	false	"Only brokers with these names."
//	@Param	olderThan	query	string	false	"Only topics that have been stale for this long."	format(go-duration)
//	@Param	reason	query	[]string	false	"Only these reasons."	enums(not-in-last-registration,no-master,read-only-everywhere)
//	@Param	topic	query	[]string	false	"Only topics that match these patterns."
//	@Param	dryRun	query	boolean	false	"Return what would change, without changing it."	default(true)
//	@Success	200	{object}	api.StaleDeleted	"what was or would be deleted"
//	@Router	/api/v1/stale-topics [delete]
func (a *legacyAPI) deleteStale(c *call) (reply, error) {
	c.dry = c.dry || !c.query.has("dryRun")
	topics := slices.DeleteFunc(a.selectStale(c, c.snap, c.began), func(t api.StaleTopic) bool { return !t.Removable })
	if err := c.query.err(); err != nil {
		return reply{}, err
	}
	if !c.dry {
		topics = legacy.DeleteStale(a.Registry, topics, c.cause())
		c.Refresh()
	}
	c.subject = fmt.Sprintf("%d stale topics", len(topics))
	return reply{body: api.StaleDeleted{Removed: topics, DryRun: c.dry, Revision: c.revision(c.snap.Revision)}}, nil
}

// selectStale returns the stale topics that the query selects.
func (a *legacyAPI) selectStale(c *call, s *registry.Snapshot, now time.Time) []api.StaleTopic {
	olderThan := c.query.duration("olderThan", 0, 365*24*time.Hour)
	return slices.DeleteFunc(legacy.StaleTopics(a.Registry, s, now), func(t api.StaleTopic) bool {
		return now.Sub(t.SinceAt.Time) < olderThan || !allows(&c.query, "reason", t.Reason) ||
			!allows(&c.query, "broker", t.BrokerName) || !convert.MatchAny(c.query.all("topic"), t.Topic)
	})
}

// staleKey identifies an item. Keys sort like the list and need no escaping in a URL.
func staleKey(t api.StaleTopic) string {
	return hex.EncodeToString(fmt.Appendf(nil, "%s\x00%s\x00%d", t.Topic, t.BrokerName, slices.Index(legacy.StaleReasons, t.Reason)))
}

// staleVersion is the version of exactly the topics that deleteStale selects.
func (a *legacyAPI) staleVersion(c *call, s *registry.Snapshot) version {
	return version{digest: versionOfStale(c, a.selectStale(c, s, c.began))}
}

// versionOfStale is a hash, because topics become stale without a new revision.
func versionOfStale(c *call, topics []api.StaleTopic) string {
	var keys []byte
	for _, t := range topics {
		keys = append(keys, staleKey(t)...)
	}
	return c.snap.Epoch + "." + convert.Digest(keys)
}
