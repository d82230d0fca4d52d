package peers_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// client connects to a node as a producer does.
func (s *nodeSet) client(addr string) *nsclient.Client {
	s.t.Helper()
	c, err := nsclient.Dial(s.t.Context(), addr, nsclient.Options{Dial: s.dial})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = c.Close() })
	return c
}

// wantRoute looks up a topic and compares the addresses in its route; "" stands for TOPIC_NOT_EXIST.
func wantRoute(t *testing.T, c *nsclient.Client, topic, want string) {
	t.Helper()
	route, err := c.Route(t.Context(), topic)
	if err != nil && !nsclient.Is(err, wire.TopicNotExist) {
		t.Fatalf("lookup of %s: %v, want a route or TOPIC_NOT_EXIST", topic, err)
	}
	var got []string
	if err == nil {
		got = addresses(route.Brokers)
	}
	if strings.Join(got, " ") != want {
		t.Errorf("the route of %s has %q, want %q", topic, got, want)
	}
}

func wantBusy(t *testing.T, c *nsclient.Client, topic string) {
	t.Helper()
	if _, err := c.Route(t.Context(), topic); !nsclient.Is(err, wire.SystemBusy) {
		t.Errorf("the lookup of %s returns %v, want the code for a busy server", topic, err)
	}
}

func wantBrokers(t *testing.T, c *nsclient.Client, want string) {
	t.Helper()
	info, err := c.ClusterInfo(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(addresses(info.Brokers), " "); got != want {
		t.Errorf("the cluster info has %q, want %q", got, want)
	}
}

func addresses(brokers []wire.BrokerData) (out []string) {
	for _, b := range brokers {
		for _, a := range b.Addrs {
			out = append(out, a.Addr)
		}
	}
	return out
}

func (s *nodeSet) remove(b broker, from ...string) {
	s.t.Helper()
	for _, addr := range from {
		if _, err := s.nodes[addr].reg.Remove(b.name, b.id, registry.Claim{Force: true}, registry.Cause{}); err != nil {
			s.t.Fatal(err)
		}
	}
}

// freeze makes a node accept connections and never respond.
func (s *nodeSet) freeze(addr string) {
	s.nodes[addr].change(func(n *node) { n.fakeServer = func(c net.Conn) { _, _ = io.Copy(io.Discard, c) } })
	s.nodes[addr].stop()
}

const bothAddrs = "10.0.0.1:10911 10.0.0.2:10911"

func TestEmptyNodeAnswersFromThePeerWithTheMostBrokers(t *testing.T) {
	for _, java := range []bool{false, true} {
		t.Run(fmt.Sprintf("java=%v", java), func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.nodes["c:1"].java = java
				s.register(brokerA, "b:1", "c:1")
				s.register(brokerB, "c:1")
				w := s.watch("a:1", nil)
				c := s.client("a:1")
				wantRoute(t, c, "A", brokerA.addr) // before any peer has been polled
				synctest.Wait()
				wantRoute(t, c, "Both", bothAddrs)
				wantRoute(t, c, "Unknown", "")
				wantBrokers(t, c, bothAddrs)
				if addr, members := w.RouteSource(); addr != "c:1" || members != 2 {
					t.Errorf("ahead: %s with %d, want c:1 with 2", addr, members)
				}
				if n := s.nodes["a:1"].reg.Snapshot().TopicCount(); n != 0 {
					t.Errorf("%d topics were copied, want 0", n)
				}

				s.register(brokerA, "a:1")
				wantRoute(t, c, "Both", bothAddrs)
				s.register(brokerB, "a:1")
				s.nodes["c:1"].takeRequestCount(wire.GetRouteInfoByTopic)
				wantRoute(t, c, "Both", bothAddrs)
				if n := s.nodes["c:1"].takeRequestCount(wire.GetRouteInfoByTopic); n > 0 || w.Behind() {
					t.Errorf("after catching up: %d routes fetched, Behind() = %v, want 0 and false", n, w.Behind())
				}
			})
		})
	}
}

func TestNodeThatLosesAllBrokersIsBehindAtOnce(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "a:1", "b:1")
		s.register(brokerB, "a:1", "b:1")
		w := s.watch("a:1", nil)
		time.Sleep(5 * time.Minute)
		c := s.client("a:1")
		s.remove(brokerB, "a:1")
		wantRoute(t, c, "Both", brokerA.addr)
		s.remove(brokerA, "a:1")
		wantRoute(t, c, "Both", bothAddrs)
		if err := w.CheckCaughtUp(); err != nil {
			t.Errorf("CaughtUp() = %v, want nil so that brokers can still reach the server", err)
		}

		s.register(brokerA, "a:1")
		wantRoute(t, c, "B", brokerB.addr) // relaying continues after the first broker has registered again
		time.Sleep(time.Minute)
		wantRoute(t, c, "B", "") // relaying ends after the warm-up, even if a broker never registers again

		s.remove(brokerA, "a:1", "b:1")
		s.remove(brokerB, "b:1")
		time.Sleep(2 * time.Second)
		if w.Behind() {
			t.Error("Behind() = true, want false when the peers have no brokers")
		}
	})
}

