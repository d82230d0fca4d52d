package check

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
)

const consoleRules = "../console-rules.yml"

// brokerState is what a mock broker reports. It has a topic and a group with its own name.
type brokerState struct {
	lag, delayMillis, deadLetters int
	diskUsed                      float64
	denies, isDown                bool
}

type mockBroker struct {
	name  string
	state atomic.Pointer[brokerState]
}

// startBroker registers a healthy mock master.
func startBroker(s *server, name string) *mockBroker { return startMember(s, name, 0) }

func startMember(s *server, name string, id int) *mockBroker {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { listener.Close() })
	b := &mockBroker{name: name}
	b.state.Store(&brokerState{})
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go b.serve(conn)
		}
	}()
	const queues = `"readQueueNums":1,"writeQueueNums":1,"perm":6`
	fields := fmt.Sprintf(`"clusterName":"c","brokerName":%q,"brokerId":"%d","haServerAddr":"","brokerAddr":%q`, name, id, listener.Addr())
	topics := fmt.Sprintf(`"T%[1]s":{"topicName":"T%[1]s",%[2]s},"%%DLQ%%%[1]s":{"topicName":"%%DLQ%%%[1]s",%[2]s}`, name, queues)
	answered(s.t, s.send(request(103, fields, `{"topicConfigSerializeWrapper":{"topicConfigTable":{`+topics+`}}}`)))
	return b
}

func (b *mockBroker) serve(conn net.Conn) {
	defer conn.Close()
	for {
		var size uint32
		if binary.Read(conn, binary.BigEndian, &size) != nil {
			return
		}
		frame := make([]byte, size)
		var req struct {
			Code, Opaque int
			ExtFields    map[string]string
		}
		if _, err := io.ReadFull(conn, frame); err != nil || json.Unmarshal(frame[4:], &req) != nil || b.state.Load().isDown {
			return
		}
		code, body := b.respond(req.Code, req.ExtFields["topic"])
		head := fmt.Sprintf(`{"code":%d,"language":"JAVA","version":407,"opaque":%d,"flag":1}`, code, req.Opaque)
		out := binary.BigEndian.AppendUint32(nil, uint32(4+len(head)+len(body)))
		out = binary.BigEndian.AppendUint32(out, uint32(len(head)))
		if _, err := conn.Write(append(out, head+body...)); err != nil {
			return
		}
	}
}

func (b *mockBroker) respond(request int, topic string) (code int, body string) {
	const queue = `{"offsetTable":{{"queueId":0}:{"minOffset":0,"maxOffset":%d}}}`
	switch state := b.state.Load(); {
	case state.denies:
		return 16, ""
	case request == 28:
		return 0, fmt.Sprintf(`{"table":{"brokerVersionDesc":"V5_5_0","putLatency99":"1.50","commitLogMaxOffset":"100",
			"putTps":"1.0","commitLogDiskRatio":"%g",
			"putMessageDistributeTime":"[1~2s]:0 [2~3s]:0 [3~4s]:0 [4~5s]:0 [5~10s]:0 [10s~]:0"}}`, state.diskUsed)
	case request == 43:
		return 0, fmt.Sprintf(`{"offsetTable":{"T%[1]s@%[1]s":{0:5}}}`, b.name)
	case request == 202 && strings.HasPrefix(topic, "%DLQ%"):
		return 0, fmt.Sprintf(queue, state.deadLetters)
	case request == 202:
		return 0, fmt.Sprintf(queue, 5+state.lag)
	case request == 303:
		return 0, fmt.Sprintf(`{"consumeTimeSpanSet":[{"messageQueue":{"queueId":0},"delayTime":%d}]}`, state.delayMillis)
	}
	return 0, "{}"
}

// scrapeConsole scrapes the job fingerpost-console until the result has all wanted series.
func scrapeConsole(s *server, want ...wantedSeries) scrape {
	s.t.Helper()
	for end := time.Now().Add(100 * time.Second); ; time.Sleep(200 * time.Millisecond) {
		got := scrapeAt(s.t, s.url+"/metrics/brokers")
		for key, x := range got {
			x.labels = labels.NewBuilder(x.labels).Set("job", "fingerpost-console").Labels()
			got[key] = x
		}
		missing := slices.IndexFunc(want, func(w wantedSeries) bool { return !w.isIn(got) })
		if missing < 0 {
			return got
		}
		if time.Now().After(end) {
			s.t.Fatalf("no series %v", want[missing])
		}
	}
}

// wantedSeries is a series of a mock broker or its group, and whether it is above 0.
type wantedSeries struct {
	metric, of string
	isPositive bool
}

func (w wantedSeries) isIn(s scrape) bool {
	for _, x := range s {
		if x.labels.Get(labels.MetricName) == w.metric && (x.labels.Get("node_id") == w.of || x.labels.Get("consumer_group") == w.of) {
			return x.value > 0 == w.isPositive
		}
	}
	return false
}

// aged returns a scrape as it is n steps later if the broker "down" stays down.
func aged(s scrape, n int) scrape {
	out := make(scrape, len(s))
	for key, x := range s {
		if x.labels.Get(labels.MetricName) == "rocketmq_console_offsets_age_seconds" && x.labels.Get("node_id") == "down" {
			x.value += float64(n) * step.Seconds()
		}
		out[key] = x
	}
	return out
}

