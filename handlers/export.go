package handlers

import (
	"fingerpost/api"
	"fingerpost/internal/legacy"
)

// getExport returns the whole registry.
//
//	@ID	getExport
//	@Summary	Export the registry
//	@Description	Brokers, topics, keys and settings at one revision, for a bug report or an offline comparison. Secret settings are left out.
//	@Tags	server
//	@Success	200	{object}	api.Export	"the registry"
//	@Router	/api/v1/export [get]
func (h *Handler) getExport(c *call) (reply, error) {
	v := c.view()
	out := api.Export{
		Revision: v.CurrentRevision(),
		Time:     api.TimeOf(v.Now),
		Version:  c.withLegacyFields(h.version(c.snap)).(api.Version),
		Digest:   legacy.Digest(c.snap),
		Brokers:  []api.BrokerSet{},
		Topics:   make([]api.ExportedTopic, 0, v.TopicCount()),
		KV:       v.AllKV(),
		Config:   c.withLegacyFields(api.Config{Items: h.deps.Settings.Items()}).(api.Config).Items,
	}
	out.Version.Addresses = h.deps.Addresses(c.r.Host)
	for _, g := range v.Groups() {
		out.Brokers = append(out.Brokers, c.legacyBrokerSet(v.BrokerSet(g)))
	}
	for _, name := range v.TopicNames() {
		topic := api.ExportedTopic{Topic: name}
		for _, q := range c.snap.Topic(name).Queues() {
			topic.Parts = append(topic.Parts, v.TopicPart(name, q))
		}
		out.Topics = append(out.Topics, topic)
	}
	c.Header().Set("Content-Disposition", `attachment; filename="fingerpost-`+out.Revision+`"`)
	rep := reply{body: out}
	if c.wantsLines() {
		rep = linesReply(c.exportLines(&out))
	}
	rep.etag = c.contentTag(out.Revision, []any{out.Digest, out.Config})
	return rep, nil
}

func (c *call) exportLines(x *api.Export) []api.ExportLine {
	lines := []api.ExportLine{{Head: &api.ExportHead{Revision: x.Revision, Time: x.Time, Version: x.Version, Digest: x.Digest}}}
	for i := range x.Brokers {
		lines = append(lines, api.ExportLine{Broker: &x.Brokers[i]})
	}
	for i := range x.Topics {
		lines = append(lines, api.ExportLine{Topic: &x.Topics[i]})
	}
	for _, namespace := range sortedKeys(x.KV) {
		for _, key := range sortedKeys(x.KV[namespace]) {
			e, _ := c.snap.KV(namespace, key)
			entry := api.KVEntry{Namespace: namespace, Key: key, Value: e.Value, Revision: c.revision(e.Revision)}
			lines = append(lines, api.ExportLine{KV: &entry})
		}
	}
	for i := range x.Config {
		lines = append(lines, api.ExportLine{Config: &x.Config[i]})
	}
	return lines
}
