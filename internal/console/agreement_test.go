package console

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/registry"
)

// The recorded group billing keeps up on both brokers and has no dead letters.
const (
	billingComplete = `rocketmq_console_group_complete{consumer_group="billing"}`
	billingLag      = `rocketmq_console_group_lag_messages{consumer_group="billing"}`
	billingDLQ      = `rocketmq_console_group_dlq_messages{consumer_group="billing"}`
)

func TestScrapeAgreesWithREST(t *testing.T) {
	const getRuntimeInfo = 28
	withoutB := map[string]float64{billingComplete: 0, billingLag: absent, billingDLQ: 0, "rocketmq_broker_up" + nodeB: 0}
	for name, c := range map[string]struct {
		// scene may call watch, which keeps the console polling for a minute.
		scene func(r *replay, watch func())
		want  map[string]float64
	}{
		"healthy": {
			scene: func(*replay, func()) {},
			want: map[string]float64{
				billingComplete: 1, billingLag: 0, billingDLQ: 0, "rocketmq_console_access_denied" + nodeB: 0,
			},
		},
		"offline before polling began": {
			scene: func(r *replay, _ func()) { r.stopBrokerB() },
			want:  withoutB,
		},
		"offline after it was read": {
			scene: func(r *replay, watch func()) {
				watch()
				r.stopBrokerB()
			},
			want: withoutB,
		},
		"offline after it never responded": {
			scene: func(r *replay, watch func()) {
				r.change(func() { r.down = masterB })
				watch()
				r.stopBrokerB()
			},
			want: withoutB,
		},
		"only a slave is left, which has not been read yet": {
			scene: func(r *replay, _ func()) {
				r.change(func() { r.down = slaveA })
				if _, err := r.console.o.Registry.Unregister("Shop", "broker-a", masterA, 0, registry.Cause{}); err != nil {
					r.t.Fatal(err)
				}
			},
			want: map[string]float64{billingComplete: 0, billingDLQ: absent},
		},
		"only a 4.x slave is left, which adds no topics": {
			scene: func(r *replay, _ func()) {
				r.stopBrokerB()
				r.registerSlaveOfB()
			},
			want: withoutB,
		},
		"registered, but it never responded": {
			scene: func(r *replay, _ func()) { r.change(func() { r.down = masterB }) },
			want:  map[string]float64{billingComplete: 0, billingDLQ: absent},
		},
		"registered, but it has stopped responding": {
			scene: func(r *replay, watch func()) {
				watch()
				r.change(func() { r.down = masterB })
			},
			want: map[string]float64{billingComplete: 0, billingDLQ: absent},
		},
		"it denies all requests": {
			scene: func(r *replay, _ func()) { r.change(func() { r.denies = masterB }) },
			want:  map[string]float64{billingComplete: 0, "rocketmq_console_access_denied" + nodeB: 1},
		},
		"it denies only its runtime information": {
			scene: func(r *replay, _ func()) { r.change(func() { r.deniesRequest = getRuntimeInfo }) },
			want: map[string]float64{
				billingComplete: 1, "rocketmq_broker_up" + nodeB: 1, "rocketmq_console_access_denied" + nodeB: 1,
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := startReplay(t, false)
				r.change(func() { r.earlier = false })
				h := r.restAPI()
				watch := func() {
					for range 6 {
						timedGet(t, h, "/metrics/brokers")
						time.Sleep(10 * time.Second)
					}
				}
				c.scene(r, watch)
				watch()
				synctest.Wait()

				text, _ := timedGet(t, h, "/metrics/brokers")
				samples := parseSamples(t, text)
				checkSamples(t, samples, c.want)
				compareGroups(t, h, samples)
				compareBrokers(t, h, samples)
			})
		})
	}
}

// change changes how the brokers respond.
func (r *replay) change(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

func (r *replay) stopBrokerB() {
	r.t.Helper()
	r.change(func() { r.down = masterB })
	if _, err := r.console.o.Registry.Unregister("Shop", "broker-b", masterB, 0, registry.Cause{}); err != nil {
		r.t.Fatal(err)
	}
}

// registerSlaveOfB registers a slave without the fields of 5.x.
func (r *replay) registerSlaveOfB() {
	r.t.Helper()
	member := registry.MemberInfo{Cluster: "Shop", Name: "broker-b", ID: 1, Addr: "127.0.0.1:27450", Timeout: time.Hour}
	slave := registry.Registration{MemberInfo: member, Topics: r.topics(masterB)}
	if _, err := r.console.o.Registry.Register(slave, nil, registry.Cause{}); err != nil {
		r.t.Fatal(err)
	}
}

func getItems[T any](t *testing.T, h http.Handler, path string) []T {
	t.Helper()
	body, _ := timedGet(t, h, path)
	var list struct{ Items []T }
	if err := json.Unmarshal([]byte(body), &list); err != nil || len(list.Items) == 0 {
		t.Fatalf("%s has no items: %v\n%s", path, err, body)
	}
	return list.Items
}

// compareGroups checks that a scrape has the groups of the REST API, with the same figures.
func compareGroups(t *testing.T, h http.Handler, samples map[string]float64) {
	t.Helper()
	want := make(map[string]float64)
	for _, g := range getItems[api.ConsumerGroup](t, h, "/api/v1/groups") {
		series := func(name string) string {
			return fmt.Sprintf("rocketmq_console_group_%s{consumer_group=%q}", name, g.Group)
		}
		want[series("complete")] = oneIf(!g.Stale && len(g.MissingBrokers) == 0)
		if g.Lag > 0 {
			want[series("lag_messages")] = float64(g.Lag)
		}
		if g.DelayMillis != nil {
			want[series("delay_seconds")] = float64(*g.DelayMillis) / 1000
		}
		if _, isServed := samples[series("dlq_messages")]; isServed {
			want[series("dlq_messages")] = float64(g.DeadLetters)
		}
		if g.Attention != "" {
			want[fmt.Sprintf("rocketmq_console_group_attention{consumer_group=%q,reason=%q}", g.Group, g.Attention)] = 1
		}
	}
	checkSamples(t, samples, want)

	for series, value := range samples {
		if _, isWanted := want[series]; !isWanted && value != 0 && strings.HasPrefix(series, "rocketmq_console_group_") {
			t.Errorf("only the scrape has %s %v", series, value)
		}
	}
}

// compareBrokers checks that a scrape agrees with the states of the brokers in the REST API.
func compareBrokers(t *testing.T, h http.Handler, samples map[string]float64) {
	t.Helper()
	for _, b := range getItems[api.BrokerTraffic](t, h, "/api/v1/traffic/brokers") {
		labels := fmt.Sprintf(`{cluster=%q,node_type="broker",node_id=%q}`, b.ClusterName, b.BrokerName)
		denied := oneIf(b.State == "denied")
		if b.State == "unreachable" {
			denied = absent
		}
		checkSamples(t, samples, map[string]float64{
			"rocketmq_broker_up" + labels:             oneIf(b.Issue == nil),
			"rocketmq_console_access_denied" + labels: denied,
		})
	}
}
