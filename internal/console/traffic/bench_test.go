package traffic

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/registry"
)

const (
	benchBrokers, benchTopics, benchQueues = 300, 1000, 8
	benchLag                               = 50 // in each queue
)

// BenchmarkLargeCluster reads 300 brokers with 1,000 topics of eight queues. All topics have traffic,
// and each has a group that lags in all queues. An operation is what a scrape reads.
//
// The first readings take a minute or more, because a broker gets 50 requests a second. live-MB is the
// heap in use, sys-MB all that the process has ever taken from the system, so the larger case is last.
func BenchmarkLargeCluster(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(15)) // as in fingerpost console
	b.Run("rocketmq", func(b *testing.B) { benchmarkScrape(b, Options{}) })
	b.Run("exporter", func(b *testing.B) { benchmarkScrape(b, Options{Sizes: true}) })
}

func benchmarkScrape(b *testing.B, o Options) {
	b.Helper()
	groups := make(map[string]string)
	for i := range benchTopics {
		groups[fmt.Sprint("topic-", i)] = fmt.Sprint("group-", i)
	}
	o.Registry = largeRegistry(b, groups)
	o.Connect = func(string) Broker { return &busyBroker{groups: groups} }
	w := New(o)
	ctx, cancel := context.WithCancel(b.Context())
	var running sync.WaitGroup
	running.Go(func() { w.Run(ctx) })
	defer running.Wait()
	defer cancel()

	isUnread := func(f Figures) bool { return lacksRates(w, f.Broker) }
	for slices.ContainsFunc(w.Figures(ctx), isUnread) {
		time.Sleep(roundInterval)
	}
	for b.Loop() {
		figures, all := w.Figures(ctx), w.Groups(ctx, nil)
		if len(figures) != benchBrokers || all[0].Lag != benchBrokers*benchQueues*benchLag {
			b.Fatalf("got %d brokers and %+v", len(figures), all[0])
		}
	}
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	b.ReportMetric(float64(m.HeapAlloc)/1e6, "live-MB")
	b.ReportMetric(float64(m.Sys)/1e6, "sys-MB")
}

// lacksRates reports whether a topic of the broker has not been read twice. Figures cannot tell,
// because they omit the rates of stale topics.
func lacksRates(w *Watcher, broker string) bool {
	w.mu.Lock()
	m := w.masters[broker]
	w.mu.Unlock()
	m.mu.Lock()
	defer m.mu.Unlock()
	withRate := 0
	for _, r := range m.topics {
		if r.in > 0 {
			withRate++
		}
	}
	return withRate < benchTopics
}

func largeRegistry(b *testing.B, groups map[string]string) *registry.Registry {
	b.Helper()
	topics := registry.Topics{}
	for name := range groups {
		topics.Add(name, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: benchQueues, WriteQueues: benchQueues, Perm: 6}})
	}
	reg := registry.New(registry.Options{})
	for i := range benchBrokers {
		name := fmt.Sprint("broker-", i)
		info := registry.MemberInfo{Cluster: "c", Name: name, Addr: name + ":10911", Timeout: time.Hour}
		if _, err := reg.Register(registry.Registration{MemberInfo: info, Topics: topics}, nil, registry.Cause{}); err != nil {
			b.Fatal(err)
		}
	}
	return reg
}

// busyBroker computes its responses, so it takes no memory and shares no lock with other brokers.
// Waiting for one would count as a slow response, after which the watcher backs off.
type busyBroker struct {
	Broker                   // for the requests about stuck queues and resets, which do not occur
	groups map[string]string // by topic
	offset int64             // of all groups in all queues
}

func (*busyBroker) respond() { time.Sleep(time.Second / 50) }

func (f *busyBroker) Positions(context.Context) (brokers.Positions, error) {
	f.respond()
	f.offset += 100
	all := brokers.Positions{}
	for topic, group := range f.groups {
		queues := make([]brokers.Position, benchQueues)
		for i := range queues {
			queues[i] = brokers.Position{QueueID: int32(i), Next: f.offset}
		}
		all[topic] = []brokers.GroupPositions{{Group: group, Queues: queues}}
	}
	return all, nil
}

func (f *busyBroker) AllEnds(context.Context, string, int32) ([]brokers.QueueEnds, error) {
	f.respond()
	ends := make([]brokers.QueueEnds, benchQueues)
	for i := range ends {
		ends[i] = brokers.QueueEnds{QueueID: int32(i), Max: f.offset + benchLag}
	}
	return ends, nil
}

func (f *busyBroker) Runtime(context.Context) (*brokers.Runtime, error) {
	f.respond()
	return &brokers.Runtime{Version: "5.5.0"}, nil
}

func (f *busyBroker) Delay(context.Context, string, string) (time.Duration, error) {
	f.respond()
	return time.Second, nil
}

func (f *busyBroker) Connections(context.Context, string) (*brokers.Connections, error) {
	f.respond()
	return &brokers.Connections{Clients: []brokers.Client{javaClient("c1", "10.0.0.9:5")}}, nil
}

func (f *busyBroker) LastMinute(context.Context, string, string) (brokers.Minute, error) {
	f.respond()
	return brokers.Minute{Sum: 60, PerSecond: 1}, nil
}

func (f *busyBroker) Producers(context.Context) (brokers.Producers, error) {
	f.respond()
	return brokers.Producers{"producers": 1}, nil
}

func (*busyBroker) Close() {}
