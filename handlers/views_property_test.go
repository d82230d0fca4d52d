package handlers

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"
	"github.com/prometheus/client_golang/prometheus"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
	"fingerpost/registry"
)

// viewsAtStep is what each view gets at one moment.
type viewsAtStep struct {
	Feed     []api.FeedMessage  `json:"feed"` // since the previous step
	Overview json.RawMessage    `json:"overview"`
	Clusters json.RawMessage    `json:"clusters"`
	Gauges   map[string]float64 `json:"gauges"`
}

// The overview, the list of clusters, the metrics and the dashboard's store agree on what is offline, late and degraded.
func TestViewsAgreeThroughOverlappingFailures(t *testing.T) {
	t.Parallel()
	nstest.Slow(t, "runs node")
	testenv.RequireTools(t, "node")
	stepsBySeed := make(map[uint64][]viewsAtStep)
	for seed := range testenv.Seeds(10) {
		synctest.Test(t, func(t *testing.T) { stepsBySeed[seed] = recordViews(t, rand.New(rand.NewPCG(seed, 0))) })
	}
	input, err := json.Marshal(stepsBySeed)
	if err != nil {
		t.Fatal(err)
	}
	node := exec.CommandContext(t.Context(), "node", "testdata/compareviews.mjs")
	node.Stdin = bytes.NewReader(input)
	if output, err := node.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
}

func recordViews(t *testing.T, r *rand.Rand) []viewsAtStep {
	b := newFeedBubble(t)
	conn, _, err := websocket.Dial(t.Context(), "ws://127.0.0.1/ws", &websocket.DialOptions{Subprotocols: []string{api.FeedProtocol}, HTTPClient: b.http})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.CloseNow()
	readFeed := func(duration time.Duration) (messages []api.FeedMessage) {
		for end := time.Now().Add(duration); ; {
			var m api.FeedMessage
			if err := wsjson.Read(t.Context(), conn, &m); err != nil {
				t.Fatal(err)
			}
			messages = append(messages, m)
			if !time.Now().Before(end) {
				return messages
			}
		}
	}
	readFeed(0) // hello
	if err := wsjson.Write(t.Context(), conn, api.FeedRequest{Op: api.FeedSubscribe, ID: "s", Snapshot: true}); err != nil {
		t.Fatal(err)
	}
	steps, isDown := make([]viewsAtStep, 30), make(map[string]bool)
	for i := range steps {
		b.failAndRecover(t, r, isDown)
		steps[i] = viewsAtStep{
			Feed:     readFeed(12 * time.Second),
			Overview: b.get("/overview", "").Body.Bytes(),
			Clusters: b.get("/clusters", "").Body.Bytes(),
			Gauges:   b.gauges(t),
		}
	}
	return steps
}

// failAndRecover lets members of three sets fall silent, expire, unregister and return. A fourth set keeps the cluster listed.
func (b *feedBubble) failAndRecover(t *testing.T, r *rand.Rand, isDown map[string]bool) {
	b.register("d", 0)
	for _, name := range []string{"a", "b", "c"} {
		for id := range int64(3) {
			member := fmt.Sprint(name, id)
			if r.IntN(6) == 0 {
				isDown[member] = !isDown[member]
			}
			if !isDown[member] {
				b.register(name, id, "topic-"+name)
			} else if r.IntN(5) == 0 { // it may be live, late or expired by now
				must(b.reg.Unregister("C", name, addrOf(name, id), id, registry.Cause{}))(t)
			}
		}
		if r.IntN(12) == 0 {
			b.h.deps.Overview.Forget(name)
		}
	}
	b.reg.Sweep(time.Hour, registry.Cause{})
}

func (b *feedBubble) gauges(t *testing.T) map[string]float64 {
	metrics := prometheus.NewRegistry()
	metrics.MustRegister(Collector(b.h.collectRegistry))
	families, err := metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := make(map[string]float64)
	for _, family := range families {
		values[strings.TrimPrefix(family.GetName(), MetricsPrefix)] = family.GetMetric()[0].GetGauge().GetValue()
	}
	return values
}
