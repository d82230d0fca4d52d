package handlers

import (
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
)

// listConnections returns the connections to the remoting port.
//
//	@ID	listConnections
//	@Summary	Connections to the remoting port
//	@Tags	server
//	@Param	after	query	string	false	"Start of the page: the value of next in the previous page."
//	@Param	limit	query	integer	false	"Maximum number of items in a page."	minimum(1) maximum(10000) default(200)
//	@Success	200	{object}	api.ConnectionList	"the connections"
//	@Router	/api/v1/connections [get]
func (h *Handler) listConnections(c *httpapi.Call) (httpapi.Reply, error) {
	connections := h.deps.Connections()
	slices.SortFunc(connections, func(a, b api.Connection) int { return strings.Compare(a.ID, b.ID) })
	var out api.ConnectionList
	out.Items, out.Page = httpapi.Page(c, connections, func(x api.Connection) string { return x.ID })
	return httpapi.Reply{Body: out}, nil
}
