//go:build unix

package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

const (
	fleetTopics, followedTopics = 2000, 200
	fleetWait                   = 5 * time.Second // of a long poll, as in our clients
)

// BenchmarkFleet measures a node with 512 MiB and one core, on which services follow 200 of 2,000 topics on eight
// brokers. Run it with -benchtime 1x. It fails if any request fails.
func BenchmarkFleet(b *testing.B) {
	for _, c := range []struct {
		services int
		encoding string // Python's client asks for identity, the others for gzip
	}{{services: 100, encoding: "gzip"}, {services: 1000, encoding: "gzip"}, {services: 1000, encoding: "identity"}} {
		b.Run(fmt.Sprint(c.services, " polls ", c.encoding), func(b *testing.B) {
			f := newFleet(b, c.encoding)
			lookup, idle := f.costOfLookup(), f.cpuShare(fleetWait, func() {})
			f.start(c.services, f.poll)
			atRest, withChanges := f.measureLoad()
			b.ReportMetric(100*idle, "%cpu-idle")
			b.ReportMetric((atRest-idle)*fleetWait.Seconds()/float64(c.services)/lookup.Seconds(), "lookups/poll")
			b.ReportMetric(withChanges/atRest, "changes/rest")
			f.measureFailover(c.services)
		})
	}
	b.Run("1000 streams", func(b *testing.B) {
		f := newFleet(b, "identity")
		f.start(1000, f.stream)
		f.measureLoad()
		f.measureFailover(1000)
	})
	b.Run("1000 websockets", benchmarkWebsockets)
}

// benchmarkWebsockets reports the server's CPU time for websockets as a multiple of that for long polls.
func benchmarkWebsockets(b *testing.B) {
	const services = 1000
	sockets := newFleet(b, "identity")
	connect, failover := sockets.measureCosts(services, sockets.subscribe)
	b.ReportMetric(connect.Seconds(), "connect-cpu-s")
	b.ReportMetric(failover.Seconds(), "failover-cpu-s")
	for _, encoding := range []string{"gzip", "identity"} {
		polls := newFleet(b, encoding)
		polls.wait = 4 * time.Minute // so that no unchanged poll adds to the cost
		pollConnect, pollFailover := polls.measureCosts(services, polls.poll)
		b.ReportMetric(connect.Seconds()/pollConnect.Seconds(), "connect/"+encoding+"-polls")
		b.ReportMetric(failover.Seconds()/pollFailover.Seconds(), "failover/"+encoding+"-polls")
	}
}

type fleet struct {
	b               *testing.B
	server          *measured
	token, encoding string
	wait            time.Duration // of a long poll
	client          *http.Client
	topics          []string
	updates         atomic.Int64 // first responses and changes, of all services
}

func newFleet(b *testing.B, encoding string) *fleet {
	f := newEmptyFleet(b, encoding)
	for i := range fleetTopics {
		f.topics = append(f.topics, fmt.Sprint("Topic", i))
	}
	for broker := range 8 {
		f.register(broker, f.topics, 8)
	}
	return f
}

func newEmptyFleet(b *testing.B, encoding string) *fleet {
	home := b.TempDir()
	f := &fleet{b: b, encoding: encoding, wait: fleetWait, server: startMeasured(b, asFingerpost, home, "GOMEMLIMIT=460MiB")}
	token, err := os.ReadFile(filepath.Join((&program{dir: home}).dataDir(), "admin-token"))
	if err != nil {
		b.Fatal(err)
	}
	f.token = strings.TrimSpace(string(token))
	f.client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 2000, ReadBufferSize: 64 << 10}}
	b.Cleanup(f.client.CloseIdleConnections)
	b.ReportMetric(0, "ns/op") // hides the wall time
	return f
}

