package mirror_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// system is the topics that every broker has.
const system = " SELF_TEST_TOPIC:1:6 TBW102:8:7 "

// TestUnion checks that the mirror has the brokers of all servers, and what the first server says if
// they disagree.
func TestUnion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, y, all := serve(t), serve(t), serve(t)
		register(t, "a/0", registry.ActingOff, system+"T:4:6", x, all)
		register(t, "a/0", registry.ActingOff, system+"T:9:6", y)
		register(t, "a/1", registry.ActingOff, "", y, all)
		register(t, "b/0", registry.ActingOff, system+"T:8:6 U:1:4", y, all)
		b := start(t, x, y)
		b.expect(all.Registry)
		if got := b.news(0); len(got) == 0 || !strings.HasPrefix(got[0], "restore: ") {
			t.Errorf("what was there before is news: %q", got)
		}
		// x still has a, whose old name remains with y.
		renamed := registry.MemberInfo{Cluster: "c", Name: "old", Addr: "a0", Timeout: time.Hour}
		if _, err := y.Register(registry.Registration{MemberInfo: renamed}, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		b.wait(5 * time.Second)
		b.expect(all.Registry)
	})
}

// TestLeave checks a master that is killed and returns, and a broker that leaves.
func TestLeave(t *testing.T) {
	for _, acting := range []registry.Acting{registry.ActingOff, registry.ActingOn} {
		synctest.Test(t, func(t *testing.T) {
			x, y := serve(t), serve(t)
			topics := system + "T:4:6 R:4:4"
			register(t, "a/0", acting, topics, x, y)
			register(t, "a/1", acting, topics, x, y)
			register(t, "b/0", acting, topics, x, y)
			b := start(t, x, y)
			b.expect(x.Registry)
			since := b.reg.Snapshot().Revision

			unregister(t, "a/0", x, y)
			b.wait(5 * time.Second)
			b.expect(x.Registry)
			register(t, "a/0", acting, topics, x, y)
			b.wait(5 * time.Second)
			b.expect(x.Registry)
			unregister(t, "b/0", x, y)
			b.wait(5 * time.Second)
			b.expect(x.Registry)
			var got []string
			for _, line := range b.news(since) {
				if !strings.Contains(line, " on ") {
					got = append(got, line)
				}
			}
			changes, _ := b.reg.History()
			for _, c := range changes {
				if c.Revision > since && len(c.Members) > 0 && c.Members[0].Op == registry.OpCreated && (len(c.Topics) > 0) != (acting == registry.ActingOn) {
					t.Errorf("acting %d: the master returned with changes of %d topics", acting, len(c.Topics))
				}
			}
			want := []string{"readNameServers: a/0 deleted", "readNameServers: a/0 created", "readNameServers: b/0 deleted"}
			if d := cmp.Diff(want, got); d != "" {
				t.Error(d)
			}

			since = b.reg.Snapshot().Revision
			unregister(t, "a/1", x, y)
			unregister(t, "a/0", x, y)
			b.wait(5 * time.Second)
			b.expect(x.Registry)
			if all := strings.Join(b.news(since), "\n"); strings.Contains(all, "changed") {
				t.Errorf("topics changed before their broker left:\n%s", all)
			}
		})
	}
}

// TestMove checks a master with a new address, and a slave that becomes the master.
func TestMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		register(t, "a/0", registry.ActingOff, system+"T:4:6", x)
		register(t, "a/1", registry.ActingOff, "", x)
		b := start(t, x)
		since := b.reg.Snapshot().Revision
		moved := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "c", Name: "a", Addr: "new", Timeout: time.Hour}}
		for _, addr := range []string{"new", "a1"} {
			moved.Addr = addr
			if _, err := x.Register(moved, nil, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
			b.wait(5 * time.Second)
			b.expect(x.Registry)
		}
		for _, line := range b.news(since) {
			if strings.Contains(line, " on ") {
				t.Errorf("topics changed: %s", line)
			}
		}
		if b.reg.Snapshot().Live("c", "a0") != nil {
			t.Error("the registration of the old address remains")
		}
	})
}

// TestUnreachable checks that servers which do not answer take no broker with them.
func TestUnreachable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, y := serve(t), serve(t)
		register(t, "a/0", registry.ActingOff, system+"T:4:6", x, y)
		x.set(func(n *nameServer) { n.down = true })
		b := start(t, x, y)
		b.expect(y.Registry)
		since := b.reg.Snapshot().Revision

		y.set(func(n *nameServer) { n.down = true })
		b.wait(48 * time.Hour)
		b.reg.Sweep(time.Minute, registry.Cause{})
		if err := b.Ready(); err == nil || !strings.Contains(err.Error(), "s0: connection refused; s1: connection refused") {
			t.Errorf("no server answers: %v", err)
		}
		if s := b.reg.Snapshot(); s.Revision != since {
			t.Errorf("something changed: %q", b.news(since))
		}
		for _, n := range []*nameServer{x, y} {
			n.set(func(n *nameServer) { n.down = false })
		}
		b.wait(5 * time.Second)
		b.expect(x.Registry)
		b.stop()
		if lines := strings.Count(b.log.String(), "\n"); lines != 3 {
			t.Errorf("the log has %d lines, not one for each change:\n%s", lines, b.log)
		}
	})
}

