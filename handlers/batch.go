package handlers

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi/generic"
)

// maxBatchBody is the maximum size in bytes of a request for many routes or heartbeats.
const maxBatchBody = 256 << 10

// queryRoutes is listRoutes with the names in the body.
//
//	@ID	queryRoutes
//	@Summary	Several routes by name
//	@Description	For up to 1000 names, which may not fit into a URL. Topics that no broker has are in notFound.
//	@Tags	routes
//	@Param	body	body	api.RouteQuery	true	"the topics"
//	@Param	advertised	query	boolean	false	"Return advertised broker addresses instead of registered ones."
//	@Success	200	{object}	api.RouteList	"the routes"
//	@Failure	503	{object}	api.Problem	"name-server-not-ready, overloaded"
//	@Router	/api/v1/routes/query [post]
func (h *Handler) queryRoutes(c *call) (reply, error) {
	body, err := decode[api.RouteQuery](c, maxBatchBody)
	if err != nil {
		return reply{}, err
	}
	if err := c.AcquireSlot(); err != nil {
		return reply{}, err
	}
	c.query.set("topic", body.Topics...)
	c.query.set("zone", generic.ValueOr(body.Zone, ""))
	c.query.set("actingMaster", cmp.Or(body.ActingMaster, "auto"))
	if body.Advertised {
		c.query.set("advertised", "true")
	}
	c.Refresh()
	rep, err := h.listRoutes(c)
	rep.readOnly = true
	return rep, err
}

// beatMembers renews several registrations.
//
//	@ID	beatMembers
//	@Summary	Send several heartbeats
//	@Description	For up to 1000 brokers. Each has its own status, in the order of the request.
//	@Tags	members
//	@Param	body	body	api.HeartbeatBatch	true	"the brokers"
//	@Success	200	{object}	api.BeatResults	"the result of each heartbeat"
//	@Router	/api/v1/heartbeats [post]
func (h *Handler) beatMembers(c *call) (reply, error) {
	body, err := decode[api.HeartbeatBatch](c, maxBatchBody)
	if err != nil {
		return reply{}, err
	}
	c.subject = strconv.Itoa(len(body.Members)) + " members"
	out := api.BeatResults{Revision: c.revision(c.snap.Revision)}
	for _, m := range body.Members {
		result := api.BeatResult{BrokerName: m.BrokerName, BrokerID: *m.BrokerID, Status: http.StatusOK}
		if result.Pulse, err = h.renewMember(c, m); err != nil {
			result.Problem = problemOf(err).render(c.Language(), c.id)
			result.Status = result.Problem.Status
		}
		out.Items = append(out.Items, result)
	}
	return reply{body: out}, nil
}

// renewMember handles one heartbeat.
func (h *Handler) renewMember(c *call, m api.MemberBeat) (*api.Pulse, error) {
	if !c.who.MayRegister(m.BrokerName) {
		allowed := strings.Join(c.who.Brokers, ", ")
		return nil, newProblem("forbidden", "{user} may register brokers named {allowed}, not {broker}.",
			"user", c.who.Name, "allowed", allowed, "broker", m.BrokerName)
	}
	l, err := h.deps.Registry.Renew(m.BrokerName, *m.BrokerID, claim(c))
	if err != nil {
		return nil, err
	}
	h.metrics.heartbeats.Inc()
	version := convert.DataVersion(l.Version)
	return &api.Pulse{
		NextHeartbeatMillis: nextHeartbeat(l.Timeout),
		ExpiresAt:           api.TimeOf(l.ExpiresAt()),
		DataVersion:         version,
		Changed:             m.DataVersion != nil && *m.DataVersion != version,
		Revision:            c.revision(c.snap.Revision),
	}, nil
}
