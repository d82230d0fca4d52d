package overview

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func TestOneFindingFollowsAMasterUntilItIsBack(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.register("d", 0, "Both1")
		s.register("d", 1, "Both1")
		s.suspend("d", 0)
		began := time.Now()
		for _, x := range []struct {
			worsen func()
			what   string
		}{
			{worsen: func() {}, what: "The master of d is suspended"},
			{worsen: func() { s.unregister("d", 0) }, what: "d lost its master"},
			{worsen: func() { s.unregister("d", 1) }, what: "d went offline"},
		} {
			time.Sleep(2 * time.Minute)
			x.worsen()
			a := s.w.Now(lang.English)
			if len(a.Incidents) != 1 || a.Incidents[0].ID != "broker/d" || !a.Incidents[0].Since.Equal(began) || a.Answer.Text != x.what {
				s.t.Errorf("want %q since %v:\n%s", x.what, began, a.Text())
			}
			if s.w.Recent().CheckBrokers() == nil {
				s.t.Errorf("%s, but the check passes, want an error", x.what)
			}
		}
		next := s.restarted(s.w.StateToSave())
		if x := next.w.Now(lang.English).Incidents[0]; x.ID != "broker/d" || !x.Since.Equal(began) {
			s.t.Errorf("after a restart the finding is %s since %v, want broker/d since %v", x.ID, x.Since, began)
		}
		s.register("d", 0, "Both1")
		s.register("d", 1, "Both1")
		s.want(5, 5, 5)
	})
}

// The pods of a DLedger set return with new addresses, and get their roles afterwards.
func TestSetThatReturnsWithNewAddressesLacksNobody(t *testing.T) {
	type registration struct {
		id   int64
		addr string
	}
	for name, returns := range map[string][]registration{
		"one without a role":    {{-1, "n1"}, {1, "n1"}, {2, "n2"}, {0, "n2"}, {3, "n3"}},
		"all as slaves at once": {{1, "n1"}, {2, "n2"}, {3, "n3"}, {0, "n2"}},
	} {
		s := newFixture(t, registry.Options{})
		for _, id := range []int64{0, 1, 3} {
			s.register("raft", id)
		}
		for _, id := range []int64{0, 1, 3} {
			s.unregister("raft", id)
		}
		for _, r := range returns {
			s.at("raft", r.id, r.addr)
		}
		if got := offlineMembersOf(s.w); got != "" {
			t.Errorf("%s: %s is offline, want none", name, got)
		}
	}
}

func (s *fixture) service(name, cluster string, topics ...string) {
	s.t.Helper()
	reg := registry.Registration{Replace: true, MemberInfo: registry.MemberInfo{
		Cluster: cluster, Name: name, Addr: "127.0.0.1:1", Timeout: time.Minute, Source: registry.FromREST,
	}}
	for _, topic := range topics {
		reg.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6}})
	}
	if _, err := s.Register(reg, nil, registry.Cause{}); err != nil {
		s.t.Fatal(err)
	}
}

func TestServiceInATopicOfAnotherCluster(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.service("bridge", "Cluster", "OnlyC", "Own")
		s.want(6, 6, 6)
		s.service("bridge", "Services", "OnlyC", "Own")
		wantText(s.t, s.w.Now(lang.English), "bridge registered over REST for 1 topic of another cluster\n", "Affected topics: OnlyC\n")
		s.WipeWritePerm("c", registry.Cause{})
		wantText(s.t, s.want(6, 6, 6, "foreign-service bad 0 bridge", "writes-stopped warn 0 c"), "all sends fail")
	})
}

func TestAdviceForAServiceIsHeartbeats(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.service("demo", "Demo", "Greetings")
		time.Sleep(2 * time.Minute)
		s.Sweep(time.Hour, registry.Cause{})
		if help := s.w.Now(lang.English).Incidents[0].Help.Text; !strings.Contains(help, "keep sending heartbeats") {
			s.t.Errorf("the advice is %q, want it to mention heartbeats", help)
		}
	})
}

func TestRealMasterComesBeforeSlavesAndServices(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.service("demo", "Cluster", "Both1")
		s.register("d", 0, "Both1")
		time.Sleep(2 * time.Minute)
		s.Sweep(time.Hour, registry.Cause{})
		s.suspend("a", 1)
		s.suspend("d", 0)
		s.want(5, 5, 5, "suspended warn 0 d", "gone warn 0 demo", "suspended warn 0 a")
		if err := s.w.Current().CheckBrokers(); err == nil || !strings.HasPrefix(err.Error(), "d at ") {
			s.t.Errorf("the check says: %v, want an error that names d", err)
		}
	})
}

func TestHealthCheckDoesNotWaitForAReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.w.Current()
		s.unregister("c", 0)
		done := make(chan struct{})
		go func() {
			defer close(done)
			s.w.Current() // waits for the next diagnosis
		}()
		synctest.Wait()
		began := time.Now()
		if s.w.Recent(); !time.Now().Equal(began) {
			t.Error("the check has waited, want it to return at once")
		}
		<-done
	})
}
