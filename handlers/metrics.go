package handlers

import (
	"bytes"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"fingerpost/internal/auth"
)

// MetricsPrefix is the prefix of all metrics of the server.
const MetricsPrefix = "rocketmq_namesrv_"

// Names without the prefix, and help texts, of metrics that both this package and package server
// export, with different values of the label face or source.
const (
	FamilyRequests      = "requests_total"
	HelpRequests        = "Requests by face, operation and result."
	FamilyDurations     = "request_duration_seconds"
	HelpDurations       = "Duration of requests by face and class, without waits and watches; remoting lookups are sampled."
	FamilyPanics        = "panics_total"
	HelpPanics          = "Requests that ended in a panic by face."
	FamilyRegistrations = "registrations_total"
	HelpRegistrations   = "Registrations by source and result."
	FamilyHeartbeats    = "heartbeats_total"
	HelpHeartbeats      = "Heartbeats of registered brokers by source."
)

const (
	faceREST          = "rest"
	registeredOK      = "registered"
	registeredNot     = "refused"
	registeredInvalid = "invalid"
	labelFace         = "face"
	labelSource       = "source"
)

// metrics are the metrics of HTTP requests. No label contains a topic, an address or a principal:
// operations are identified by their path pattern.
type metrics struct {
	requests      *prometheus.CounterVec
	durations     *prometheus.HistogramVec
	registrations *prometheus.CounterVec
	heartbeats    prometheus.Counter
	authFailures  *prometheus.CounterVec
	limited       *prometheus.CounterVec
	panics        prometheus.Counter
}

// results are the values of the label result, by status class.
var results = [...]string{"unknown", "informational", "ok", "not_modified", "refused", "failed"}

func newMetrics(h *Handler) *metrics {
	face := prometheus.Labels{labelFace: faceREST}
	rest := prometheus.Labels{labelSource: faceREST}
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{Name: MetricsPrefix + FamilyRequests, Help: HelpRequests, ConstLabels: face}, []string{"op", "result"}),
		durations: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: MetricsPrefix + FamilyDurations, Help: HelpDurations, ConstLabels: face,
			Buckets: []float64{.0001, .00025, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, 1, 5},
		}, []string{"class"}),
		registrations: prometheus.NewCounterVec(prometheus.CounterOpts{Name: MetricsPrefix + FamilyRegistrations, Help: HelpRegistrations, ConstLabels: rest}, []string{"result"}),
		heartbeats:    prometheus.NewCounter(prometheus.CounterOpts{Name: MetricsPrefix + FamilyHeartbeats, Help: HelpHeartbeats, ConstLabels: rest}),
		authFailures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: MetricsPrefix + "auth_failures_total",
			Help: "Rejected credentials by scheme.",
		}, []string{"reason"}),
		limited: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: MetricsPrefix + "limited_total",
			Help: "HTTP requests refused by a limit, by error code.",
		}, []string{"reason"}),
		panics: prometheus.NewCounter(prometheus.CounterOpts{Name: MetricsPrefix + FamilyPanics, Help: HelpPanics, ConstLabels: face}),
	}
	for _, w := range []string{registeredOK, registeredNot, registeredInvalid} {
		m.registrations.WithLabelValues(w)
	}
	for _, w := range []string{"bearer", "basic", "session", "other"} {
		m.authFailures.WithLabelValues(w)
	}
	for w := range limitCodes {
		m.limited.WithLabelValues(w)
	}
	h.deps.Registerer.MustRegister(m.requests, m.durations, m.registrations, m.heartbeats, m.authFailures, m.limited, m.panics, Collector(h.collectRegistry))
	h.deps.Registerer.MustRegister(Collector(h.collectInFlight))
	return m
}

// inFlight returns the number of requests in progress, without watches and long polls.
func (h *Handler) inFlight() int {
	return max(0, int(h.requests.Load())-h.watches.count()-h.waits.count())
}

func (h *Handler) collectInFlight(to chan<- prometheus.Metric) {
	Gauge(to, "http_in_flight", "HTTP requests in progress, without watches and long polls.", h.inFlight())
}

// limitCodes are the problems of requests refused by a limit.
var limitCodes = map[string]bool{
	"overloaded": true, "rate-limited": true, "too-many-watchers": true, "body-too-large": true, "request-timeout": true,
}

// class returns the label of operations with similar durations.
func (o *Operation) class() string {
	switch {
	case !strings.HasPrefix(o.Pattern, v1):
		return "other" // pages, probes and metrics
	case o.action == actionRegister:
		return "register"
	case o.action == actionHeartbeat:
		return "heartbeat"
	case o.action != "":
		return "write"
	case strings.Contains(o.Params, "limit"):
		return "list"
	}
	return "read"
}

// operationMetrics are the metrics of requests for one operation.
type operationMetrics struct {
	requests [len(results)]func() prometheus.Counter // a counter appears with its first request
	duration prometheus.Observer
}

func (m *metrics) of(name, class string) *operationMetrics {
	of := &operationMetrics{duration: m.durations.WithLabelValues(class)}
	for i, result := range results {
		of.requests[i] = sync.OnceValue(func() prometheus.Counter { return m.requests.WithLabelValues(name, result) })
	}
	return of
}

func (m *metrics) observe(c *call, took time.Duration) {
	c.metrics.requests[min(c.status/100, len(results)-1)]().Inc()
	if limitCodes[c.result] {
		m.limited.WithLabelValues(c.result).Inc()
	}
	if !c.waited {
		c.metrics.duration.Observe(took.Seconds())
	}
	if c.op.action == actionRegister {
		m.registrations.WithLabelValues(registrationResult(c.status)).Inc()
	}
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
func (h *Handler) scrape(c *call) (reply, error) {
	b := buffered{header: c.Header(), status: http.StatusOK}
	h.deps.Metrics.ServeHTTP(&b, c.r)
	c.WriteHeader(b.status)
	c.writeBody(b.Bytes())
	return reply{sent: true}, nil
}

// buffered is a response writer that keeps the response.
type buffered struct {
	bytes.Buffer
	header http.Header
	status int
}

func (b *buffered) Header() http.Header { return b.header }

func (b *buffered) WriteHeader(status int) { b.status = status }
