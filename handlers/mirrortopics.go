package handlers

import (
	"time"

	"fingerpost/internal/httpapi"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/lang"
)

// topicListRetryAfter is sent as Retry-After. By then, a standalone console has requested the topic list again.
const topicListRetryAfter = 5 * time.Second

// checkTopicListAvailable applies to a standalone console, which mirrors other name servers. It returns an error if one
// of them has failed to send its topic list, because the console then cannot tell whether the topic exists.
func (h *Handler) checkTopicListAvailable(c *httpapi.Call, topic string) error {
	for _, server := range h.deps.Overview.NameServers() {
		if server.State != peers.Reachable || server.Error == "" {
			continue
		}
		p := httpapi.NewProblem("name-server-not-ready",
			"Topic {topic} may exist, but the console could not read the list of topics. Ask a name server for the route.", "topic", topic)
		p.RetryAfter = topicListRetryAfter
		if checkMayListTopics(c) == nil {
			cause := lang.Say("{peer} responded: {detail}", "peer", server.Address, "detail", server.Error)
			p.Detail = lang.Say("{first} {second}", "first", p.Detail, "second", cause)
		}
		return p
	}
	return nil
}
