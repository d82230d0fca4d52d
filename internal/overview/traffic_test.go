package overview

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func wantText(t *testing.T, a *Rendered, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(string(a.Text()), part) {
			t.Errorf("want %q in:\n%s", part, a.Text())
		}
	}
}

func wantHidden(t *testing.T, a *Rendered, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if both := string(a.Text()) + string(a.JSON); strings.Contains(both, part) {
			t.Errorf("want no %q in:\n%s", part, both)
		}
	}
}

// withTraffic returns the overview after the console has read the given traffic.
func (s *fixture) withTraffic(t Traffic, mayList bool) *Rendered {
	time.Sleep(time.Millisecond)
	synctest.Wait()
	t.At = time.Now()
	s.w.SetTraffic(&t)
	return s.w.Current().Render(Viewer{MayListTopics: mayList})
}

func TestTrafficIncidents(t *testing.T) {
	traffic := Traffic{Brokers: []api.BrokerTraffic{
		{Issue: &api.BrokerIssue{BrokerName: "a", Cause: "unreachable"}},
		{Issue: &api.BrokerIssue{BrokerName: "c", Cause: "denied", Error: "no access to Secret", Setting: "console.keyFile"}},
		{Issue: &api.BrokerIssue{BrokerName: "unregistered", Cause: "offline"}},
		{BrokerName: "b", BrokerAddr: "10.0.0.b:0", Error: "no response in 5 s"},
	}, ConsumerGroups: []api.ConsumerGroup{
		{Group: "svc-healthy"},
		{Group: "svc-partial", State: "unknown", Stale: true},
		{Group: "svc-idle", Attention: "offline", Lag: 1},
		{Group: "svc-off", Attention: "offline", Lag: 9000},
		{Group: "svc-slow", Attention: "falling-behind", Lag: 70, Stale: true},
		{Group: "svc-hung", Attention: "stuck-queues", Cause: &api.GroupCause{Code: "unknown", What: lang.Say("Checked on 10.9.9.9.")}},
		{Group: "svc-fails", Attention: "failing", DeadLetters: 1204},
	}}
	withFakeClock(t, func(s *fixture) {
		a := s.withTraffic(traffic, true)
		wantText(s.t, a,
			"Group svc-fails is failing to consume messages\n7 problems need attention.", "No response from a",
			"Access denied by c", "no access to Secret", "console.keyFile",
			"The statistics of b cannot be read", "Its disks and its load are not being watched. Cause: no response in 5 s",
			"holds 1,204 messages", "svc-hung has stuck queues", "on 10.9.9.9",
			"svc-idle has no consumer online", "svc-off and svc-slow also need attention",
		)
		wantHidden(s.t, a, "svc-healthy", "svc-partial", "unregistered")
		a = s.withTraffic(traffic, false)
		wantText(s.t, a, "5 groups need attention", "console.keyFile")
		wantHidden(s.t, a, "svc-", "Secret", "10.9.9.9")
	})
}

func TestHeadlineOfConsole(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		wantText(s.t, s.withTraffic(Traffic{}, true), "All topics have routes.\n")
		deadLetterAt := api.TimeOf(time.Now().Add(-4 * time.Minute))
		for _, c := range []struct{ attention, level, text string }{
			{attention: "subscriptions-differ", level: levelBad, text: "different subscriptions"},
			{attention: "offset-ahead", level: levelBad, text: "may be skipped"},
			{attention: "failing", level: levelBad, text: "is failing"},
			{attention: "stuck", level: levelBad, text: "stuck queues"},
			{attention: "offline", level: levelBad, text: "no consumer online"},
			{attention: "falling-behind", level: levelWarn, text: "is falling behind"},
			{attention: "dead-letters", level: levelWarn, text: "The last dead letter arrived 4 min ago. The DLQ holds 1 message."},
			{attention: "incomplete", level: levelWarn, text: "70 (stale"},
		} {
			group := api.ConsumerGroup{
				Group: "g", Attention: c.attention, Lag: 70, Stale: true, DeadLetters: 1,
				LastDeadLetterAt: deadLetterAt,
			}
			a := s.withTraffic(Traffic{ConsumerGroups: []api.ConsumerGroup{group}}, true)
			wantText(s.t, a, c.text)
			if x := a.Incidents[0]; x.Level != c.level || a.Answer.Text != x.What.Text {
				s.t.Errorf("%s is %s, want %s; the headline is %q", c.attention, x.Level, c.level, a.Answer.Text)
			}
		}
	})
}

