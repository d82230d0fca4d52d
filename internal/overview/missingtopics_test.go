package overview

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// emptyC registers broker c again with only system and retry topics.
func (s *fixture) emptyC() {
	s.t.Helper()
	s.unregister("c", 0)
	s.register("c", 0)
	s.want(5, 4, 4, "missing-topics bad 1 c")
}

// restarted returns a fixture without brokers, whose watcher has restored a saved [SavedState].
func (s *fixture) restarted(m *SavedState) *fixture {
	s.t.Helper()
	next := &fixture{Registry: registry.New(registry.Options{}), t: s.t}
	next.w = New(next.Registry)
	next.w.Restore(saveAndLoad(s.t, m))
	return next
}

func TestBrokerThatReturnsEmptyKeepsTheIncidentOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.unregister("c", 0)
		left := time.Now()
		s.pass(time.Minute)
		s.register("c", 0)
		s.pass(25 * time.Hour)
		a := s.want(5, 4, 4, "missing-topics bad 1 c")
		if !a.Reach.UnwritableSince.Equal(left) {
			s.t.Errorf("since %v, want %v", a.Reach.UnwritableSince, left)
		}
		for language, lines := range map[lang.Language][]string{
			lang.English: {"c came back without 1 topic\n", "Affected topics: OnlyC\n", "fingerpost brokers forget c\n"},
			lang.Chinese: {"c 重新上线后缺少 1 个 Topic\n", "OnlyC\n"},
		} {
			for _, line := range lines {
				if text := string(s.w.Now(language).Text()); !strings.Contains(text, line) {
					s.t.Errorf("want %q in\n%s", line, text)
				}
			}
		}
		if got := s.w.LostBrokersByTopic()["OnlyC"]; !slices.Equal(got, []string{"c"}) {
			s.t.Errorf("OnlyC is lost with %q, want c", got)
		}
	})
}

func TestWhatEndsTheWaitForTopics(t *testing.T) {
	for name, c := range map[string]struct {
		do     func(*fixture)
		topics int
	}{
		"back":              {do: func(s *fixture) { s.register("c", 0, "OnlyC") }, topics: 5},
		"on another broker": {do: func(s *fixture) { s.register("d", 0, "OnlyC") }, topics: 5},
		"deleted":           {do: func(s *fixture) { s.w.RecordTopicDeletion("OnlyC", "Cluster") }, topics: 4},
		"back and deleted": {
			do:     func(s *fixture) { s.register("c", 0, "OnlyC"); s.DeleteTopic("OnlyC", "", registry.Cause{}) },
			topics: 4,
		},
		"forgotten": {topics: 4, do: func(s *fixture) {
			if !s.w.Forget("c") || s.w.Forget("c") {
				s.t.Error("want Forget to succeed exactly once")
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withFakeClock(t, func(s *fixture) {
				s.emptyC()
				s.w.RecordTopicDeletion("OnlyC", "AnotherCluster")
				time.Sleep(maxDiagnosisAge)
				s.want(5, 4, 4, "missing-topics bad 1 c")
				c.do(s)
				time.Sleep(maxDiagnosisAge)
				s.want(c.topics, c.topics, c.topics)
			})
		})
	}
}

func TestTopicsThatReturnInParts(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.register("c", 0, "OnlyC", "Second", "Third")
		s.unregister("c", 0)
		s.want(7, 4, 4, "gone bad 3 c")
		s.register("c", 0, "OnlyC")
		s.want(7, 5, 5, "missing-topics bad 2 c")
		s.unregister("c", 0) // before the next part
		s.register("c", 0, "OnlyC")
		s.register("c", 0, "Second")
		s.want(7, 6, 6, "missing-topics bad 1 c")
		s.register("c", 0, "Third")
		s.want(7, 7, 7)
	})
}

// Routes keep the topics while a slave stays, but the master refuses them.
func TestMasterReturnsEmptyToItsSlave(t *testing.T) {
	for _, routesFollow := range []bool{false, true} {
		withFakeClock(t, func(s *fixture) {
			rules := s.Snapshot().Rules()
			rules.DeleteTopicWithBrokerRegistration = routesFollow
			s.SetRules(rules, nil, registry.Cause{})
			s.want(5, 5, 5)
			s.unregister("a", 0)
			s.want(5, 4, 5, "no-master bad 1 a")
			for range 20 {
				s.register("a", 0)
				s.want(5, 4, 4, "missing-topics bad 1 a") // b serves the others
				time.Sleep(30 * time.Second)
			}
			if routed := s.Snapshot().Topic("OnlyA") != nil; routed == routesFollow {
				s.t.Errorf("OnlyA has a route: %t, want %v", routed, !routesFollow)
			}
			s.register("a", 0, "OnlyA")
			time.Sleep(maxDiagnosisAge) // the route may not change
			s.want(5, 5, 5)
		})
	}
}

func TestNoTopicsAreMissing(t *testing.T) {
	for name, c := range map[string]struct {
		do     func(*fixture)
		topics int
	}{
		"a slave returns empty": {topics: 5, do: func(s *fixture) { s.unregister("a", 1); s.register("a", 1) }},
		"retry topics": {topics: 5, do: func(s *fixture) {
			s.register("c", 0, "OnlyC", "%RETRY%other", "%DLQ%other", "rmq_sys_wheel_timer")
			s.unregister("c", 0)
			s.register("c", 0, "OnlyC")
		}},
		"a topic that was only in the routes": {topics: 5, do: func(s *fixture) {
			queues := []registry.QueueData{{Broker: "c", QueueSpec: registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6}}}
			if _, err := s.DeclareTopic("Declared", queues, registry.Cause{}); err != nil {
				s.t.Fatal(err)
			}
			s.want(6, 6, 6)
			s.unregister("c", 0)
			s.register("c", 0, "OnlyC")
		}},
		"a service returns with fewer": {topics: 6, do: func(s *fixture) {
			for _, topics := range [][]string{{"Kept", "Dropped"}, {"Kept"}} {
				reg := registry.Registration{Replace: true, MemberInfo: registry.MemberInfo{
					Cluster: "Cluster", Name: "service", Addr: "127.0.0.1:1", Timeout: time.Minute, Source: registry.FromREST,
				}}
				for _, topic := range topics {
					reg.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6}})
				}
				time.Sleep(2 * time.Minute)
				s.Sweep(time.Hour, registry.Cause{})
				if s.Snapshot().Group("service") != nil {
					s.t.Fatal("want the service to have expired")
				}
				if _, err := s.Register(reg, nil, registry.Cause{}); err != nil {
					s.t.Fatal(err)
				}
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withFakeClock(t, func(s *fixture) {
				c.do(s)
				s.want(c.topics, c.topics, c.topics)
			})
		})
	}
}

func TestMissingTopicsOutlastARestart(t *testing.T) {
	for _, byEarlierRelease := range []bool{false, true} {
		withFakeClock(t, func(s *fixture) {
			s.emptyC()
			if byEarlierRelease {
				s.register("c", 0, "OnlyC")
				s.unregister("c", 0)
			}
			m := s.w.StateToSave()
			if byEarlierRelease {
				m.MissingTopics = nil
			}
			next := s.restarted(m)
			next.w.Now(lang.English)
			next.register("a", 0, "Both1", "Both2") // OnlyA was deleted meanwhile
			next.register("b", 0, "OnlyB", "Both1", "Both2")
			next.register("c", 0)
			next.want(4, 3, 3, "missing-topics bad 1 c")
		})
	}
}
