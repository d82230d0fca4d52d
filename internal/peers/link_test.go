package peers_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// numberedNames returns count topic names.
func numberedNames(count int) []string {
	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprint("T", i)
	}
	return names
}

// lookupCounts counts lookups by result.
type lookupCounts struct{ routes, busy, other, late atomic.Int64 }

// lookUpAtRate looks up each topic, at a steady rate and without waiting for earlier answers.
func lookUpAtRate(w *peers.Watcher, topics []string, perSecond int) *lookupCounts {
	var results lookupCounts
	var wg sync.WaitGroup
	for _, topic := range topics {
		wg.Go(func() {
			began := time.Now()
			switch route, err := w.Route(peers.Query{Topic: topic}); {
			case time.Since(began) > 2*time.Second:
				results.late.Add(1)
			case route != nil:
				results.routes.Add(1)
			case errors.Is(err, peers.ErrBusy):
				results.busy.Add(1)
			default:
				results.other.Add(1)
			}
		})
		time.Sleep(time.Second / time.Duration(perSecond))
	}
	wg.Wait()
	return &results
}

func TestOverloadShedsOnlyTheExcess(t *testing.T) {
	const capacity, seconds = 40, 10
	for _, perSecond := range []int{35, 45, 10 * capacity} {
		t.Run(fmt.Sprint(perSecond), func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				topics := numberedNames(perSecond * seconds)
				s.register(brokerA.withTopics(topics...), "b:1")
				s.nodes["b:1"].lookupTime = time.Second / capacity
				w := s.watch("a:1", nil)
				time.Sleep(5 * time.Second)
				s.nodes["b:1"].change(func(n *node) { n.dialCount = 0 })
				got := lookUpAtRate(w, topics, perSecond)
				if want := min(perSecond, capacity) * seconds; got.routes.Load() < int64(want) || got.other.Load()+got.late.Load() > 0 {
					t.Errorf("%d routes, want %d; %d busy, %d late, %d other", got.routes.Load(), want, got.busy.Load(), got.late.Load(), got.other.Load())
				}
				s.nodes["b:1"].change(func(n *node) {
					if n.dialCount > 1 { // a comparison may dial once
						t.Errorf("%d new connections, want at most 1", n.dialCount)
					}
				})
			})
		})
	}
}

func TestShedLookupsGetAnOlderRouteOrBusy(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		topics := numberedNames(2000)
		s.register(brokerA.withTopics(append(numberedNames(2000), "Cached")...), "b:1")
		s.register(brokerB, "a:1", "b:1")
		s.nodes["b:1"].java, s.nodes["b:1"].lookupTime = true, 25*time.Millisecond
		w := s.watch("a:1", nil)
		c := s.client("a:1")
		wantRoute(t, c, "Cached", brokerA.addr)
		wantRoute(t, c, "Unknown", "")
		var wg sync.WaitGroup
		defer wg.Wait()
		wg.Go(func() { lookUpAtRate(w, topics, 400) })
		time.Sleep(2 * time.Second)
		wantRoute(t, c, "Cached", brokerA.addr)
		wantRoute(t, c, "B", brokerB.addr)
		if _, err := c.Route(t.Context(), "Unknown"); !nsclient.Is(err, wire.SystemBusy) {
			t.Errorf("got %v, want the code for a busy server", err)
		}
	})
}

// refuseAsBusy refuses the first request as an overloaded server does, and closes the connection.
func refuseAsBusy(c net.Conn) {
	defer func() { _ = c.Close() }()
	var req wire.Command
	if frame, err := wire.ReadFrame(c, 0); err == nil && req.Decode(frame) == nil {
		out, _ := wire.Response(wire.SystemBusy, req.Opaque).AppendTo(nil, wire.JSONHeader)
		_, _ = c.Write(out)
	}
}

