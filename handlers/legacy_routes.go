package handlers

import (
	"github.com/go-chi/chi/v5"

	"fingerpost/internal/auth"
)

// Routes adds the deprecated operations.
func (a *legacyAPI) Routes(r chi.Router) {
	r.Use(deprecated)
	const v1 = apiPrefix
	const broker = v1 + "/brokers/{brokerName}"

	anyone := r.With(require(auth.None))
	anyone.Get("/problems/{code}", serve(a.problemPage))
	if a.HasOpenAPI {
		anyone.Get("/swagger/doc.json", serveAnyQuery(a.swaggerHandler()))
	}
	if a.Settings.NameServers != nil {
		anyone.Get("/rocketmq/nsaddr", serveAnyQuery(a.getNameServers))
		anyone.Get("/rocketmq/nsaddr-{unit}", serveAnyQuery(a.getNameServersOfUnit))
	}

	viewer := r.With(require(auth.Viewer))
	viewer.Get(broker+"/topics", longPoll(a.Topics.Guard(a.listBrokerTopics)))
	viewer.Get(broker+"/write-perm", serve(a.getWritePerm))
	viewer.Get(v1+"/stale-topics", longPoll(a.Topics.Guard(a.listStale)))
	viewer.Get(v1+"/digest", longPoll(a.getDigest))
	viewer.Get(v1+"/conflicts", serve(a.listConflicts))
	viewer.Get(v1+"/stats", serve(a.statsHandler()))

	registrar := r.With(require(auth.Registrar), a.RefuseOnMirror)
	registrar.With(writes("amendMember", a.Members.Version)).Patch(broker+"/members/{brokerId}", serve(a.patchMember))

	admin := r.With(require(auth.Admin))
	admin.With(writes("checkPeer", unversioned)).Post(v1+"/peers/{peer}/check", serve(a.checkPeer))

	editor := admin.With(a.RefuseOnMirror)
	editor.With(writes("putTopic", a.Topics.Version)).Put(v1+"/topics/{topic}/brokers/{brokerName}", serve(a.putTopicPart))
	editor.With(writes("deleteStaleTopics", a.staleVersion)).Delete(v1+"/stale-topics", serve(a.deleteStale))
}