// degraded returns a scrape in which the broker "lagging" has slow writes, a slave in some state, or both. A console
// takes a minute of real time to report either, so package traffic tests that in simulated time.
func degraded(s scrape, slowWrites float64, replication string) scrape {
	out := make(scrape, len(s))
	for key, x := range s {
		if x.labels.Get("node_id") == "lagging" {
			switch x.labels.Get(labels.MetricName) {
			case "rocketmq_console_slow_writes":
				x.value = slowWrites
			case "rocketmq_console_slave_replication":
				x.labels = labels.NewBuilder(x.labels).Set("state", replication).Labels()
				key = x.labels.String()
			}
		}
		out[key] = x
	}
	return out
}

// consoleIncident returns the scrapes of a console whose brokers are healthy, then have one fault
// each, and of the console when it has stopped.
func consoleIncident(t *testing.T, names string) (healthy, faulty, stopped scrape) {
	s := start(t, fault{args: []string{"--console", "--console-metrics", names}})
	faults := map[*mockBroker]brokerState{
		startBroker(s, "lagging"): {lag: 10_001, delayMillis: 400_000},
		startBroker(s, "failing"): {deadLetters: 1, diskUsed: 0.86},
		startBroker(s, "denying"): {denies: true},
		startBroker(s, "down"):    {isDown: true},
	}
	startMember(s, "lagging", 1)
	read := []wantedSeries{
		{metric: "rocketmq_console_slow_writes", of: "lagging"},
		{metric: "rocketmq_console_slave_replication", of: "lagging", isPositive: true},
	}
	for b := range faults {
		read = append(read, wantedSeries{metric: "rocketmq_console_group_dlq_messages", of: b.name},
			wantedSeries{metric: "rocketmq_broker_up", of: b.name, isPositive: true})
	}
	healthy = scrapeConsole(s, read...)
	for b, state := range faults {
		b.state.Store(&state)
	}
	faulty = scrapeConsole(s,
		wantedSeries{metric: "rocketmq_console_group_delay_seconds", of: "lagging", isPositive: true},
		wantedSeries{metric: "rocketmq_console_group_dlq_messages", of: "failing", isPositive: true},
		wantedSeries{metric: "rocketmq_console_disk_used_ratio", of: "failing", isPositive: true},
		wantedSeries{metric: "rocketmq_console_access_denied", of: "denying", isPositive: true},
		wantedSeries{metric: "rocketmq_console_group_complete", of: "down"},
		wantedSeries{metric: "rocketmq_broker_up", of: "down"})
	s.stop()
	return healthy, faulty, scrapeConsole(s)
}

// Each alert is silent for healthy brokers and fires once for its fault, and each panel has data.
func TestConsoleAlertsAndPanels(t *testing.T) {
	t.Parallel()
	for _, names := range []string{"rocketmq", "exporter"} {
		t.Run(names, func(t *testing.T) {
			t.Parallel()
			engine := newEngine(t)
			healthy, faulty, stopped := consoleIncident(t, names)
			incidents := map[string][]scrape{
				"FingerpostConsoleDown": {stopped},
				"FingerpostBrokerWritesDegraded": {
					degraded(healthy, 1, "in-sync"), degraded(healthy, 0, "stalled"), degraded(healthy, 1, "lagging"),
				},
			}
			for _, r := range alerts(t, consoleRules) {
				if incidents[r.Alert] == nil {
					incidents[r.Alert] = []scrape{faulty}
				}
				for _, after := range incidents[r.Alert] {
					t.Run(r.Alert, func(t *testing.T) {
						h := newHistory(t, time.Hour)
						h.next(t, healthy)
						h.next(t, healthy)
						if fires(t, engine, h, r.Expr) > 0 {
							t.Fatal("it fires although nothing is wrong")
						}
						firesOnce := func() bool { return fires(t, engine, h, r.Expr) == 1 }
						stands(t, r, h, int(time.Hour/step), func(n int) scrape { return aged(after, n) }, firesOnce)
					})
				}
			}
			h := newHistory(t, time.Hour)
			h.next(t, faulty)
			for _, query := range consoleQueries(t) {
				if fires(t, engine, h, query) == 0 {
					t.Errorf("no data for the panel %s", query)
				}
			}
		})
	}
}

func consoleQueries(t *testing.T) (queries []string) {
	text, err := os.ReadFile("../../grafana/console.json")
	if err != nil {
		t.Fatal(err)
	}
	var board struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal(text, &board); err != nil || len(board.Panels) == 0 {
		t.Fatalf("no panels: %v", err)
	}
	variables := strings.NewReplacer("$instance", "node", "$group", ".+")
	for _, panel := range board.Panels {
		for _, target := range panel.Targets {
			queries = append(queries, variables.Replace(target.Expr))
		}
	}
	return queries
}

func TestConsoleAlertsHaveRunbooks(t *testing.T) {
	for _, r := range alerts(t, consoleRules) {
		for _, annotation := range []string{"runbook_url", "runbook_url_zh"} {
			page, anchor, _ := strings.Cut(r.Annotations[annotation], "#")
			text, err := os.ReadFile("../../../" + page)
			if err != nil || anchor != strings.ToLower(r.Alert) || !strings.Contains(string(text), "### "+r.Alert+"\n") {
				t.Errorf("%s of %s leads to no section: %v", annotation, r.Alert, err)
			}
		}
	}
}