func TestOverloadedOrDeadPeerDoesNotMeanNoRoute(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		w := s.watch("a:1", nil)
		c := s.client("a:1")
		wantRoute(t, c, "A", brokerA.addr)
		s.nodes["b:1"].change(func(n *node) { n.fakeServer = refuseAsBusy })
		s.nodes["b:1"].stop()
		time.Sleep(2 * poll)
		wantBusy(t, c, "A")
		wantRouteError(t, w, peers.ErrBusy)
		s.nodes["b:1"].change(func(n *node) { n.down = true })
		time.Sleep(poll)
		wantBusy(t, c, "A")
		wantRouteError(t, w, peers.ErrNoAnswer)

		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go w.WatchRoutes(ctx, func() { t.Error("WatchRoutes reported a change, want none while the peer keeps failing") })
		time.Sleep(3 * poll)
	})
}

func TestAnswersAreSharedAndReusedUntilThePeerChanges(t *testing.T) {
	for name, c := range map[string]struct {
		java        bool
		mostFetches int
	}{"fingerpost": {mostFetches: 1}, "java": {java: true, mostFetches: 13}} {
		t.Run(name, func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.register(brokerA, "b:1")
				s.nodes["b:1"].java, s.nodes["b:1"].lookupTime = c.java, 100*time.Millisecond
				w := s.watch("a:1", nil)
				time.Sleep(11 * time.Second) // after the comparisons
				s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic)
				got := lookUpAtRate(w, strings.Fields(strings.Repeat("A ", 1000)), 100)
				if n := s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic); n > c.mostFetches || got.routes.Load() != 1000 {
					t.Errorf("%d routes from %d requests, want 1000 from at most %d", got.routes.Load(), n, c.mostFetches)
				}

				var changes atomic.Int32
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				go w.WatchRoutes(ctx, func() { changes.Add(1) })
				time.Sleep(5 * time.Second)
				if n := changes.Swap(0); n > 0 && !c.java {
					t.Errorf("long polls were woken %d times without a change, want 0", n)
				}
				wantRoute(t, s.client("a:1"), "A", brokerA.addr)
				s.register(brokerA.withTopics("New", "Both"), "b:1")
				time.Sleep(time.Second)
				if synctest.Wait(); changes.Load() == 0 {
					t.Error("WatchRoutes reported no change, want at least one")
				}
				wantRoute(t, s.client("a:1"), "A", "")
			})
		})
	}
}

func TestCacheIsBounded(t *testing.T) {
	nstest.Slow(t, "fills the cache")
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		w := s.watch("a:1", nil)
		const count = 8000 // enough topic names to exceed the cache's 32 MiB
		long := strings.Repeat("x", 4000)
		for round, atLeast := range []int{count, count / 20} {
			for _, topic := range numberedNames(count) {
				if _, err := w.Route(peers.Query{Topic: long + topic}); !errors.Is(err, peers.ErrNoRoute) {
					t.Fatalf("Route() = %v, want ErrNoRoute", err)
				}
			}
			if n := s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic); n < atLeast {
				t.Errorf("%d requests in round %d, want at least %d", n, round, atLeast)
			}
		}
	})
}

func TestPeerThatFreezesIsReplacedWithinASecond(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		topics := numberedNames(500)
		s.register(brokerA.withTopics(topics...), "b:1", "c:1")
		w := s.watch("a:1", nil)
		time.Sleep(5 * time.Second)
		s.nodes["b:1"].change(func(n *node) { n.lookupTime = 10 * time.Second })
		if got := lookUpAtRate(w, topics, 100); got.routes.Load() != 500 {
			t.Errorf("%d routes, %d busy, %d late, %d other, want 500 routes",
				got.routes.Load(), got.busy.Load(), got.late.Load(), got.other.Load())
		}
		s.nodes["b:1"].change(func(n *node) { n.lookupTime = 0 })
		time.Sleep(time.Minute)
	})
}

func TestRestartedPeerIsNotTakenForWhatItWas(t *testing.T) {
	inSettledSet(t, func(t *testing.T, s *nodeSet) {
		s.restartWarm("a:1")
		s.register(brokerA.withTopics("New", "Both"), "b:1", "c:1")
		s.watch("a:1", nil)
		c := s.client("a:1")
		wantRoute(t, c, "New", brokerA.addr)
		s.restart("b:1")
		s.restart("c:1")
		for range 3 {
			wantRoute(t, c, "Both", bothAddrs)
			time.Sleep(poll / 2)
		}
	})
}

