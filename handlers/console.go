package handlers

import (
	"context"
	"net/http"

	"github.com/go-chi/chi/v5"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

// Console asks brokers for their traffic, and changes topics on them: see package console. The
// lists are sorted by name. left has the brokers that left by topic, whose part is missing from sums.
type Console interface {
	// Wait waits until the brokers have been asked once, for some seconds at most.
	Wait(ctx context.Context)
	Groups(ctx context.Context, left map[string][]string) []api.ConsumerGroup
	Group(ctx context.Context, name string, left map[string][]string) (*api.ConsumerGroupDetail, bool)
	Topics(ctx context.Context, left map[string][]string) []api.TopicTraffic
	Brokers(ctx context.Context) []api.BrokerTraffic
	// FullDisks returns the brokers that refuse messages because a disk is full, without asking them.
	FullDisks() []string
	// PutTopic and DeleteTopic return a *registry.Error if they cannot begin. With dry they
	// return what they would do.
	PutTopic(ctx context.Context, topic string, s api.TopicSettings, dry bool) (api.TopicSteps, error)
	DeleteTopic(ctx context.Context, topic string, dry bool) (api.TopicSteps, error)
	// Metrics serves the figures of brokers to Prometheus. Those whose masters left are down.
	Metrics(left []registry.MemberInfo) http.Handler
}

// consoleRouter is a [Console] that adds its own operations, as that of package consolehttp does.
type consoleRouter interface {
	Routes(r chi.Router, revealsTopics func(httpapi.Handler) httpapi.Handler, topicVersion httpapi.VersionFunc)
}

// mountConsole adds the operations of the console, if there is one.
func (h *Handler) mountConsole() {
	if console, ok := h.deps.Console.(consoleRouter); ok {
		h.mounts = append(h.mounts, func(r chi.Router) { console.Routes(r, revealsTopics, topicVersion) })
	}
}
