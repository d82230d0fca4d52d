package check

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
)

func TestSilenceOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../docs/maintenance.md")
	if err != nil {
		t.Fatal(err)
	}
	var silences []labels.Selector
	for _, command := range regexp.MustCompile(`amtool silence add [^']*'(.*)'`).FindAllStringSubmatch(string(page), -1) {
		matchers, err := parser.NewParser(parser.Options{}).ParseMetricSelector("{" + strings.ReplaceAll(command[1], "' '", ",") + "}")
		if err != nil {
			t.Fatal(err)
		}
		silences = append(silences, matchers)
	}
	for alert, want := range map[string]bool{
		"FingerpostBrokerUnreachable node_id broker-a": true,
		"FingerpostOffsetsStale node_id broker-a":      true,
		"FingerpostBrokerGone source remoting":         true,
		"FingerpostLagIncomplete":                      true,
		"FingerpostBrokerUnreachable node_id broker-b": false,
		"FingerpostBrokerGone source rest":             false,
		"FingerpostTopicsNotWritable":                  false,
	} {
		ls := labels.FromStrings(strings.Fields("alertname " + alert)...)
		if got := slices.ContainsFunc(silences, func(s labels.Selector) bool { return s.Matches(ls) }); got != want {
			t.Errorf("%s: silenced is %t", alert, got)
		}
	}
}
