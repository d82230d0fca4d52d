package check

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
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
func target(job, instance string, more ...string) scrape {
	ls := labels.FromStrings(append(more, labels.MetricName, "up", "job", job, "instance", instance)...)
	return scrape{ls.String(): {labels: ls, value: 1}}
}

func TestVanishedTargetsAreReported(t *testing.T) {
	engine := newEngine(t)
	for job, expr := range map[string]string{
		"fingerpost":         exprOf(t, rulesFile, "FingerpostDown"),
		"fingerpost-console": exprOf(t, consoleRules, "FingerpostConsoleDown"),
	} {
		h := newHistory(t, 2*time.Hour)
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
			{name: "only another namespace has a pod", targets: target(job, "d", "namespace", "staging"), want: 1},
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

func TestAlertsKeepTheNamespace(t *testing.T) {
	grouping := regexp.MustCompile(`\b(by|on) \(.*?\)`)
	for _, r := range append(alerts(t, rulesFile), alerts(t, consoleRules)...) {
		for _, clause := range grouping.FindAllString(r.Expr, -1) {
			if !strings.Contains(clause, "namespace") {
				t.Errorf("%s drops the namespace: %s", r.Alert, clause)
			}
		}
	}
}

func TestPollsOfAFailingHealthCheckAreNoFailedRequests(t *testing.T) {
	t.Parallel()
	s := start(t, fault{})
	topicsOfOneBroker(s)
	s.conn.Close()
	s.shows("gone_brokers 1")
	before := scrapeOf(t, s.url)
	many(5, func() {
		if status := s.ask("GET", "/healthz", ""); status != http.StatusServiceUnavailable {
			t.Fatalf("/healthz responds with %d", status)
		}
	})
	after, h := scrapeOf(t, s.url), newHistory(t, time.Hour)
	for n := range int(10 * time.Minute / step) {
		h.next(t, on(before, after, n))
	}
	if n := fires(t, newEngine(t), h, exprOf(t, rulesFile, "FingerpostRequestsFailing")); n != 0 {
		t.Errorf("%d alerts", n)
	}
}
