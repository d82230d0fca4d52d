package handlers

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/internal/text/texttable"
	"fingerpost/internal/watch"
	"fingerpost/registry"
)

// changeFilter returns the filter in the query. A topic pattern is a way to list topics.
func changeFilter(c *call) (*convert.Filter, error) {
	refusal := mayList(c)
	f := &convert.Filter{
		Kinds:      c.query.all("kind"),
		Topics:     c.query.all("topic"),
		Brokers:    c.query.all("broker"),
		Clusters:   c.query.all("cluster"),
		HideTopics: refusal != nil,
	}
	if f.HideTopics && f.HasTopicPattern() {
		return nil, refusal
	}
	return f, nil
}

// listEvents returns change sets from the history, newest first, and then those of the last day that
// it has no more, with their headlines only.
//
//	@ID	listEvents
//	@Summary	Change sets in the history
//	@Description	Newest first. Change sets of the last day that are no longer in the history are listed with their headlines only; the parameter cluster hides them. To follow changes without a gap, send the revision of the last response in since, with wait: the response has all change sets after it, oldest first.
//	@Tags	changes
//	@Param	actor	query	[]string	false	"Only changes by these principals or addresses, which may contain * and ?."
//	@Param	after	query	integer	false	"The value of next in the previous page."
//	@Param	broker	query	[]string	false	"Only brokers with these names."
//	@Param	cluster	query	[]string	false	"Only these clusters."
//	@Param	kind	query	[]string	false	"Only these kinds of changes."	enums(member,topic,cluster,writePerm,kv,config,server,peer)
//	@Param	limit	query	integer	false	"Maximum number of items in a page."	minimum(1) maximum(10000) default(200)
//	@Param	since	query	string	false	"Only changes since this time, since this long ago, or after this revision. With a revision, the oldest comes first, and the status is 410 if the history does not have them all."	example(10m)
//	@Param	topic	query	[]string	false	"Only these topics."
//	@Param	wait	query	string	false	"Long poll: how long to wait for a change, 500ms to 300s."	format(go-duration)
//	@Param	advertised	query	boolean	false	"Return advertised broker addresses instead of registered ones."
//	@Success	200	{object}	api.EventList	"the change sets"
//	@Failure	410	{object}	api.Problem	"revision-compacted"
//	@Router	/api/v1/events [get]
func (h *Handler) listEvents(c *call) (reply, error) {
	f, err := changeFilter(c)
	if err != nil {
		return reply{}, err
	}
	if revision, ok := watch.ParseRevision(c.query.one("since")); ok {
		return h.eventsAfter(c, f, revision)
	}
	if c.query.has("wait") { // else a loop that waits for changes would never wait
		c.query.bad("wait", "needs-revision", "needs a revision in since, such as since={example}",
			"example", c.revision(c.snap.Revision))
	}
	since := c.query.time("since")
	limit, before := c.query.number("limit", defaultLimit, 1, maxLimit), c.query.number("after", 0, -1<<62, 1<<62)
	tail := h.deps.Registry.Tail()
	f.History = tail
	changes := tail.Changes
	v, out := h.view(c), emptyEventList(c, tail)
	last := 0
	for _, x := range slices.Backward(changes) {
		if x.Time.Before(since) || !selectsChange(c, v, f, x) {
			continue
		}
		out.Total++
		// Events such as refusals share a revision, so pages are numbered separately.
		switch n := int(x.Number); {
		case before != 0 && n >= before:
		case len(out.Items) < limit:
			set, _ := headline.ChangeSet(v, x, f, convert.StreamLimit)
			out.Items, last = append(out.Items, set), n
		default:
			out.Next = strconv.Itoa(last)
		}
	}
	if len(changes) > 0 {
		// Their numbers are negative: their times, because they are not numbered.
		for _, set := range h.deps.Overview.Before(changes[0].Time) {
			if set.Time.Before(since) {
				break
			}
			if !headline.Matches(f, set.Headline) || !selectsActor(c, set.Cause.Actor) || !c.passes(set) {
				continue
			}
			out.Total++
			switch n := -int(set.Time.UnixMicro()); {
			case before < 0 && n <= before:
			case len(out.Items) < limit:
				headline.Write(v.Language, time.Now(), set.Headline)
				out.Items, last = append(out.Items, set), n
			case out.Next == "":
				out.Next = strconv.Itoa(last)
			}
		}
	}
	return reply{body: out, table: func() *texttable.Table { return eventTable(&out) }}, nil
}

// eventsAfter returns the change sets after a revision, oldest first. With the parameter wait, it
// waits until there is one. The response names the revision from which to continue.
func (h *Handler) eventsAfter(c *call, f *convert.Filter, since watch.Revision) (reply, error) {
	limit := c.query.number("limit", defaultLimit, 1, maxLimit)
	var out api.EventList
	return c.waitForChange(anyChange, func(string) bool { return len(out.Items) == 0 }, func() (reply, error) {
		if err := c.AcquireSlot(); err != nil {
			return reply{}, err
		}
		tail := h.deps.Registry.Tail()
		cursor := watch.NewCursor(tail, watcherOf(c))
		switch reset := cursor.Rewind(tail, since); {
		case reset == api.ResetReconfigured:
			return reply{}, newProblem("revision-compacted", "The setting advertise.addresses has changed since {revision}.",
				"revision", c.query.one("since"))
		case reset != "":
			return reply{}, newProblem("revision-compacted", "Not all changes since {revision} are in the history.",
				"revision", c.query.one("since"))
		}
		c.snap, f.HideTopics = tail.Snapshot, cursor.HidesTopics()
		out = h.readEvents(c, tail, cursor, f, limit)
		if out.Total = len(out.Items); out.Total == 0 {
			since.Number = c.snap.Revision // these need not be compared again
			c.ReleaseSlot()
		}
		return reply{body: out, table: func() *texttable.Table { return eventTable(&out) }}, nil
	})
}

