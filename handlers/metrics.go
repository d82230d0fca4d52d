package handlers

import (
	"bytes"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"fingerpost/internal/auth"
	"fingerpost/internal/httpapi"
)

// MetricsPrefix is the prefix of all metrics of the server.
const MetricsPrefix = httpapi.MetricsPrefix

// Names without the prefix, and help texts, of metrics that both this package and package server
// export, with different values of the label face or source.
const (
	FamilyRequests      = httpapi.FamilyRequests
	HelpRequests        = httpapi.HelpRequests
	FamilyDurations     = httpapi.FamilyDurations
	HelpDurations       = httpapi.HelpDurations
	FamilyPanics        = httpapi.FamilyPanics
	HelpPanics          = httpapi.HelpPanics
	FamilyRegistrations = "registrations_total"
	HelpRegistrations   = "Registrations by source and result."
	FamilyHeartbeats    = "heartbeats_total"
	HelpHeartbeats      = "Heartbeats of registered brokers by source."
)

const (
	registeredOK      = "registered"
	registeredNot     = "refused"
	registeredInvalid = "invalid"
	labelSource       = "source"
)

// memberMetrics count the requests of brokers that register over REST.
type memberMetrics struct {
	registrations *prometheus.CounterVec
	heartbeats    prometheus.Counter
}

func newMemberMetrics(to prometheus.Registerer) memberMetrics {
	rest := prometheus.Labels{labelSource: httpapi.Face}
	m := memberMetrics{
		registrations: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: MetricsPrefix + FamilyRegistrations, Help: HelpRegistrations, ConstLabels: rest,
		}, []string{"result"}),
		heartbeats: prometheus.NewCounter(prometheus.CounterOpts{
			Name: MetricsPrefix + FamilyHeartbeats, Help: HelpHeartbeats, ConstLabels: rest,
		}),
	}
	for _, result := range []string{registeredOK, registeredNot, registeredInvalid} {
		m.registrations.WithLabelValues(result)
	}
	to.MustRegister(m.registrations, m.heartbeats)
	return m
}

// countRegistrations is middleware that counts registrations by the status of their response.
func (h *Handler) countRegistrations(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r)
		h.metrics.registrations.WithLabelValues(registrationResult(httpapi.CallOf(w).Status())).Inc()
	})
}

func registrationResult(status int) string {
	switch {
	case status < http.StatusMultipleChoices:
		return registeredOK
	case status == http.StatusConflict:
		return registeredNot
	}
	return registeredInvalid
}

// metricsRole returns the role that may read the metrics.
func (h *Handler) metricsRole() auth.Role {
	if h.deps.MetricsNeedViewer {
		return auth.Viewer
	}
	return auth.None
}

// scrape serves the metrics. They are complete before they are sent, so that slow readers do not
// keep others from reading them.
//
//	@ID	getMetrics
//	@Summary	Metrics for Prometheus
//	@Description	Requires the role viewer if http.metricsAuth is on.
//	@Tags	probes
//	@Success	200	{string}	string	"the metrics"
//	@x-role	"none"
//	@Router	/metrics [get]
func (h *Handler) scrape(c *httpapi.Call) (httpapi.Reply, error) {
	b := buffered{header: c.Header(), status: http.StatusOK}
	h.deps.Metrics.ServeHTTP(&b, c.Request)
	c.WriteHeader(b.status)
	c.WriteBody(b.Bytes())
	return httpapi.Reply{Sent: true}, nil
}

// buffered is a response writer that keeps the response.
type buffered struct {
	bytes.Buffer
	header http.Header
	status int
}

func (b *buffered) Header() http.Header { return b.header }

func (b *buffered) WriteHeader(status int) { b.status = status }
