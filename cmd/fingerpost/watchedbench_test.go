//go:build unix

package main

import (
	"bytes"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/coder/websocket"

	"fingerpost/internal/testing/clustergen"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// BenchmarkWatchedLargeCluster measures the node's CPU time when one of 200 brokers leaves or returns, first alone and
// then watched by three dashboards, five programs that poll clusters, and 100 long polls of cluster-info. Run it with
// -benchtime 1x.
func BenchmarkWatchedLargeCluster(b *testing.B) {
	for _, shape := range clustergen.Shapes {
		b.Run(string(shape), func(b *testing.B) { benchmarkWatched(b, shape) })
	}
}

func benchmarkWatched(b *testing.B, shape clustergen.Shape) {
	const dashboards, pollers, followers = 3, 5, 100
	f := newEmptyFleet(b, "gzip")
	restarting := f.registerLargeCluster(shape)[:5]
	alone := f.costOfBrokerEvent(restarting, 0)

	var running sync.WaitGroup
	b.Cleanup(running.Wait)
	for range dashboards {
		running.Go(f.showDashboard)
	}
	for range pollers {
		running.Go(f.pollClusters)
	}
	for range followers {
		running.Go(func() { f.pollPath(b.Context(), "cluster-info?wait=30s") })
	}
	f.awaitUpdates(dashboards+followers, func() {})
	watched := f.costOfBrokerEvent(restarting, dashboards+followers)

	b.ReportMetric(1000*alone.Seconds(), "alone-cpu-ms")
	b.ReportMetric(1000*watched.Seconds(), "watched-cpu-ms")
	b.ReportMetric(watched.Seconds()/alone.Seconds(), "watched/alone")
}

// registerLargeCluster registers ten clusters, each of 20 brokers with 2,000 topics.
func (f *fleet) registerLargeCluster(shape clustergen.Shape) (brokers []*nstest.Broker) {
	for cluster := range uint64(10) {
		spec := clustergen.Spec{Shape: shape, Sets: 20, TopicsPerSet: fleetTopics, Seed: cluster}
		for _, topics := range spec.Generate().Sets {
			names := nstest.BrokerConfig{Cluster: fmt.Sprint("cluster-", cluster), Name: fmt.Sprint("broker-", len(brokers))}
			broker := nstest.StartBroker(f.b, f.server.remoting, names)
			broker.Body.Topics = topics
			if _, err := nstest.Must(broker.Register()); err != nil {
				f.b.Fatal(err)
			}
			brokers = append(brokers, broker)
		}
	}
	return brokers
}

// costOfBrokerEvent restarts the brokers in turn. It returns the mean CPU time of the two seconds after each event, or
// until all watchers have seen it.
func (f *fleet) costOfBrokerEvent(brokers []*nstest.Broker, watchers int) time.Duration {
	before := f.server.cpuTime(f.b)
	for _, broker := range brokers {
		for _, event := range []func() (*wire.Command, error){broker.Unregister, broker.Register} {
			f.updates.Store(0)
			if _, err := nstest.Must(event()); err != nil {
				f.b.Fatal(err)
			}
			time.Sleep(2 * time.Second)
			f.awaitUpdates(watchers, func() {})
		}
	}
	return (f.server.cpuTime(f.b) - before) / time.Duration(2*len(brokers))
}

func (f *fleet) pollClusters() {
	for f.b.Context().Err() == nil {
		f.send("GET", "clusters", "", "", nil)
		time.Sleep(250 * time.Millisecond)
	}
}

// showDashboard sends the requests of an open overview.
func (f *fleet) showDashboard() {
	ctx, options := f.b.Context(), &websocket.DialOptions{CompressionMode: websocket.CompressionContextTakeover}
	conn, _, err := websocket.Dial(ctx, "ws://"+f.server.addr+"/ws?dashboard", options)
	if err != nil {
		f.b.Error(err)
		return
	}
	defer func() { _ = conn.CloseNow() }()
	conn.SetReadLimit(1 << 20)
	for etag := ""; err == nil; {
		var message []byte
		_, message, err = conn.Read(ctx)
		has := func(text string) bool { return bytes.Contains(message, []byte(text)) }
		if has(`"last":true`) {
			f.updates.Add(1)
		}
		if has(`"truncated":true`) {
			err = conn.Write(ctx, websocket.MessageText, []byte("again"))
		}
		if has(`"op":"changes"`) || has(`"op":"bookmark"`) {
			f.send("GET", "overview", etag, "", func(resp *http.Response) { etag = resp.Header.Get("Etag") })
		}
	}
	if ctx.Err() == nil {
		f.b.Error(err)
	}
}
