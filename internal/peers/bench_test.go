package peers_test

import (
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/remoting/wire"
)

// phaseDuration is how long each load lasts.
const phaseDuration = 3 * time.Second

// BenchmarkBehind compares the lookups per second of a node that relays a peer's routes and a node that serves its own,
// over loopback, with 2,000 topics on four brokers and 2 ms of latency to the peer. A Java peer reports no revision, so
// its responses are cached for only a second. Run it with -benchtime 1x.
func BenchmarkBehind(b *testing.B) {
	for _, kind := range []string{"fingerpost", "java"} {
		b.Run("peer="+kind, func(b *testing.B) {
			topics := numberedNames(2000)
			s := newBenchSet(b, topics)
			s.nodes["b:1"].java = kind == "java"
			behind := s.watch("a:1", s.distantPeer)
			caughtUp := s.watch("c:1", s.distantPeer)
			behindAddr, caughtUpAddr := s.listen("a:1"), s.listen("c:1")
			time.Sleep(2 * poll)
			if !behind.Behind() || caughtUp.Behind() {
				b.Fatal("the wrong node is behind, want only the node without brokers to be behind")
			}
			var own, relayed float64
			for b.Loop() {
				own, relayed = lookUp(b, caughtUpAddr, topics), lookUp(b, behindAddr, topics)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(own, "not-behind/s")
			b.ReportMetric(relayed, "behind/s")
			b.ReportMetric(relayed/own, "behind/not-behind")
		})
	}
}

// BenchmarkOverload measures how many routes a node relays per second, first at the peer's capacity and then under ten
// times that load. No topic is looked up twice, so the cache has no effect.
func BenchmarkOverload(b *testing.B) {
	topics := numberedNames(50_000)
	s := newBenchSet(b, topics)
	s.nodes["b:1"].lookupTime = time.Millisecond
	var capacity, overloaded float64
	for b.Loop() {
		capacity = relayAtCapacity(s.watch("a:1", s.distantPeer), topics)
		perSecond := int(10 * capacity)
		overloaded = relayAtRate(b, s.watch("a:1", s.distantPeer), topics[:perSecond*int(phaseDuration/time.Second)], perSecond)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(capacity, "capacity/s")
	b.ReportMetric(overloaded, "at-10x/s")
	b.ReportMetric(overloaded/capacity, "at-10x/capacity")
}

// newBenchSet returns an empty node a:1, and the nodes b:1 and c:1 with four brokers.
func newBenchSet(b *testing.B, topics []string) *nodeSet {
	s := newSet(b, all...)
	s.relaysRoutes = true
	for i := range 4 {
		s.register(broker{name: fmt.Sprint("broker-", i), addr: fmt.Sprint("127.0.0.1:", i+1), topics: topics}, "b:1", "c:1")
	}
	return s
}

// distantPeer makes b:1 the only peer, with responses that arrive after 2 ms. Comparisons ask for few routes.
func (s *nodeSet) distantPeer(o *peers.Options) {
	o.Addrs, o.RoutesPerSecond = []string{"b:1"}, 1
	s.nodes["b:1"].change(func(n *node) { n.distance = 2 * time.Millisecond })
}

// listen makes a node serve a port on loopback too, and returns its address.
func (s *nodeSet) listen(node string) string {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	go func() { _ = s.nodes[node].srv.Serve(ln) }()
	return ln.Addr().String()
}

// lookUp returns the routes per second that 64 clients get, each with one request at a time.
func lookUp(b *testing.B, addr string, topics []string) float64 {
	const clients = 64
	return perSecondOf(clients, func(client int, keepGoing func() bool) {
		c, err := nsclient.Dial(b.Context(), addr, nsclient.Options{})
		if err != nil {
			b.Error(err)
			return
		}
		defer func() { _ = c.Close() }()
		for i := client * len(topics) / clients; ; i++ {
			if _, err := c.Call(b.Context(), wire.GetRouteInfoByTopic, nsclient.RouteFields(topics[i%len(topics)], ""), nil); err != nil {
				b.Error(err)
				return
			}
			if !keepGoing() {
				return
			}
		}
	})
}

// relayAtCapacity returns the routes relayed per second with so few callers that no lookup is refused as busy.
func relayAtCapacity(w *peers.Watcher, topics []string) float64 {
	time.Sleep(2 * poll)
	var next atomic.Int64
	return perSecondOf(32, func(_ int, keepGoing func() bool) {
		for {
			route, _ := w.Route(peers.Query{Topic: topics[next.Add(1)]})
			if route == nil || !keepGoing() {
				return
			}
		}
	})
}

// perSecondOf runs workers and returns their successes per second. A worker calls keepGoing() after each success, and stops
// when the result is false.
func perSecondOf(workers int, work func(worker int, keepGoing func() bool)) float64 {
	var successes atomic.Int64
	var wg sync.WaitGroup
	began := time.Now()
	keepGoing := func() bool {
		successes.Add(1)
		return time.Since(began) < phaseDuration
	}
	for i := range workers {
		wg.Go(func() { work(i, keepGoing) })
	}
	wg.Wait()
	return float64(successes.Load()) / time.Since(began).Seconds()
}

// relayAtRate looks up each topic at a rate, and returns the routes per second until the last answer.
func relayAtRate(b *testing.B, w *peers.Watcher, topics []string, perSecond int) float64 {
	time.Sleep(2 * poll)
	var routes, failures atomic.Int64
	var wg sync.WaitGroup
	began := time.Now()
	for i, topic := range topics {
		time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / time.Duration(perSecond))))
		wg.Go(func() {
			if route, err := w.Route(peers.Query{Topic: topic}); route != nil {
				routes.Add(1)
			} else if !errors.Is(err, peers.ErrBusy) {
				failures.Add(1)
			}
		})
	}
	if wg.Wait(); failures.Load() > 0 {
		b.Errorf("%d lookups were neither answered nor shed, want 0", failures.Load())
	}
	return float64(routes.Load()) / time.Since(began).Seconds()
}
