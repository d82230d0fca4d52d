package console

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"fingerpost/internal/console/brokers"
	"fingerpost/internal/console/traffic"
	"fingerpost/internal/testing/manual"
)

//go:generate go test . -run TestMetricsPages -update

var update = flag.Bool("update", false, "write the generated tables of the manual instead of comparing them")

// meaningsFile says what each metric means, by name and language. Only the manual needs these texts,
// because a scrape has no help texts. A meaning without Chinese stays English.
const meaningsFile = "testdata/meanings.json"

// listedLabels returns the labels of a metric as the manual lists them. The labels that name the broker are left out,
// because the page says that every metric has them, except the sums for a group.
func listedLabels(t *testing.T, f family, s *scrape) string {
	t.Helper()
	var pairs []string
	f.samples(s, func(_ float64, labels ...string) { pairs = labels })
	if pairs == nil {
		t.Fatalf("the recorded brokers give %s no sample, so its labels are unknown", f.name)
	}
	var names []string
	for pair := range slices.Chunk(pairs, 2) {
		names = append(names, "`"+pair[0]+"`")
	}
	listed, namesBroker := strings.CutPrefix(strings.Join(names, " "), "`cluster` `node_type` `node_id`")
	if namesBroker == strings.HasPrefix(f.name, "rocketmq_console_group_") {
		t.Errorf("%s has the labels %s, unlike what the manual says", f.name, names)
	}
	return strings.TrimSpace(listed)
}

// TestMetricsPages checks that the manual's tables have the metrics that the console exports.
func TestMetricsPages(t *testing.T) {
	var meanings map[string]map[string]string
	if err := json.Unmarshal([]byte(readText(t, meaningsFile)), &meanings); err != nil {
		t.Fatal(err)
	}
	all := slices.Concat(healthFamilies, nativeFamilies)
	labels := make(map[string]string)
	synctest.Test(t, func(t *testing.T) {
		r := startReplay(t, false)
		r.scrape()
		r.after(replayTime, func() { r.earlier = false })
		s := r.console.scrape(t.Context(), nil)
		// The recorded brokers do not report their oldest message.
		s.brokers = append(s.brokers, traffic.Figures{Runtime: brokers.Runtime{Table: map[string]string{"earliestMessageTimeStamp": "1"}}})
		for _, f := range all {
			labels[f.name] = listedLabels(t, f, s)
			if meanings[f.name]["en"] == "" {
				t.Errorf("%s does not say what %s means", meaningsFile, f.name)
			}
		}
	})
	for name := range meanings {
		if _, exists := labels[name]; !exists {
			t.Errorf("%s has %s, which is no metric", meaningsFile, name)
		}
	}
	for _, page := range []struct{ file, language, header string }{
		{file: "docs/monitoring-brokers.md", language: "en", header: "| Name | Labels | Meaning |"},
		{file: "docs/zh-CN/monitoring-brokers.md", language: "zh-CN", header: "| 名称 | 标签 | 含义 |"},
	} {
		for list, families := range map[string][]family{"healthFamilies": healthFamilies, "nativeFamilies": nativeFamilies} {
			var table strings.Builder
			table.WriteString(page.header + "\n|---|---|---|\n")
			for _, f := range families {
				meaning := meanings[f.name]
				fmt.Fprintf(&table, "| `%s` | %s | %s |\n", f.name, labels[f.name], cmp.Or(meaning[page.language], meaning["en"]))
			}
			source := list + " and internal/console/" + meaningsFile
			manual.Check(t, manual.Table{Page: "../../" + page.file, Source: source, Text: table.String()}, *update)
		}
	}
}
