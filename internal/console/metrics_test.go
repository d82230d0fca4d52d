package console

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/console/traffic"
	"fingerpost/registry"
)

// figures are those of a broker as 5.5.0 sends them, with a name that needs escapes.
var figures = traffic.Figures{
	Cluster: "C", Broker: "broker-a", Addr: "10.0.0.1:10911", State: "ok",
	Runtime: brokers.Runtime{Table: map[string]string{
		"brokerVersionDesc": "V5_5_0", "bootTimestamp": "1798030000000", "putTps": "7.4 5.6 ", "getTransferredTps": "1.5 2.5 3.5",
		"commitLogDirCapacity": "Total : 252.0 GiB, Free : 71.6 GiB.", "remainHowManyDataToFlush": "10.0 KiB", "commitLogDiskRatio": "0.17",
		"putMessageDistributeTime": "[<=0ms]:75 [0~10ms]:59 [10s~]:1", "earliestMessageTimeStamp": "-1", "sendThreadPoolQueueSize": "3",
	}},
	Topics: map[string]traffic.TopicFigures{
		"Orders": {InTotal: 900, Produced: 900, InPerSecond: 20}, "%RETRY%g": {InTotal: 4, InPerSecond: math.NaN()}, "%DLQ%g": {InTotal: 2, Produced: 2},
	},
	Groups: []traffic.GroupFigures{
		{Group: "g", Topic: "%RETRY%g", Retry: true, Lag: 1, DelayMillis: -1, OutPerSecond: math.NaN()},
		{Group: `g"\`, Topic: "Orders", Lag: 5, Position: 895, DelayMillis: 120, OutPerSecond: 19},
	},
}

func write(families []family) string {
	var b strings.Builder
	_ = (&scrape{brokers: []traffic.Figures{figures}}).write(&b, families)
	return regexp.MustCompile(`# TYPE.*`).ReplaceAllString(b.String(), "")
}

func TestMetrics(t *testing.T) {
	const of = `{cluster="C",node_type="broker",node_id="broker-a",`
	const old = `{cluster="C",broker="broker-a",topic="Orders"`
	const own = `{cluster="C",brokerIP="10.0.0.1:10911",brokerHost="",des="V5_5_0",boottime="1798030000000",broker_version=""} `
	for _, c := range []struct {
		text string
		want []string
		not  []string
	}{
		{write(nativeFamilies), []string{
			`rocketmq_consumer_lag_messages` + of + `consumer_group="g\"\\",topic="Orders",is_retry="false",is_system="false"} 5`,
			`rocketmq_consumer_lag_messages` + of + `consumer_group="g",topic="%RETRY%g",is_retry="true",is_system="false"} 1`,
			`rocketmq_consumer_lag_latency_milliseconds` + of + `consumer_group="g\"\\",topic="Orders",is_retry="false",is_system="false"} 120`,
			`rocketmq_messages_in_total` + of + `topic="Orders",is_system="false"} 900`,
			`rocketmq_send_to_dlq_messages_total` + of + `consumer_group="g",topic="%DLQ%g",is_system="false"} 2`,
			`rocketmq_storage_flush_behind_bytes` + of + `storage_medium="disk",storage_type="local"} 10240`,
			`rocketmq_processor_watermark` + of + `processor="send"} 3`,
		}, []string{"reserve_time", `processor="ack"`}},
		{write(exporterFamilies()), []string{
			`rocketmq_producer_offset` + old + `} 900`, `rocketmq_producer_tps` + old + `} 20`,
			`rocketmq_consumer_offset` + old + `,group="g\"\\"} 895`, `rocketmq_consumer_tps` + old + `,group="g\"\\"} 19`,
			`rocketmq_group_diff{group="g\"\\",topic="Orders",countOfOnlineConsumers="",msgModel="1"} 5`,
			`rocketmq_group_retrydiff{group="g",topic="%RETRY%g",countOfOnlineConsumers="",msgModel="1"} 1`,
			`rocketmq_topic_dlq_offset{cluster="C",broker="broker-a",group="g"} 2`,
			`rocketmq_brokeruntime_put_tps10` + own + `7.4`, `rocketmq_brokeruntime_gettransfered_tps600` + own + `3.5`,
			`rocketmq_brokeruntime_commitlogdir_capacity_free` + own + `76879914598.4`, `rocketmq_brokeruntime_commitlogdir_capacity_total` + own + `270582939648`,
			`rocketmq_brokeruntime_pmdt_0to10ms` + own + `59`, `rocketmq_brokeruntime_pmdt_10stomore` + own + `1`,
		}, []string{`rocketmq_producer_offset{cluster="C",broker="broker-a",topic="%`, "put_tps600", "rocketmq_broker_tps", "pmdt_10to50ms"}},
	} {
		for _, line := range c.want {
			if !strings.Contains(c.text, line+"\n") {
				t.Errorf("missing: %s", line)
			}
		}
		for _, part := range c.not {
			if strings.Contains(c.text, part) {
				t.Errorf("%q is in", part)
			}
		}
		if t.Failed() {
			t.Log(c.text)
		}
	}
}

func TestMetricsOfWritesAndSlaves(t *testing.T) {
	slow := traffic.Figures{
		Broker: "slow", State: "ok", SlowWrites: true, Runtime: brokers.Runtime{Table: map[string]string{
			"putLatency99": "4000.00", "commitLogDiskRatio": "0.9",
			"putMessageDistributeTime": "[1~2s]:0 [2~3s]:0 [3~4s]:9 [4~5s]:0 [5~10s]:0 [10s~]:0",
		}},
		Slaves: []api.SlaveStatus{{BrokerID: 1, Replication: "stalled", BehindBytes: new(int64(512))}, {BrokerID: 2}},
	}
	unread := traffic.Figures{
		Broker: "unread", State: "unreachable", Issue: &api.BrokerIssue{},
		Slaves: []api.SlaveStatus{{BrokerID: 1, Replication: "in-sync", BehindBytes: new(int64(0))}},
	}
	var text strings.Builder
	if err := (&scrape{brokers: []traffic.Figures{slow, unread}}).write(&text, healthFamilies); err != nil {
		t.Fatal(err)
	}
	const of = `{cluster="",node_type="broker",node_id="slow"`
	want := []string{
		`rocketmq_console_disk_used_ratio` + of + `} 0.9`,
		`rocketmq_console_write_latency_seconds` + of + `} 4`,
		`rocketmq_console_slow_writes` + of + `} 1`,
		`rocketmq_console_slave_replication` + of + `,slave_id="1",state="stalled"} 1`,
		`rocketmq_console_slave_lag_bytes` + of + `,slave_id="1"} 512`,
	}
	got := regexp.MustCompile(`(?m)^rocketmq_console_(disk|write|slow|slave)_.*`).FindAllString(text.String(), -1)
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A broker counts as down only once it has not answered.
func TestUp(t *testing.T) {
	for state, want := range map[string]float64{"ok": 1, "busy": 1, "denied": 0, "unreachable": 0, "waiting": absent} {
		if got := brokerUp(&traffic.Figures{State: state}); cmp.Compare(got, want) != 0 {
			t.Errorf("%s: %v, want %v", state, got, want)
		}
	}
}

// absent is the value of a series that must not exist.
var absent = math.NaN()

func checkSamples(t *testing.T, got, want map[string]float64) {
	t.Helper()
	for series, value := range want {
		if v, exists := got[series]; exists == math.IsNaN(value) || exists && v != value {
			t.Errorf("%s is %v (exists: %t), want %v", series, v, exists, value)
		}
	}
}

func TestDelayIsNotZeroWhileMessagesWait(t *testing.T) {
	for _, g := range []traffic.GroupFigures{{Lag: 50}, {Lag: 30, DelayMillis: -1}, {Stale: true}} {
		if got := delayMillis(&g); !math.IsNaN(got) {
			t.Errorf("%+v has the delay %v", g, got)
		}
	}
}

const (
	nodeB       = `{cluster="Shop",node_type="broker",node_id="broker-b"}`
	stoppedDiff = `rocketmq_group_diff{group="stopped",topic="Orders",countOfOnlineConsumers="0",msgModel="1"}`
	billingDiff = `rocketmq_group_diff{group="billing",topic="Orders",countOfOnlineConsumers="2",msgModel="1"}`
)

// A broker that left is down, not unknown, and has one series even if a master of its name is read.
func TestBrokerThatLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startReplay(t, false)
		r.left = []registry.MemberInfo{{Cluster: "Shop", Name: "x"}, {Cluster: "Shop", Name: "broker-b"}}
		checkSamples(t, r.scrape(), map[string]float64{
			`rocketmq_broker_up{cluster="Shop",node_type="broker",node_id="x"}`: 0,
			"rocketmq_broker_up" + nodeB:                                        1,
		})
	})
}

func TestMetricsWhileMasterIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startReplay(t, true)
		before := r.after(time.Minute, func() { r.earlier = false })
		during := r.after(5*time.Minute, func() { r.down = masterB })
		checkSamples(t, during, map[string]float64{
			"rocketmq_broker_up" + nodeB: 0,
			stoppedDiff:                  before[stoppedDiff],
			billingDiff:                  absent,

			`rocketmq_console_group_complete{consumer_group="billing"}`:              0,
			`rocketmq_console_group_lag_messages{consumer_group="billing"}`:          absent,
			`rocketmq_console_group_delay_seconds{consumer_group="billing"}`:         absent,
			`rocketmq_producer_tps{cluster="Shop",broker="broker-b",topic="Idle"}`:   absent,
			`rocketmq_producer_count{cluster="Shop",broker="broker-b",group="shop"}`: absent,
		})
		if age := during["rocketmq_console_offsets_age_seconds"+nodeB]; age < 299 || age > 316 {
			t.Errorf("after five minutes the offsets are %v s old", age)
		}
		checkSamples(t, r.after(20*time.Second, func() { r.down = "" }), map[string]float64{
			"rocketmq_broker_up" + nodeB: 1,
			billingDiff:                  0,
		})
	})
}

func TestMetricsWhileAccessIsDenied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startReplay(t, true)
		checkSamples(t, r.after(time.Minute, func() { r.earlier, r.denies = false, masterB }), map[string]float64{
			"rocketmq_console_access_denied" + nodeB:       1,
			"rocketmq_console_offsets_age_seconds" + nodeB: absent,
			billingDiff: absent,

			`rocketmq_console_group_complete{consumer_group="stopped"}`:     0,
			`rocketmq_console_group_dlq_messages{consumer_group="failing"}`: absent,
		})
	})
}

func TestCountersStayWhenOffsetsFall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startReplay(t, false)
		counters := r.after(20*time.Second, func() { r.earlier = false })
		maps.DeleteFunc(counters, func(series string, _ float64) bool { return !strings.Contains(series, "_total{") })
		if len(counters) == 0 {
			t.Fatal("no counters")
		}
		checkSamples(t, r.after(time.Minute, func() { r.earlier = true }), counters)
	})
}