// TestStopped checks that writes stopped by an administrator are known as such, and that nothing
// else changes with them.
func TestStopped(t *testing.T) {
	for name, topics := range map[string]string{"real": system + "T:4:6 R:4:4", "simulated": "T:4:6 U:4:6"} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				x := serve(t)
				register(t, "a/0", registry.ActingOff, topics, x)
				b := start(t, x)
				since := b.reg.Snapshot().Revision
				x.WipeWritePerm("a", registry.Cause{})
				b.wait(5 * time.Second)
				b.expect(x.Registry)
				late := start(t, x) // knows only what it sees now
				late.expect(x.Registry)

				if name == "real" { // a new topic is writable, the others are not
					register(t, "a/0", registry.ActingOff, topics+" N:4:6", x)
					b.wait(5 * time.Second)
					b.expect(x.Registry)
					late.expect(x.Registry)
				}
				x.RestoreWritePerm("a", registry.Cause{})
				b.wait(5 * time.Second)
				b.expect(x.Registry)
				late.expect(x.Registry)
				var got []string
				for _, line := range b.news(since) {
					if strings.Contains(line, "writes") || strings.Contains(line, " R ") {
						got = append(got, line)
					}
				}
				if d := cmp.Diff([]string{"readNameServers: writes to a wiped", "readNameServers: writes to a restored"}, got); d != "" {
					t.Error(d)
				}
			})
		})
	}
}

// TestTopics checks a topic that comes, changes and leaves, a broker with a single topic, and a
// static topic.
func TestTopics(t *testing.T) {
	for _, java := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			x := serve(t)
			x.set(func(n *nameServer) { n.java = java })
			soon := 5 * time.Second
			if java {
				soon = 35 * time.Second
			}
			register(t, "a/0", registry.ActingOff, system, x)
			b := start(t, x)
			for _, topics := range []string{"T:4:6", "T:8:6 U:1:6", "T:8:4", "", "T:1:6"} {
				register(t, "a/0", registry.ActingOff, system+topics, x)
				b.wait(soon)
				b.expect(x.Registry)
			}
			if _, err := x.DeclareTopic("static", []registry.QueueData{{Broker: "a", QueueSpec: registry.QueueSpec{WriteQueues: 1, Perm: 6}}}, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
			only := registry.Registration{
				MemberInfo: registry.MemberInfo{Cluster: "c", Name: "s", Addr: "s0", Timeout: time.Hour, Source: registry.FromREST},
				Topics:     registry.Topics{{Name: "single", Config: registry.TopicConfig{QueueSpec: registry.QueueSpec{WriteQueues: 2, Perm: 6}}}},
				Mappings: []*registry.Mapping{{
					Topic: "single", Broker: "s", TotalQueues: 3, Epoch: 7, Scope: "__global__", HasScope: true,
					CurrIDs: []registry.QueueID{{Logical: 0, Physical: 1}, {Logical: 2, Physical: 0}},
				}},
			}
			if _, err := x.Register(only, nil, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
			b.wait(soon)
			b.expect(x.Registry)
		})
	}
}

// TestSettings checks the order configuration of topics and the rules for routes.
func TestSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		put := func(key, value string) {
			if _, _, err := x.PutKV(registry.OrderNamespace, key, value, registry.KVCondition{}, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
		}
		b := start(t, x)
		check := func(order map[string]string, rules string) {
			t.Helper()
			b.wait(30 * time.Second)
			if d := cmp.Diff(order, b.reg.Snapshot().AllKV()[registry.OrderNamespace]); d != "" {
				t.Error(d)
			}
			got := ""
			if r := b.reg.Snapshot().Rules(); r.OrderMessageEnable {
				got += "order "
			} else if r.SupportActingMaster {
				got += "acting "
			}
			if got != rules {
				t.Errorf("rules: %q, not %q", got, rules)
			}
		}
		check(nil, "")
		put("T", "a:4")
		put("U", "a:1")
		x.set(func(n *nameServer) { n.settings = "orderMessageEnable=true\nsupportActingMaster=false\n" })
		check(map[string]string{"T": "a:4", "U": "a:1"}, "order ")
		put("T", "a:8")
		if _, err := x.DeleteKV(registry.OrderNamespace, "U", registry.KVCondition{}, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		x.set(func(n *nameServer) { n.settings = "orderMessageEnable=false\nsupportActingMaster=true\n" })
		check(map[string]string{"T": "a:8"}, "acting ")
		x.set(func(n *nameServer) { n.refuses = wire.GetNamesrvConfig })
		check(map[string]string{"T": "a:8"}, "acting ")
	})
}

