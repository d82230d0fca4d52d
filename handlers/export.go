package handlers

import (
	"fingerpost/api"
	"fingerpost/internal/httpapi"
)

// getExport returns the whole registry.
//
//	@ID	getExport
//	@Summary	Export the registry
//	@Description	Brokers, topics, KV config and settings at one revision, for a bug report or an offline comparison. Secret settings are left out.
//	@Tags	server
//	@Success	200	{object}	api.Export	"the registry"
//	@Router	/api/v1/export [get]
func (h *Handler) getExport(c *httpapi.Call) (httpapi.Reply, error) {
	v := h.view(c)
	out := api.Export{
		Revision: v.CurrentRevision(),
		Time:     api.TimeOf(v.Now),
		Version:  h.serverInfo(c.Snap),
		Brokers:  []api.BrokerSet{},
		Topics:   make([]api.ExportedTopic, 0, v.TopicCount()),
		KV:       v.AllKV(),
		Config:   h.deps.Settings.Items(),
	}
	out.Version.Addresses = h.deps.Addresses(c.Request.Host)
	for _, g := range v.Groups() {
		out.Brokers = append(out.Brokers, v.BrokerSet(g))
	}
	for _, name := range v.TopicNames() {
		topic := api.ExportedTopic{Topic: name}
		for _, q := range c.Snap.Topic(name).Queues() {
			topic.Parts = append(topic.Parts, v.TopicPart(name, q))
		}
		out.Topics = append(out.Topics, topic)
	}
	c.Header().Set("Content-Disposition", `attachment; filename="fingerpost-`+out.Revision+`"`)
	return httpapi.Reply{Body: out, ETag: c.ContentETag(out.Revision, out.Config)}, nil
}
