package mirror_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
)

// probed tells servers what their probes of a master have shown.
func probed(broker string, state registry.ProbeState, servers ...*nameServer) {
	for _, n := range servers {
		l := n.Snapshot().Member(broker, 0)
		result := registry.ProbeResult{Of: l, State: state}
		if state != registry.ProbeResponding {
			result.Reason = registry.ProbeNoConnection
		}
		if state == registry.ProbeSuspended {
			n.SetProbeResults([]registry.ProbeResult{{Of: l, State: registry.ProbeResponding}}, registry.Cause{})
		}
		n.SetProbeResults([]registry.ProbeResult{result}, registry.Cause{})
	}
}

func (b *bed) expectProbe(broker string, want registry.ProbeState) {
	b.t.Helper()
	b.wait(5 * time.Second)
	if got := b.reg.Snapshot().Member(broker, 0).Probe; got.State != want {
		b.t.Errorf("%s is %s, want %s", broker, got.State, want)
	}
}

func TestMasterIsSuspendedUnlessItRespondsToSomeServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, y, java := serve(t), serve(t), serve(t)
		java.java = true
		register(t, "a/0", registry.ActingOff, system+"T:4:6", x, y, java)
		probed("a", registry.ProbeResponding, x, y)
		b := start(t, x, y, java)
		if b.Reports().AllRunFingerpost {
			t.Error("a Java server counts as a Fingerpost")
		}

		probed("a", registry.ProbeSuspended, y)
		b.expectProbe("a", registry.ProbePending)
		if got := b.Reports().SuspendedBy["a0"]; !slices.Equal(got, []string{"s1"}) {
			t.Errorf("it is suspended on %q", got)
		}
		probed("a", registry.ProbeSuspended, x)
		b.expectProbe("a", registry.ProbeSuspended)
		if got := b.Reports().SuspendedBy; len(got) > 0 {
			t.Errorf("the servers agree, but the suspension is partial: %q", got)
		}
		probed("a", registry.ProbeResponding, x, y)
		b.expectProbe("a", registry.ProbeResponding)
	})
}

func TestSuspensionOutlastsOtherChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		register(t, "a/0", registry.ActingOff, system+"T:4:6", x)
		register(t, "a/1", registry.ActingOff, system+"T:4:6", x)
		probed("a", registry.ProbeSuspended, x)
		b := start(t, x)
		since := b.reg.Snapshot().Revision
		for _, change := range []func(){
			func() { register(t, "b/0", registry.ActingOff, system+"T:4:6", x) },
			func() { x.WipeWritePerm("a", registry.Cause{}) },
			func() { x.RestoreWritePerm("a", registry.Cause{}) },
		} {
			change()
			b.expectProbe("a", registry.ProbeSuspended)
			b.expect(x.Registry)
		}
		x.set(func(n *nameServer) { n.down = true })
		b.expectProbe("a", registry.ProbeSuspended)
		if got := b.reg.Snapshot().Member("a", 0).Revision; got > since {
			t.Errorf("the suspension was interrupted: %q", b.news(since))
		}
		if !b.Reports().AllRunFingerpost {
			t.Error("the server does not count as a Fingerpost")
		}
	})
}

func TestSuspensionSteersTheSameTopicsAsOnTheServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serve(t)
		queues := registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: registry.PermReadWrite}
		for _, name := range []string{"a", "b"} {
			reg := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "c", Name: name, Addr: name + "0", Timeout: time.Hour}}
			reg.Topics.Add("Plain", registry.TopicConfig{QueueSpec: queues})
			reg.Topics.Add("Delayed", registry.TopicConfig{QueueSpec: queues, Attributes: "message.type=DELAY"})
			reg.Topics.Add("Fifo", registry.TopicConfig{QueueSpec: queues, Attributes: "+message.type=FIFO"})
			reg.Topics.Add("Ordered", registry.TopicConfig{QueueSpec: queues, Order: true})
			if _, err := x.Register(reg, nil, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
		}
		b := start(t, x)
		probed("a", registry.ProbeSuspended, x)
		b.expectProbe("a", registry.ProbeSuspended)
		for topic, want := range map[string]bool{"Plain": true, "Delayed": true, "Fifo": false, "Ordered": false} {
			for where, s := range map[string]*registry.Snapshot{"server": x.Snapshot(), "mirror": b.reg.Snapshot()} {
				if got := s.Writable(s.Topic(topic)); got != want {
					t.Errorf("%s is writable on the %s: %t", topic, where, got)
				}
			}
		}
	})
}

func TestUnprobedAndLateMembersAreMirrored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, y := serve(t), serve(t)
		register(t, "a/0", registry.ActingOff, system+"T:4:6", x, y)
		time.Sleep(13 * time.Hour) // more than half of its timeout
		probed("a", registry.ProbeUnreachable, x, y)
		b := start(t, x, y)
		b.expectProbe("a", registry.ProbeUnreachable)
		if got, want := b.Reports().LateHeartbeats["a0"].ExpiresAt, x.Snapshot().Member("a", 0).ExpiresAt(); !got.Equal(want) {
			t.Errorf("it expires at %s, want %s", got, want)
		}

		y.Heartbeat("c", "a0", "a", nil)
		probed("a", registry.ProbeResponding, y)
		b.expectProbe("a", registry.ProbeResponding)
		if got := b.Reports().LateHeartbeats; len(got) > 0 {
			t.Errorf("one server gets heartbeats, but it is late: %v", got)
		}
	})
}
