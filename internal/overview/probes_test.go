package overview

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func (s *fixture) probed(name string, id int64, state registry.ProbeState, reason string) {
	result := registry.ProbeResult{Of: s.Snapshot().Member(name, id), State: state, Reason: reason}
	s.SetProbeResults([]registry.ProbeResult{result}, registry.Cause{Face: "server", Action: "probe"})
}

func (s *fixture) suspend(name string, id int64) {
	s.probed(name, id, registry.ProbeResponding, "")
	s.probed(name, id, registry.ProbeSuspended, registry.ProbeNoResponse)
}

func TestReachUnderSuspension(t *testing.T) {
	for name, c := range map[string]struct {
		do                 func(*fixture)
		writable, readable int
		incidents          []string
		text               string
	}{
		"a slave": {
			do: func(s *fixture) { s.suspend("a", 1) }, writable: 5, readable: 5,
			incidents: []string{"suspended warn 0 a"}, text: "A slave of a is suspended",
		},
		"a master with a slave": {
			do: func(s *fixture) { s.suspend("a", 0) }, writable: 4, readable: 4,
			incidents: []string{"suspended bad 1 a"}, text: "Consumers cannot read 1 topic.",
		},
		"a master and its slave": {
			do: func(s *fixture) { s.suspend("a", 0); s.suspend("a", 1) }, writable: 4, readable: 4,
			incidents: []string{"suspended bad 1 a", "suspended warn 0 a"}, text: "Consumers cannot read 1 topic.",
		},
		"the only broker, which the route keeps": {
			do: func(s *fixture) { s.suspend("c", 0) }, writable: 4, readable: 4,
			incidents: []string{"suspended bad 1 c"}, text: "No response from 10.0.0.c:0",
		},
		"two masters": {
			do: func(s *fixture) { s.suspend("a", 0); s.suspend("b", 0) }, writable: 1, readable: 1,
			incidents: []string{"suspended bad 3 a", "suspended bad 3 b"}, text: "partly because of b",
		},
		"a master whose topics others have": {
			do: func(s *fixture) { s.register("d", 0, "OnlyC"); s.suspend("c", 0) }, writable: 5, readable: 5,
			incidents: []string{"suspended warn 0 c"}, text: "All topics still have routes.",
		},
		"a master while another is offline": {
			do: func(s *fixture) { s.unregister("a", 0); s.suspend("b", 0) }, writable: 1, readable: 4,
			incidents: []string{"no-master bad 3 a", "suspended bad 3 b"}, text: "The master of b is suspended",
		},
		"a master that responds again": {
			do: func(s *fixture) { s.suspend("c", 0); s.probed("c", 0, registry.ProbeResponding, "") }, writable: 5, readable: 5,
			text: "c is no longer suspended",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFixture(t, registry.Options{})
			c.do(s)
			a := s.want(5, c.writable, c.readable, c.incidents...)
			if got := a.Reach.Unwritable() + a.Reach.Unreadable(); got != 10-c.writable-c.readable {
				t.Errorf("reach %+v, want the suspended topics counted as unavailable, not as read-only or write-only", a.Reach)
			}
			wantText(t, a, c.text)
		})
	}
}

func TestOrderedTopicNeedsItsSuspendedMaster(t *testing.T) {
	s := newOrderedFixture(t, map[string]string{"Both1": "a:4;b:4"})
	s.suspend("a", 0)
	s.want(5, 3, 4, "suspended bad 2 a")
}

// declare registers a master with two topics: one with the given configuration, and an unordered copy.
func (s *fixture) declare(name string, c registry.TopicConfig) {
	s.t.Helper()
	c.QueueSpec = registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}
	reg := registry.Registration{MemberInfo: registry.MemberInfo{
		Cluster: "Cluster", Name: name, Addr: name + ":1",
		Timeout: time.Hour,
	}}
	reg.Topics.Add("Declared", c)
	reg.Topics.Add("Plain", registry.TopicConfig{QueueSpec: c.QueueSpec})
	if _, err := s.Register(reg, nil, registry.Cause{}); err != nil {
		s.t.Fatal(err)
	}
}

func TestTopicsThatASuspensionCannotSteerAreNamed(t *testing.T) {
	for name, c := range map[string]struct {
		config registry.TopicConfig
		kv     registry.KV
	}{
		"FIFO":       {config: registry.TopicConfig{Attributes: "message.type=FIFO"}},
		"MIXED":      {config: registry.TopicConfig{Attributes: "message.type=MIXED"}},
		"order=true": {config: registry.TopicConfig{Order: true}},
		"an order configuration that routes lack": {kv: registry.KV{registry.OrderNamespace: {"Declared": "x:4;y:4"}}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newFixture(t, registry.Options{KV: c.kv})
				for _, broker := range []string{"x", "y", "z"} {
					s.declare(broker, c.config)
				}
				s.suspend("x", 0)
				a := s.want(7, 6, 7, "suspended bad 1 x")
				wantText(t, a, "Affected topics: Declared\n", "Producers still send there for 1 topic, which a suspension cannot steer")
				s.unregister("z", 0) // routes omit z, so it does not affect the result
				s.want(7, 6, 7, "suspended bad 1 x", "gone warn 0 z")
				s.WipeWritePerm("x", registry.Cause{}) // a wipe does steer producers away
				s.want(7, 7, 7, "gone warn 0 z", "suspended warn 0 x", "writes-stopped warn 0 x")
			})
		})
	}
}

func TestBrokersThatCannotBeProbed(t *testing.T) {
	helps := make(map[string]bool)
	for _, reason := range registry.ProbeReasons() {
		s := newFixture(t, registry.Options{})
		s.probed("a", 0, registry.ProbeUnreachable, reason)
		s.probed("a", 1, registry.ProbeUnreachable, reason)
		s.probed("c", 0, registry.ProbeUnreachable, reason)
		a := s.want(5, 5, 5, "unprobed warn 0 a,c")
		wantText(t, a, "a and c cannot be probed")
		helps[a.Incidents[0].Help.Template] = true
	}
	if len(helps) != len(registry.ProbeReasons()) {
		t.Errorf("reasons share their help: %v, want different help for each", helps)
	}
}

func TestSuspensionIsRememberedAfterRestart(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.suspend("c", 0)
		time.Sleep(time.Minute)
		synctest.Wait()
		then := time.Now()
		s.unregister("c", 0)
		time.Sleep(time.Minute)
		synctest.Wait()

		m := saveAndLoad(s.t, s.w.StateToSave())
		next := New(registry.New(registry.Options{}))
		next.Restore(m)
		past := next.Then(lang.English, then)
		wantText(s.t, past, "could not write to 1 topic", "The master of c is suspended", "10.0.0.c:0  suspended")
	})
}
