package mirror_test

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const allTopics = system + "T:4:6 U:4:6"

// withEachKind runs a test with two Java name servers, and with two Fingerposts.
func withEachKind(t *testing.T, test func(t *testing.T, x, y *nameServer)) {
	for kind, java := range map[string]bool{"java": true, "fingerpost": false} {
		t.Run(kind, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				x, y := serve(t), serve(t)
				x.java, y.java = java, java
				test(t, x, y)
			})
		})
	}
}

// staysFor returns a function that lets time pass, and fails if the mirror has changed since this call.
func (b *bed) staysFor() func(time.Duration) {
	since := b.reg.Snapshot().Revision
	return func(d time.Duration) {
		b.t.Helper()
		b.wait(d)
		if now := b.reg.Snapshot().Revision; now != since {
			b.t.Fatalf("%d changes, among them %q", now-since, b.news(since))
		}
	}
}

func putOrder(t *testing.T, servers ...*nameServer) {
	t.Helper()
	for _, n := range servers {
		if _, _, err := n.PutKV(registry.OrderNamespace, "T", "a:4", registry.KVCondition{}, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	}
}

func TestColdStartOfTheFirstServerChangesNothing(t *testing.T) {
	withEachKind(t, func(t *testing.T, x, y *nameServer) {
		register(t, "a/0", registry.ActingOff, allTopics, x, y)
		register(t, "a/1", registry.ActingOff, "", x, y)
		register(t, "wiped/0", registry.ActingOff, allTopics, x, y)
		putOrder(t, x, y)
		for _, n := range []*nameServer{x, y} {
			n.WipeWritePerm("wiped", registry.Cause{})
			n.settings = "orderMessageEnable=true\n"
		}
		b := start(t, x, y)
		stays := b.staysFor()

		x = x.restart(t)
		x.set(func(n *nameServer) { n.settings = "orderMessageEnable=false\n" })
		stays(5 * time.Second)
		register(t, "a/1", registry.ActingOff, "", x)
		stays(10 * time.Second)
		register(t, "a/0", registry.ActingOff, system, x) // a part
		stays(10 * time.Second)
		register(t, "a/0", registry.ActingOff, allTopics, x)
		register(t, "wiped/0", registry.ActingOff, allTopics, x)
		stays(10 * time.Minute)

		register(t, "a/0", registry.ActingOff, system+"T:4:6", x, y)
		b.wait(35 * time.Second)
		b.expect(y.Registry)
	})
}

func TestFullServerStopsWhileTheOtherIsFresh(t *testing.T) {
	withEachKind(t, func(t *testing.T, x, y *nameServer) {
		register(t, "a/0", registry.ActingOff, allTopics, x, y)
		register(t, "a/1", registry.ActingOff, "", x, y)
		b := start(t, x, y)
		stays := b.staysFor()

		x = x.restart(t)
		stays(10 * time.Second)
		y.set(func(n *nameServer) { n.down = true })
		stays(10 * time.Second)
		register(t, "a/1", registry.ActingOff, "", x)
		stays(10 * time.Second)
		register(t, "a/0", registry.ActingOff, system, x) // a part, which the reading at 35 s finds
		stays(2 * time.Second)
		register(t, "a/0", registry.ActingOff, allTopics, x)
		stays(2 * time.Minute)

		unregister(t, "a/1", x)
		b.wait(5 * time.Second)
		b.expect(x.Registry)
	})
}

func TestMirrorStartsWhileTheFirstServerIsFresh(t *testing.T) {
	withEachKind(t, func(t *testing.T, x, y *nameServer) {
		register(t, "a/0", registry.ActingOff, allTopics, y)
		register(t, "a/1", registry.ActingOff, "", x, y)
		register(t, "b/0", registry.ActingOff, allTopics, y)
		register(t, "b/1", registry.ActingOff, "", x, y)
		unregister(t, "b/0", y)
		putOrder(t, y)
		b := start(t, x, y)
		b.expect(y.Registry)
		if order, _ := b.reg.Snapshot().KV(registry.OrderNamespace, "T"); order.Value != "a:4" {
			t.Errorf("order configuration: got %q, want a:4", order.Value)
		}
		b.staysFor()(2 * time.Minute)
	})
}

func TestRulesComeFromTheServerThatTellsThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, y := serve(t), serve(t)
		putOrder(t, x, y)
		x.set(func(n *nameServer) { n.refuses = wire.GetNamesrvConfig })
		y.set(func(n *nameServer) { n.settings = "orderMessageEnable=true\n" })
		b := start(t, x, y)
		b.wait(time.Minute)
		if !b.reg.Snapshot().Rules().OrderMessageEnable {
			t.Error("the mirror kept the default")
		}
	})
}
