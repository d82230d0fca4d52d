package handlers

import (
	"net/http"

	"github.com/go-chi/chi/v5"

	"fingerpost/internal/auth"
)

// legacyRoutes are kept for programs written against earlier releases; see docs/upgrade.md.
func (h *Handler) legacyRoutes(r chi.Router) {
	r.Use(deprecated)
	const broker = v1 + "/brokers/{brokerName}"

	anyone := r.With(require(auth.None))
	anyone.Get("/problems/{code}", serve(h.problemPage))
	if h.deps.OpenAPI != nil {
		anyone.Get("/swagger/doc.json", serveAnyQuery(h.swaggerHandler()))
	}
	if h.deps.Legacy.NameServers != nil {
		anyone.Get("/rocketmq/nsaddr", serveAnyQuery(h.getNameServers))
		anyone.Get("/rocketmq/nsaddr-{unit}", serveAnyQuery(h.getNameServersOfUnit))
	}

	viewer := r.With(require(auth.Viewer))
	viewer.Get(broker+"/topics", serve(longPoll(listing(h.listBrokerTopics))))
	viewer.Get(broker+"/write-perm", serve(h.getWritePerm))
	viewer.Get(v1+"/stale-topics", serve(longPoll(listing(h.listStale))))
	viewer.Get(v1+"/digest", serve(longPoll(h.getDigest)))
	viewer.Get(v1+"/conflicts", serve(h.listConflicts))
	viewer.Get(v1+"/stats", serve(h.statsHandler()))

	registrar := r.With(require(auth.Registrar), h.refuseOnMirror)
	registrar.With(writes("amendMember", memberVersion)).Patch(broker+"/members/{brokerId}", serve(h.patchMember))

	admin := r.With(require(auth.Admin))
	admin.With(writes("checkPeer", unversioned)).Post(v1+"/peers/{peer}/check", serve(h.checkPeer))

	editor := admin.With(h.refuseOnMirror)
	editor.With(writes("putTopic", topicVersion)).Put(v1+"/topics/{topic}/brokers/{brokerName}", serve(h.putTopicPart))
	editor.With(writes("deleteStaleTopics", staleVersion)).Delete(v1+"/stale-topics", serve(h.deleteStale))
}

// deprecated is middleware that only marks the operations behind it.
func deprecated(next http.Handler) http.Handler { return deprecation{Handler: next} }

type deprecation struct{ http.Handler }

func (deprecation) describe(o *Operation) { o.deprecated = true }
