package peers_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// fields returns a header with the names and values.
func fields(pairs ...string) (out wire.Fields) {
	for i := 0; i < len(pairs); i += 2 {
		out.Set(pairs[i], pairs[i+1])
	}
	return out
}

func TestFanOutChangesWhatAPeerHas(t *testing.T) {
	topic := func(name, cluster string) wire.Fields {
		return fields(wire.FieldTopic, name, wire.FieldClusterName, cluster)
	}
	key := func(name string) wire.Fields { return fields(wire.FieldNamespace, "N", "key", name) }
	named := func(name string) wire.Fields { return fields(wire.FieldBrokerName, name) }
	for name, x := range map[string]struct {
		change peers.Change
		err    error
		topics string
		sent   int
	}{
		"wipe":                      {change: peers.Change{Code: wire.WipeWritePermOfBroker, Fields: named("broker-a")}, topics: "2", sent: 1},
		"restore":                   {change: peers.Change{Code: wire.AddWritePermOfBroker, Fields: named("broker-a")}, topics: "2", sent: 1},
		"wipe as a dry run":         {change: peers.Change{Code: wire.WipeWritePermOfBroker, Fields: named("broker-a"), DryRun: true}},
		"wipe an unknown broker":    {change: peers.Change{Code: wire.WipeWritePermOfBroker, Fields: named("x")}, err: peers.ErrNotOnPeer, sent: 1},
		"the same as a dry run":     {change: peers.Change{Code: wire.WipeWritePermOfBroker, Fields: named("x"), DryRun: true}, err: peers.ErrNotOnPeer},
		"delete a key":              {change: peers.Change{Code: wire.DeleteKVConfig, Fields: key("k")}, sent: 1},
		"delete a key as a dry run": {change: peers.Change{Code: wire.DeleteKVConfig, Fields: key("k"), DryRun: true}},
		"delete an unknown key":     {change: peers.Change{Code: wire.DeleteKVConfig, Fields: key("x")}, err: peers.ErrNotOnPeer},
		"delete a topic":            {change: peers.Change{Code: wire.DeleteTopicInNamesrv, Fields: topic("A", "")}, sent: 1},
		"delete it in its cluster":  {change: peers.Change{Code: wire.DeleteTopicInNamesrv, Fields: topic("A", "c")}, sent: 1},
		"delete it in another":      {change: peers.Change{Code: wire.DeleteTopicInNamesrv, Fields: topic("A", "x")}, err: peers.ErrNotOnPeer},
		"delete an unknown topic":   {change: peers.Change{Code: wire.DeleteTopicInNamesrv, Fields: topic("X", "c")}, err: peers.ErrNotOnPeer},
	} {
		t.Run(name, func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.register(brokerA, all...)
				s.putKV("b:1", "N", "k", "v")
				w := s.watch("a:1", func(o *peers.Options) { o.Addrs = []string{"a:1", "b:1"} })
				outcomes := w.FanOut(t.Context(), x.change)
				if len(outcomes) != 1 {
					t.Fatalf("the outcomes are %+v, want exactly one", outcomes)
				}
				got, topics := outcomes[0], ""
				if got.TopicCount != nil {
					topics = fmt.Sprint(*got.TopicCount)
				}
				if sent := s.nodes["b:1"].takeRequestCount(x.change.Code); !errors.Is(got.Err, x.err) || topics != x.topics || sent != x.sent {
					t.Errorf("got %d requests, %q topics, error %v; want %d, %q, %v", sent, topics, got.Err, x.sent, x.topics, x.err)
				}
			})
		})
	}
}

func TestFanOutReachesAPeerThatRefusesLookups(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, all...)
		s.waitForService("b:1")
		w := s.watch("a:1", nil)
		w.FanOut(t.Context(), peers.Change{Code: wire.DeleteTopicInNamesrv, Fields: fields(wire.FieldTopic, "A")})
		if s.nodes["b:1"].reg.Snapshot().Topic("A") != nil {
			t.Error("the topic is still there, want it deleted")
		}
	})
}

func TestFanOutDoesNotDialThisServerAgain(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, all...)
		w := s.watch("a:1", func(o *peers.Options) { o.Addrs = []string{"a:1"} })
		synctest.Wait()
		s.freeze("a:1") // as during a drain
		began := time.Now()
		if got := w.FanOut(t.Context(), peers.Change{Code: wire.DeleteKVConfig}); len(got) > 0 || time.Since(began) > 0 {
			t.Errorf("after %v, the outcomes are %+v, want no delay and no outcomes", time.Since(began), got)
		}
	})
}

func (s *nodeSet) waitForService(addr string) {
	rules := s.nodes[addr].reg.Snapshot().Rules()
	rules.NeedWaitForService, rules.WaitForService = true, time.Minute
	s.nodes[addr].reg.SetRules(rules, nil, registry.Cause{})
}

func wipeOf(name string) peers.Change {
	return peers.Change{Code: wire.WipeWritePermOfBroker, Fields: fields(wire.FieldBrokerName, name)}
}

func TestFanOutReportsARefusedWipe(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, all...)
		s.nodes["b:1"].refuse(wire.WipeWritePermOfBroker, wire.NoPermission)
		got := s.watch("a:1", withPeers("b:1")).FanOut(t.Context(), wipeOf(brokerA.name))
		if len(got) != 1 || !got[0].Connected || !nsclient.Is(got[0].Err, wire.NoPermission) {
			t.Errorf("the outcomes are %+v, want one connected peer with NO_PERMISSION", got)
		}
	})
}

func TestFanOutWipesAServiceThatAPeerDoesNotList(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(broker{name: "bridge", addr: "10.0.0.5:1", service: true, topics: []string{"S"}}, all...)
		s.nodes["b:1"].java = true
		if got := s.watch("a:1", withPeers("b:1")).FanOut(t.Context(), wipeOf("bridge")); len(got) != 1 || got[0].Err != nil {
			t.Errorf("the outcomes are %+v, want one success", got)
		}
	})
}

func TestFanOutToANameThatHasLedToThisServer(t *testing.T) {
	for name, x := range map[string]struct {
		then        func(*nodeSet)
		lookupFails bool
		want        string
	}{
		"it still does":            {then: func(*nodeSet) {}},
		"this server drains":       {then: func(s *nodeSet) { s.nodes["a:1"].change(func(n *node) { n.down = true }) }},
		"it leads to another node": {then: func(s *nodeSet) { s.move("a:1", "b:1") }, want: "a:1 <nil>"},
		"it is not resolved":       {then: func(*nodeSet) {}, lookupFails: true, want: "a:1 dial tcp: no such host"},
	} {
		t.Run(name, func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.register(brokerA, all...)
				var fails atomic.Bool
				names := nsclient.NewNames(func(context.Context, string, string) ([]netip.Addr, error) {
					if fails.Load() {
						return nil, errors.New("no such host")
					}
					return []netip.Addr{netip.IPv6Loopback()}, nil
				})
				self := s.nodes["a:1"]
				w := s.watch("a:1", func(o *peers.Options) { o.Addrs, o.Client.Names = []string{"a:1"}, names })
				synctest.Wait()
				x.then(s)
				fails.Store(x.lookupFails)
				got := ""
				for _, o := range w.FanOut(t.Context(), wipeOf(brokerA.name)) {
					got += fmt.Sprint(o.Peer, " ", o.Err)
				}
				if sent := self.takeRequestCount(wire.WipeWritePermOfBroker); got != x.want || sent > 0 {
					t.Errorf("the outcomes are %q, want %q; %d requests to itself", got, x.want, sent)
				}
			})
		})
	}
}