// send passes a successful response to read, which may be nil.
func (f *fleet) send(method, path, etag, body string, read func(*http.Response)) {
	ctx := f.b.Context()
	req, _ := http.NewRequestWithContext(ctx, method, "http://"+f.server.addr+"/api/v1/"+path, strings.NewReader(body))
	req.Header = http.Header{
		"Authorization": {"Bearer " + f.token}, "Content-Type": {"application/json"}, "Accept-Encoding": {f.encoding}, "If-None-Match": {etag},
	}
	resp, err := f.client.Do(req)
	if err != nil {
		if ctx.Err() == nil {
			f.b.Error(err)
		}
		return
	}
	defer resp.Body.Close()
	if resp.StatusCode >= http.StatusBadRequest {
		f.b.Errorf("%s %.30s: %s", method, path, resp.Status)
	} else if read != nil {
		read(resp)
	}
	_, _ = io.Copy(io.Discard, resp.Body)
}

func (f *fleet) register(broker int, topics []string, queues int) {
	config := fmt.Sprintf(`":{"readQueueNums":%d,"writeQueueNums":%d}`, queues, queues)
	body := fmt.Sprintf(`{"clusterName":"C","brokerAddr":"127.0.0.1:%d","heartbeatTimeoutMillis":600000,"topicConfigTable":{"%s}}`,
		20911+broker, strings.Join(topics, config+`,"`)+config)
	f.send("PUT", fmt.Sprintf("brokers/broker-%d/members/0", broker), "", body, nil)
}

// costOfLookup returns the CPU time of one of many lookups in a row.
func (f *fleet) costOfLookup() time.Duration {
	const lookups = 10 * fleetTopics
	before := f.server.cpuTime(f.b)
	for i := range lookups {
		f.send("GET", "topics/"+f.topics[i%fleetTopics]+"/route", "", "", nil)
	}
	return (f.server.cpuTime(f.b) - before) / lookups
}

// start starts the services, spread over the time of one poll.
func (f *fleet) start(services int, follow func(ctx context.Context, topics []string)) {
	var running sync.WaitGroup
	f.b.Cleanup(running.Wait)
	random := rand.New(rand.NewPCG(1, 1))
	for range services {
		var topics []string
		for _, i := range random.Perm(fleetTopics)[:followedTopics] {
			topics = append(topics, f.topics[i])
		}
		running.Go(func() { follow(f.b.Context(), topics) })
		time.Sleep(fleetWait / time.Duration(services))
	}
	f.awaitUpdates(services, func() {})
}

func (f *fleet) poll(ctx context.Context, topics []string) {
	f.pollPath(ctx, fmt.Sprintf("routes?wait=%s&topic=%s", f.wait, strings.Join(topics, "&topic=")))
}

func (f *fleet) pollPath(ctx context.Context, path string) {
	for etag := ""; ctx.Err() == nil && !f.b.Failed(); {
		known := etag
		f.send("GET", path, known, "", func(resp *http.Response) { etag = resp.Header.Get("Etag") })
		if etag != known {
			f.updates.Add(1)
		}
	}
}

// stream follows as many topics as a filter may have.
func (f *fleet) stream(_ context.Context, topics []string) {
	f.send("GET", "watch?format=ndjson&topic="+strings.Join(topics[:100], "&topic="), "", "", func(resp *http.Response) {
		for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
			if !strings.Contains(lines.Text(), `"event":"bookmark"`) {
				f.updates.Add(1)
			}
		}
	})
}