func TestBrokerIsBlamedForAGroupOnlyWithProof(t *testing.T) {
	proof := &api.GroupCause{
		Code: "no-master", BrokerName: "c", What: lang.Say("Messages wait on c"),
		Help: lang.Say("Bring c back."),
	}
	for cause, want := range map[*api.GroupCause][]string{
		proof: {"No response from c", "Messages wait on c"},
		nil:   {"Group g has stuck queues", "No response from c"},
	} {
		withFakeClock(t, func(s *fixture) {
			a := s.withTraffic(Traffic{
				Brokers:        []api.BrokerTraffic{{Issue: &api.BrokerIssue{BrokerName: "c", Cause: "unreachable"}}},
				ConsumerGroups: []api.ConsumerGroup{{Group: "g", Attention: "stuck", Cause: cause}},
			}, true)
			if got := []string{a.Incidents[0].What.Text, a.Incidents[1].What.Text}; !slices.Equal(got, want) {
				s.t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestFindingsOfBrokers(t *testing.T) {
	slave := func(replication string) []api.SlaveStatus {
		return []api.SlaveStatus{{BrokerAddr: "s:1", Replication: "in-sync"}, {BrokerAddr: "s:2", Replication: replication}}
	}
	for _, c := range []struct {
		broker      api.BrokerTraffic
		level, text string
	}{
		{broker: api.BrokerTraffic{Refusal: "overloaded"}, level: levelBad, text: "c is overloaded and refuses messages"},
		{broker: api.BrokerTraffic{Refusal: "store-blocked"}, level: levelBad, text: "a write to its commit log hangs"},
		{broker: api.BrokerTraffic{Refusal: "disk-full", HighDiskUsed: new(0.88)}, level: levelBad, text: "The disk is full on c"},
		{broker: api.BrokerTraffic{Refusal: "store-failing", FailedWrites: 12}, level: levelWarn, text: "counted 12 failed writes"},
		{broker: api.BrokerTraffic{HighDiskUsed: new(0.93)}, level: levelWarn, text: "The disk of c is 93 % full"},
		{broker: api.BrokerTraffic{State: "busy", Error: "slow", ReadAt: api.TimeOf(time.Now())}, level: levelWarn, text: "c responds slowly"},
		{broker: api.BrokerTraffic{Issue: &api.BrokerIssue{BrokerName: "c", Cause: "busy"}}, level: levelWarn, text: "Waiting for a response from c"},
		{broker: api.BrokerTraffic{SlowWrites: true, WriteMillis: new(8.0)}, level: levelBad, text: "took a second or more"},
		{broker: api.BrokerTraffic{Slaves: slave("stalled")}, level: levelWarn, text: "at s:2 copies no messages"},
		{broker: api.BrokerTraffic{Slaves: slave("stalled"), WriteMillis: new(4000.0)}, level: levelWarn, text: "fewer copies"},
		{broker: api.BrokerTraffic{Slaves: slave("lagging")}, level: levelWarn, text: "at s:2 lags behind"},
		{broker: api.BrokerTraffic{Slaves: slave("unreachable")}, level: levelWarn, text: "at s:2 does not respond"},
	} {
		withFakeClock(t, func(s *fixture) {
			c.broker.BrokerName = "c"
			a := s.withTraffic(Traffic{Brokers: []api.BrokerTraffic{c.broker}}, true)
			if wantText(s.t, a, c.text); len(a.Incidents) != 1 || a.Incidents[0].Level != c.level {
				s.t.Errorf("%s: got %+v, want one incident of level %s", c.text, a.Incidents, c.level)
			}
		})
	}
}

func TestHeadlineStaysWithTheOlderGroup(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		older := api.ConsumerGroup{Group: "older", Attention: "stuck-queues"}
		s.withTraffic(Traffic{ConsumerGroups: []api.ConsumerGroup{older}}, true)
		a := s.withTraffic(Traffic{ConsumerGroups: []api.ConsumerGroup{{Group: "newer", Attention: "stuck", Lag: 9000}, older}}, true)
		if a.Answer.Text != "Group older has stuck queues" {
			s.t.Errorf("the headline is %q, want the older group", a.Answer.Text)
		}
	})
}

func TestGreenSaysWhatItCouldNotJudge(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		job := api.ConsumerGroup{Group: "job", State: "unknown", Lag: 900, InPerSecond: new(5.0)}
		wantText(s.t, s.withTraffic(Traffic{ConsumerGroups: []api.ConsumerGroup{job}}, true), "All topics have routes.",
			"whether 1 group with lag can keep up")
	})
}

// After the first read of an idle console, a stuck group cannot be told from a healthy one.
func TestUnratedGroups(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		a := s.withTraffic(Traffic{ConsumerGroups: []api.ConsumerGroup{
			{Group: "lagging", State: "unknown", Lag: 2763},
			{Group: "on-dead-broker", State: "unknown", Lag: 5, BrokerIssues: []api.BrokerIssue{{Source: "last-read", Cause: "unreachable"}}},
			{Group: "empty", State: "unknown"},
			{Group: "healthy", State: "fine", Lag: 3},
		}}, true)
		if a.Answer.Text != "The state of 1 group with lag is not known yet" {
			s.t.Errorf("the headline is %q, want 1 group of unknown state", a.Answer.Text)
		}
	})
}

