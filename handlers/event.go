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
	"fingerpost/internal/httpapi"
	"fingerpost/internal/text/texttable"
	"fingerpost/internal/watch"
	"fingerpost/registry"
)

// changeFilter returns the filter in the query. A topic pattern is a way to list topics.
func changeFilter(c *httpapi.Call) (*convert.Filter, error) {
	refusal := mayList(c)
	f := &convert.Filter{
		Kinds:      c.Query.All("kind"),
		Topics:     c.Query.All("topic"),
		Brokers:    c.Query.All("broker"),
		Clusters:   c.Query.All("cluster"),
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
//	@Description	Newest first. Change sets of the last day that are no longer in the history are listed with their headlines only; the parameter cluster hides them. To follow changes without a gap, send the revision of the last response in since, with wait: the response has all change sets after it, oldest first. A refusal has no revision of its own, so such a loop can skip it.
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
func (h *Handler) listEvents(c *httpapi.Call) (httpapi.Reply, error) {
	f, err := changeFilter(c)
	if err != nil {
		return httpapi.Reply{}, err
	}
	if revision, ok := watch.ParseRevision(c.Query.One("since")); ok {
		return h.eventsAfter(c, f, revision)
	}
	if c.Query.Has("wait") { // else a loop that waits for changes would never wait
		c.Query.Reject("wait", "needs-revision", "needs a revision in since, such as since={example}",
			"example", c.Revision(c.Snap.Revision))
	}
	since := c.Query.Time("since")
	limit, before := c.Query.Number("limit", httpapi.DefaultLimit, 1, httpapi.MaxLimit), c.Query.Number("after", 0, -1<<62, 1<<62)
	tail := h.deps.Registry.Tail()
	f.History = tail
	changes := tail.Changes
	v, out := h.view(c), emptyEventList(c, tail)
	budget := httpapi.EventBudget{Limit: limit}
	last := 0
	for _, x := range slices.Backward(changes) {
		if x.Time.Before(since) || !selectsChange(c, v, f, x) {
			continue
		}
		out.Total++
		// Events such as refusals share a revision, so pages are numbered separately.
		switch n := int(x.Number); {
		case before != 0 && n >= before:
		case budget.HasRoom():
			set, _ := headline.ChangeSet(v, x, f, convert.StreamLimit)
			budget.Count(&set)
			out.Items, last = append(out.Items, set), n
		default:
			out.Next = strconv.Itoa(last)
		}
	}
	if len(changes) > 0 {
		// Their numbers are negative: their times, because they are not numbered.
		for _, set := range h.deps.Overview.Before(changes[0].Time, f.Brokers...) {
			if set.Time.Before(since) {
				break
			}
			if !headline.Matches(f, set.Headline) || !selectsActor(c, set.Cause.Actor) || !c.PassesFilter(set) {
				continue
			}
			out.Total++
			switch n := -int(set.Time.UnixMicro()); {
			case before < 0 && n <= before:
			case budget.HasRoom():
				headline.Write(v.Language, time.Now(), set.Headline)
				budget.Count(&set)
				out.Items, last = append(out.Items, set), n
			case out.Next == "":
				out.Next = strconv.Itoa(last)
			}
		}
	}
	return httpapi.Reply{Body: out, Table: func() *texttable.Table { return eventTable(&out) }}, nil
}

// eventsAfter returns the change sets after a revision, oldest first. With the parameter wait, it
// waits until there is one. The response names the revision from which to continue.
func (h *Handler) eventsAfter(c *httpapi.Call, f *convert.Filter, since watch.Revision) (httpapi.Reply, error) {
	limit := c.Query.Number("limit", httpapi.DefaultLimit, 1, httpapi.MaxLimit)
	var out api.EventList
	return c.WaitForChange(httpapi.AnyChange, func(string) bool { return len(out.Items) == 0 }, func() (httpapi.Reply, error) {
		if err := c.AcquireSlot(); err != nil {
			return httpapi.Reply{}, err
		}
		tail := h.deps.Registry.Tail()
		cursor := watch.NewCursor(tail, watcherOf(c))
		switch reset := cursor.Rewind(tail, since); {
		case reset == api.ResetReconfigured:
			return httpapi.Reply{}, httpapi.NewProblem("revision-compacted", "The setting advertise.addresses has changed since {revision}.",
				"revision", c.Query.One("since"))
		case reset != "":
			return httpapi.Reply{}, httpapi.NewProblem("revision-compacted", "Not all changes since {revision} are in the history.",
				"revision", c.Query.One("since"))
		}
		c.Snap, f.HideTopics = tail.Snapshot, cursor.HidesTopics()
		out = h.readEvents(c, tail, cursor, f, limit)
		if out.Total = len(out.Items); out.Total == 0 {
			since.Number = c.Snap.Revision // these need not be compared again
			c.ReleaseSlot()
		}
		return httpapi.Reply{Body: out, Table: func() *texttable.Table { return eventTable(&out) }}, nil
	})
}

// readEvents returns a page of the change sets after a cursor that was positioned in this tail.
func (h *Handler) readEvents(c *httpapi.Call, tail registry.Tail, cursor *watch.Cursor, f *convert.Filter, limit int) api.EventList {
	v, out := h.view(c), emptyEventList(c, tail)
	budget := httpapi.EventBudget{Limit: limit}
	f.History = tail
	for cursor.Behind(tail) {
		batch, _ := cursor.Next(tail) // only a later tail can cause a reset
		for _, x := range batch {
			if !selectsChange(c, v, f, x) {
				continue
			}
			// Refusals have the revision of the change before them.
			if n := len(out.Items); !budget.HasRoom() && out.Items[n-1].Revision != v.Revision(x.Revision) {
				out.Revision = out.Items[n-1].Revision
				return out
			}
			set, _ := headline.ChangeSet(v, x, f, convert.StreamLimit)
			budget.Count(&set)
			out.Items = append(out.Items, set)
		}
	}
	return out
}

func emptyEventList(c *httpapi.Call, tail registry.Tail) api.EventList {
	return api.EventList{Page: c.SinglePage(0), Items: []api.ChangeSet{}, OldestRevision: c.Revision(tail.Compacted + 1)}
}

// selectsChange reports whether the query selects a change set. It selects none once the caller has gone.
func selectsChange(c *httpapi.Call, v *convert.View, f *convert.Filter, x *registry.Change) bool {
	return c.Request.Context().Err() == nil && selectsActor(c, x.Cause.Actor) && c.PassesFilter(x) && v.Passes(x, f)
}

// selectsActor reports whether the query selects changes by an actor.
func selectsActor(c *httpapi.Call, actor string) bool {
	actors := c.Query.All("actor")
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
	httpapi.NoteTotal(tb, out.Page, len(out.Items))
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
func (h *Handler) getEvent(c *httpapi.Call) (httpapi.Reply, error) {
	s := c.Param("revision")
	epoch, n, hasEpoch := strings.Cut(s, ".")
	if !hasEpoch {
		epoch, n = c.Snap.Epoch, s
	}
	revision, err := strconv.ParseUint(n, 10, 64)
	if err != nil {
		return httpapi.Reply{}, httpapi.MalformedPath("revision", "must be a revision such as {example}", "example", c.Revision(c.Snap.Revision))
	}
	if epoch == c.Snap.Epoch && revision > c.Snap.Revision {
		return httpapi.Reply{}, httpapi.NewProblem("event-not-found", "There is no revision {revision} yet; the current one is {current}.",
			"revision", s, "current", c.Revision(c.Snap.Revision))
	}
	tail := h.deps.Registry.Tail()
	changes := tail.Changes
	i := slices.IndexFunc(changes, func(x *registry.Change) bool { return x.Step && x.Revision == revision })
	if i < 0 || epoch != c.Snap.Epoch {
		return httpapi.Reply{}, httpapi.NewProblem("revision-compacted", "The change set {revision} is no longer in the history.", "revision", s)
	}
	f, err := changeFilter(c)
	if err != nil {
		return httpapi.Reply{}, err
	}
	f.History = tail
	var out api.EventPage
	out.ChangeSet, _ = headline.ChangeSet(h.view(c), changes[i], f, math.MaxInt)
	all, pg := httpapi.NumberedPage(c, out.Changes)
	out.Changes, out.Total, out.Next = all, pg.Total, pg.Next
	return httpapi.Reply{Body: out}, nil
}
