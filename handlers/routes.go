package handlers

import (
	"net/http"

	"github.com/go-chi/chi/v5"

	"fingerpost/internal/auth"
)

// Actions that other code asks for.
const (
	actionRegister  = "registerMember"
	actionHeartbeat = "heartbeat"
)

// routes adds every URL of the server.
func (h *Handler) routes(r chi.Router) {
	anyone, viewer, admin := require(auth.None), require(auth.Viewer), require(auth.Admin)

	r.Route(apiPrefix, func(r chi.Router) {
		r.Group(h.readRoutes)
		r.Group(h.memberRoutes)
		r.Group(h.adminRoutes)
		r.With(anyone).Get("/whoami", serve(h.whoAmI))
		r.With(anyone).Post("/session", serve(h.login))
		r.With(anyone).Delete("/session", serve(h.logout))
		r.With(viewer).Post("/session/link", serve(h.linkSession))
	})

	r.Get("/livez", serveProbe(h.livez))
	r.Get("/readyz", serveProbe(h.readyz))
	r.Get("/healthz", serveProbe(h.healthz))

	r.With(anyone).Get("/", serve(h.index))
	if h.deps.Dashboard != nil {
		r.With(anyone).Get("/ui/*", serveAnyQuery(h.getDashboard))
	}
	if h.deps.Feed != nil {
		r.With(viewer).Get("/ws", serveAnyQuery(h.feed))
	}
	if h.deps.OpenAPI != nil {
		r.With(anyone).Get("/openapi.json", serveAnyQuery(h.getDescription))
	}
	if h.deps.Metrics != nil {
		r.With(require(h.metricsRole())).Get("/metrics", serveAnyQuery(h.scrape))
	}
	if h.deps.Pprof != nil {
		r.With(admin).Get("/debug/pprof/*", serveAnyQuery(h.getProfiles))
	}

	for _, mount := range h.mounts {
		r.Group(mount)
	}
}

// readRoutes are the reads of the registry and the server.
func (h *Handler) readRoutes(r chi.Router) {
	r.Use(require(auth.Viewer))

	r.Get("/routes", longPoll(h.listRoutes))
	r.Post("/routes/query", serve(h.queryRoutes))
	r.Get("/topics", longPoll(revealsTopics(h.listTopics)))
	r.Get("/topics/{topic}", longPollOn("topic", h.getTopic))
	r.Get("/topics/{topic}/route", longPollOn("topic", h.getRoute))
	r.Get("/topics/{topic}/route/explain", serve(h.explainRoute))

	r.Get("/cluster-info", longPoll(h.getClusterInfo))
	r.Get("/clusters", longPoll(h.listClusters))
	r.Get("/clusters/{cluster}", longPoll(h.getCluster))
	r.Get("/brokers", longPoll(h.listBrokers))
	r.Get("/brokers/{brokerName}", longPoll(h.getBroker))
	r.Get("/brokers/{brokerName}/members/{brokerId}", longPoll(h.getMember))

	r.Get("/kv", longPoll(h.listKV))
	r.Get("/kv/{namespace}", longPoll(h.getNamespace))
	r.Get("/kv/{namespace}/{key}", longPoll(h.getKey))

	r.With(eventStream).Get("/watch", serve(h.watch))
	r.Get("/events", serve(h.listEvents))
	r.Get("/events/{revision}", serve(h.getEvent))

	r.Get("/overview", serve(h.getOverview))
	r.Get("/timeline", serve(h.getTimeline))
	r.Get("/peers", serve(h.listPeers))
	r.Get("/peers/{peer}/diff", serve(h.diffPeer))
	r.Get("/connections", serve(h.listConnections))
	r.Get("/config", longPoll(h.getConfig))
	r.Get("/drain", serve(h.getDrain))
	r.Get("/version", serve(h.getVersion))
}

// memberRoutes are for brokers that register over REST.
func (h *Handler) memberRoutes(r chi.Router) {
	const member = "/brokers/{brokerName}/members/{brokerId}"
	guards := chi.Middlewares{require(auth.Registrar), h.refuseOnMirror}

	register := r.With(h.countRegistrations, class("register")).With(guards...)
	register.With(writes(actionRegister, memberVersion)).Put(member, serve(h.putMember))
	r.With(guards...).With(writes("unregisterMember", memberVersion)).Delete(member, serve(h.deleteMember))

	heartbeat := r.With(frequent, class("heartbeat")).With(guards...)
	heartbeat.With(writes(actionHeartbeat, memberVersion)).Post(member+"/heartbeat", serve(h.beatMember))
	heartbeat.With(writes(actionHeartbeat, unversioned)).Post("/heartbeats", serve(h.beatMembers))
}

// adminRoutes are for administrators.
func (h *Handler) adminRoutes(r chi.Router) {
	r.Use(require(auth.Admin))

	r.Get("/export", serve(h.getExport))
	r.With(writes("drain", unversioned)).Put("/drain", serve(h.beginDrain))
	r.With(writes("cancelDrain", unversioned)).Delete("/drain", serve(h.cancelDrain))
	r.With(writes("forgetBroker", brokerVersion)).Delete("/brokers/{brokerName}/gone", serve(h.forgetBroker))
	r.Group(func(r chi.Router) {
		r.Use(h.refuseOnMirror)

		r.With(writes("deleteTopic", topicVersion)).Delete("/topics/{topic}", serve(h.fanout(h.deleteTopic)))
		r.With(writes("deleteTopic", topicVersion)).Delete("/topics/{topic}/brokers/{brokerName}", serve(h.deleteTopicPart))
		r.With(writes("restoreWritePerm", brokerVersion)).Put("/brokers/{brokerName}/write-perm", serve(h.fanout(h.restoreWritePerm)))
		r.With(writes("wipeWritePerm", brokerVersion)).Delete("/brokers/{brokerName}/write-perm", serve(h.fanout(h.wipeWritePerm)))
		r.With(writes("putKV", keyVersion)).Put("/kv/{namespace}/{key}", serve(h.fanout(h.putKey)))
		r.With(writes("deleteKV", keyVersion)).Delete("/kv/{namespace}/{key}", serve(h.fanout(h.deleteKey)))
		r.With(writes("patchConfig", h.configVersion)).Patch("/config", serve(h.patchConfig))
	})
}

// refuseOnMirror refuses changes of a registry that a console only shows.
func (h *Handler) refuseOnMirror(next http.Handler) http.Handler {
	if !h.deps.Mirrored {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		callOf(w).fail(newProblem("read-only",
			"A console can only change topics on brokers: use fingerpost topics put or fingerpost topics delete --brokers (PUT or DELETE /api/v1/topics/{topic}/brokers)."))
	})
}
