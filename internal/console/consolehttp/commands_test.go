package consolehttp

import (
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/testenv"
)

func stuckGroup() *api.ConsumerGroupDetail {
	return &api.ConsumerGroupDetail{
		ConsumerGroup: api.ConsumerGroup{
			Group: "g", State: "stuck", Attention: "stuck", Reason: "messages wait", Lag: 140, Retrying: 2,
			DeadLetters: 1, LastDeadLetterAt: api.TimeOf(time.Now().Add(-4 * time.Minute)),
		},
		Topics: []api.ConsumedTopic{{
			Topic: "T", Lag: 140, Queues: []api.ConsumedQueue{{BrokerName: "a", QueueID: 3, End: 145, Lag: 140, Stuck: true}},
		}},
		Consumers: []api.Consumer{
			{ClientID: "10.0.0.1@1#2", Language: "JAVA", Version: "4.5.2"},
			{ClientID: "10.0.0.2@b", Language: "JAVA", Version: "4.5.2"},
			{ClientID: "10.0.0.2@b", Language: "JAVA", Version: "4.5.2"},
			{ClientID: "10.0.0.3@go", Language: "GO", Version: "4.5.2"},
		},
	}
}

func TestGroupHasFilledInCommandsThatOnlyRead(t *testing.T) {
	testenv.UsePOSIXShell(t)
	text := string(queueTable(stuckGroup(), "n1:9876;n2:9876").Bytes())
	var got []string
	for line := range strings.Lines(text) {
		if _, command, ok := strings.Cut(line, "sh bin/mqadmin "); ok {
			got = append(got, strings.TrimSpace(command))
		}
	}
	want := []string{
		"queryMsgByOffset -n 'n1:9876;n2:9876' -t T -b a -i 3 -o 5",
		"consumerStatus -n 'n1:9876;n2:9876' -g g -i '10.0.0.1@1#2'",
		"consumerStatus -n 'n1:9876;n2:9876' -g g -i 10.0.0.2@b",
		"queryMsgByKey -n 'n1:9876;n2:9876' -t %DLQ%g -k KEY",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the commands %q, want %q", got, want)
	}
	if want := "2 retries due now, 1 dead letter; last dead letter 4m"; !strings.Contains(text, want) {
		t.Errorf("want %q in:\n%s", want, text)
	}
}

func TestUnreadCountsAreNotZero(t *testing.T) {
	g := &api.ConsumerGroupDetail{ConsumerGroup: api.ConsumerGroup{Group: "g", MissingBrokers: []string{"a"}}}
	if text := string(queueTable(g, "n").Bytes()); !strings.Contains(text, "retries and dead letters unknown") {
		t.Errorf("got:\n%s", text)
	}
}
