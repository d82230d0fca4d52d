package handlers

import (
	"fingerpost/internal/httpapi"
	"fingerpost/internal/overview"
)

// getOverview answers whether all routes are writable and readable.
//
//	@ID	getOverview
//	@Summary	Which topics lack a writable master or readable queues, and why
//	@Description	The text form is made for terminals. The ETag ignores the revision.
//	@Tags	overview
//	@Param	at	query	string	false	"Describe this earlier moment: a time, or how long ago it was. Up to a day is kept."	example(10m)
//	@Success	200	{object}	api.Overview	"the overview"
//	@Router	/api/v1/overview [get]
func (h *Handler) getOverview(c *httpapi.Call) (httpapi.Reply, error) {
	c.ReleaseSlot() // the overview is made a few times a second, and everybody waits for the next one
	h.readTraffic()
	d := h.deps.Overview.Current()
	if err := c.AcquireSlot(); err != nil {
		return httpapi.Reply{}, err
	}
	reader := overview.Reader{Language: c.Language(), MayListTopics: mayList(c) == nil}
	a := d.Answer(reader)
	if at := c.Query.Time("at"); !at.IsZero() {
		a = h.deps.Overview.At(d, at, reader)
	}
	return httpapi.Reply{Raw: a.JSON, ETag: a.ETag, Plain: a.Text}, nil
}

// getTimeline returns the last hour or day in steps.
//
//	@ID	getTimeline
//	@Summary	Changes, lookups and incidents in the last hour or day
//	@Tags	overview
//	@Param	span	query	string	false	"How much time: an hour in steps of 15 s, or a day in minutes."	enums(1h,24h) default(1h)
//	@Success	200	{object}	api.Timeline	"the steps, oldest first"
//	@Router	/api/v1/timeline [get]
func (h *Handler) getTimeline(c *httpapi.Call) (httpapi.Reply, error) {
	day := c.Query.Word("span", "1h", "24h") == "24h"
	return httpapi.Reply{Body: h.deps.Overview.Timeline(c.Language(), day)}, nil
}
