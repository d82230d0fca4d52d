package handlers

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// stalledConsole reports a slave whose replication has stalled, and a consumer group that a broker refuses.
type stalledConsole struct{ fakeConsole }

func (*stalledConsole) Brokers(context.Context) []api.BrokerTraffic {
	return []api.BrokerTraffic{stalledMaster()}
}

func stalledMaster() api.BrokerTraffic {
	return api.BrokerTraffic{
		BrokerName: "broker-a", BrokerAddr: "10.0.0.1:10911", State: "ok", WriteMillis: new(4000.5),
		Slaves: []api.SlaveStatus{{BrokerID: 1, BrokerAddr: "10.0.0.2:10911", Replication: "stalled"}},
	}
}

func (*stalledConsole) Groups(context.Context, map[string][]string) []api.ConsumerGroup {
	return []api.ConsumerGroup{{Group: "pay", State: "stuck", Attention: "stuck", Reason: "messages wait", Cause: &api.GroupCause{
		Code: "group-disabled",
		What: lang.Say("Group {group} has consumeEnable=false on {broker}", "group", "pay", "broker", "broker-a"),
		Help: lang.Say("Before you change the group, see docs/console.md#change-a-group-or-a-queue."),
	}}}
}

func (c *stalledConsole) Group(ctx context.Context, _ string, left map[string][]string) (*api.ConsumerGroupDetail, bool) {
	return &api.ConsumerGroupDetail{ConsumerGroup: c.Groups(ctx, left)[0], Topics: []api.ConsumedTopic{}, Consumers: []api.Consumer{}}, true
}

func TestCauseIsInTheCallersLanguage(t *testing.T) {
	console := new(stalledConsole)
	e := newEnv(t, func(d *Deps) { d.Console = console })
	cause := console.Groups(t.Context(), nil)[0].Cause
	for _, language := range []lang.Language{lang.Chinese, lang.English} {
		for _, path := range []string{"/api/v1/groups", "/api/v1/groups/pay"} {
			for _, accept := range []string{"application/json", "text/plain"} {
				text := e.get(path, "Accept", accept, "Accept-Language", language.String()).wantStatus(t, 200).String()
				if !strings.Contains(text, language.Format(cause.What)) || !strings.Contains(text, language.Format(cause.Help)) {
					t.Errorf("%s as %s lacks the cause in %s:\n%s", path, accept, language, text)
				}
			}
		}
	}
}

func TestBrokerTableOfAConsole(t *testing.T) {
	table := func(options ...option) string {
		e := newEnv(t, options...)
		e.broker("broker-a", 0, "10.0.0.1:10911", "Orders")
		e.broker("broker-a", 1, "10.0.0.2:10911", "Orders")
		return e.get("/api/v1/brokers", "Accept", "text/plain").wantStatus(t, 200).String()
	}
	want := regexp.MustCompile(`VERSION +WRITE-LATENCY +REPLICATION\n.* 4000\.5ms +-\n.* - +stalled\n`)
	if text := table(func(d *Deps) { d.Console = new(stalledConsole) }); !want.MatchString(text) {
		t.Errorf("want %s in:\n%s", want, text)
	}
	if text := table(); !strings.Contains(text, "VERSION\n") {
		t.Errorf("a name server has the columns of a console:\n%s", text)
	}
}

func TestOldWriteLatencyIsUnknown(t *testing.T) {
	master := stalledMaster()
	master.Stale = true
	cells := masterTraffic{master.BrokerName: master}.cells(&api.Member{BrokerName: master.BrokerName, BrokerAddr: master.BrokerAddr})
	expectEqual(t, "the latency", cells[0], any(""))
}
