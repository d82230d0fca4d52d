package overview

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func wantText(t *testing.T, a *Answer, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(string(a.Text()), part) {
			t.Errorf("no %q in:\n%s", part, a.Text())
		}
	}
}

func wantHidden(t *testing.T, a *Answer, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if both := string(a.Text()) + string(a.JSON); strings.Contains(both, part) {
			t.Errorf("%q is in:\n%s", part, both)
		}
	}
}

func TestTrafficIncidents(t *testing.T) {
	traffic := NewTraffic([]api.BrokerTraffic{
		{Issue: &api.BrokerIssue{BrokerName: "a", Cause: "unreachable"}},
		{Issue: &api.BrokerIssue{BrokerName: "b", Cause: "unreachable"}},
		{Issue: &api.BrokerIssue{BrokerName: "c", Cause: "denied", Error: "no access to Secret", Setting: "console.keyFile"}},
		{Issue: &api.BrokerIssue{BrokerName: "unregistered", Cause: "offline"}},
	}, []api.ConsumerGroup{
		{Group: "svc-healthy"},
		{Group: "svc-partial", State: "unknown", Stale: true},
		{Group: "svc-idle", Attention: "offline", Lag: 1},
		{Group: "svc-off", Attention: "offline", Lag: 9000},
		{Group: "svc-slow", Attention: "falling-behind", Lag: 70, Stale: true},
		{Group: "svc-hung", Attention: "stuck-queues", StuckHosts: []string{"10.9.9.9"}},
		{Group: "svc-fails", Attention: "failing", DeadLetters: 1204},
	})
	shared := newScene(t, registry.Options{}).w.Now(lang.English)
	a := shared.WithTraffic(traffic, true)
	wantText(t, a,
		"All topics have routes. Needing attention: 3 brokers, and 5 of the consumer groups.", "No response from a and b",
		"Access denied by c", "no access to Secret", "console.keyFile",
		"svc-fails is failing", "DLQ: 1,204", "svc-hung has stuck queues", "on 10.9.9.9",
		"svc-off has no consumer online", "svc-idle and svc-slow also need attention",
	)
	wantHidden(t, a, "svc-healthy", "svc-partial", "unregistered")
	if a.ETag == shared.ETag || len(shared.Incidents) > 0 {
		t.Error("the overview with traffic is not a copy with its own ETag")
	}
	a = shared.WithTraffic(traffic, false)
	wantText(t, a, "need attention: 5", "console.keyFile")
	wantHidden(t, a, "svc-", "Secret", "10.9.9.9")
}

func TestHeadlineOfConsole(t *testing.T) {
	shared := newScene(t, registry.Options{}).w.Now(lang.English)
	if shared.WithTraffic(Traffic{}, true) != shared {
		t.Error("the overview changes without a console")
	}
	wantText(t, shared.WithTraffic(NewTraffic(nil, nil), true), "All topics have routes.\n")
	dead := []api.BrokerTraffic{{Issue: &api.BrokerIssue{BrokerName: "a", Cause: "unreachable"}}}
	wantText(t, shared.WithTraffic(NewTraffic(dead, nil), true), "All topics have routes. Brokers that need attention: 1.\n")
	for _, c := range []struct{ attention, level, text string }{
		{attention: "subscriptions-differ", level: bad, text: "different subscriptions"},
		{attention: "offset-ahead", level: bad, text: "may be skipped"},
		{attention: "failing", level: bad, text: "is failing"},
		{attention: "stuck", level: bad, text: "stuck queues"},
		{attention: "offline", level: bad, text: "no consumer online"},
		{attention: "falling-behind", level: warn, text: "is falling behind"},
		{attention: "dead-letters", level: warn, text: "is growing"},
		{attention: "incomplete", level: warn, text: "70 (stale"},
	} {
		groups := []api.ConsumerGroup{{Group: "g", Attention: c.attention, Lag: 70, Stale: true}}
		a := shared.WithTraffic(NewTraffic(nil, groups), true)
		wantText(t, a, "All topics have routes. Consumer groups that need attention: 1.", c.text)
		if got := a.Incidents[0].Level; got != c.level {
			t.Errorf("%s is %s, want %s", c.attention, got, c.level)
		}
	}
}

// After the first read of an idle console, a stuck group cannot be told from a healthy one.
func TestUnratedGroups(t *testing.T) {
	traffic := NewTraffic(nil, []api.ConsumerGroup{
		{Group: "lagging", State: "unknown", Lag: 2763},
		{Group: "on-dead-broker", State: "unknown", Lag: 5, BrokerIssues: []api.BrokerIssue{{Source: "last-read", Cause: "unreachable"}}},
		{Group: "empty", State: "unknown"},
		{Group: "healthy", State: "fine", Lag: 3},
	})
	s := newScene(t, registry.Options{})
	a := s.w.Now(lang.English).WithTraffic(traffic, true)
	wantText(t, a, "not known yet: 1.")
	if !strings.Contains(string(a.JSON), `"incidents":[]`) {
		t.Errorf("want an empty list of incidents: %s", a.JSON)
	}
	s.leave("a", 0)
	shared := s.w.Now(lang.English)
	wantText(t, shared.WithTraffic(traffic, true), "not known yet: 1.", shared.Note.Text)
}

func TestAffectedTopics(t *testing.T) {
	s := newScene(t, registry.Options{})
	var many []string
	for i := range 30 {
		many = append(many, fmt.Sprintf("Many%02d", i))
	}
	s.come("d", 0, many...)
	s.leave("a", 0)
	s.leave("b", 0)
	s.leave("d", 0)
	a := s.w.Now(lang.English)
	if got := a.Incidents[0].TopicNames; !slices.Equal(got, many[:maxNames]) {
		t.Errorf("topics of the broker that went offline: %q", got)
	}
	wantHidden(t, a.WithoutTopicNames(lang.English), "Many", "Both", "Only")
	wantText(t, a, "Affected topics: Both1, Both2, OnlyA, OnlyB\n", "Many09, …\n")
}

func TestOnlyBrokerOfClusterGoesOffline(t *testing.T) {
	alone := &scene{Registry: registry.New(registry.Options{}), t: t}
	alone.w = New(alone.Registry)
	for want, s := range map[string]*scene{
		"No master is online in Small.":              newScene(t, registry.Options{}),
		"This name server has lost all its brokers.": alone,
	} {
		only := registry.MemberInfo{Cluster: "Small", Name: "only", Addr: "10.0.0.9:1", Timeout: dayLong}
		if _, err := s.Register(registry.Registration{MemberInfo: only}, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		s.leave("only", 0)
		wantText(t, s.w.Now(lang.English), want)
		wantHidden(t, s.w.Now(lang.English), "Other brokers take the writes")
	}
}
