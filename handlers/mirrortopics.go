package handlers

import (
	"time"

	"fingerpost/internal/httpapi"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/lang"
)

// topicListRetryAfter is the Retry-After sent while a name server's topic list is missing. It is
// long enough for the console to request the list again.
const topicListRetryAfter = 5 * time.Second

// checkTopicListAvailable returns an error if a mirrored name server has failed to send its topic
// list. Without the list, it is unknown whether the topic exists. The check matters only in a
// standalone console, which copies (mirrors) its data from name servers.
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
