package handlers

import (
	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"

	"fingerpost/internal/auth"
)

const v1 = "/api/v1"

// routes returns the router with every URL of the server.
func (h *Handler) routes() chi.Router {
	anyone, viewer, admin := require(auth.None), require(auth.Viewer), require(auth.Admin)

	r := chi.NewRouter()
	r.Use(h.observe, recoverPanics, limitBodyTime, h.allowOrigins, h.routePath, middleware.GetHead)
	r.NotFound(h.notFound)
	r.MethodNotAllowed(h.notFound)

	r.Route(v1, func(r chi.Router) {
		r.Group(h.readRoutes)
		r.Group(h.memberRoutes)
		r.Group(h.adminRoutes)
		if h.deps.Console != nil {
			r.Group(h.consoleRoutes)
		}
		r.With(anyone).Get("/whoami", serve(h.whoAmI))
		r.With(anyone).Post("/session", serve(h.login))
		r.With(anyone).Delete("/session", serve(h.logout))
		r.With(viewer).Post("/session/link", serve(h.linkSession))
	})

	r.Group(h.legacyRoutes)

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
	if h.deps.Console != nil {
		r.With(viewer).Get("/metrics/brokers", serveAnyQuery(listing(asked(h.scrapeBrokers))))
	}
	if h.deps.Pprof != nil {
		r.With(admin).Get("/debug/pprof/*", serveAnyQuery(h.getProfiles))
	}
	return r
}

// readRoutes are the reads of the registry and the server.
func (h *Handler) readRoutes(r chi.Router) {
	r.Use(require(auth.Viewer))

	r.Get("/routes", serve(longPoll(h.listRoutes)))
	r.Post("/routes/query", serve(h.queryRoutes))
	r.Get("/topics", serve(longPoll(listing(h.listTopics))))
	r.Get("/topics/{topic}", serve(longPoll(h.getTopic)))
	r.Get("/topics/{topic}/route", serve(longPoll(h.getRoute)))
	r.Get("/topics/{topic}/route/explain", serve(h.explainRoute))

	r.Get("/cluster-info", serve(longPoll(h.getClusterInfo)))
	r.Get("/clusters", serve(longPoll(h.listClusters)))
	r.Get("/clusters/{cluster}", serve(longPoll(h.getCluster)))
	r.Get("/brokers", serve(longPoll(h.listBrokers)))
	r.Get("/brokers/{brokerName}", serve(longPoll(h.getBroker)))
	r.Get("/brokers/{brokerName}/members/{brokerId}", serve(longPoll(h.getMember)))

	r.Get("/kv", serve(longPoll(h.listKV)))
	r.Get("/kv/{namespace}", serve(longPoll(h.getNamespace)))
	r.Get("/kv/{namespace}/{key}", serve(longPoll(h.getKey)))

	r.Get("/watch", serve(h.watch))
	r.Get("/events", serve(h.listEvents))
	r.Get("/events/{revision}", serve(h.getEvent))

	r.Get("/overview", serve(h.getOverview))
	r.Get("/timeline", serve(h.getTimeline))
	r.Get("/peers", serve(h.listPeers))
	r.Get("/peers/{peer}/diff", serve(h.diffPeer))
	r.Get("/connections", serve(h.listConnections))
	r.Get("/config", serve(longPoll(h.getConfig)))
	r.Get("/drain", serve(h.getDrain))
	r.Get("/version", serve(h.getVersion))
}

// memberRoutes are for brokers that register over REST.
func (h *Handler) memberRoutes(r chi.Router) {
	r.Use(require(auth.Registrar), h.refuseOnMirror)

	const member = "/brokers/{brokerName}/members/{brokerId}"
	r.With(writes(actionRegister, memberVersion)).Put(member, serve(h.putMember))
	r.With(writes("unregisterMember", memberVersion)).Delete(member, serve(h.deleteMember))
	r.With(writes(actionHeartbeat, memberVersion)).Post(member+"/heartbeat", serve(h.beatMember))
	r.With(writes(actionHeartbeat, unversioned)).Post("/heartbeats", serve(h.beatMembers))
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

		r.With(writes("deleteTopic", topicVersion)).Delete("/topics/{topic}", serve(fanout(h.deleteTopic)))
		r.With(writes("deleteTopic", topicVersion)).Delete("/topics/{topic}/brokers/{brokerName}", serve(h.deleteTopicPart))
		r.With(writes("restoreWritePerm", brokerVersion)).Put("/brokers/{brokerName}/write-perm", serve(fanout(h.restoreWritePerm)))
		r.With(writes("wipeWritePerm", brokerVersion)).Delete("/brokers/{brokerName}/write-perm", serve(fanout(h.wipeWritePerm)))
		r.With(writes("putKV", keyVersion)).Put("/kv/{namespace}/{key}", serve(fanout(h.putKey)))
		r.With(writes("deleteKV", keyVersion)).Delete("/kv/{namespace}/{key}", serve(fanout(h.deleteKey)))
		r.With(writes("patchConfig", configVersion)).Patch("/config", serve(h.patchConfig))
	})
}

// consoleRoutes send requests to brokers.
func (h *Handler) consoleRoutes(r chi.Router) {
	viewer, admin := require(auth.Viewer), require(auth.Admin)

	r.With(viewer).Get("/groups", serve(listing(asked(h.listConsumerGroups))))
	r.With(viewer).Get("/groups/{group}", serve(listing(asked(h.getConsumerGroup))))
	r.With(viewer).Get("/traffic/topics", serve(listing(asked(h.listTopicTraffic))))
	r.With(viewer).Get("/traffic/brokers", serve(asked(h.listBrokerTraffic)))
	r.With(admin, writes("putTopicOnBrokers", topicVersion)).Put("/topics/{topic}/brokers", serve(h.putTopicOnBrokers))
	r.With(admin, writes("deleteTopicOnBrokers", topicVersion)).Delete("/topics/{topic}/brokers", serve(h.deleteTopicOnBrokers))
}
