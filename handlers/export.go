package handlers

import "fingerpost/api"

// getExport returns the whole registry.
//
//	@ID	getExport
//	@Summary	Export the registry
//	@Description	Brokers, topics, keys and settings at one revision, for a bug report or an offline comparison. Secret settings are left out.
//	@Tags	server
//	@Success	200	{object}	api.Export	"the registry"
//	@Router	/api/v1/export [get]
func (h *Handler) getExport(c *call) (reply, error) {
	v := h.view(c)
	out := api.Export{
		Revision: v.CurrentRevision(),
		Time:     api.TimeOf(v.Now),
		Version:  h.serverVersion(c.snap),
		Brokers:  []api.BrokerSet{},
		Topics:   make([]api.ExportedTopic, 0, v.TopicCount()),
		KV:       v.AllKV(),
		Config:   h.deps.Settings.Items(),
	}
	out.Version.Addresses = h.deps.Addresses(c.r.Host)
	for _, g := range v.Groups() {
		out.Brokers = append(out.Brokers, v.BrokerSet(g))
	}
	for _, name := range v.TopicNames() {
		topic := api.ExportedTopic{Topic: name}
		for _, q := range c.snap.Topic(name).Queues() {
			topic.Parts = append(topic.Parts, v.TopicPart(name, q))
		}
		out.Topics = append(out.Topics, topic)
	}
	c.Header().Set("Content-Disposition", `attachment; filename="fingerpost-`+out.Revision+`"`)
	return reply{body: out, etag: c.contentTag(out.Revision, out.Config)}, nil
}
