package check

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
)

// The alert rules of release 0.1.0, and the queries of its Grafana panels, one per line.
const (
	releasedRules  = "testdata/0.1.0.rules.yml"
	releasedPanels = "testdata/0.1.0.panels.txt"
)

// releasedFaults are the faults of the released alerts that use deprecated metrics or labels.
var releasedFaults = map[string]fault{
	"FingerpostNoMaster":     {fault: func(s *server) { s.member("a", 1, "10.0.0.1:10911") }},
	"FingerpostConflict":     faults["FingerpostRegistrationsRefused"],
	"FingerpostSaveFailing":  faults["FingerpostSaveFailing"],
	"FingerpostAccessDenied": faults["FingerpostAccessDenied"],
	"FingerpostBrokersExpired": {
		args: []string{"--scan-not-active-broker-interval", "100"},
		fault: func(s *server) {
			s.member("a", 0, "10.0.0.1:10911", soon)
			s.shows(`expiry_events_total{source="rest"} 1`)
		},
	},
	"FingerpostMassExpiry": {
		args: []string{"--scan-not-active-broker-interval", "100", "--mass-expiry-minimum", "1"},
		fault: func(s *server) {
			s.member("a", 0, "10.0.0.1:10911", soon)
			s.shows("mass_expiries_total 1")
		},
	},
}

func TestReleasedAlertsFire(t *testing.T) {
	t.Parallel()
	engine := newEngine(t)
	for _, r := range alerts(t, releasedRules) {
		f, ok := releasedFaults[r.Alert]
		if !ok {
			continue
		}
		t.Run(r.Alert, func(t *testing.T) {
			t.Parallel()
			s := start(t, f)
			if f.before != nil {
				f.before(s)
			}
			length := time.Duration(r.For) + 20*time.Minute
			h, before := newHistory(t, quiet+length), scrapeOf(t, s.url)
			firing := func() bool { return fires(t, engine, h, r.Expr) > 0 }
			h.next(t, before)
			h.next(t, before)
			if firing() {
				t.Fatal("it fires although nothing is wrong")
			}
			f.fault(s)
			after := scrapeOf(t, s.url)
			stands(t, r, h, int(length/step), func(n int) scrape { return on(before, after, n) }, firing)
		})
	}
}

// Each selector of the released alerts and panels finds a series, with the labels that it is grouped by.
func TestReleasedQueriesFindTheirSeries(t *testing.T) {
	panels, err := os.ReadFile(releasedPanels)
	if err != nil {
		t.Fatal(err)
	}
	variables := strings.NewReplacer("$__rate_interval", "5m", "$job", "fingerpost", "$instance", "node")
	queries := slices.Collect(strings.Lines(variables.Replace(string(panels))))
	for _, r := range alerts(t, releasedRules) {
		// Its series exists only after an overload, which TestEveryAlertFires causes.
		if r.Alert != "FingerpostBusy" {
			queries = append(queries, r.Expr)
		}
	}

	s := start(t, fault{first: pair, args: []string{"--peers", "127.0.0.1:1", "--need-wait-for-service", "--wait-seconds-for-service", "600"}})
	topicsOfOneBroker(s)
	answered(t, s.send(request(105, `"topic":"T"`))) // fails while routes are withheld
	s.shows(`peer_up{peer="127.0.0.1:1"} 0`)
	series := scrapeOf(t, s.url)
	for _, query := range queries {
		expr, err := parser.NewParser(parser.Options{}).ParseExpr(query)
		if err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		parser.Inspect(expr, func(node parser.Node, path []parser.Node) error {
			if selector, ok := node.(*parser.VectorSelector); ok {
				if want := slices.Concat(selector.LabelMatchers, groupedBy(path)); !series.has(want) {
					t.Errorf("no series matches %v", want)
				}
			}
			return nil
		})
	}
}

// groupedBy returns matchers for the labels by which the aggregations on a path group.
func groupedBy(path []parser.Node) (matchers []*labels.Matcher) {
	for _, node := range path {
		if aggregation, ok := node.(*parser.AggregateExpr); ok && !aggregation.Without {
			for _, name := range aggregation.Grouping {
				matchers = append(matchers, labels.MustNewMatcher(labels.MatchNotEqual, name, ""))
			}
		}
	}
	return matchers
}

func (s scrape) has(matchers labels.Selector) bool {
	for _, x := range s {
		if matchers.Matches(x.labels) {
			return true
		}
	}
	return false
}
