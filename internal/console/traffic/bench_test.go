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

// BenchmarkLargeCluster reads 300 brokers with 1,000 topics of eight queues, each with a group that
// lags in all, at 50 requests a second. After that, an operation is a list of groups and the figures
// of a scrape. live-MB is the heap in use, sys-MB all that the process has taken from the system.
func BenchmarkLargeCluster(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(15)) // as in fingerpost console
	const brokerCount, topicCount = 300, 1000
	broker := &fake{positions: brokers.Positions{}, ends: map[string][]brokers.QueueEnds{}, asked: map[string]int{}}
	topics := registry.Topics{}
	for i := range topicCount {
		name := fmt.Sprint("topic-", i)
		topics.Add(name, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 8, WriteQueues: 8, Perm: 6}})
		broker.topic(name, slices.Repeat([]int64{100}, 8)...)
		broker.commit(name, fmt.Sprint("group-", i), slices.Repeat([]int64{50}, 8)...)
	}
	reg := registry.New(registry.Options{})
	for i := range brokerCount {
		name := fmt.Sprint("broker-", i)
		info := registry.MemberInfo{Cluster: "c", Name: name, Addr: name + ":10911", Timeout: time.Hour}
		if _, err := reg.Register(registry.Registration{MemberInfo: info, Topics: topics}, nil, registry.Cause{}); err != nil {
			b.Fatal(err)
		}
	}
	w := New(Options{Registry: reg, Connect: func(string) Broker { return broker }})
	ctx, cancel := context.WithCancel(b.Context())
	var running sync.WaitGroup
	running.Go(func() { w.Run(ctx) })
	defer running.Wait()
	defer cancel()
	for read := 0; read < 2*brokerCount*topicCount; read += broker.count("ends") {
		w.Groups(ctx, nil)
		time.Sleep(followInterval)
	}
	for b.Loop() {
		if groups := w.Groups(ctx, nil); groups[0].Lag != brokerCount*8*50 || len(w.Figures(ctx)) != brokerCount {
			b.Fatalf("got %+v", groups[0])
		}
	}
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	b.ReportMetric(float64(m.HeapAlloc)/1e6, "live-MB")
	b.ReportMetric(float64(m.Sys)/1e6, "sys-MB")
}
