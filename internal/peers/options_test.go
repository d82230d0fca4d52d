package peers_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/peers"
	"fingerpost/registry"
)

func TestCheckComparesAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSet(t, "a:1", "b:1")
		w := s.watch("a:1", nil)
		synctest.Wait()
		s.register(broker{name: "x", addr: "10.0.0.1:1", topics: []string{"A", "B"}}, "a:1")
		for range 2 { // an immediate second check must not confirm a difference: a registration may be in progress
			if err := w.CompareNow(t.Context(), "b:1"); err != nil || w.Report("b:1").Pending != 1 {
				t.Fatalf("Check() = %v, report %+v, want nil and 1 pending difference", err, w.Report("b:1"))
			}
		}
		time.Sleep(11 * time.Second)
		if items := w.Report("b:1").Items; len(items) != 1 || items[0].TopicCount != 2 {
			t.Errorf("differences: %+v, want one with 2 topics", items)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		stopped := peers.New(peers.Options{Registry: s.nodes["a:1"].reg, Addrs: []string{"b:1"}})
		if err := stopped.CompareNow(ctx, "b:1"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("without Run: %v, want DeadlineExceeded", err)
		}
	})
}

func TestRoutesPerSecond(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSet(t, "a:1", "b:1")
		s.nodes["b:1"].change(func(n *node) { n.java = true })
		s.register(broker{name: "x", addr: "10.0.0.1:1", topics: []string{"A", "B", "C", "D"}}, "a:1", "b:1")
		w := s.watch("a:1", func(o *peers.Options) { o.RoutesPerSecond = 2 })
		time.Sleep(3 * time.Second)
		r := w.Report("b:1")
		if r.TookMillis != 2000 || r.RoutesAsked != 4 || r.RoutesTotal != 4 || r.RoutesCheckedAt == nil || r.ClusterCount != 1 {
			t.Errorf("got %+v, want 4 of 4 routes checked in 2000 ms, and 1 cluster", r.Peer)
		}
	})
}

func TestWarmUp(t *testing.T) {
	t.Parallel()
	for _, warmUp := range []time.Duration{0, 5 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			s := newSet(t, "a:1", "b:1")
			s.register(brokerA, "b:1")
			began := time.Now()
			w := s.watch("a:1", func(o *peers.Options) { o.MaxWarmUp = &warmUp })
			for w.CheckCaughtUp() != nil {
				time.Sleep(time.Second)
			}
			if took := time.Since(began); took != warmUp {
				t.Errorf("ready after %s, want %s", took, warmUp)
			}
		})
	}
}

// Release 0.1.0 lists services in its GET_BROKER_CLUSTER_INFO response. Local services count only if the peer lists them.
func TestServicesThatAPeerLists(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSet(t, "a:1", "b:1")
		s.nodes["b:1"].java = true // like release 0.1.0, the peer does not announce that it lists services
		addService := func(name, addr string) {
			member := registry.MemberInfo{Cluster: "c", Name: name, Addr: addr, Timeout: time.Hour, Source: registry.FromREST, Service: true}
			if _, err := s.nodes["a:1"].reg.Register(registry.Registration{MemberInfo: member, Replace: true}, nil, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
		}
		s.register(broker{name: "bridge", addr: "10.0.0.1:1"}, "b:1")
		addService("other", "10.0.0.2:1")
		w := s.watch("a:1", nil)
		synctest.Wait()
		if w.CheckCaughtUp() == nil {
			t.Error("CaughtUp() = nil, want an error: another service must not count for the missing one")
		}
		addService("bridge", "10.0.0.1:1")
		if err := w.CheckCaughtUp(); err != nil {
			t.Error(err)
		}
		time.Sleep(time.Minute)
		if got := confirmedDifferences(t, w, "b:1"); got != "" {
			t.Errorf("differences: %s, want none", got)
		}
	})
}

func TestServiceThatAFingerpostLacksIsADifference(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(broker{name: "bridge", addr: "10.0.0.5:1", service: true}, "a:1")
		w := s.watch("a:1", nil)
		time.Sleep(recheck + poll)
		if got := confirmedDifferences(t, w, "b:1"); got != "broker bridge only-here" {
			t.Errorf("found %q, want broker bridge only-here", got)
		}
	})
}
