package check

import (
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/rulefmt"
)

func TestCertificateAlertFollowsLifetime(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	engine, rules := newEngine(t), alerts(t, rulesFile)
	rule := rules[slices.IndexFunc(rules, func(r rulefmt.Rule) bool { return r.Alert == "FingerpostCertificateEnds" })]
	for _, tt := range []struct {
		lifetime, left time.Duration
		want           bool
	}{
		{lifetime: day, left: 7 * time.Hour},
		{lifetime: day, left: 5 * time.Hour, want: true},
		{lifetime: day, left: -time.Hour, want: true},
		{lifetime: 90 * day, left: 15 * day},
		{lifetime: 90 * day, left: 13 * day, want: true},
		{left: 13 * day, want: true}, // an older server does not export the start
	} {
		h, s := newHistory(t, step), make(scrape)
		end := h.now.Add(tt.left)
		s.add(float64(end.Unix()), false, labels.MetricName, "rocketmq_namesrv_tls_certificate_not_after_timestamp_seconds")
		if tt.lifetime > 0 {
			s.add(float64(end.Add(-tt.lifetime).Unix()), false, labels.MetricName, "rocketmq_namesrv_tls_certificate_not_before_timestamp_seconds")
		}
		h.next(t, s)
		if got := fires(t, engine, h, rule.Expr) > 0; got != tt.want {
			t.Errorf("%v left of %v: fires is %v, want %v", tt.left, tt.lifetime, got, tt.want)
		}
	}
}
