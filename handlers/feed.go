package handlers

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
	if err := c.checkDeclaredParams(); err != nil { // a page may add its own
		return reply{}, err
	}
	end, err := c.beginWatch(overWebsocket)
	if err != nil {
		return reply{}, err
	}
	defer end()
	h.deps.Feed.ServeHTTP(c, c.r)
	return reply{sent: true}, nil
}
