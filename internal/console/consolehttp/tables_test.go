package consolehttp

import (
	"strings"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/texttable"
)

func TestNotesNameEachSourceOnce(t *testing.T) {
	fromSlave := api.BrokerIssue{BrokerName: "a", Cause: "offline", Source: "slave"}
	stale := api.BrokerIssue{BrokerName: "a", Cause: "offline", Source: "last-read", ReadAt: api.TimeOf(time.Now())}
	newTopic := api.BrokerIssue{BrokerName: "b", Cause: "waiting", Source: "none"}
	tb := texttable.New("GROUP")
	noteIssues(tb, []api.BrokerIssue{fromSlave, stale, stale, newTopic})
	for _, want := range []string{"read from a slave", " old", "b has topics that have not been read yet"} {
		if got := string(tb.Bytes()); strings.Count(got, want) != 1 {
			t.Errorf("want %q once in:\n%s", want, got)
		}
	}
}

func TestFineSaysWhatItDoesNotProve(t *testing.T) {
	for state, want := range map[string]bool{"fine": true, "stuck": false} {
		g := api.ConsumerGroup{Group: "g", State: state}
		list, detail := groupTable([]api.ConsumerGroup{g}), queueTable(&api.ConsumerGroupDetail{ConsumerGroup: g}, "")
		for _, got := range []string{string(list.Bytes()), string(detail.Bytes())} {
			if strings.Contains(got, "offsets keep up") != want || strings.Contains(got, "compared only") != want {
				t.Errorf("%s:\n%s", state, got)
			}
		}
	}
}
