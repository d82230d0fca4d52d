package handlers

import (
	"context"
	"net/http"

	"github.com/go-chi/chi/v5"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

// Console queries brokers for traffic statistics, and changes topics on brokers: see package console. All returned lists
// are sorted by name. The parameter offlineByTopic maps each topic to its offline brokers; the totals lack the traffic of
// those brokers.
type Console interface {
	// Wait blocks until the brokers have been polled once, or for a few seconds at most.
	Wait(ctx context.Context)
	Groups(ctx context.Context, offlineByTopic map[string][]string) []api.ConsumerGroup
	Group(ctx context.Context, name string, offlineByTopic map[string][]string) (*api.ConsumerGroupDetail, bool)
	Topics(ctx context.Context, offlineByTopic map[string][]string) []api.TopicTraffic
	Brokers(ctx context.Context) []api.BrokerTraffic
	// FullDisks returns the brokers that refuse messages because a disk is full. It sends no request to brokers.
	FullDisks() []string
	// PutTopic and DeleteTopic return a *registry.Error if the change cannot be started. With dryRun they only return
	// the planned steps.
	PutTopic(ctx context.Context, topic string, s api.TopicSettings, dryRun bool) (api.TopicSteps, error)
	DeleteTopic(ctx context.Context, topic string, dryRun bool) (api.TopicSteps, error)
	// Metrics serves broker statistics to Prometheus. A broker whose master is in offlineMembers is reported as down.
	Metrics(offlineMembers []registry.MemberInfo) http.Handler
}

// consoleRouter is implemented by a [Console] that has HTTP routes of its own: see package consolehttp.
type consoleRouter interface {
	Routes(r chi.Router, guardTopicList func(httpapi.Handler) httpapi.Handler, topicVersion httpapi.VersionFunc)
}

// mountConsole adds the operations of the console, if there is one.
func (h *Handler) mountConsole() {
	if console, ok := h.deps.Console.(consoleRouter); ok {
		h.extraRoutes = append(h.extraRoutes, func(r chi.Router) { console.Routes(r, requireTopicListAccess, topicVersion) })
	}
}