func TestThePastLeavesOutGroupsAndSaysSo(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.register("d", 0, "Both1")
		s.register("d", 1, "Both1")
		s.unregister("d", 0)
		failing := Traffic{ConsumerGroups: []api.ConsumerGroup{{Group: "svc-fails", Attention: "failing"}}}
		s.withTraffic(failing, true)
		time.Sleep(20 * time.Second)
		a := s.w.Then(lang.English, time.Now().Add(-5*time.Second))
		wantText(s.t, a, " this server knew of 1 problem.", "leaves out consumer groups", "d lost its master")
		wantHidden(s.t, a, "svc-fails")
		if trouble := s.w.Timeline(lang.English, false).Trouble; len(trouble) != 1 ||
			trouble[0].What.Text != "No master is online for d" {
			s.t.Errorf("the timeline has %+v, want only d without a master", trouble)
		}
	})
}

func TestAffectedTopics(t *testing.T) {
	s := newFixture(t, registry.Options{})
	var many []string
	for i := range 30 {
		many = append(many, fmt.Sprintf("Many%02d", i))
	}
	s.register("d", 0, many...)
	s.unregister("a", 0)
	s.unregister("b", 0)
	s.unregister("d", 0)
	a := s.w.Now(lang.English)
	if got := a.Incidents[0].TopicNames; !slices.Equal(got, many[:maxListedNames]) {
		t.Errorf("topics of the broker that went offline: %q, want %v", got, many[:maxListedNames])
	}
	wantHidden(t, s.w.Current().Render(Viewer{}), "Many", "Both", "Only")
	wantText(t, a, "Affected topics: Both1, Both2, OnlyA\n", "Many09, …\n")
}

func TestOnlyBrokerOfClusterGoesOffline(t *testing.T) {
	alone := &fixture{Registry: registry.New(registry.Options{}), t: t}
	alone.w = New(alone.Registry)
	for want, s := range map[string]*fixture{
		"only went offline\nAll topics still have":   newFixture(t, registry.Options{}),
		"This name server has lost all its brokers.": alone,
	} {
		only := registry.MemberInfo{Cluster: "Small", Name: "only", Addr: "10.0.0.9:1", Timeout: historyRetention}
		if _, err := s.Register(registry.Registration{MemberInfo: only}, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		s.unregister("only", 0)
		wantText(t, s.w.Now(lang.English), want)
		wantNotSaid(t, s.w.Now(lang.English), "send to other brokers")
	}
}

func TestErrorResponseIsNotReportedAsSlowness(t *testing.T) {
	for brokers, want := range map[int]string{1: "Cannot read the figures of b0", maxUnmerged + 1: "Requests to b0, b1 and 4 more"} {
		withFakeClock(t, func(s *fixture) {
			var traffic Traffic
			for i := range brokers {
				issue := &api.BrokerIssue{BrokerName: fmt.Sprint("b", i), Cause: issueBusyOrBadResponse, Error: "SYSTEM_ERROR"}
				traffic.Brokers = append(traffic.Brokers, api.BrokerTraffic{Issue: issue})
			}
			a := s.withTraffic(traffic, true)
			wantText(s.t, a, want, "SYSTEM_ERROR")
			wantNotSaid(s.t, a, "Waiting for", "responds slowly", "GC pauses")
		})
	}
}
