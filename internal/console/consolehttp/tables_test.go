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
