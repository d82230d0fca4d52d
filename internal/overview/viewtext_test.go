package overview

import (
	"strings"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/testenv"
)

func TestSuggestedCommandsQuoteBrokerNames(t *testing.T) {
	testenv.UsePOSIXShell(t)
	names := []string{"a; b"}
	var a Rendered
	a.At = api.TimeOf(time.Now())
	a.Incidents = []api.Incident{{Kind: kindMissingTopics, BrokerNames: names, Restorable: names}}
	text := string(a.Text())
	for _, want := range []string{"brokers restore 'a; b'\n", "brokers forget 'a; b'\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("got %q, want it to contain %q", text, want)
		}
	}
}
