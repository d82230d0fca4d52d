package handlers

import (
	"sync/atomic"
	"time"

	"fingerpost/internal/auth"
)

// feed serves a websocket, unless too many are open.
//
//	@ID	connectFeed
//	@Summary	Changes over a websocket
//	@Description	The subprotocol is namesrv.v1; the server sends each FeedMessage as a JSON text frame: hello, the current state, then every change. After a FeedRequest with the op subscribe, it sends only what the client has subscribed to.
//	@Tags	changes
//	@Param	advertised	query	boolean	false	"Return advertised broker addresses instead of registered ones."
//	@Success	101	"The connection becomes a websocket."
//	@Failure	426	{string}	string	"The request does not open a websocket."
//	@x-websocket	{"subprotocol": "namesrv.v1", "sends": {"$ref": "#/components/schemas/FeedMessage"}, "receives": {"$ref": "#/components/schemas/FeedRequest"}}
//	@x-role	"viewer"
//	@Router	/ws [get]
func (h *Handler) feed(c *call) (reply, error) {
	if err := c.checkFeedParams(); err != nil {
		return reply{}, err
	}
	end, err := h.beginWatch(c, &h.openSockets)
	if err != nil {
		return reply{}, err
	}
	defer end()
	h.deps.Feed.ServeHTTP(c, c.r)
	return reply{sent: true}, nil
}

// checkFeedParams checks the parameters that the feed declares. Others are ignored, as a page may add its own.
func (c *call) checkFeedParams() error {
	q := query{values: c.r.URL.Query()}
	for _, name := range sortedKeys(c.params) {
		if q.has(name) {
			q.respell(name, c.params[name])
			q.check(name, c.params[name])
		}
	}
	return q.err()
}

// beginWatch admits a websocket or a stream, and counts it in open until end is called.
func (h *Handler) beginWatch(c *call, open *atomic.Int32) (end func(), err error) {
	if h.ctx.Err() != nil {
		return nil, &problem{code: "shutting-down", retryAfter: 2 * time.Second}
	}
	c.waited = true
	c.EndTurn()
	release, err := h.watches.take(c)
	if err != nil {
		return nil, err
	}
	open.Add(1)
	return func() {
		release()
		open.Add(-1)
	}, nil
}

// reidentify authenticates the request again, because a watch can outlast its credential.
func (c *call) reidentify() (who auth.Principal, ok bool) {
	again := &call{h: c.h, r: c.r, id: c.id}
	err := again.identify()
	return again.who, err == nil
}

// IsAnonymous tells the feed whether the request lacks a credential that is still valid.
func (c *call) IsAnonymous() bool {
	who, ok := c.reidentify()
	return !ok || who.Name == auth.AnonymousName
}
