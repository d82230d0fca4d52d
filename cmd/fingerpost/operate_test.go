package main

import (
	"encoding/json"
	"maps"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testcert"
)

// scrapeOfEverything returns all metrics of a server that uses everything that is measured.
func scrapeOfEverything(t *testing.T) map[string]*metricFamily {
	t.Helper()
	dir := t.TempDir()
	cert, key := store(t, dir, testcert.NewCA("ns").Issue("localhost", time.Hour))
	p := start(t, dir, "--peers", start(t, t.TempDir()).remoting(t), "--warm-restart-enabled", "--advertise-addresses", "*=127.0.0.1",
		"--tls-server-cert-path", cert, "--tls-server-key-path", key)
	b := startBroker(t, p.remoting(t), nstest.BrokerConfig{Cluster: "c", Name: "a", Addr: "127.0.0.1:1"})
	if _, err := b.Register(); err != nil {
		t.Fatal(err)
	}
	text := scrapeOf(t, p)
	for timeout := time.Now().Add(waitLimit); !strings.Contains(text, "peer_up{"); text = scrapeOf(t, p) {
		if time.Now().After(timeout) {
			t.Fatal("the peer is not asked")
		}
	}
	return parseFamilies(text)
}

var (
	// A name in an expression that is not a label, a function or a word of the language.
	metricName = regexp.MustCompile(`\b(rocketmq_namesrv_[a-z0-9_]+|go_[a-z0-9_]+|process_[a-z0-9_]+)`)
	alertName  = regexp.MustCompile(`(?m)^ +- alert: (\w+)$`)
	part       = regexp.MustCompile(`_(bucket|sum|count)$`)
)

// TestOperatorsFilesNameWhatThereIs checks that the alerts and the Grafana dashboard
// use metrics that exist, and that each alert is documented.
func TestOperatorsFilesNameWhatThereIs(t *testing.T) {
	t.Parallel()
	read := func(name string) string {
		t.Helper()
		text, err := os.ReadFile("../../" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	there := scrapeOfEverything(t)
	check := func(where, text string) {
		t.Helper()
		for _, m := range metricName.FindAllString(text, -1) {
			if strings.HasPrefix(m, "process_") && runtime.GOOS != "linux" {
				t.Logf("SKIPPED %s: Prometheus' library has all metrics of a process only on Linux", m)
				continue
			}
			if there[m] == nil && there[part.ReplaceAllString(m, "")] == nil {
				t.Errorf("%s names %s, which no server has", where, m)
			}
		}
	}
	rules := read("deploy/prometheus/rules.yml")
	check("rules.yml", rules)
	alerts := alertName.FindAllStringSubmatch(rules, -1)
	if len(alerts) == 0 {
		t.Error("rules.yml has no alert")
	}
	for _, page := range []string{"docs/monitoring.md", "docs/zh-CN/monitoring.md"} {
		text, entries := read(page), strings.Count(read(page), "\n### ")
		for _, a := range alerts {
			if !strings.Contains(text, "\n### "+a[1]+"\n") || !strings.Contains(rules, page+"#"+strings.ToLower(a[1])) {
				t.Errorf("%s has no entry for %s, or the rule does not link to it", page, a[1])
			}
		}
		if entries != len(alerts) {
			t.Errorf("%s has %d entries for %d alerts", page, entries, len(alerts))
		}
	}
	checkDashboard(t, []byte(read("deploy/grafana/fingerpost.json")), check)
}

func TestMonitoringPagesListEveryCheck(t *testing.T) {
	t.Parallel()
	addr := start(t, t.TempDir()).stderr.Line(t, "serving")["http"].(string)
	_, health := get(t, "http://"+addr+"/healthz?verbose", "")
	checks := regexp.MustCompile(`(?m)^\[.\] ([\w-]+)`).FindAllStringSubmatch(health, -1)
	if len(checks) == 0 {
		t.Fatalf("no checks in %q", health)
	}
	for _, page := range []string{"docs/monitoring.md", "docs/zh-CN/monitoring.md"} {
		text, err := os.ReadFile("../../" + page)
		if err != nil {
			t.Fatal(err)
		}
		for _, check := range checks {
			inSecondColumn := regexp.MustCompile(`(?m)^\|[^|\n]*\|[^|\n]*` + "`" + check[1] + "`")
			if !inSecondColumn.Match(text) {
				t.Errorf("%s has no row for the check %s", page, check[1])
			}
		}
	}
}

// checkDashboard checks a Grafana dashboard: panels have titles and do not overlap, and queries
// use metrics that exist.
func checkDashboard(t *testing.T, text []byte, check func(where, text string)) {
	t.Helper()
	var d struct {
		Panels []struct {
			ID          int
			Type, Title string
			GridPos     struct{ X, Y, W, H int }
			Targets     []struct{ Expr string }
		}
	}
	if err := json.Unmarshal(text, &d); err != nil {
		t.Fatal(err)
	}
	taken, ids := make(map[[2]int]string), make(map[int]bool)
	for _, p := range d.Panels {
		if p.Title == "" || ids[p.ID] || p.GridPos.X+p.GridPos.W > 24 {
			t.Errorf("the panel %d %q has no title, the id of another, or no room", p.ID, p.Title)
		}
		ids[p.ID] = true
		for x := range p.GridPos.W {
			for y := range p.GridPos.H {
				at := [2]int{p.GridPos.X + x, p.GridPos.Y + y}
				if other := taken[at]; other != "" {
					t.Fatalf("%q lies over %q", p.Title, other)
				}
				taken[at] = p.Title
			}
		}
		if (len(p.Targets) == 0) != (p.Type == "row") {
			t.Errorf("%q is a %s with %d queries", p.Title, p.Type, len(p.Targets))
		}
		for _, q := range p.Targets {
			check("the panel "+p.Title, q.Expr)
			if !strings.Contains(q.Expr, `instance=~"$instance"`) {
				t.Errorf("%q does not ask for the chosen nodes: %s", p.Title, q.Expr)
			}
		}
	}
	if rows := slices.Sorted(maps.Values(taken)); !slices.Contains(rows, "Overview") {
		t.Error("there is no overview")
	}
}