// writableIn returns the brokers that a client in a zone may write to.
func writableIn(t *testing.T, c *nsclient.Client, zone string) string {
	t.Helper()
	resp, err := c.Call(t.Context(), wire.GetRouteInfoByTopic, nsclient.RouteFields("Both", zone), nil)
	if err != nil {
		t.Fatal(err)
	}
	route, err := wire.DecodeRoute(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, q := range route.Queues {
		if q.Perm&registry.PermWrite != 0 {
			names = append(names, q.Broker)
		}
	}
	return strings.Join(names, " ")
}

func TestRelayedRouteKeepsTheLastWritableMasterOfAZone(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		east, west := brokerA, brokerB
		east.zone, west.zone = "East", "West"
		s.register(east, "b:1")
		s.register(west, "b:1")
		s.suspend(east, "b:1")
		s.watch("a:1", nil)
		c := s.client("a:1")
		for zone, want := range map[string]string{"": "broker-b", "east": "broker-a", "EAST": "broker-a", "West": "broker-b"} {
			if got := writableIn(t, c, zone); got != want {
				t.Errorf("in zone %q, %q are writable, want %q", zone, got, want)
			}
		}
		s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic)
		for _, zone := range numberedNames(100) {
			if got := writableIn(t, c, zone); got != "" {
				t.Errorf("in zone %q, %q are writable, want none", zone, got)
			}
		}
		if n := s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic); n > 0 {
			t.Errorf("zones without brokers caused %d requests, want 0", n)
		}
	})
}

func TestSuspensionDoesNotCountOnABrokerThatIsGone(t *testing.T) {
	inSettledSet(t, func(t *testing.T, s *nodeSet) {
		s.restartWarm("a:1")
		s.remove(brokerA, "b:1", "c:1")
		s.register(brokerB, "a:1")
		s.suspend(brokerB, "a:1")
		s.watch("a:1", nil)
		if got := writableIn(t, s.client("a:1"), ""); got != "broker-b" {
			t.Errorf("%q are writable, want broker-b", got)
		}
	})
}

func TestOwnSuspensionAppliesToAMergedRoute(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		east, west := brokerA, brokerB
		east.zone, west.zone = "East", "West"
		s.register(east, "a:1", "b:1")
		s.register(west, "a:1", "b:1")
		s.suspend(east, "a:1")
		third := brokerC.withTopics("Both") // the peer adds it to the route of every zone, because it has no master
		s.register(third, "b:1")
		s.register(broker{name: third.name, id: 1, addr: "10.0.1.3:10911"}, "b:1")
		s.remove(third, "b:1")
		s.nodes["b:1"].reg.WipeWritePerm(third.name, registry.Cause{})
		s.watch("a:1", nil)
		c := s.client("a:1")
		for zone, want := range map[string]string{"": "broker-b", "East": "broker-a"} {
			if got := writableIn(t, c, zone); got != want {
				t.Errorf("in zone %q, %q are writable, want %q", zone, got, want)
			}
		}
	})
}

func wantRouteError(t *testing.T, w *peers.Watcher, want error) {
	t.Helper()
	if _, err := w.Route(peers.Query{Topic: "A"}); !errors.Is(err, want) {
		t.Errorf("the lookup returns %v, want %v", err, want)
	}
}

func TestPeerThatRefusesLookups(t *testing.T) {
	for code, want := range map[wire.ResponseCode]error{wire.SystemBusy: peers.ErrBusy, wire.SystemError: peers.ErrNoAnswer} {
		t.Run(want.Error(), func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.register(brokerA, "b:1")
				s.nodes["b:1"].refuse(wire.GetRouteInfoByTopic, code)
				wantRouteError(t, s.watch("a:1", nil), want)
			})
		})
	}
}

func TestNodeThatCatchesUpDuringALookupAnswersItself(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		s.nodes["b:1"].lookupTime = 2 * time.Second
		w := s.watch("a:1", nil)
		time.AfterFunc(time.Second/2, func() { s.register(brokerA, "a:1") })
		if route, err := w.Route(peers.Query{Topic: "Unknown"}); route != nil || err != nil {
			t.Errorf("Route() = %+v, %v, want nil, nil", route, err)
		}
	})
}
