package overview

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
)

func TestFirstSeenAcrossAPauseInPolling(t *testing.T) {
	stuck := Traffic{ConsumerGroups: []api.ConsumerGroup{{Group: "g", Attention: attentionStuck, Lag: 9}}}
	unknown := Traffic{ConsumerGroups: []api.ConsumerGroup{{Group: "g", State: groupStateUnknown, Lag: 9}}}
	full := Traffic{Brokers: []api.BrokerTraffic{{BrokerName: "c", Refusal: refusalDiskFull}}}
	for name, c := range map[string]struct {
		problem, afterPause Traffic
		pause               time.Duration
		isKept              bool
	}{
		"lasting problem":          {problem: full, afterPause: full, pause: 80 * time.Second, isKept: true},
		"group needs two readings": {problem: stuck, afterPause: unknown, pause: 80 * time.Second, isKept: true},
		"recovered in between":     {problem: stuck, pause: 80 * time.Second},
		"long pause":               {problem: stuck, afterPause: unknown, pause: maxUnobservedTime + time.Minute},
	} {
		withFakeClock(t, func(s *fixture) {
			before := s.withTraffic(c.problem, true).Incidents[0].Since
			time.Sleep(c.pause)
			synctest.Wait()
			s.withTraffic(c.afterPause, true)
			after := s.withTraffic(c.problem, true).Incidents[0].Since
			if after.Equal(before.Time) != c.isKept {
				s.t.Errorf("%s: first seen at %v, then at %v; want it kept: %t", name, before, after, c.isKept)
			}
		})
	}
}

func TestUnobservedFindingDoesNotBackdateAnOutage(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.withTraffic(Traffic{Brokers: []api.BrokerTraffic{{BrokerName: "c", SlowWrites: true}}}, true)
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		want := time.Now()
		s.unregister("c", 0)
		if got := s.w.Current().Render(Viewer{}).Incidents[0].Since; !got.Equal(want) {
			s.t.Errorf("c is offline since %v, want %v", got, want)
		}
	})
}
