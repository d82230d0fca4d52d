package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fingerpost/handlers"
	"fingerpost/internal/testing/manual"
)

//go:generate go test . -run TestMetricsPages -update

var update = flag.Bool("update", false, "write the generated tables of the manual instead of comparing them")

// chineseHelp has the Chinese of the metrics' help texts, with the English text as the key. Only the
// manual needs it. A text that is missing there stays English.
const chineseHelp = "testdata/metrics.zh-CN.json"

// metricFamily is what a scrape says about a metric.
type metricFamily struct {
	help, kind string
	labels     map[string]bool
}

var labelPair = regexp.MustCompile(`(\w+)="(?:[^"\\]|\\.)*"`)

// parseFamilies returns the metrics of a scrape by name.
func parseFamilies(scrape string) map[string]*metricFamily {
	families := make(map[string]*metricFamily)
	var current *metricFamily // each metric begins with its help text
	for line := range strings.Lines(scrape) {
		if rest, ok := strings.CutPrefix(line, "# HELP "); ok {
			name, help, _ := strings.Cut(rest, " ")
			current = &metricFamily{help: strings.TrimSuffix(help, ".\n"), labels: make(map[string]bool)}
			families[name] = current
		} else if strings.HasPrefix(line, "# TYPE ") {
			current.kind = strings.Fields(line)[3]
		} else {
			for _, pair := range labelPair.FindAllStringSubmatch(line, -1) {
				current.labels[pair[1]] = true
			}
			delete(current.labels, "le") // the bucket of a histogram
		}
	}
	return families
}

// currentFamilies returns the server's own metrics by their names without the prefix. It leaves out
// those that are listed on the page of deprecated features.
func currentFamilies(t *testing.T) map[string]*metricFamily {
	t.Helper()
	deprecated, err := os.ReadFile("../../docs/deprecated.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rows, ok := strings.Cut(string(deprecated), "# Metrics\n")
	if !ok {
		t.Fatal("docs/deprecated.md has no heading Metrics")
	}
	rows, _, _ = strings.Cut(rows, "\n#")
	firstColumn := strings.Join(regexp.MustCompile(`(?m)^\|[^|]*`).FindAllString(rows, -1), "")
	current := make(map[string]*metricFamily)
	for name, family := range scrapeOfEverything(t) {
		if short, isOurs := strings.CutPrefix(name, handlers.MetricsPrefix); isOurs && !strings.Contains(firstColumn, "`"+short+"`") {
			current[short] = family
		}
	}
	return current
}

// metricRows returns the rows of the table of metrics.
func metricRows(families map[string]*metricFamily, translations map[string]string) string {
	var rows strings.Builder
	for _, name := range slices.Sorted(maps.Keys(families)) {
		f := families[name]
		var labels []string
		for _, label := range slices.Sorted(maps.Keys(f.labels)) {
			labels = append(labels, "`"+label+"`")
		}
		fmt.Fprintf(&rows, "| `%s` | %s | %s | %s |\n", name, f.kind, strings.Join(labels, " "), cmp.Or(translations[f.help], f.help))
	}
	return rows.String()
}

// TestMetricsPages checks that the manual's table has the metrics that a running server exports.
func TestMetricsPages(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(chineseHelp)
	if err != nil {
		t.Fatal(err)
	}
	var chinese map[string]string
	if err := json.Unmarshal(text, &chinese); err != nil {
		t.Fatal(err)
	}
	families := currentFamilies(t)
	for page, table := range map[string]string{
		"docs/monitoring.md":       "| Name | Type | Labels | Meaning |\n|---|---|---|---|\n" + metricRows(families, nil),
		"docs/zh-CN/monitoring.md": "| 名称 | 类型 | 标签 | 含义 |\n|---|---|---|---|\n" + metricRows(families, chinese),
	} {
		manual.Check(t, manual.Table{Page: "../../" + page, Source: "a scrape and cmd/fingerpost/" + chineseHelp, Text: table}, *update)
	}
	for _, f := range families {
		delete(chinese, f.help)
	}
	for help := range chinese {
		t.Errorf("%s translates %q, but no current metric has that help text", chineseHelp, help)
	}
}
