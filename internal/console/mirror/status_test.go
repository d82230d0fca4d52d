package mirror_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func TestOnlyNameServerRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, topics := serve(t), system+"T:4:6"
		members := []string{"a/0", "a/1", "b/0"}
		for _, member := range members {
			register(t, member, registry.ActingOff, topics, x)
		}
		b := start(t, x)
		before := state(b.reg)
		nextRound := func(want string, awaited ...string) {
			t.Helper()
			b.wait(5 * time.Second)
			if got := b.NameServers()[0]; got.State != want || !slices.Equal(b.AwaitedBrokers(), awaited) {
				t.Errorf("got %+v awaiting %q, want %s awaiting %q", got, b.AwaitedBrokers(), want, awaited)
			}
			if got := state(b.reg); got != before {
				t.Errorf("the registry changed to %s", got)
			}
		}
		nextRound("reachable")
		x.set(func(n *nameServer) { n.down = true })
		nextRound("unreachable")
		for _, member := range members {
			unregister(t, member, x)
		}
		x.set(func(n *nameServer) { n.down = false })
		nextRound("reachable", "a", "b")
		register(t, "a/1", registry.ActingOff, "", x)
		nextRound("reachable", "a", "b")
		register(t, "a/0", registry.ActingOff, topics, x)
		nextRound("reachable", "b")

		b.wait(time.Minute) // b never returns
		b.expect(x.Registry)
		if got := b.AwaitedBrokers(); len(got) > 0 {
			t.Errorf("still awaiting %q", got)
		}
	})
}

func TestUnreadTopicsAreReported(t *testing.T) {
	for _, request := range []wire.RequestCode{wire.GetAllTopicListFromNamesrv, wire.GetRouteInfoByTopic} {
		synctest.Test(t, func(t *testing.T) {
			x, y := serve(t), serve(t)
			register(t, "a/0", registry.ActingOff, system+"T:4:6", x, y)
			x.refuses, y.refuses = request, request
			b := start(t, x, y)
			if got := b.NameServers()[1]; got.State != "reachable" || !strings.Contains(got.Error, "9999") {
				t.Errorf("both refuse request %d: %+v", request, got)
			}
			y.set(func(n *nameServer) { n.refuses = 0 })
			b.wait(5 * time.Second)
			b.expect(y.Registry)
			if got := b.NameServers(); got[0].Error != "" || got[1].Error != "" {
				t.Errorf("one serves request %d: %+v", request, got)
			}
		})
	}
}
