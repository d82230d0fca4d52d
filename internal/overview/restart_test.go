package overview

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// restartedAfter returns the fixture of a server that starts without brokers after some downtime.
func (s *fixture) restartedAfter(downtime time.Duration) *fixture {
	saved := saveAndLoad(s.t, s.w.StateToSave())
	time.Sleep(downtime)
	next := &fixture{Registry: registry.New(registry.Options{}), t: s.t}
	next.w = New(next.Registry)
	next.w.Restore(saved)
	return next
}

func TestPastHasNoDataWhileTheServerWasDown(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		time.Sleep(time.Minute)
		stopped := time.Now()
		next := s.restartedAfter(time.Hour)
		defer next.run(next.w)()
		next.register("c", 0, "OnlyC")
		time.Sleep(time.Minute)
		for offset, want := range map[time.Duration]string{
			-time.Second: "all topics had routes", time.Minute: "There is no data", time.Hour + 10*time.Second: "knew of 1 problem",
		} {
			o := next.w.Then(lang.English, stopped.Add(offset))
			if !strings.Contains(o.Answer.Text, want) || (len(o.Clusters) == 0) != (offset == time.Minute) {
				t.Errorf("%v after the stop: %q with %d clusters, want %q", offset, o.Answer.Text, len(o.Clusters), want)
			}
		}
		if trouble := next.w.Timeline(lang.English, true).Trouble; len(trouble) != 1 || trouble[0].To == nil {
			t.Errorf("the timeline has %+v, want the downtime", trouble)
		}
	})
}

func TestRestartedServerWaitsBeforeItHasLostAllBrokers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.unregister("c", 0)
		next := s.restartedAfter(time.Second)
		if got := next.w.Now(lang.English).Answer.Text; !strings.HasPrefix(got, "Waiting for") || next.w.Current().CheckHasBrokers() != nil {
			t.Errorf("at first: %q, %v", got, next.w.Current().CheckHasBrokers())
		}
		time.Sleep(registerGracePeriod)
		if next.w.Current().CheckHasBrokers() == nil {
			t.Error("has-brokers passes, although no broker has returned")
		}
	})
}

func TestDeadServicesDoNotHideABroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		for i := range maxUnmerged + 1 {
			service := registry.MemberInfo{
				Cluster: "Cluster", Name: fmt.Sprint("pod", i), Addr: fmt.Sprint("pod:", i), Timeout: time.Second, Source: registry.FromREST,
			}
			if _, err := s.Register(registry.Registration{MemberInfo: service}, nil, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
		}
		s.register("d", 0, "Both1")
		time.Sleep(time.Minute)
		s.Sweep(time.Hour, registry.Cause{})
		s.unregister("d", 0)
		s.want(5, 5, 5, "gone warn 0 d", "gone warn 0 pod0,pod1,pod2,pod3,pod4,pod5")
	})
}

func TestSetsOfEarlierReleasesGetALevel(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.unregister("a", 1)
		s.unregister("c", 0)
		time.Sleep(time.Minute)
		history := s.w.StateToSave().Overviews
		for _, frame := range history.Frames {
			for name, set := range frame.BrokerSets {
				set.Level, set.Problems = "", nil
				frame.BrokerSets[name] = set
			}
		}
		var levels []string
		for _, set := range history.overviewAt(time.Now()).Clusters[0].Sets {
			levels = append(levels, set.Level)
		}
		if got := strings.Join(levels, " "); got != "warn ok bad" {
			t.Errorf("a, b and c are %q, want warn, ok and bad", got)
		}
	})
}

func TestOnlyAServiceReplacesASlaveOfAnotherID(t *testing.T) {
	for source, wantOffline := range map[registry.Source]string{registry.FromREST: "", registry.FromRemoting: "x/1 x:1"} {
		synctest.Test(t, func(t *testing.T) {
			s := newFixture(t, registry.Options{})
			for id, timeout := range []time.Duration{time.Hour, time.Second, time.Hour} {
				member := registry.MemberInfo{Cluster: "Cluster", Name: "x", ID: int64(id), Addr: fmt.Sprint("x:", id), Timeout: timeout, Source: source}
				if _, err := s.Register(registry.Registration{MemberInfo: member}, nil, registry.Cause{}); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Minute)
				s.Sweep(time.Hour, registry.Cause{})
			}
			if got := offlineMembersOf(s.w); got != wantOffline {
				t.Errorf("%v: %q is offline, want %q", source, got, wantOffline)
			}
		})
	}
}
