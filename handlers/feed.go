package handlers

import "fingerpost/internal/httpapi"

// serveFeed serves the websocket feed of registry changes, unless too many watchers are connected.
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
func (h *Handler) serveFeed(c *httpapi.Call) (httpapi.Reply, error) {
	if err := c.CheckDeclaredParams(); err != nil { // undeclared parameters are allowed: a web page may add its own
		return httpapi.Reply{}, err
	}
	endWatch, err := c.BeginWatch(httpapi.OverWebsocket)
	if err != nil {
		return httpapi.Reply{}, err
	}
	defer endWatch()
	h.deps.Feed.ServeHTTP(c, c.Request)
	return httpapi.Reply{AlreadySent: true}, nil
}