// TestQuiet checks that nothing is published while nothing changes, how much servers are asked, and
// that brokers stay alive.
func TestQuiet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, y := serve(t), serve(t)
		register(t, "a/0", registry.ActingOn, system+"T:4:6 R:4:4", x, y)
		register(t, "a/1", registry.ActingOn, "", x, y)
		register(t, "b/1", registry.ActingOn, system+"T:4:6", x, y) // has no master
		register(t, "w/0", registry.ActingOff, system+"T:4:6", x, y)
		x.WipeWritePerm("w", registry.Cause{})
		b := start(t, x, y)
		b.expect(x.Registry)
		for _, java := range []bool{true, false} {
			x.set(func(n *nameServer) { n.java = java })
			b.wait(time.Minute) // reads once more because of the change
			since := b.reg.Snapshot().Revision
			x.requests(wire.GetRouteInfoByTopic)
			b.wait(time.Hour)
			if b.reg.Snapshot().Revision != since {
				t.Errorf("something changed: %q", b.news(since))
			}
			got := x.requests(wire.GetRouteInfoByTopic)
			if java && (got < 4*100 || got > 4*121) || !java && got != 0 {
				t.Errorf("java %t: %d requests for routes in an hour", java, got)
			}
		}
		if n := y.requests(wire.GetRouteInfoByTopic); n != 0 {
			t.Errorf("%d routes were read from the second server as well", n)
		}
		if seen := b.reg.Snapshot().Live("c", "a0").LastSeen(); time.Since(seen) > 10*time.Second {
			t.Errorf("the last heartbeat was at %v", seen)
		}
	})
}

// TestNoList checks that brokers are shown without topics if the server does not list them.
func TestNoList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		register(t, "a/0", registry.ActingOff, system, x)
		x.set(func(n *nameServer) { n.refuses = wire.GetAllTopicListFromNamesrv })
		b := start(t, x)
		if got, want := state(b.reg), "c a 0=a0\n"; got != want {
			t.Errorf("the mirror has %q, not %q", got, want)
		}
		x.set(func(n *nameServer) { n.refuses = 0 })
		b.wait(5 * time.Second)
		b.expect(x.Registry)
	})
}

// TestReturnWhileReading checks that a broker which was away while its topics were read gets them all.
func TestReturnWhileReading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		var many strings.Builder
		for i := range 1500 { // a reading takes 1.5 s, and T is read in the middle
			fmt.Fprintf(&many, " A%d:4:6 Z%d:4:6", i, i)
		}
		register(t, "a/0", registry.ActingOff, "T:4:6 U:4:6", x)
		register(t, "b/0", registry.ActingOff, many.String(), x)
		b := startEvery(t, 100*time.Millisecond, x)
		b.wait(5 * time.Second)
		b.expect(x.Registry)
		register(t, "c/0", registry.ActingOff, "", x) // the topics are read again
		time.Sleep(500 * time.Millisecond)
		unregister(t, "a/0", x)
		time.Sleep(500 * time.Millisecond)
		if b.reg.Snapshot().Group("a") != nil {
			t.Error("a broker that left is still there, because topics are being read")
		}
		register(t, "a/0", registry.ActingOff, "T:4:6 U:4:6", x)
		b.wait(10 * time.Second)
		b.expect(x.Registry)

		x.requests(wire.GetRouteInfoByTopic)
		for i := range 20 {
			register(t, "c/0", registry.ActingOff, fmt.Sprintf("C:%d:6", i+1), x)
			b.wait(0)
		}
		if n := x.requests(wire.GetRouteInfoByTopic); n < 3000 || n > 20*2000/4+3000 {
			t.Errorf("%d requests for routes in 20 s while topics change", n)
		}
	})
}

// TestRefresh checks that a changed topic shows at once if somebody asks for it, and else later.
func TestRefresh(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		x.java = true
		register(t, "a/0", registry.ActingOff, system+"T:4:6", x)
		b := start(t, x)
		register(t, "a/0", registry.ActingOff, system+"T:4:6 New:4:6", x)
		b.wait(5 * time.Second)
		if b.reg.Snapshot().Topic("New") != nil {
			t.Fatal("topics are read too often")
		}
		if _, _, err := x.PutKV(registry.OrderNamespace, "New", "a:4", registry.KVCondition{}, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		b.Refresh()
		b.wait(time.Second)
		b.expect(x.Registry)
		if got := b.reg.Snapshot().AllKV()[registry.OrderNamespace]["New"]; got != "a:4" {
			t.Errorf("order configuration: got %q, want a:4", got)
		}
	})
}

// TestOddTopic checks that a route that cannot be read hides no other topic.
func TestOddTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		register(t, "a/0", registry.ActingOff, system+"T:4:6 Odd:4:6 U:4:6", x)
		x.set(func(n *nameServer) { n.odd = "Odd" })
		b := start(t, x)
		if s := b.reg.Snapshot(); s.Topic("T") == nil || s.Topic("U") == nil || s.Topic("Odd") != nil {
			t.Errorf("got the topics %q", s.TopicNames())
		}
		if err := b.Ready(); err != nil {
			t.Error(err)
		}
	})
}