func TestPeersThatWereEmptyAreKnownToHaveBrokers(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.watch("a:1", nil)
		time.Sleep(1500 * time.Millisecond)
		s.register(brokerA, "a:1", "b:1")
		time.Sleep(time.Second)
		s.remove(brokerA, "a:1")
		wantRoute(t, s.client("a:1"), "A", brokerA.addr)
	})
}

func TestPeerThatSuppliesRoutesIsNotReportedUnreachable(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		s.nodes["b:1"].change(func(n *node) { n.down = true })
		w := s.watch("a:1", nil)
		time.Sleep(1500 * time.Millisecond)
		s.nodes["b:1"].change(func(n *node) { n.down = false })
		time.Sleep(time.Second)
		if addr, _ := w.RouteSource(); addr != "b:1" || w.Report(addr).State != peers.Reachable {
			t.Errorf("routes come from %q; the peers are %+v, want b:1 as a reachable source", addr, w.List())
		}
	})
}

func TestDifferencesEndWhenTheNodeHasCaughtUp(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1", "c:1")
		w := s.watch("a:1", nil)
		time.Sleep(15 * time.Second)
		if w.CheckAgreement() == nil {
			t.Fatal("Agree() = nil, want an error for the missing broker")
		}
		s.register(brokerA, "a:1")
		time.Sleep(poll)
		if err := w.CheckAgreement(); err != nil {
			t.Errorf("Agree() after the registration = %v, want nil", err)
		}
	})
}

func TestOneHopOnly(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "c:1")
		s.watch("b:1", func(o *peers.Options) { o.Addrs = []string{"c:1"} })
		w := s.watch("a:1", func(o *peers.Options) { o.Addrs = []string{"b:1"} })
		synctest.Wait()
		wantRoute(t, s.client("b:1"), "A", brokerA.addr)
		wantRoute(t, s.client("a:1"), "A", "")
		if w.Behind() {
			t.Error("Behind() = true, want false: the brokers of a peer's peer must not count")
		}

		comparing := s.client("b:1")
		if _, err := comparing.BrokerList(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantRoute(t, comparing, "A", "")

		asBroker := s.client("b:1")
		if _, err := asBroker.Call(t.Context(), wire.GetBrokerMemberGroup, nil, nil); err != nil {
			t.Fatal(err)
		}
		wantRoute(t, asBroker, "A", "")
		wantBrokers(t, asBroker, "")
	})
}

func TestDeadPeersDelayOnlyTheFirstCallers(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "a:1", "b:1", "c:1")
		s.register(brokerB, "b:1")
		w := s.watch("a:1", func(o *peers.Options) { o.MaxWarmUp = new(time.Second) })
		time.Sleep(10 * time.Second)
		s.freeze("b:1")
		s.remove(brokerA, "a:1")
		c := s.client("a:1")
		for _, want := range []time.Duration{time.Second, 0} {
			began := time.Now()
			wantRoute(t, c, "Both", brokerA.addr)
			if took := time.Since(began); took != want {
				t.Errorf("the lookup took %s, want %s", took, want)
			}
		}

		s.freeze("c:1")
		time.Sleep(time.Hour)
		wantBusy(t, s.client("a:1"), "Both")
		if _, err := w.Route(peers.Query{Topic: "Both"}); !errors.Is(err, peers.ErrNoAnswer) {
			t.Errorf("a node that is cut off from brokers and peers returns %v, want ErrNoAnswer", err)
		}
	})
}

func TestOwnRulesApplyToAPeersRoute(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "a:1", "b:1")
		s.register(broker{name: "local", addr: "10.0.0.9:1", topics: []string{"OnlyHere", "X"}}, "a:1")
		s.register(brokerB, "b:1")
		for addr, text := range map[string]string{"a:1": "broker-a/0=mine:1", "b:1": "*=theirs"} {
			rules := s.nodes[addr].reg.Snapshot().Rules()
			rules.AdvertiseAddresses = text
			s.nodes[addr].reg.SetRules(rules, nil, registry.Cause{})
		}
		s.watch("a:1", nil)
		wantRoute(t, s.client("a:1"), "Both", bothAddrs)
		wantRoute(t, s.client("a:1"), "OnlyHere", "10.0.0.9:1")
		outside := s.advertisedClient("a:1")
		wantRoute(t, outside, "Both", "mine:1 10.0.0.2:10911")
		wantBrokers(t, outside, "mine:1 10.0.0.2:10911 10.0.0.9:1")
	})
}

