package console

import (
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// pair is a series in the scrapes of RocketMQ Exporter and of the console; NaN where it is absent.
type pair struct {
	series       string
	theirs, ours float64
}

func (p pair) isMissing() bool { return math.IsNaN(p.ours) }
func (p pair) isExtra() bool   { return math.IsNaN(p.theirs) }

// replayTime is how long the console reads the recorded offsets before it is compared.
const replayTime = 50 * time.Second

var userTopic = regexp.MustCompile(`topic="(Orders|Payments|Idle|%)`)

// difference is a row of the table of differences in the docs.
type difference struct {
	metrics  string // patterns without the prefix rocketmq_
	explains func(pair) bool
}

var differences = []difference{
	{metrics: "client_*", explains: pair.isMissing},
	{
		metrics:  "producer_offset producer_tps producer_message_size",
		explains: func(p pair) bool { return p.isMissing() && !userTopic.MatchString(p.series) },
	},
	{
		metrics:  "consumer_offset",
		explains: func(p pair) bool { return p.isMissing() && strings.Contains(p.series, `group="cache"`) },
	},
	{metrics: "brokeruntime_*_tps600", explains: func(p pair) bool { return p.isMissing() && p.theirs == 0 }},
	{
		metrics:  "*_tps *_message_size send_back_nums",
		explains: func(p pair) bool { return p.isExtra() && p.ours == 0 },
	},
	{
		metrics:  "group_dlqdiff group_count consumer_offset group_get_latency_by_storetime",
		explains: func(p pair) bool { return p.isExtra() && strings.Contains(p.series, `group="repair"`) },
	},
	{ // the test compares the values by group
		metrics:  "group_count",
		explains: func(p pair) bool { return p.isMissing() || p.isExtra() },
	},
	{
		metrics:  "group_get_latency_by_storetime",
		explains: func(p pair) bool { return p.theirs > 0 && math.Abs(p.ours-p.theirs) <= 1000*replayTime.Seconds() },
	},
	{metrics: "broker_up console_*", explains: pair.isExtra},
}

func (d difference) covers(p pair) bool {
	name, _, _ := strings.Cut(p.series, "{")
	return d.explains(p) && slices.ContainsFunc(strings.Fields(d.metrics), func(pattern string) bool {
		matches, _ := path.Match("rocketmq_"+pattern, name)
		return matches
	})
}

func pairUp(theirs, ours map[string]float64) (pairs []pair) {
	for series, value := range theirs {
		p := pair{series: series, theirs: value, ours: absent}
		if v, ok := ours[series]; ok {
			p.ours = v
		}
		pairs = append(pairs, p)
	}
	for series, value := range ours {
		if _, ok := theirs[series]; !ok {
			pairs = append(pairs, pair{series: series, theirs: absent, ours: value})
		}
	}
	return pairs
}

// consumerCounts returns rocketmq_group_count without the labels that name the clients.
func consumerCounts(samples map[string]float64) map[string]float64 {
	counts := make(map[string]float64)
	for series, value := range samples {
		if before, group, _ := strings.Cut(series, ",group="); strings.HasPrefix(before, "rocketmq_group_count{") {
			counts[group] = value
		}
	}
	return counts
}

// From the same responses of brokers, the console computes the series that RocketMQ Exporter did
// at its commit e1ab2dd.
func TestSameAsExporter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startReplay(t, true)
		r.scrape()
		ours := r.after(replayTime, func() { r.earlier = false })
		theirs := parseSamples(t, readText(t, "testdata/exporter.txt"))

		unused, same := maps.Collect(slices.All(differences)), 0
		for _, p := range pairUp(theirs, ours) {
			if p.theirs == p.ours {
				same++
				continue
			}
			row := slices.IndexFunc(differences, func(d difference) bool { return d.covers(p) })
			if row < 0 {
				t.Errorf("%s is %v, the exporter has %v", p.series, p.ours, p.theirs)
			}
			delete(unused, row)
		}
		for _, d := range unused {
			t.Errorf("%s no longer differs", d.metrics)
		}
		t.Logf("%d of the exporter's %d series are identical", same, len(theirs))
		checkSamples(t, consumerCounts(ours), consumerCounts(theirs))
		checkSamples(t, ours, map[string]float64{
			`rocketmq_group_dlqdiff{group="repair",topic="%DLQ%failing",countOfOnlineConsumers="0",msgModel="1"}`: 193,
		})
	})
}

func TestDifferencesFromExporterAreDocumented(t *testing.T) {
	var want []string
	for _, d := range differences {
		want = append(want, d.metrics)
	}
	firstCell := regexp.MustCompile("(?m)^\\| (`.*?`) \\|")
	plain := strings.NewReplacer("`", "", ", ", " ", "、", " ")
	for _, page := range []string{"../../docs/monitoring-brokers.md", "../../docs/zh-CN/monitoring-brokers.md"} {
		text := readText(t, page)
		var got []string
		_, section, _ := strings.Cut(text, "## RocketMQ Exporter")
		section, _, _ = strings.Cut(section, "\n## ")
		for _, row := range firstCell.FindAllStringSubmatch(section, -1) {
			got = append(got, plain.Replace(row[1]))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s lists the differences\n%q, want\n%q", page, got, want)
		}
	}
}