// subscribe follows the topics on a websocket, with two subscriptions because a filter may have only 100 names.
func (f *fleet) subscribe(ctx context.Context, topics []string) {
	options := &websocket.DialOptions{Subprotocols: []string{api.FeedProtocol}, HTTPHeader: http.Header{"Authorization": {"Bearer " + f.token}}}
	conn, _, err := websocket.Dial(ctx, "ws://"+f.server.addr+"/ws", options)
	if err != nil {
		f.b.Error(err)
		return
	}
	defer func() { _ = conn.CloseNow() }()
	conn.SetReadLimit(1 << 20)
	for id, names := range map[string][]string{"s1": topics[:100], "s2": topics[100:]} {
		if err := wsjson.Write(ctx, conn, api.FeedRequest{Op: api.FeedSubscribe, ID: id, Topics: names, Snapshot: true}); err != nil {
			f.b.Error(err)
		}
	}
	for updates := 0; ; {
		_, message, err := conn.Read(ctx)
		if err != nil {
			if ctx.Err() == nil {
				f.b.Error(err)
			}
			return
		}
		has := func(text string) bool { return bytes.Contains(message, []byte(text)) }
		if isUpdate := has(`"id":"s`) && (has(`"last":true`) || has(`"op":"changes"`)); isUpdate {
			if updates++; updates%2 == 0 {
				f.updates.Add(1)
			}
		}
	}
}

// measureCosts returns the server's CPU time until all services have their routes, and then for a broker's removal.
func (f *fleet) measureCosts(services int, follow func(ctx context.Context, topics []string)) (connect, failover time.Duration) {
	atStart := f.server.cpuTime(f.b)
	f.start(services, follow)
	whenConnected := f.server.cpuTime(f.b)
	f.updates.Store(0)
	f.send("DELETE", "brokers/broker-0/members/0", "", "", nil)
	f.awaitUpdates(services, func() {})
	return whenConnected - atStart, f.server.cpuTime(f.b) - whenConnected
}

func (f *fleet) awaitUpdates(count int, meanwhile func()) {
	for began := time.Now(); f.updates.Load() < int64(count); time.Sleep(10 * time.Millisecond) {
		if f.b.Failed() || time.Since(began) > time.Minute {
			f.b.Fatalf("%d of %d services have their routes", f.updates.Load(), count)
		}
		meanwhile()
	}
}

// cpuShare returns the server's share of a core in a period that begins with a change.
func (f *fleet) cpuShare(period time.Duration, change func()) float64 {
	before, end := f.server.cpuTime(f.b), time.After(period)
	change()
	<-end
	return (f.server.cpuTime(f.b) - before).Seconds() / period.Seconds()
}

// measureLoad returns the server's share of a core at rest, and with one unrelated change a second. The two take
// turns, so that the load of the machine affects both.
func (f *fleet) measureLoad() (atRest, withChanges float64) {
	const seconds = 20
	for i := range seconds {
		atRest += f.cpuShare(time.Second, func() {}) / seconds
		withChanges += f.cpuShare(time.Second, func() { f.register(8, []string{"Unrelated"}, 1+i) }) / seconds
	}
	f.b.ReportMetric(100*atRest, "%cpu-rest")
	f.b.ReportMetric(100*withChanges, "%cpu-changes")
	return atRest, withChanges
}

// measureFailover removes a broker. It reports when the last service has its new routes, and the longest time for a
// heartbeat and a remoting lookup meanwhile.
func (f *fleet) measureFailover(services int) {
	client, err := nstest.Dial(f.server.remoting, wire.JSONHeader)
	if err != nil {
		f.b.Fatal(err)
	}
	defer client.Close()
	f.updates.Store(0)
	began, slowest := time.Now(), time.Duration(0)
	var removing sync.WaitGroup
	defer removing.Wait()
	removing.Go(func() { f.send("DELETE", "brokers/broker-0/members/0", "", "", nil) })
	f.awaitUpdates(services, func() {
		asked := time.Now()
		f.send("POST", "brokers/broker-1/members/0/heartbeat", "", "", nil)
		if _, err := nstest.Must(client.Call(wire.GetRouteInfoByTopic, wire.Fields{{Name: wire.FieldTopic, Value: f.topics[0]}}, nil)); err != nil {
			f.b.Error(err)
		}
		slowest = max(slowest, time.Since(asked))
	})
	f.b.ReportMetric(time.Since(began).Seconds(), "failover-s")
	f.b.ReportMetric(slowest.Seconds(), "others-s")
}