func TestServicesCountForCatchingUpAndComparison(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		bridge := broker{name: "bridge", addr: "10.0.0.5:1", service: true, topics: []string{"S", "T"}}
		s.register(bridge, "b:1")
		w := s.watch("a:1", nil)
		time.Sleep(interval)
		if got := confirmedDifferences(t, w, "b:1"); got != "broker bridge only-there" || w.CheckCaughtUp() == nil {
			t.Errorf("differences %q, CaughtUp() = %v, want broker bridge only-there and an error", got, w.CheckCaughtUp())
		}
		c := s.client("a:1")
		wantRoute(t, c, "S", bridge.addr)
		wantBrokers(t, c, "") // admin tools would time out querying a service

		s.register(bridge, "a:1")
		time.Sleep(maxComparisonGap)
		if got := confirmedDifferences(t, w, "b:1"); got != "" || w.Behind() {
			t.Errorf("differences %q, Behind() = %v, want none and false", got, w.Behind())
		}
		s.nodes["b:1"].change(func(n *node) { n.java = true })
		if got, err := peers.Compare(t.Context(), s.client("a:1"), s.client("b:1"), nil); err != nil || len(got.Differences) > 0 {
			t.Errorf("with a server that lists no services: %+v, %v, want no differences", got, err)
		}
	})
}

func TestSavedBrokerDoesNotCountAsCaughtUp(t *testing.T) {
	for _, changed := range []bool{false, true} {
		t.Run(fmt.Sprintf("changed=%v", changed), func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.register(brokerA, "a:1", "b:1")
				s.restartWarm("a:1")
				grown := brokerA
				grown.topics = []string{"A", "Both", "New"}
				if changed {
					s.register(grown, "b:1")
				}
				w := s.watch("a:1", nil)
				synctest.Wait()
				if !w.Behind() || w.CheckCaughtUp() == nil {
					t.Errorf("behind: %v, caught up: %v, want true and an error", w.Behind(), w.CheckCaughtUp())
				}
				if changed {
					wantRoute(t, s.client("a:1"), "New", brokerA.addr)
				}
				if s.register(grown, "a:1"); w.Behind() || w.CheckCaughtUp() != nil {
					t.Error("still behind after the registration, want caught up")
				}
			})
		})
	}
}

func TestNodeThatWaitsForServiceNeverBeginsToRefuse(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		s.register(brokerB, "b:1")
		reg := s.nodes["a:1"].reg
		rules := reg.Snapshot().Rules()
		rules.NeedWaitForService = true
		reg.SetRules(rules, nil, registry.Cause{})
		s.watch("a:1", nil)
		c := s.client("a:1")
		if _, err := c.Route(t.Context(), "Both"); !nsclient.Is(err, wire.SystemError) {
			t.Errorf("during the wait a lookup returns %v, want SYSTEM_ERROR", err)
		}
		s.register(brokerA, "a:1")
		time.Sleep(rules.WaitForService)
		wantRoute(t, c, "Both", bothAddrs)
	})
}

func TestSuspensionIsFetchedButNoDifference(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1", "c:1")
		s.register(brokerB, "b:1", "c:1")
		s.suspend(brokerB, "b:1")
		s.register(broker{name: "broker-c", addr: "10.0.0.3:1", topics: []string{"C", "D"}}, "c:1") // so that routes are compared
		s.watch("a:1", func(o *peers.Options) { o.Addrs = []string{"b:1"} })
		w := s.watch("c:1", func(o *peers.Options) { o.Addrs = []string{"b:1"} })
		if route, err := s.client("a:1").Route(t.Context(), "Both"); err != nil || route.Queues[1].Perm != registry.PermRead {
			t.Errorf("the route is %+v, %v, want the second broker read-only", route, err)
		}
		time.Sleep(interval)
		if got := confirmedDifferences(t, w, "b:1"); got != "broker broker-c only-here" {
			t.Errorf("found %q, want broker broker-c only-here", got)
		}
	})
}

func TestNameThatAPeerCannotReadIsNotPassedOn(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		w := s.watch("a:1", nil)
		for _, topic := range []string{strings.Repeat("x", 4097), "\xff"} {
			if _, err := w.Route(peers.Query{Topic: topic}); !errors.Is(err, peers.ErrNoRoute) {
				t.Errorf("a name of %d bytes: %v, want ErrNoRoute", len(topic), err)
			}
		}
		if n := s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic); n > 0 {
			t.Errorf("%d lookups, want 0", n)
		}
	})
}

