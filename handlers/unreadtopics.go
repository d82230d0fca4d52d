package handlers

import (
	"time"

	"fingerpost/internal/httpapi"
	"fingerpost/internal/text/lang"
)

// unreadTopicsRetry is when a console has asked its name servers for their topics again.
const unreadTopicsRetry = 5 * time.Second

// unreadTopics returns the problem for a topic that a console cannot know, because its name servers do not
// list their topics. It returns nil if they do.
func (h *Handler) unreadTopics(c *httpapi.Call, topic string) error {
	for _, server := range h.deps.Overview.NameServers() {
		if server.State != "reachable" || server.Error == "" {
			continue
		}
		p := httpapi.NewProblem("name-server-not-ready",
			"Topic {topic} may exist, but the console could not read the list of topics. Ask a name server for the route.", "topic", topic)
		p.RetryAfter = unreadTopicsRetry
		if mayList(c) == nil {
			cause := lang.Say("{peer} responded: {detail}", "peer", server.Address, "detail", server.Error)
			p.Detail = lang.Say("{first} {second}", "first", p.Detail, "second", cause)
		}
		return p
	}
	return nil
}
