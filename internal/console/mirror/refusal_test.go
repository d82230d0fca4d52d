package mirror_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func busy(req *wire.Command) *wire.Command { return wire.Response(wire.SystemBusy, req.Opaque) }

func notReady(req *wire.Command) *wire.Command {
	resp := wire.Response(wire.SystemError, req.Opaque)
	resp.Remark = "name server not ready"
	return resp
}

// refuse makes the server respond to some requests with a refusal.
func (n *nameServer) refuse(refusal func(*wire.Command) *wire.Command, applies func(*wire.Command) bool) {
	n.set(func(n *nameServer) {
		n.refusal = func(req *wire.Command) *wire.Command {
			if applies(req) {
				return refusal(req)
			}
			return nil
		}
	})
}

// only selects the nth of the next requests.
func only(nth int) func(*wire.Command) bool {
	return func(*wire.Command) bool {
		nth--
		return nth == 0
	}
}

func isLookup(req *wire.Command) bool { return req.Code == int32(wire.GetRouteInfoByTopic) }

func TestEachRequestOfAReadingIsRefusedOnce(t *testing.T) {
	const requestsOfAReading = 9 // the brokers, the order, the settings, the topics, four routes, the brokers
	for name, refusal := range map[string]func(*wire.Command) *wire.Command{"busy": busy, "not ready": notReady} {
		for nth := 1; nth <= requestsOfAReading; nth++ {
			t.Run(fmt.Sprint(name, " ", nth), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					x := serve(t)
					register(t, "a/0", registry.ActingOff, system+"T:4:6 U:4:6", x)
					register(t, "b/0", registry.ActingOff, system+"U:4:6", x)
					x.WipeWritePerm("b", registry.Cause{})
					x.refuse(refusal, only(nth))
					b := start(t, x)
					if b.Ready() == nil {
						b.expect(x.Registry)
					}
					b.wait(5 * time.Second)
					b.expect(x.Registry)

					register(t, "a/0", registry.ActingOff, system+"T:8:6 U:4:6", x)
					x.refuse(refusal, only(nth))
					b.Refresh()
					b.wait(35 * time.Second)
					b.expect(x.Registry)
					news := slices.DeleteFunc(b.news(0), func(line string) bool { return strings.HasPrefix(line, "restore: ") })
					if !slices.Equal(news, []string{"readNameServers: T on a changed"}) {
						t.Errorf("got the events %q, want only the change of T", news)
					}
				})
			})
		}
	}
}

func TestRefusedRouteDelaysNoDeletion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		register(t, "a/0", registry.ActingOff, system+"Busy:4:6 Odd:4:6 Deleted:4:6", x)
		b := start(t, x)
		x.set(func(n *nameServer) { n.odd = "Odd" })
		x.refuse(busy, func(req *wire.Command) bool { return req.Ext.Text(wire.FieldTopic).Value == "Busy" })
		register(t, "a/0", registry.ActingOff, system+"Busy:4:6 Odd:4:6 New:4:6", x)
		b.wait(5 * time.Second)
		b.expect(x.Registry)
	})
}

func numberedTopics(count int) string {
	var topics strings.Builder
	for i := range count {
		fmt.Fprintf(&topics, " T%d:4:6", i)
	}
	return system + topics.String()
}

func TestSlightlyBusyServerIsReadToTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, requests := serve(t), 0
		x.refuse(busy, func(req *wire.Command) bool {
			requests++
			return isLookup(req) && requests%5 == 0
		})
		register(t, "a/0", registry.ActingOff, numberedTopics(100), x)
		b := start(t, x)
		b.expect(x.Registry)
		register(t, "b/0", registry.ActingOff, numberedTopics(100), x)
		b.wait(5 * time.Second)
		b.expect(x.Registry)
	})
}

func TestOverloadedServerIsSpared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, y := serve(t), serve(t)
		register(t, "a/0", registry.ActingOff, system, x, y)
		b := start(t, x, y)
		x.refuse(busy, isLookup)
		register(t, "a/0", registry.ActingOff, numberedTopics(100), x, y)
		b.wait(7 * time.Second)
		b.expect(y.Registry)
		if n := x.requests(wire.GetRouteInfoByTopic); n > 20 {
			t.Errorf("the overloaded server got %d lookups", n)
		}
	})
}

// inBursts selects the first lookup of every tenth topic and its three repetitions.
func inBursts() func(*wire.Command) bool {
	lookups := make(map[string]int)
	return func(req *wire.Command) bool {
		topic := req.Ext.Text(wire.FieldTopic).Value
		lookups[topic]++
		return strings.HasSuffix(topic, "5") && lookups[topic] <= 4
	}
}

func TestOnlyServerIsReadBetweenItsRefusals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		register(t, "a/0", registry.ActingOff, numberedTopics(100), x)
		x.refuse(busy, inBursts())
		b := start(t, x)
		b.expect(x.Registry)

		x.refuse(busy, inBursts())
		register(t, "a/0", registry.ActingOff, numberedTopics(100)+" New:4:6", x)
		b.Refresh()
		b.wait(3 * time.Second)
		b.expect(x.Registry)
	})
}

func TestOnlyServerIsSparedIfItRefusesEverything(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		register(t, "a/0", registry.ActingOff, numberedTopics(100), x)
		x.refuse(busy, isLookup)
		b := start(t, x)
		if n := x.requests(wire.GetRouteInfoByTopic); n > 20 || b.Ready() == nil {
			t.Errorf("got %d lookups and Ready() = %v, want at most 20 and an error", n, b.Ready())
		}
	})
}

func TestOrderConfigurationOutlastsABusyServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, withoutOrder := serve(t), serve(t)
		if _, _, err := x.PutKV(registry.OrderNamespace, "T", "a:4", registry.KVCondition{}, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		b := start(t, x, withoutOrder)
		expect := func(want string) {
			t.Helper()
			b.wait(35 * time.Second)
			if order, _ := b.reg.Snapshot().KVNamespace(registry.OrderNamespace); order["T"].Value != want {
				t.Errorf("got %q, want %q", order["T"].Value, want)
			}
		}
		x.refuse(busy, func(req *wire.Command) bool { return req.Code == int32(wire.GetKVListByNamespace) })
		expect("a:4")
		// A server that never tells does not keep a deletion from showing.
		x.set(func(n *nameServer) { n.refusal, n.refuses = nil, wire.GetKVListByNamespace })
		expect("")
	})
}
