package overview

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/headline"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func TestMistakeOfATopicDegradesNoBroker(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerWithTopic("T", queues(8, 16, 6))
		s.unregister("a", 1)
		s.wantCards("warn 0 Consumers cannot read some queues", "warn 0 A slave of a")
		want := []api.BrokerProblem{{BrokerName: "a", Code: kindSlaveOffline}}
		if got := s.w.Current().Problems("Cluster", nil); !slices.Equal(got, want) {
			t.Errorf("problems %v, want %v", got, want)
		}
	})
}

func TestAdviceNamesEachOfflineAddress(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.unregister("b", 0)
		if help := s.w.Now(lang.English).Incidents[0].Help.Text; strings.Contains(help, "forget") {
			t.Errorf("forgetting gives the set no master: %s", help)
		}
		s.unregister("b", 1)
		s.register("a", 2)
		s.register("a", 3)
		for _, id := range []int64{1, 2, 3} {
			s.unregister("a", id)
		}
		wantText(t, s.w.Now(lang.English), "10.0.0.a:1, 10.0.0.a:2, 10.0.0.a:3.", "“fingerpost brokers forget a”",
			"10.0.0.b:0, 10.0.0.b:1.", "“fingerpost brokers forget b”")
	})
}

func TestForgettingASlaveKeepsTheAlarmOfAReadOnlyMaster(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.register("d", 0, "Moved", "-Archive")
		s.register("d", 1)
		s.w.Current()
		s.register("d", 0, "-TBW102", "-d", "-%RETRY%g", "-Moved", "-Archive")
		s.unregister("d", 1)
		s.w.Forget("d")
		s.register("e", 0, "-Moved")
		if got := s.w.Now(lang.English).Incidents; len(got) != 1 || !slices.Equal(got[0].TopicNames, []string{"Moved"}) {
			t.Errorf("incidents %+v, want one for the topic Moved", got)
		}
	})
}

func TestConsoleCountsTheReplicasOfAMovedSet(t *testing.T) {
	for wantOffline, returning := range [][]int64{{0, 1, 3}, {0, 1}} {
		withFakeClock(t, func(s *fixture) {
			s.register("a", 3)
			s.register("a", 2)
			s.unregister("a", 1)
			s.w.Forget("a")
			for _, id := range []int64{0, 2, 3} {
				s.unregister("a", id)
			}
			for _, id := range returning {
				info := registry.MemberInfo{Cluster: "Cluster", Name: "a", ID: id, Addr: fmt.Sprint("127.0.0.1:1", id), Timeout: time.Hour}
				if _, err := s.Register(registry.Registration{MemberInfo: info}, nil, registry.Cause{Action: headline.ActionMirror}); err != nil {
					t.Fatal(err)
				}
			}
			if got := len(s.w.OfflineMembers()); got != wantOffline {
				t.Errorf("%v have returned: %d are offline, want %d", returning, got, wantOffline)
			}
		})
	}
}

func TestConsoleKeepsADeadSlaveWhenTheFirstMasterStarts(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.register("d", 1)
		s.register("d", 2)
		s.unregister("d", 2)
		master := registry.MemberInfo{Cluster: "Cluster", Name: "d", Addr: "127.0.0.1:1", Timeout: time.Hour}
		if _, err := s.Register(registry.Registration{MemberInfo: master}, nil, registry.Cause{Action: headline.ActionMirror}); err != nil {
			t.Fatal(err)
		}
		s.wantCards("warn 0 A slave of d went offline")
	})
}

func TestTimeAfterTheLastSaveIsNotCalledDowntime(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		time.Sleep(time.Minute)
		synctest.Wait()
		saved := saveAndLoad(t, s.w.StateToSave())
		time.Sleep(4 * time.Minute)
		synctest.Wait()
		restarted := New(registry.New(registry.Options{}))
		restarted.Restore(saved)
		wantText(t, restarted.Then(lang.English, time.Now().Add(-time.Minute)), "No data was saved")
	})
}