// readEvents returns a page of the change sets after a cursor that was positioned in this tail.
func (h *Handler) readEvents(c *call, tail registry.Tail, cursor *watch.Cursor, f *convert.Filter, limit int) api.EventList {
	v, out := h.view(c), emptyEventList(c, tail)
	f.History = tail
	for cursor.Behind(tail) {
		batch, _ := cursor.Next(tail) // only a later tail can cause a reset
		for _, x := range batch {
			if !selectsChange(c, v, f, x) {
				continue
			}
			// Refusals have the revision of the change before them.
			if n := len(out.Items); n >= limit && out.Items[n-1].Revision != v.Revision(x.Revision) {
				out.Revision = out.Items[n-1].Revision
				return out
			}
			set, _ := headline.ChangeSet(v, x, f, convert.StreamLimit)
			out.Items = append(out.Items, set)
		}
	}
	return out
}

func emptyEventList(c *call, tail registry.Tail) api.EventList {
	return api.EventList{Page: c.whole(0), Items: []api.ChangeSet{}, OldestRevision: c.revision(tail.Compacted + 1)}
}

// selectsChange reports whether the query selects a change set. It selects none once the caller has gone.
func selectsChange(c *call, v *convert.View, f *convert.Filter, x *registry.Change) bool {
	return c.r.Context().Err() == nil && selectsActor(c, x.Cause.Actor) && c.passes(x) && v.Passes(x, f)
}

// selectsActor reports whether the query selects changes by an actor.
func selectsActor(c *call, actor string) bool {
	actors := c.query.all("actor")
	return len(actors) == 0 || slices.ContainsFunc(actors, func(p string) bool { return convert.Match(p, actor) })
}

func eventTable(out *api.EventList) *texttable.Table {
	tb := texttable.New("REVISION", "TIME", "HEADLINE", "DETAIL", "FACE", "ACTION", "ACTOR")
	for i := range out.Items {
		s := &out.Items[i]
		what, detail := "", []string{}
		if s.Headline != nil {
			what = s.Headline.What.Text
			for _, d := range s.Headline.Detail {
				if d.Text != s.Cause.Actor { // which has a column
					detail = append(detail, d.Text)
				}
			}
		}
		tb.Row(s.Revision, s.Time, what, strings.Join(detail, ", "), s.Cause.Face, s.Cause.Action, s.Cause.Actor)
	}
	noteTotal(tb, out.Page, len(out.Items))
	return tb
}

// getEvent returns one change set in pages.
//
//	@ID	getEvent
//	@Summary	All changes of a change set, in pages
//	@Tags	changes
//	@Param	revision	path	string	true	"a revision such as k7f2mq3a.1843"	format(revision) example(k7f2mq3a.1842)
//	@Param	after	query	integer	false	"Number of changes to skip: the value of next in the previous page."	minimum(0) maximum(2147483647)
//	@Param	broker	query	[]string	false	"Only brokers with these names."
//	@Param	cluster	query	[]string	false	"Only these clusters."
//	@Param	kind	query	[]string	false	"Only these kinds of changes."	enums(member,topic,cluster,writePerm,kv,config,server,peer)
//	@Param	limit	query	integer	false	"Maximum number of items in a page."	minimum(1) maximum(10000) default(200)
//	@Param	topic	query	[]string	false	"Only these topics."
//	@Param	advertised	query	boolean	false	"Return advertised broker addresses instead of registered ones."
//	@Success	200	{object}	api.EventPage	"the change set"
//	@Failure	404	{object}	api.Problem	"event-not-found"
//	@Failure	410	{object}	api.Problem	"revision-compacted"
//	@Router	/api/v1/events/{revision} [get]
func (h *Handler) getEvent(c *call) (reply, error) {
	s := c.param("revision")
	epoch, n, hasEpoch := strings.Cut(s, ".")
	if !hasEpoch {
		epoch, n = c.snap.Epoch, s
	}
	revision, err := strconv.ParseUint(n, 10, 64)
	if err != nil {
		return reply{}, malformedPath("revision", "must be a revision such as {example}", "example", c.revision(c.snap.Revision))
	}
	if epoch == c.snap.Epoch && revision > c.snap.Revision {
		return reply{}, newProblem("event-not-found", "There is no revision {revision} yet; the current one is {current}.",
			"revision", s, "current", c.revision(c.snap.Revision))
	}
	tail := h.deps.Registry.Tail()
	changes := tail.Changes
	i := slices.IndexFunc(changes, func(x *registry.Change) bool { return x.Step && x.Revision == revision })
	if i < 0 || epoch != c.snap.Epoch {
		return reply{}, newProblem("revision-compacted", "The change set {revision} is no longer in the history.", "revision", s)
	}
	f, err := changeFilter(c)
	if err != nil {
		return reply{}, err
	}
	f.History = tail
	var out api.EventPage
	out.ChangeSet, _ = headline.ChangeSet(h.view(c), changes[i], f, math.MaxInt)
	all, pg := numberedPage(c, out.Changes)
	out.Changes, out.Total, out.Next = all, pg.Total, pg.Next
	return reply{body: out}, nil
}
