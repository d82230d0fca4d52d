package httpapi

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// MetricsPrefix is the prefix of all metrics of the server.
const MetricsPrefix = "rocketmq_namesrv_"

// Names without the prefix, and help texts, of metrics that the remoting port has too.
const (
	FamilyRequests  = "requests_total"
	HelpRequests    = "Requests by face, operation and result."
	FamilyDurations = "request_duration_seconds"
	HelpDurations   = "Duration of requests by face and class, without waits and watches; remoting lookups are sampled."
	FamilyPanics    = "panics_total"
	HelpPanics      = "Requests that ended in a panic by face."
)

// Face names the REST API in causes, logs and metrics.
const Face = "rest"

// requestMetrics are the metrics of HTTP requests. No label contains a name, an address or a principal:
// operations are identified by their path pattern.
type requestMetrics struct {
	requests     *prometheus.CounterVec
	durations    *prometheus.HistogramVec
	authFailures *prometheus.CounterVec
	limited      *prometheus.CounterVec
	panics       prometheus.Counter
}

// results are the values of the label result, by status class.
var results = [...]string{"unknown", "informational", "ok", "not_modified", "refused", "failed"}

// limitCodes are the problems of requests refused by a limit.
var limitCodes = map[string]bool{
	"overloaded": true, "rate-limited": true, "too-many-watchers": true, "body-too-large": true, "request-timeout": true,
}

func newRequestMetrics(to prometheus.Registerer) *requestMetrics {
	rest := prometheus.Labels{"face": Face}
	m := &requestMetrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: MetricsPrefix + FamilyRequests, Help: HelpRequests, ConstLabels: rest,
		}, []string{"op", "result"}),
		durations: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: MetricsPrefix + FamilyDurations, Help: HelpDurations, ConstLabels: rest,
			Buckets: []float64{.0001, .00025, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, 1, 5},
		}, []string{"class"}),
		authFailures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: MetricsPrefix + "auth_failures_total",
			Help: "Rejected credentials by scheme.",
		}, []string{"reason"}),
		limited: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: MetricsPrefix + "limited_total",
			Help: "HTTP requests refused by a limit, by error code.",
		}, []string{"reason"}),
		panics: prometheus.NewCounter(prometheus.CounterOpts{Name: MetricsPrefix + FamilyPanics, Help: HelpPanics, ConstLabels: rest}),
	}
	for _, scheme := range []string{"bearer", "basic", "session", "other"} {
		m.authFailures.WithLabelValues(scheme)
	}
	for code := range limitCodes {
		m.limited.WithLabelValues(code)
	}
	to.MustRegister(m.requests, m.durations, m.authFailures, m.limited, m.panics)
	return m
}

// RequestCounters returns the counters of finished requests.
func (s *Server) RequestCounters() prometheus.Collector { return s.metrics.requests }

// operationMetrics are the metrics of requests for one operation.
type operationMetrics struct {
	requests [len(results)]func() prometheus.Counter // a counter appears with its first request
	duration prometheus.Observer
}

func (m *requestMetrics) of(name, class string) *operationMetrics {
	of := &operationMetrics{duration: m.durations.WithLabelValues(class)}
	for i, result := range results {
		of.requests[i] = sync.OnceValue(func() prometheus.Counter { return m.requests.WithLabelValues(name, result) })
	}
	return of
}

func (m *requestMetrics) observe(c *Call, took time.Duration) {
	c.Operation.metrics.requests[min(c.status/100, len(results)-1)]().Inc()
	if limitCodes[c.result] {
		m.limited.WithLabelValues(c.result).Inc()
	}
	if !c.waited {
		c.Operation.metrics.duration.Observe(took.Seconds())
	}
}
