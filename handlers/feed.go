package handlers

import "time"

// feed serves a websocket, unless too many are open.
//
//	@ID	connectFeed
//	@Summary	Changes over a websocket
//	@Description	The subprotocol is namesrv.v1; the server sends each FeedMessage as a JSON text frame: hello, the current state, then every change.
//	@Tags	changes
//	@Success	101	"The connection becomes a websocket."
//	@Failure	426	{string}	string	"The request does not open a websocket."
//	@x-websocket	{"subprotocol": "namesrv.v1", "sends": {"$ref": "#/components/schemas/FeedMessage"}}
//	@x-role	"viewer"
//	@Router	/ws [get]
func (h *Handler) feed(c *call) (reply, error) {
	if h.ctx.Err() != nil {
		return reply{}, &problem{code: "shutting-down", retryAfter: 2 * time.Second}
	}
	c.waited = true
	c.EndTurn()
	end, err := h.watches.take(c)
	if err != nil {
		return reply{}, err
	}
	defer end()
	h.deps.Feed.ServeHTTP(c, c.r)
	return reply{sent: true}, nil
}
