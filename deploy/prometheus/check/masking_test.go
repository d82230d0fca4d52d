package check

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/rulefmt"
)

func exprOf(t *testing.T, file, alert string) string {
	t.Helper()
	rules := alerts(t, file)
	i := slices.IndexFunc(rules, func(r rulefmt.Rule) bool { return r.Alert == alert })
	if i < 0 {
		t.Fatalf("%s has no alert %s", file, alert)
	}
	return rules[i].Expr
}

// target returns the scrape of one target that is up.
func target(job, instance string) scrape {
	ls := labels.FromStrings(labels.MetricName, "up", "job", job, "instance", instance)
	return scrape{ls.String(): {labels: ls, value: 1}}
}

func TestVanishedTargetsAreReported(t *testing.T) {
	engine := newEngine(t)
	for job, expr := range map[string]string{
		"fingerpost":         exprOf(t, rulesFile, "FingerpostDown"),
		"fingerpost-console": exprOf(t, consoleRules, "FingerpostConsoleDown"),
	} {
		h := newHistory(t, time.Hour)
		for _, phase := range []struct {
			name    string
			targets scrape
			want    int
		}{
			{name: "the job never existed", targets: target("other", "a")},
			{name: "a pod runs", targets: target(job, "a")},
			{name: "the pod was replaced", targets: target(job, "b")},
			{name: "no pod is left", targets: target("other", "a"), want: 1},
			{name: "a pod is back", targets: target(job, "c")},
		} {
			for range 10 * time.Minute / step {
				h.next(t, phase.targets)
			}
			if got := fires(t, engine, h, expr); got != phase.want {
				t.Errorf("%s, %s: %d alerts, want %d", job, phase.name, got, phase.want)
			}
		}
	}
}

func TestDeadServiceDoesNotMaskAnOfflineBroker(t *testing.T) {
	t.Parallel()
	engine, expr := newEngine(t), exprOf(t, rulesFile, "FingerpostBrokerGone")
	wantAlerts := func(situation string, samples scrape, want int) {
		h := newHistory(t, time.Hour)
		h.next(t, samples)
		if got := fires(t, engine, h, expr); got != want {
			t.Errorf("%s: %d alerts, want %d", situation, got, want)
		}
	}
	s := start(t, fault{args: []string{"--scan-not-active-broker-interval", "100"}})
	topicsOfOneBroker(s)
	s.member("service", 0, "10.0.0.2:8080", soon)
	s.shows("gone_brokers 1")
	wantAlerts("a dead service", scrapeOf(t, s.url), 1)

	s.conn.Close()
	s.shows("gone_brokers 2")
	both := scrapeOf(t, s.url)
	wantAlerts("a dead service and an offline broker", both, 2)

	maps.DeleteFunc(both, func(_ string, x sample) bool {
		return x.labels.Get(labels.MetricName) == "rocketmq_namesrv_offline_brokers"
	})
	wantAlerts("a node before 0.10.0", both, 1)
}
