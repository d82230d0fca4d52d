package watch

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"fingerpost/api"
	"fingerpost/registry"
)

// Metrics are the metrics of the watchers on one transport.
type Metrics struct {
	resets *prometheus.CounterVec
	lag    prometheus.Histogram
}

// NewMetrics creates the metrics and registers them, unless reg is nil.
func NewMetrics(reg prometheus.Registerer, protocol, transport string) *Metrics {
	m := &Metrics{
		resets: promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
			Name:        "rocketmq_namesrv_watch_resets_total",
			Help:        "Resets sent to watchers that missed changes, by reason.",
			ConstLabels: prometheus.Labels{"face": protocol},
		}, []string{"reason"}),
		lag: promauto.With(reg).NewHistogram(prometheus.HistogramOpts{
			Name:        "rocketmq_namesrv_watch_lag_seconds",
			Help:        "Time from a change until it is sent to a watcher; a batch counts as its oldest change.",
			ConstLabels: prometheus.Labels{"transport": transport},
			Buckets:     []float64{.001, .005, .01, .025, .05, .1, .2, .5, 1, 5, 30},
		}),
	}
	for _, reason := range []string{api.ResetCompacted, api.ResetLagged, api.ResetRestarted} {
		m.resets.WithLabelValues(reason)
	}
	return m
}

// CountReset counts a reset.
func (m *Metrics) CountReset(reason string) { m.resets.WithLabelValues(reason).Inc() }

// ObserveLag records that a change was sent. Changes from before the watch began do not count.
func (m *Metrics) ObserveLag(c *Cursor, change *registry.Change) {
	if change.Number > c.origin {
		m.lag.Observe(time.Since(change.Time).Seconds())
	}
}
