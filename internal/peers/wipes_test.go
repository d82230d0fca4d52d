package peers_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/peers"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func TestPartialWipesCountOnlyServersWithTheMaster(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "a:1", "b:1")
		s.register(slaveA, all...)
		s.register(brokerB, all...)
		w := s.watch("a:1", nil)
		go w.WatchWipes(t.Context())
		want := func(after time.Duration, wipes string) {
			t.Helper()
			time.Sleep(after)
			synctest.Wait()
			if got := fmt.Sprintf("%q", w.PartialWipes()); got != wipes {
				t.Errorf("the partial wipes are %s, want %s", got, wipes)
			}
		}
		wipe := func(addr string) { s.nodes[addr].reg.WipeWritePerm(brokerA.name, registry.Cause{}) }
		want(0, "[]")
		want(3*time.Second, "[]")
		if n := s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic); n > 0 {
			t.Errorf("%d lookups on a peer with the same topics, want 0", n)
		}
		wipe("a:1")
		want(3*time.Second, `[{"broker-a" [""] ["b:1"]}]`)
		wipe("b:1")
		s.register(brokerC, all...)
		want(3*time.Second, `[{"broker-a" [""] ["b:1"]}]`) // unrelated registry changes trigger no check
		want(15*time.Second, "[]")
	})
}

func TestMirrorShowsThePartialWipeOfAFanOutSoon(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, all...)
		w := s.watch("a:1", func(o *peers.Options) { o.IsMirror = true })
		go w.WatchWipes(t.Context())
		time.Sleep(2 * time.Second)
		s.nodes["c:1"].change(func(n *node) { n.down = true })
		w.FanOut(t.Context(), wipeOf(brokerA.name))
		s.nodes["c:1"].change(func(n *node) { n.down = false })
		time.Sleep(2 * time.Second)
		if got := fmt.Sprintf("%q", w.PartialWipes()); got != `[{"broker-a" ["b:1"] ["c:1"]}]` {
			t.Errorf("the partial wipes are %s, want broker-a wiped on b:1 and writable on c:1", got)
		}
	})
}