func TestBrokersComeFromAPeerOnlyWhileBehind(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		s.register(broker{name: "bridge", addr: "10.0.0.5:1", service: true}, "b:1")
		w := s.watch("a:1", nil)
		if groups, err := w.BrokerSetsForTools(); len(groups) != 1 || len(w.RouteSourceBrokers()) != 2 {
			t.Errorf("behind: %+v, %v, want 1 of the peer's 2 groups", groups, err)
		}
		s.freeze("b:1")
		synctest.Wait()
		if groups, err := w.BrokerSetsForTools(); groups != nil || !errors.Is(err, peers.ErrNoAnswer) {
			t.Errorf("without the peer: %+v, %v, want nil and ErrNoAnswer", groups, err)
		}
	})
}

func TestWithoutPeersTheRegistryHasEveryAnswer(t *testing.T) {
	var w *peers.Watcher
	route, routeErr := w.Route(peers.Query{Topic: "\xff"})
	groups, groupsErr := w.BrokerSetsForTools()
	if route != nil || groups != nil || errors.Join(routeErr, groupsErr, w.CheckAgreement()) != nil {
		t.Errorf("Route() = %+v, %v; groups = %+v, %v; Agree() = %v; want all nil", route, routeErr, groups, groupsErr, w.CheckAgreement())
	}
	if w.Interval() != 0 || w.PartialWipes() != nil || w.Differences("a:1") != nil || w.RouteSourceBrokers() != nil {
		t.Error("want zero values from Interval, PartialWipes, Differences and RouteSourceBrokers")
	}
	if addr, _ := w.RouteSource(); addr != "" || w.CompareNow(t.Context(), "a:1") == nil {
		t.Error("want no address from Ahead, and an error from Check")
	}
	w.WatchRoutes(t.Context(), func() { t.Error("WatchRoutes reported a change, want none") })
}

func TestWatcherThatDoesNotRunYetBlocksNobodyForLong(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		w := peers.New(peers.Options{Registry: s.nodes["a:1"].reg, Addrs: []string{"b:1"}})
		s.register(brokerB, "a:1")
		wantRouteError(t, w, peers.ErrNoAnswer)
	})
}

func TestMirrorIsComparedButNeverBehind(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		s.register(brokerB, "a:1", "b:1") // an empty mirror has not been read yet
		w := s.watch("a:1", func(o *peers.Options) { o.IsMirror = true })
		time.Sleep(recheck + poll)
		if got := confirmedDifferences(t, w, "b:1"); got != "broker broker-a only-there" || w.MayBeBehind() {
			t.Errorf("differences %q, MayBeBehind() = %v, want broker broker-a only-there and false", got, w.MayBeBehind())
		}
	})
}

func TestCatchingUpRepeatsOnlyComparisonsWithDifferences(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		w := s.watch("a:1", nil)
		time.Sleep(recheck + 2*poll)
		wantNoComparison := func(addr string, change func()) {
			t.Helper()
			before := w.Report(addr)
			change()
			if time.Sleep(2 * poll); w.Report(addr) != before {
				t.Errorf("%s was compared again, want its report unchanged", addr)
			}
		}
		wantNoComparison("b:1", func() { s.register(brokerA.withTopics("New"), "b:1") }) // still behind
		wantNoComparison("c:1", func() { s.register(brokerA, "a:1") })
	})
}

func TestFollowReportsChangesOnlyWhileBehind(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		w := s.watch("a:1", nil)
		time.Sleep(2 * poll) // the first polls are over
		changes := make(chan struct{}, 100)
		go w.WatchRoutes(t.Context(), func() { changes <- struct{}{} })
		want := func(what string, changed bool, change func()) {
			synctest.Wait()
			before := len(changes)
			change()
			time.Sleep(2 * poll)
			if got := len(changes) > before; got != changed {
				t.Errorf("%s: reported is %v, want %v", what, got, changed)
			}
		}
		want("nothing happens", false, func() {})
		want("it catches up", true, func() { s.register(brokerA, "a:1") })
		want("another broker comes", false, func() { s.register(brokerB, "a:1") })
		want("it falls behind", true, func() {
			s.remove(brokerB, "a:1")
			s.remove(brokerA, "a:1")
		})
		want("the peer loses its broker", true, func() { s.remove(brokerA, "b:1") })
		want("the peer gets one", true, func() { s.register(brokerC, "b:1") })
	})
}
